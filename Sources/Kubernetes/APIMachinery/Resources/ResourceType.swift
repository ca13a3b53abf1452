public import Documents
public import Primitives

/// A kind of objects, and where its objects lie in the store.
public struct ResourceType: Hashable, Sendable {
  /// What is known of a kind.
  private struct Contents: Hashable {
    var group: String = ""
    var versions: [String] = []
    var kind: String = ""
    var listKind: String = ""
    var plural: String = ""
    var singular: String = ""
    var shortNames: [String] = []
    var isNamespaced: Bool = false
    var storagePath: String = ""
    var subresources: [String] = []
    var categories: [String] = []
    var verbs: [String] = []
    var storageVersion: String = ""
    var isStoredAsProtobuf: Bool = false
    var columns: [String: [ResourceColumn]] = [:]
    var isCustom: Bool = false
    var isTerminating: Bool = false
    var customSubresources: [String: [String]] = [:]
    var customSelectors: [String: [String]] = [:]
    var defaultingSchema: SchemaType?
    var conversion: ConversionWebhook?
    var defaultingSchemas: [String: SchemaType] = [:]
    var customScales: [String: ScalePaths] = [:]
  }

  /// Many hold a type, and hand it on with every request; hardly anybody changes one.
  private final class Shared: Sendable {
    let contents: Contents
    /// What the keys of all objects begin with.
    let prefix: Bytes
    /// What stored objects are made of; nil for kinds that stored definitions make.
    let storageSchema: SchemaType?
    let groupedKind: String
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

  /// The API group; empty for the core one.
  public var group: String { shared.contents.group }
  /// The versions that are known, the first being the one to read and list in.
  public var versions: [String] {
    get { shared.contents.versions }
    set { change { $0.versions = newValue } }
  }
  /// The kind, as manifests name it.
  public var kind: String { shared.contents.kind }
  /// The kind with its group in front, such as `apps/Deployment` or `/Pod`.
  public var groupedKind: String { shared.groupedKind }

  /// The index of the kind in `builtInKinds`; nil for custom resources.
  public var builtInIndex: Int? { shared.builtInIndex }
  /// The kind of lists of it.
  public var listKind: String { shared.contents.listKind }
  /// The name in paths, for many.
  public var plural: String { shared.contents.plural }
  /// The name for one.
  public var singular: String { shared.contents.singular }
  /// Further names on the command line.
  public var shortNames: [String] { shared.contents.shortNames }
  /// Whether objects lie in namespaces.
  public var isNamespaced: Bool { shared.contents.isNamespaced }
  /// What follows `/registry/`, without a slash at the end.
  public var storagePath: String { shared.contents.storagePath }
  /// Parts of an object that are written on their own, such as `status`.
  public var subresources: [String] { shared.contents.subresources }
  /// The groups of kinds that it belongs to on the command line, such as `all`.
  public var categories: [String] { shared.contents.categories }
  /// What the API can do with its objects.
  public var verbs: [String] { shared.contents.verbs }
  /// The `apiVersion` that kube-apiserver stores objects in, whichever version they were sent in.
  public var storageVersion: String { shared.contents.storageVersion }
  /// Whether kube-apiserver stores objects as protobuf, and their message is known; else as JSON.
  public var isStoredAsProtobuf: Bool { shared.contents.isStoredAsProtobuf }
  /// The columns of tables, for each version that says them.
  public internal(set) var columns: [String: [ResourceColumn]] {
    get { shared.contents.columns }
    set { change { $0.columns = newValue } }
  }
  /// Whether a stored definition, not Kubernetes itself, makes the kind.
  public var isCustom: Bool { shared.contents.isCustom }
  /// Whether the definition that makes the kind is to go away together with all objects.
  public var isTerminating: Bool { shared.contents.isTerminating }
  /// The parts that each version of a stored definition has.
  private var customSubresources: [String: [String]] { shared.contents.customSubresources }
  /// The fields of each version of a stored definition that selectors may name.
  private var customSelectors: [String: [String]] { shared.contents.customSelectors }
  /// What stored objects are made of, if a definition says what they have by default: those that are older than it lack that.
  /// Nil where a webhook converts objects: then `defaultingSchemas` counts.
  public internal(set) var defaultingSchema: SchemaType? {
    get { shared.contents.defaultingSchema }
    set { change { $0.defaultingSchema = newValue } }
  }
  /// What brings objects of a stored definition into another version; nil if all versions have the same fields.
  public var conversion: ConversionWebhook? { shared.contents.conversion }
  /// The same as `defaultingSchema` for each version, by its `apiVersion`, where a webhook converts objects: what an object lacks
  /// is filled in before that.
  public internal(set) var defaultingSchemas: [String: SchemaType] {
    get { shared.contents.defaultingSchemas }
    set { change { $0.defaultingSchemas = newValue } }
  }
  /// Where each version of a stored definition has what `scale` shows.
  private var customScales: [String: ScalePaths] { shared.contents.customScales }

  /// What all keys begin with.
  public static let root = "/registry/"

  /// `group/version`, or `version` in the core group.
  public func apiVersion(_ version: String) -> String {
    group.isEmpty ? version : "\(group)/\(version)"
  }

  /// Whether an API server offers the version by default. Of Kubernetes' kinds it also reads older ones, which have no
  /// columns.
  public func isServed(_ version: String) -> Bool {
    isCustom ? versions.contains(version) : columns[version] != nil
  }

  /// The fields that selectors may name besides `metadata`, as a stored definition says.
  public func selectableFields(in version: String) -> [String] { customSelectors[version] ?? [] }

  /// Parts of an object that are written on their own in one version.
  public func subresources(in version: String) -> [String] {
    isCustom ? customSubresources[version] ?? [] : subresources
  }

  /// Where objects have what `scale` shows of them; nil if they do not have that part.
  public func scalePaths(in version: String) -> ScalePaths? {
    if isCustom { return customScales[version] }
    return subresources.contains("scale") ? ScalePaths() : nil
  }

  /// What stored objects of one of Kubernetes' own kinds are made of.
  public var storageSchema: SchemaType? { shared.storageSchema }

  /// `plural.group`, or `plural` in the core group.
  public var qualifiedName: String { group.isEmpty ? plural : "\(plural).\(group)" }

  /// How an object is called in messages: `deployment.apps/web`.
  public func title(of name: String) -> String {
    (group.isEmpty ? singular : "\(singular).\(group)") + "/" + name
  }

  /// What the keys of all objects begin with, or of those in one namespace.
  public func prefix(namespace: String? = nil) -> Bytes {
    guard isNamespaced, let namespace else { return shared.prefix }
    return key(namespace, "")
  }

  /// The key of one object.
  /// - Parameter namespace: for kinds in namespaces; others leave it out of the key.
  public func key(namespace: String?, name: String) -> Bytes {
    guard isNamespaced else { return key(nil, name) }
    guard let namespace else { fatalError("a \(kind) has no key without a namespace") }
    return key(namespace, name)
  }

  private func key(_ namespace: String?, _ name: String) -> Bytes {
    var (namespace, name) = (namespace, name)
    var key: Bytes = []
    key.reserveCapacity(
      shared.prefix.count + (namespace?.utf8.count ?? 0) + 1 + name.utf8.count)
    key += shared.prefix
    namespace?.withUTF8 { unsafe key.append(contentsOf: $0) }
    if namespace != nil { key.append(UInt8(ascii: "/")) }
    name.withUTF8 { unsafe key.append(contentsOf: $0) }
    return key
  }

  /// Namespace and name of the object at a key; nil if the key is none of this kind.
  public func identity(ofKey key: Bytes) -> (namespace: String?, name: String)? {
    let prefix = prefix()
    guard key.starts(with: prefix),
      let rest = String(validating: key.dropFirst(prefix.count), as: UTF8.self)
    else { return nil }
    let parts = rest.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if isNamespaced { return parts.count == 2 ? (parts[0], parts[1]) : nil }
    return parts.count == 1 ? (nil, parts[0]) : nil
  }

  /// The type that a CustomResourceDefinition makes; nil if the object does not say what is needed.
  public init?(crd: Value) {
    guard let spec = crd["spec"], let group = spec["group"]?.text,
      let kind = spec[path: "names", "kind"]?.text,
      let plural = spec[path: "names", "plural"]?.text
    else { return nil }
    var versions = (spec["versions"]?.elements ?? []).filter { $0["served"]?.boolValue != false }
      .compactMap { $0["name"]?.text }
    if versions.isEmpty, let version = spec["version"]?.text { versions = [version] }
    guard !versions.isEmpty, !group.isEmpty, !plural.isEmpty, !kind.isEmpty else { return nil }
    var contents = Contents()
    contents.group = group
    contents.versions = versions
    contents.kind = kind
    contents.listKind = spec[path: "names", "listKind"]?.text ?? kind + "List"
    contents.plural = plural
    contents.singular = spec[path: "names", "singular"]?.text ?? kind.lowercased()
    contents.shortNames = (spec[path: "names", "shortNames"]?.elements ?? []).compactMap(\.text)
    contents.isNamespaced = spec["scope"]?.text == "Namespaced"
    contents.storagePath = "\(group)/\(plural)"
    let sharedSubresources = spec["subresources"]
    for version in versions {
      let own = (spec["versions"]?.elements ?? []).first { $0["name"]?.text == version }
      let parts = own?["subresources"] ?? sharedSubresources
      contents.customSubresources[version] = ["scale", "status"].filter { parts?[$0] != nil }
      contents.customScales[version] = parts?["scale"].map(ScalePaths.init)
      let selectable = own?["selectableFields"] ?? spec["selectableFields"]
      contents.customSelectors[version] = (selectable?.elements ?? []).compactMap {
        $0["jsonPath"]?.text.map { String($0.drop { $0 == "." }) }
      }
    }
    let parts = Set(contents.customSubresources.values.joined())
    contents.subresources = parts.sorted()
    contents.isCustom = true
    contents.isTerminating = crd[path: "metadata", "deletionTimestamp"] != nil
    contents.conversion = ConversionWebhook(crd: crd)
    contents.categories = (spec[path: "names", "categories"]?.elements ?? []).compactMap(\.text)
    contents.verbs = Self.usualVerbs
    let stored = (spec["versions"]?.elements ?? []).first { $0["storage"]?.boolValue == true }
    contents.storageVersion = "\(group)/\(stored?["name"]?.text ?? versions[0])"
    contents.isStoredAsProtobuf = false
    contents.columns = [:]
    for version in versions {
      contents.columns[version] = CustomSchema.columns(of: crd, version: version)
    }
    shared = Shared(contents)
  }

  init(_ line: ResourceLine) {
    var contents = Contents()
    contents.group = line.group
    contents.versions = [line.version]
    contents.kind = line.kind
    contents.listKind = line.kind + "List"
    contents.plural = line.plural
    contents.singular = line.singular
    contents.isNamespaced = line.isNamespaced
    contents.storagePath = line.storagePath
    contents.shortNames = line.shortNames
    contents.subresources = line.subresources
    contents.categories = line.categories
    contents.verbs = line.verbs.isEmpty ? Self.usualVerbs : line.verbs
    contents.storageVersion = line.storedAs
    contents.isStoredAsProtobuf = line.isStoredAsProtobuf
    contents.columns = line.columns.isEmpty ? [:] : [line.version: line.columns]
    contents.isCustom = false
    shared = Shared(contents)
  }

  private static let usualVerbs = [
    "create", "delete", "deletecollection", "get", "list", "patch", "update", "watch",
  ]
}

/// Where objects have what `scale` shows of them, as names of members.
public struct ScalePaths: Hashable, Sendable {
  /// How many replicas there are to be.
  public var replicas = ["spec", "replicas"]
  /// How many there are.
  public var currentReplicas = ["status", "replicas"]
  /// The selector of their pods, as text; nil for Kubernetes' own kinds, which have it as labels in their spec.
  public var selector: [String]?

  /// The places that Kubernetes' own kinds have.
  init() {}

  /// Reads what a stored definition says.
  init(_ scale: Value) {
    func path(_ field: String) -> [String]? {
      let names = scale[field]?.text?.split(separator: ".").map(String.init)
      // No object is deeper.
      return names.flatMap { $0.count <= DocumentLimits().depth ? $0 : nil }
    }
    replicas = path("specReplicasPath") ?? replicas
    currentReplicas = path("statusReplicasPath") ?? currentReplicas
    selector = path("labelSelectorPath") ?? []
  }
}
