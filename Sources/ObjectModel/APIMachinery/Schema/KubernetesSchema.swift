internal import KeelsonDocuments
public import KeelsonPrimitives

/// The built-in types and resources, parsed from the text that `scripts/generate/schema` writes.
///
/// The whole schema is parsed on first use. Cost: about 2 ms.
public final class KubernetesSchema: Sendable {
  public static let shared = KubernetesSchema()

  /// The Kubernetes release from which the schema was generated, such as `1.36.2`.
  let release: ByteString
  /// The built-in types, indexed by `SchemaType.builtInIndex`.
  public let types: [SchemaFields]
  /// The top-level type of each kind.
  let kinds: [GroupVersionKind: SchemaType]
  /// The types by their full names.
  let names: [ByteString: SchemaType]
  /// The built-in resources, with one entry for each kind and version.
  let resources: [ResourceLine]

  public init() {
    let reader = SchemaParser(Self.data)
    reader.read()
    release = reader.release
    types = reader.types.map(Self.withoutNeedlessDefaults)
    resources = reader.resources
    var kinds: [GroupVersionKind: SchemaType] = [:]
    var names: [ByteString: SchemaType] = [:]
    names.reserveCapacity(types.count)
    for (index, type) in types.enumerated() {
      names[type.name] = SchemaType(kubernetes: index)
      if let kind = type.kind { kinds[kind] = SchemaType(kubernetes: index) }
    }
    self.kinds = kinds
    self.names = names
  }

  /// Fields that responses omit when empty, although the published schema gives them a zero default.
  private static let omittedWhenEmpty: [ByteString: Set<ByteString>] = [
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
    where names.contains(ByteString(type.name.dropFirst(core.count))) {
      guard let index = type.fieldIndex(of: field) else { continue }
      fields[index].defaultValue = nil
      hasChanged = true
    }
    if !hasChanged { return type }
    return SchemaFields(
      name: type.name, fields: fields, writtenOrder: type.writtenOrder, kind: type.kind,
      hasMessage: type.hasMessage)
  }

  /// Extends a set of marked types to all types that contain a marked type at any depth.
  /// - Parameter marks: one flag for each entry of `types`.
  /// - Parameter isFollowed: whether containment through a field counts.
  public static func containing(_ marks: [Bool], through isFollowed: (SchemaField) -> Bool)
    -> [Bool]
  {
    var marks = marks
    var isSettled = false
    while !isSettled {
      isSettled = true
      for (index, type) in shared.types.enumerated() where !marks[index] {
        // With `contains`, this loop crashes the optimiser of Swift 6.3.1.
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

  /// Returns the index of the type with a short name such as `core.v1.PodSpec`.
  public static func typeIndex(of name: ByteString) -> Int {
    guard let index = shared.names[fullName(name)]?.builtInIndex else {
      fatalError("the schema has no type \(name)")
    }
    return index
  }

  /// Expands a short type name such as `core.v1.PodSpec`.
  public static func fullName(_ name: some ByteStringProtocol) -> ByteString {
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

/// One `resource` line of the schema text: a kind in one version.
struct ResourceLine: Sendable {
  var group: ByteString
  var version: ByteString
  var kind: ByteString
  var plural: ByteString
  var singular: ByteString
  var isNamespaced: Bool
  var storagePath: ByteString
  var storedAs: ByteString
  var isStoredAsProtobuf: Bool
  var shortNames: [ByteString]
  var subresources: [ByteString]
  var categories: [ByteString]
  /// The supported verbs; empty if the resource has the standard ones.
  var verbs: [ByteString]
  var columns: [ResourceColumn]
}
