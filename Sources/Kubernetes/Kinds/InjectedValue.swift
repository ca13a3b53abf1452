internal import APIMachinery
public import Documents

/// A part that a server puts into all pods as it is: what they tolerate, and the volume with their token. That it keeps the rules,
/// and how it is written, is found out once, and not for each pod.
public struct InjectedValue: Sendable {
  /// The place of its type in the schema.
  public let type: Int
  /// The part. Its copies are known by where they lie in memory: nothing else ever lies there.
  public var value: Value { .object(object) }
  public let object: Value.Object

  /// The position of this part in `all`.
  public let index: Int

  private init(_ index: Int, _ type: String, _ object: Value.Object) {
    self.index = index
    self.type = KubernetesSchema.typeIndex(of: type)
    let schema = SchemaType(kubernetes: self.type)
    // That notes where its fields are found.
    let value = ObjectDefaults.normalized(.object(object), schema)
    self.object = value.object ?? object
  }

  /// A pod stays for some minutes on a node that does not answer.
  public static let tolerations = ["not-ready", "unreachable"].enumerated().map { index, taint in
    InjectedValue(
      index, "core.v1.Toleration",
      [
        "effect": "NoExecute", "key": .string("node.kubernetes.io/\(taint)"), "operator": "Exists",
        "tolerationSeconds": 300,
      ])
  }

  /// A token that is renewed each hour, the certificate of the API, and the namespace.
  public static let token = InjectedValue(
    tolerations.count, "core.v1.ProjectedVolumeSource",
    [
      "defaultMode": 420,
      "sources": .array([
        .object(["serviceAccountToken": .object(["expirationSeconds": 3607, "path": "token"])]),
        .object([
          "configMap": .object([
            "name": "kube-root-ca.crt",
            "items": .array([.object(["key": "ca.crt", "path": "ca.crt"])]),
          ])
        ]),
        .object([
          "downwardAPI": .object([
            "items": .array([
              .object([
                "path": "namespace",
                "fieldRef": .object(["apiVersion": "v1", "fieldPath": "metadata.namespace"]),
              ])
            ])
          ])
        ]),
      ]),
    ])

  /// All of them.
  public static let all = tolerations + [token]

  /// Whether there are such parts of a type, for each type in the order of the schema.
  public static let types: [Bool] = {
    var types = [Bool](repeating: false, count: KubernetesSchema.shared.types.count)
    for part in all { types[part.type] = true }
    return types
  }()

  /// Whether there are such parts of a type.
  /// - Parameter type: its place in the schema.
  public static func exist(of type: Int) -> Bool { types[type] }

  /// The part that an object is; nil: it is none.
  public static func find(_ object: Value.Object, _ type: Int) -> InjectedValue? {
    types[type] ? all.first { $0.type == type && $0.object.isCopy(of: object) } : nil
  }
}
