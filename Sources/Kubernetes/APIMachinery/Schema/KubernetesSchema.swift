internal import Documents

/// Kubernetes' own types and resources, read from the text that `scripts/generate-schema` writes.
///
/// Read as a whole when it is first asked for. Cost: about 2 ms.
public final class KubernetesSchema: Sendable {
  public static let shared = KubernetesSchema()

  /// What the text was made from, such as `1.36.2`.
  let release: String
  /// In the order of the text.
  public let types: [SchemaFields]
  /// The types of objects.
  let kinds: [GroupVersionKind: SchemaType]
  /// The types by their full names.
  let names: [String: SchemaType]
  /// A line for each kind and version.
  let resources: [ResourceLine]

  public init() {
    var reader = SchemaParser(Self.data)
    reader.read()
    release = reader.release
    types = reader.types.map(Self.withoutNeedlessDefaults)
    resources = reader.resources
    var kinds: [GroupVersionKind: SchemaType] = [:]
    var names: [String: SchemaType] = [:]
    names.reserveCapacity(types.count)
    for (index, type) in types.enumerated() {
      names[type.name] = SchemaType(kubernetes: index)
      if let kind = type.kind { kinds[kind] = SchemaType(kubernetes: index) }
    }
    self.kinds = kinds
    self.names = names
  }

  /// Fields that are left out of answers if they are empty, though the published schema gives them a default as it does
  /// to those that never are.
  private static let omittedWhenEmpty: [String: Set<String>] = [
    "name": [
      "LocalObjectReference", "ConfigMapEnvSource", "ConfigMapKeySelector", "ConfigMapProjection",
      "ConfigMapVolumeSource", "SecretEnvSource", "SecretKeySelector", "SecretProjection",
    ],
    "minReadySeconds": ["ReplicationControllerSpec"],
  ]

  private static func withoutNeedlessDefaults(_ type: SchemaFields) -> SchemaFields {
    let core = "io.k8s.api.core.v1."
    guard type.name.hasPrefix(core) else { return type }
    var fields = type.fields
    var hasChanged = false
    for (field, names) in omittedWhenEmpty
    where names.contains(String(type.name.dropFirst(core.count))) {
      guard let index = type.fieldIndex(of: field) else { continue }
      fields[index].defaultValue = nil
      hasChanged = true
    }
    if !hasChanged { return type }
    return SchemaFields(
      name: type.name, fields: fields, writtenOrder: type.writtenOrder, kind: type.kind,
      hasMessage: type.hasMessage)
  }

  /// Marks the types that hold a marked one, at whatever depth.
  /// - Parameter marks: in the order of the types.
  /// - Parameter isFollowed: whether a field counts.
  public static func containing(_ marks: [Bool], through isFollowed: (SchemaField) -> Bool)
    -> [Bool]
  {
    var marks = marks
    var isSettled = false
    while !isSettled {
      isSettled = true
      for (index, type) in shared.types.enumerated() where !marks[index] {
        for field in type.fields where isFollowed(field) {
          guard let inner = field.type.innermostStructure?.builtInIndex, marks[inner] else {
            continue
          }
          marks[index] = true
          isSettled = false
          break
        }
      }
    }
    return marks
  }

  /// The place of a type that tables call by the last parts of its package, such as `core.v1.PodSpec`.
  public static func typeIndex(of name: String) -> Int {
    guard let index = shared.names[fullName(name)]?.builtInIndex else {
      fatalError("the schema has no type \(name)")
    }
    return index
  }

  /// The full name of a type that tables call by the last parts of its package, such as `core.v1.PodSpec`.
  public static func fullName(_ name: some StringProtocol) -> String {
    let package =
      switch name.prefix(while: { $0 != "." }) {
      case "meta": "io.k8s.apimachinery.pkg.apis."
      case "apiextensions": "io.k8s.apiextensions-apiserver.pkg.apis."
      case "apiregistration": "io.k8s.kube-aggregator.pkg.apis."
      default: "io.k8s.api."
      }
    return package + name
  }
}

/// A kind in one of its versions, as the text describes it.
struct ResourceLine: Sendable {
  var group: String
  var version: String
  var kind: String
  var plural: String
  var singular: String
  var isNamespaced: Bool
  var storagePath: String
  /// The `apiVersion` that kube-apiserver stores objects in.
  var storedAs: String
  /// Whether kube-apiserver stores objects as protobuf, and the message is known.
  var isStoredAsProtobuf: Bool
  var shortNames: [String]
  var subresources: [String]
  var categories: [String]
  /// Empty for the usual ones.
  var verbs: [String]
  var columns: [ResourceColumn]
}
