internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The kinds that can have objects in the store, whether or not the API serves them.
///
/// It follows the changes of CRDs one at a time, so a change costs the same however many CRDs exist.
struct StoredKinds: Sendable {
  /// A change that affects how the keys or the owner references of a custom kind are interpreted.
  struct Change {
    var prefix: Bytes
    /// The results of `name(group:kind:)` that now resolve differently.
    var names: [Bytes]
  }

  /// The types of CRDs, by key prefix.
  private var custom: [Bytes.SubSequence: ResourceType] = [:]
  /// The key prefixes, by CRD key.
  private var prefixes: [Bytes: Bytes] = [:]
  /// The key prefixes of the CRDs that claim each kind.
  private var claims: [Bytes: [Bytes]] = [:]

  private static let root = Bytes(ResourceType.root.utf8)
  private static let slash = UInt8(ascii: "/")

  /// The built-in types, followed by the custom types in key order.
  var types: [ResourceType] {
    ResourceTable.kubernetes.types
      + custom.values.sorted { isOrdered($0.prefix(), before: $1.prefix()) }
  }

  /// Returns the built-in types, and the custom types with some key prefixes. If the prefixes are
  /// nil, or one is not understood, it returns all types.
  func types(including prefixes: [Bytes]?) -> [ResourceType] {
    guard let prefixes else { return types }
    var found = ResourceTable.kubernetes.types
    for prefix in prefixes where ResourceTable.kubernetes.type(ofKey: prefix) == nil {
      guard let type = custom[prefix[...]] else { return types }
      found.append(type)
    }
    return found
  }

  static func name(group: ByteString, kind: ByteString) -> Bytes { Bytes("\(group)/\(kind)".utf8) }

  static func name(of owner: ObjectMetadata.Owner) -> Bytes {
    name(group: ResourceTable.groupAndVersion(owner.apiVersion).group, kind: owner.kind)
  }

  /// Records the current state of a CRD. A CRD that cannot be decoded keeps its previous type.
  mutating func update(_ key: Bytes, _ record: StoredRecord?) -> Change? {
    let stored = record.map { StoredValue($0.value) }
    if let stored, stored.object == nil { return nil }
    let new = stored.flatMap { StoredCRDs.served([(key, $0)]).first }.flatMap(Self.type(of:))
    let old = prefixes[key].flatMap { custom[$0[...]] }
    guard let prefix = (new ?? old)?.prefix() else { return nil }
    custom[prefix[...]] = new
    prefixes[key] = new == nil ? nil : prefix
    if old?.kind == new?.kind, old?.isNamespaced == new?.isNamespaced { return nil }
    let (before, after) = (
      old.map { Self.name(group: $0.group, kind: $0.kind) },
      new.map { Self.name(group: $0.group, kind: $0.kind) }
    )
    if let before {
      claims[before]?.removeAll { $0 == prefix }
      if claims[before]?.isEmpty ?? false { claims[before] = nil }
    }
    if let after { claims[after, default: []].append(prefix) }
    return Change(prefix: prefix, names: [before, after].compactMap(\.self))
  }

  /// Returns a CRD's type with all of its versions, because objects can exist even if no version is served.
  /// It has no schemas, because controllers change only the metadata of custom resources.
  static func type(of crd: Value) -> ResourceType? {
    var crd = CustomResourceDefinition(crd)
    crd.spec.versions.updateEach { version in
      guard case .object = version.raw else { return }
      version.served = true
      version[\.schema] = nil
    }
    // The stored form, v1beta1, has a schema that all versions share in this field.
    crd[\.spec] = crd.spec.raw.with("validation", nil)
    return ResourceType(crd: crd.raw)
  }

  /// Returns the type of an owner; nil if its kind is unknown, or is claimed by several CRDs.
  ///
  /// The version of a custom kind is ignored, because references outlive the version that they were written in.
  func type(of owner: ObjectMetadata.Owner) -> ResourceType? {
    if let type = ResourceTable.kubernetes.type(apiVersion: owner.apiVersion, kind: owner.kind) {
      return type
    }
    guard let prefixes = claims[Self.name(of: owner)], prefixes.count == 1 else { return nil }
    return custom[prefixes[0][...]]
  }

  /// Whether several CRDs claim the type's kind, until the CRD controller rejects all but one.
  func isContested(_ type: ResourceType) -> Bool {
    type.isCustom && (claims[Self.name(group: type.group, kind: type.kind)]?.count ?? 0) > 1
  }

  /// Whether a type is built in or has a CRD.
  func isDefined(_ type: ResourceType) -> Bool {
    !type.isCustom || custom[type.prefix()[...]] != nil
  }

  func type(ofKey key: Bytes) -> ResourceType? {
    ResourceTable.kubernetes.type(ofKey: key) ?? customType(ofKey: key)
  }

  /// Returns the type of a key that belongs to no built-in kind.
  ///
  /// Custom resources outlive a CRD that is removed without its finalizer, and return with it. They get a placeholder
  /// type, for which `isDefined` is false.
  func customType(ofKey key: Bytes) -> ResourceType? {
    guard key.starts(with: Self.root),
      let first = key[Self.root.count...].firstIndex(of: Self.slash),
      let second = key[(first + 1)...].firstIndex(of: Self.slash)
    else { return nil }
    if let type = custom[key[...second]] { return type }
    guard key[..<first].contains(UInt8(ascii: ".")),
      let group = ByteString(validating: key[Self.root.count..<first]),
      let plural = ByteString(validating: key[(first + 1)..<second])
    else { return nil }
    return Self.placeholder(group, plural, isNamespaced: key[(second + 1)...].contains(Self.slash))
  }

  /// A custom type of each scope.
  static let placeholders = [false, true].compactMap {
    placeholder("example.com", "objects", isNamespaced: $0)
  }

  private static func placeholder(
    _ group: ByteString, _ plural: ByteString, isNamespaced: Bool
  ) -> ResourceType? {
    let crd = CustomResourceDefinition {
      ($0.spec.group, $0.spec.names.plural, $0.spec.names.kind) = (group, plural, "Unknown")
      $0.spec.scope = isNamespaced ? "Namespaced" : "Cluster"
      $0.spec.versions = [CustomResourceDefinitionVersion { $0.name = "v1" }]
    }
    return ResourceType(crd: crd.raw)
  }
}
