internal import APIMachinery
public import Documents
internal import Primitives

/// A constant that admission injects into every pod: a default toleration or the service account token volume. It is
/// validated and encoded once instead of once for each pod.
public struct InjectedValue: Sendable {
  /// The index of the value's type in the schema.
  public let type: Int
  /// The value. Copies are recognized by the address of their storage, which is never freed.
  public var value: Value { .object(object) }
  public let object: Value.Object

  public let index: Int

  private init(_ index: Int, _ type: ByteString, _ object: Value.Object) {
    self.index = index
    self.type = KubernetesSchema.typeIndex(of: type)
    self.object = object
  }

  /// The tolerations that keep a pod on a not-ready or unreachable node for five minutes.
  public static let tolerations = ["not-ready", "unreachable"].enumerated().map { index, taint in
    InjectedValue(
      index, "core.v1.Toleration",
      [
        "effect": "NoExecute", "key": .string("node.kubernetes.io/\(taint)"), "operator": "Exists",
        "tolerationSeconds": 300,
      ])
  }

  /// The projected volume with a service account token valid for an hour, the cluster's CA certificate and the
  /// namespace.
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

  public static let all = tolerations + [token]

  /// Whether admission injects a constant of each schema type into Pods, by type index.
  public static let types: [Bool] = {
    var types = [Bool](repeating: false, count: KubernetesSchema.shared.types.count)
    for part in all { types[part.type] = true }
    return types
  }()

  public static func exist(of type: Int) -> Bool { types[type] }

  /// Returns the admission-injected constant of which `object` is an unmodified copy, if any.
  public static func find(_ object: Value.Object, _ type: Int) -> InjectedValue? {
    types[type] ? all.first { $0.type == type && $0.object.isCopy(of: object) } : nil
  }
}
