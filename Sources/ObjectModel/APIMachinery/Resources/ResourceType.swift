internal import KeelsonCertificates
public import KeelsonDocuments
public import KeelsonPrimitives

/// An API resource: its kind, names, versions and storage keys.
public struct ResourceType: Hashable, Sendable {
  private struct Contents: Hashable {
    var group: ByteString = ""
    var versions: [ByteString] = []
    var kind: ByteString = ""
    var listKind: ByteString = ""
    var plural: ByteString = ""
    var singular: ByteString = ""
    var shortNames: [ByteString] = []
    var isNamespaced: Bool = false
    var storagePath: ByteString = ""
    var subresources: [ByteString] = []
    var categories: [ByteString] = []
    var verbs: [ByteString] = []
    var storageVersion: ByteString = ""
    var isStoredAsProtobuf: Bool = false
    var columns: [ByteString: [ResourceColumn]] = [:]
    var isCustom: Bool = false
    var isTerminating: Bool = false
    var customSubresources: [ByteString: [ByteString]] = [:]
    var customSelectors: [ByteString: [ByteString]] = [:]
    var conversion: ConversionWebhook?
    var schemas: [ByteString: VersionSchema] = [:]
    var customScales: [ByteString: ScalePaths] = [:]
    var deprecations: [ByteString: ByteString] = [:]
    var specDigest: Bytes = []
  }

  /// Immutable shared storage, because types are copied with every request and rarely modified.
  private final class Shared: Sendable {
    let contents: Contents
    let prefix: Bytes
    let storageSchema: SchemaType?
    let groupedKind: ByteString
    let builtInIndex: Int?

    init(_ contents: Contents) {
      self.contents = contents
      groupedKind = "\(contents.group)/\(contents.kind)"
      builtInIndex = contents.isCustom ? nil : ResourceType.builtInKinds.firstIndex(of: groupedKind)
      let stored = GroupVersionKind(apiVersion: contents.storageVersion, kind: contents.kind)
      storageSchema = contents.isCustom ? nil : KubernetesSchema.shared.kinds[stored]
      prefix = Bytes((ResourceType.root + contents.storagePath + "/").utf8)
    }
  }

  private var shared: Shared

  private mutating func change(_ body: (inout Contents) -> Void) {
    var contents = shared.contents
    body(&contents)
    shared = Shared(contents)
  }

  public static func == (left: ResourceType, right: ResourceType) -> Bool {
    left.shared === right.shared || left.shared.contents == right.shared.contents
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(kind)
    hasher.combine(group)
  }

  /// The API group; empty for the core group.
  public var group: ByteString { shared.contents.group }
  /// The versions of the resource. The first is the preferred version.
  public var versions: [ByteString] {
    get { shared.contents.versions }
    set { change { $0.versions = newValue } }
  }
  public var kind: ByteString { shared.contents.kind }
  /// The kind with its group in front, such as `apps/Deployment` or `/Pod`.
  public var groupedKind: ByteString { shared.groupedKind }

  /// The index of the kind in `builtInKinds`; nil for custom resources.
  public var builtInIndex: Int? { shared.builtInIndex }
  public var listKind: ByteString { shared.contents.listKind }
  public var plural: ByteString { shared.contents.plural }
  public var singular: ByteString { shared.contents.singular }
  public var shortNames: [ByteString] { shared.contents.shortNames }
  public var isNamespaced: Bool { shared.contents.isNamespaced }
  /// The key segment after `/registry/`, without a trailing slash.
  public var storagePath: ByteString { shared.contents.storagePath }
  public var subresources: [ByteString] { shared.contents.subresources }
  /// The kubectl categories that include the resource, such as `all`.
  public var categories: [ByteString] { shared.contents.categories }
  public var verbs: [ByteString] { shared.contents.verbs }
  /// The `apiVersion` in which kube-apiserver stores objects.
  public var storageVersion: ByteString { shared.contents.storageVersion }
  /// Whether objects are stored as protobuf instead of JSON. It is true only if the schema has their message.
  public var isStoredAsProtobuf: Bool { shared.contents.isStoredAsProtobuf }
  /// The table columns, by version.
  public internal(set) var columns: [ByteString: [ResourceColumn]] {
    get { shared.contents.columns }
    set { change { $0.columns = newValue } }
  }
  public var isCustom: Bool { shared.contents.isCustom }
  /// Whether the type's CRD is being deleted, together with its custom resources.
  public var isTerminating: Bool { shared.contents.isTerminating }
  /// The CRD's conversion webhook; nil if all versions have the same fields.
  public var conversion: ConversionWebhook? { shared.contents.conversion }
  /// The schema of each `apiVersion` of a CRD, served or not, because objects may still be stored in any of them.
  package var schemas: [ByteString: VersionSchema] { shared.contents.schemas }
  /// Identifies everything in the CRD that affects how objects are served; empty for built-in resources.
  public var specDigest: Bytes { shared.contents.specDigest }

  public static let root = "/registry/"

  /// Returns `group/version`, or only `version` in the core group.
  public func apiVersion(_ version: ByteString) -> ByteString {
    group.isEmpty ? version : "\(group)/\(version)"
  }

  /// Returns whether the version is served by default. Older built-in versions are only decoded, and have no columns.
  public func isServed(_ version: ByteString) -> Bool {
    isCustom ? versions.contains(version) : columns[version] != nil
  }

  /// Returns the warning for a version that the CRD marks as deprecated.
  public func deprecation(of version: ByteString) -> ByteString? {
    shared.contents.deprecations[version]
  }

  /// Returns the CRD's `selectableFields`, which field selectors may use besides the name and namespace.
  public func selectableFields(in version: ByteString) -> [ByteString] {
    shared.contents.customSelectors[version] ?? []
  }

  public func subresources(in version: ByteString) -> [ByteString] {
    isCustom ? shared.contents.customSubresources[version] ?? [] : subresources
  }

  /// Returns the fields behind the `scale` subresource; nil if the version lacks that subresource.
  public func scalePaths(in version: ByteString) -> ScalePaths? {
    if isCustom { return shared.contents.customScales[version] }
    return subresources.contains("scale") ? ScalePaths() : nil
  }

  /// The schema of the storage version; nil for custom resources.
  public var storageSchema: SchemaType? { shared.storageSchema }

  /// `plural.group`, or `plural` in the core group.
  public var qualifiedName: ByteString { group.isEmpty ? plural : "\(plural).\(group)" }

  /// Returns an object's name as kubectl prints it: `deployment.apps/web`.
  public func title(of name: ByteString) -> ByteString {
    (group.isEmpty ? singular : "\(singular).\(group)") + "/" + name
  }

  /// Returns the key prefix of all objects, or of those in one namespace.
  public func prefix(namespace: ByteString? = nil) -> Bytes {
    guard isNamespaced, let namespace else { return shared.prefix }
    return key(namespace, "")
  }

  /// Returns an object's storage key. `namespace` is ignored for cluster-scoped resources.
  public func key(namespace: ByteString?, name: ByteString) -> Bytes {
    guard isNamespaced else { return key(nil, name) }
    // A stored CRD decides the scope, so a missing namespace must not trap. No object has this key.
    return key(namespace ?? "", name)
  }

  private func key(_ namespace: ByteString?, _ name: ByteString) -> Bytes {
    var key: Bytes = []
    key.reserveCapacity(
      shared.prefix.count + (namespace?.utf8.count ?? 0) + 1 + name.utf8.count)
    key += shared.prefix
    namespace?.withUTF8 { unsafe key.append(contentsOf: $0) }
    if namespace != nil { key.append(UInt8(ascii: "/")) }
    name.withUTF8 { unsafe key.append(contentsOf: $0) }
    return key
  }

  /// Returns the namespace and name in a storage key; nil if the key does not belong to this resource.
  public func identity(ofKey key: Bytes) -> (namespace: ByteString?, name: ByteString)? {
    let prefix = prefix()
    guard key.starts(with: prefix) else { return nil }
    // The key is split at bytes, because a slash forms one `Character` with a combining mark that follows it.
    let parts = key[prefix.count...].split(
      separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    guard parts.count == (isNamespaced ? 2 : 1),
      let name = ByteString(validating: parts[parts.count - 1])
    else { return nil }
    if !isNamespaced { return (nil, name) }
    return ByteString(validating: parts[0]).map { ($0, name) }
  }

  /// Returns the `specDigest` of a CRD's type, at a small part of the cost of creating the type.
  public static func specDigest(of crd: Value) -> Bytes {
    // What a webhook returned is forgotten with every change, also with one back to an earlier spec.
    let hasWebhook = crd.string("spec", "conversion", "strategy") == "Webhook"
    let generation = hasWebhook ? crd[path: "metadata", "generation"]?.json : nil
    return sha256(
      Bytes(crd.string("metadata", "uid").utf8) + (crd["spec"]?.json ?? []) + (generation ?? []))
  }

  /// Creates the type that a CRD declares; nil if the CRD lacks a group, kind, plural or served version.
  public init?(crd: Value) {
    guard let spec = crd["spec"], let group = spec["group"]?.string,
      let kind = spec[path: "names", "kind"]?.string,
      let plural = spec[path: "names", "plural"]?.string
    else { return nil }
    var versions = (spec["versions"]?.elements ?? []).filter { $0["served"]?.boolValue != false }
      .compactMap { $0["name"]?.string }
    if versions.isEmpty, let version = spec["version"]?.string { versions = [version] }
    guard !versions.isEmpty, !group.isEmpty, !plural.isEmpty, !kind.isEmpty else { return nil }
    var contents = Contents(group: group, versions: versions, kind: kind, plural: plural)
    contents.listKind = spec[path: "names", "listKind"]?.string ?? kind + "List"
    contents.singular = spec[path: "names", "singular"]?.string ?? kind.lowercased()
    contents.shortNames = (spec[path: "names", "shortNames"]?.elements ?? []).compactMap(\.string)
    contents.isNamespaced = spec["scope"]?.string == "Namespaced"
    contents.storagePath = "\(group)/\(plural)"
    let sharedSubresources = spec["subresources"]
    for version in versions {
      let own = (spec["versions"]?.elements ?? []).first { $0["name"]?.string == version }
      let parts = own?["subresources"] ?? sharedSubresources
      contents.customSubresources[version] = ["scale", "status"].filter { parts?[$0] != nil }
      contents.customScales[version] = parts?["scale"].map(ScalePaths.init)
      contents.columns[version] = CustomSchema.columns(of: crd, version: version)
      let selectable = own?["selectableFields"] ?? spec["selectableFields"]
      contents.customSelectors[version] = (selectable?.elements ?? []).compactMap {
        $0["jsonPath"]?.string.map { ByteString($0.drop { $0 == "." }) }
      }
    }
    let parts = Set(contents.customSubresources.values.joined())
    contents.subresources = parts.sorted()
    contents.isCustom = true
    contents.isTerminating = crd[path: "metadata", "deletionTimestamp"] != nil
    contents.conversion = ConversionWebhook(crd: crd)
    contents.categories = (spec[path: "names", "categories"]?.elements ?? []).compactMap(\.string)
    contents.verbs = Self.usualVerbs
    let stored = (spec["versions"]?.elements ?? []).first { $0["storage"]?.boolValue == true }
    contents.storageVersion = "\(group)/\(stored?["name"]?.string ?? versions[0])"
    for (kind, schema) in CustomSchema.types(of: crd) { contents.schemas[kind.apiVersion] = schema }
    contents.deprecations = VersionDeprecation.warnings(in: spec)
    contents.specDigest = Self.specDigest(of: crd)
    shared = Shared(contents)
  }

  /// Creates the type of a resource that is never stored, such as a review.
  package init(virtual plural: ByteString, _ kind: GroupVersionKind, isNamespaced: Bool) {
    let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
    shared = Shared(
      Contents(
        group: group, versions: [version], kind: kind.kind, plural: plural,
        isNamespaced: isNamespaced))
  }

  package var isVirtual: Bool { storagePath.isEmpty }

  init(_ line: ResourceLine) {
    shared = Shared(
      Contents(
        group: line.group, versions: [line.version], kind: line.kind, listKind: line.kind + "List",
        plural: line.plural, singular: line.singular, shortNames: line.shortNames,
        isNamespaced: line.isNamespaced, storagePath: line.storagePath,
        subresources: line.subresources, categories: line.categories,
        verbs: line.verbs.isEmpty ? Self.usualVerbs : line.verbs, storageVersion: line.storedAs,
        isStoredAsProtobuf: line.isStoredAsProtobuf,
        columns: line.columns.isEmpty ? [:] : [line.version: line.columns]))
  }

  private static let usualVerbs = [
    "create", "delete", "deletecollection", "get", "list", "patch", "update", "watch",
  ]
}

/// The paths of the fields that the `scale` subresource exposes. The defaults are those of the built-in kinds.
public struct ScalePaths: Hashable, Sendable {
  public var replicas = ["spec", "replicas"]
  public var currentReplicas = ["status", "replicas"]
  /// The path of the serialized label selector; nil for built-in kinds, which use `spec.selector`.
  public var selector: [ByteString]?

  init() {}

  /// Reads `subresources.scale` of a CRD.
  init(_ scale: Value) {
    func path(_ field: ByteString) -> [ByteString]? {
      let names = scale[field]?.string?.split(separator: ".").map(ByteString.init)
      // Ignore a path that is deeper than the nesting limit of objects.
      return names.flatMap { $0.count <= DocumentLimits().depth ? $0 : nil }
    }
    replicas = path("specReplicasPath") ?? replicas
    currentReplicas = path("statusReplicasPath") ?? currentReplicas
    selector = path("labelSelectorPath") ?? []
  }
}
