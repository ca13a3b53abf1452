public import KeelsonDocuments
public import KeelsonPrimitives

/// The registry of resource types: the built-in ones and those that CRDs add.
///
/// Comparing a table with its own copy is O(1). Other comparisons are linear in the size of the CRDs.
public struct ResourceTable: Equatable, Sendable {
  fileprivate struct Contents: Equatable {
    var types: [ResourceType] = []
    var schema = Schema.kubernetes
    var runtimeConfig = RuntimeConfig()
    var skippedGroups: Set<ByteString> = []
    var byKind: [GroupKind: Int] = [:]
    var byGroup: [ByteString: [Int]] = [:]
    var byResource: [GroupResource: Int] = [:]
    var byStoragePath: [ByteString: Int] = [:]
  }

  /// Copy-on-write storage. A request passes its table around often, and each copy then costs a single retain.
  ///
  /// `@unchecked`: it is mutated only while uniquely referenced.
  private final class Shared: @unchecked Sendable {
    var contents: Contents

    init(_ contents: Contents) { self.contents = contents }
  }

  private var shared: Shared

  private mutating func change<Result>(_ body: (inout Contents) -> Result) -> Result {
    if !isKnownUniquelyReferenced(&shared) { shared = Shared(shared.contents) }
    return body(&shared.contents)
  }

  public static func == (left: ResourceTable, right: ResourceTable) -> Bool {
    left.shared === right.shared || left.shared.contents == right.shared.contents
  }

  /// Whether a table is a copy of the other. Cost: O(1).
  package func isCopy(of other: ResourceTable) -> Bool { shared === other.shared }

  /// The built-in types, followed by the custom types in the order of their registration.
  public var types: [ResourceType] { shared.contents.types }
  public var schema: Schema { shared.contents.schema }

  /// The built-in resources that clients can reach. The others stay in `types`, because the store may hold their objects.
  public var runtimeConfig: RuntimeConfig {
    get { shared.contents.runtimeConfig }
    set { if newValue != runtimeConfig { change { $0.runtimeConfig = newValue } } }
  }

  /// The API groups with a CRD that exists, but is missing here because it has crashed this member.
  package var skippedGroups: Set<ByteString> {
    get { shared.contents.skippedGroups }
    set { if newValue != skippedGroups { change { $0.skippedGroups = newValue } } }
  }

  public func types(inGroup group: ByteString) -> [ResourceType] {
    shared.contents.byGroup[group]?.map { types[$0] } ?? []
  }

  /// The table of built-in kinds. Cost: built once, about 2 ms including the schema.
  public static let kubernetes = ResourceTable()

  /// Kinds that the API serves but never stores.
  private static let unstored: Set<ByteString> = [
    "Binding", "ComponentStatus", "Eviction", "LocalSubjectAccessReview", "SelfSubjectAccessReview",
    "SelfSubjectReview", "SelfSubjectRulesReview", "SubjectAccessReview", "TokenRequest",
    "TokenReview",
  ]

  public init() {
    var contents = Contents()
    for line in KubernetesSchema.shared.resources { contents.add(ResourceType(line)) }
    for index in contents.types.indices {
      contents.types[index].versions.sort(by: Self.isPreferred)
    }
    shared = Shared(contents)
  }

  /// Creates a table of the built-in and the given custom types. It compiles no schema, so it is cheap for many CRDs.
  /// - Parameter custom: types that overlap no built-in resource. Of two with the same kind, the first is served.
  public init(adding custom: [ResourceType]) {
    self = .kubernetes
    if custom.isEmpty { return }
    change { contents in for type in custom { contents.define(type) } }
  }

  /// Orders versions: stable before beta before alpha, higher numbers first, and other names last, alphabetically.
  public static func isPreferred(_ left: ByteString, _ right: ByteString) -> Bool {
    func rank(_ version: ByteString) -> [Int]? {
      guard version.utf8.first == UInt8(ascii: "v") else { return nil }
      let words = version.dropFirst().split { $0.isASCIIDigit }
      let numbers = version.split { !($0.isASCIIDigit) }.compactMap { Int($0) }
      switch (words, numbers.count) {
      case ([], 1): return [2] + numbers
      case (["beta"], 2): return [1] + numbers
      case (["alpha"], 2): return [0] + numbers
      default: return nil
      }
    }
    guard let first = rank(left) else { return rank(right) == nil && left < right }
    guard let second = rank(right) else { return true }
    return second.lexicographicallyPrecedes(first)
  }

  /// Registers the type of a CRD, replacing that of an earlier CRD with the same name.
  /// - Returns: nil if the CRD is incomplete, another CRD has the kind, or the type would overlap a built-in resource.
  @discardableResult
  public mutating func define(_ crd: Value) -> ResourceType? {
    guard let type = ResourceType(crd: crd),
      Self.builtInType(group: type.group, plural: type.plural) == nil
    else { return nil }
    return define(type) ? type : nil
  }

  /// Adds or replaces a custom type that overlaps no built-in resource. Returns false if another resource has its kind.
  public mutating func define(_ type: ResourceType) -> Bool { change { $0.define(type) } }

  /// Returns the built-in resource whose keys or URL path a custom resource of this name would share.
  public static func builtInType(group: ByteString, plural: ByteString) -> ResourceType? {
    kubernetes.type(ofKey: Bytes("\(ResourceType.root)\(group)/\(plural)/".utf8))
      ?? kubernetes.type(group: group, plural: plural)
  }

  /// Returns the type of a manifest; nil if the kind does not exist in this version.
  public func type(apiVersion: ByteString, kind: ByteString) -> ResourceType? {
    let (group, version) = Self.groupAndVersion(apiVersion)
    guard let index = shared.contents.byKind[GroupKind(group: group, kind: kind)],
      types[index].versions.contains(version)
    else { return nil }
    return types[index]
  }

  public func type(group: ByteString, plural: ByteString) -> ResourceType? {
    index(group: group, plural: plural).map { types[$0] }
  }

  /// Returns the type's index in `types`. A built-in type has the same index in every table.
  public func index(group: ByteString, plural: ByteString) -> Int? {
    guard let index = shared.contents.byResource[GroupResource(group: group, plural: plural)],
      types[index].plural == plural
    else { return nil }
    return index
  }

  /// Returns the type of the object at a storage key. If two kinds share their storage, it returns the older kind.
  public func type(ofKey key: Bytes) -> ResourceType? {
    let slash = UInt8(ascii: "/")
    guard key.starts(with: ResourceType.root.utf8) else { return nil }
    let path = key.dropFirst(ResourceType.root.utf8.count)
    guard let first = path.firstIndex(of: slash) else { return nil }
    let second = path[(first + 1)...].firstIndex(of: slash)
    // Some kinds share the first key segment, as Services and Endpoints do.
    for end in [second, first].compactMap(\.self) {
      let name = ByteString(decoding: path[..<end])
      if let index = shared.contents.byStoragePath[name], types[index].storagePath == name {
        return types[index]
      }
    }
    return nil
  }

  /// Resolves a resource name as kubectl does: a plural, singular, kind or short name, optionally followed by `.group`
  /// or `.version.group`. Case is ignored, and the first matching type wins. Cost: O(1) for a built-in type without its group.
  public func type(named word: ByteString) -> ResourceType? {
    let word = word.lowercased()
    if let index = Self.builtInIndexByName[word] { return types[index] }
    let parts = word.parts(separatedBy: ".")
    func isNamed(_ type: ResourceType) -> Bool { Self.names(of: type).contains(parts[0]) }
    if parts.count == 1 { return types.first(where: isNamed) }
    func type(in group: ArraySlice<ByteString>) -> ResourceType? {
      types(inGroup: group.joined(separator: ".")).first(where: isNamed)
    }
    return type(in: parts[1...])
      ?? type(in: parts[2...]).flatMap { $0.versions.contains(parts[1]) ? $0 : nil }
  }

  private static func names(of type: ResourceType) -> [ByteString] {
    [type.plural, type.singular, type.kind.lowercased()] + type.shortNames
  }

  private static let builtInIndexByName = Dictionary(
    kubernetes.types.enumerated().flatMap { index, type in names(of: type).map { ($0, index) } }
  ) { first, _ in first }

  /// Splits an `apiVersion`. The group is empty if there is no slash.
  public static func groupAndVersion(_ apiVersion: ByteString) -> (
    group: ByteString, version: ByteString
  ) {
    let parts = apiVersion.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    return parts.count == 2 ? (ByteString(parts[0]), ByteString(parts[1])) : ("", apiVersion)
  }

  /// Explains why a manifest's kind is unknown, with spelling suggestions.
  public func errorMessage(apiVersion: ByteString, kind: ByteString) -> ByteString {
    if Self.unstored.contains(kind) { return "objects of the kind \(kind) are never stored" }
    let title = "there is no kind \(kind) in \(apiVersion)"
    let sameKind = types.filter { $0.kind == kind }
    if !sameKind.isEmpty {
      let candidates = sameKind.flatMap { type in type.versions.map { type.apiVersion($0) } }
      return "\(title); \(kind) is in \(candidates.joined(separator: ", "))"
    }
    let (group, version) = Self.groupAndVersion(apiVersion)
    let sameVersion = types.filter { $0.group == group && $0.versions.contains(version) }
    let near = EditDistance.nearest(kind, among: sameVersion.map(\.kind))
    if !near.isEmpty { return "\(title); did you mean \(near.joined(separator: ", "))?" }
    let far = EditDistance.nearest(kind, among: types.map(\.kind))
    if !far.isEmpty {
      let candidates = types.filter { far.contains($0.kind) }
        .map { "\($0.kind) (\($0.apiVersion($0.versions[0])))" }
      return "\(title); did you mean \(candidates.joined(separator: ", "))?"
    }
    if !types.contains(where: { $0.group == group }) {
      return "\(title), and no CustomResourceDefinition for the group \(group)"
    }
    return title
  }

  /// Explains why a resource name on the command line is unknown, with spelling suggestions.
  public func errorMessage(word: ByteString) -> ByteString {
    let near = EditDistance.nearest(
      word.lowercased(), among: types.flatMap { [$0.plural] + $0.shortNames })
    return "the store knows no kind \"\(word)\""
      + (near.isEmpty ? "" : "; did you mean \(near.joined(separator: ", "))?")
  }
}

extension ResourceTable.Contents {
  /// Adds a type, or another version of an existing type.
  fileprivate mutating func add(_ type: ResourceType) {
    if let index = byKind[GroupKind(group: type.group, kind: type.kind)] {
      types[index].versions += type.versions
      types[index].columns.merge(type.columns) { first, _ in first }
      return
    }
    let index = types.count
    types.append(type)
    byKind[GroupKind(group: type.group, kind: type.kind)] = index
    let resource = GroupResource(group: type.group, plural: type.plural)
    if byResource[resource] == nil { byResource[resource] = index }
    if byStoragePath[type.storagePath] == nil { byStoragePath[type.storagePath] = index }
    byGroup[type.group, default: []].append(index)
  }

  /// Adds or replaces a custom type. Returns false if another resource has its kind.
  @discardableResult
  fileprivate mutating func define(_ type: ResourceType) -> Bool {
    if let index = byKind[GroupKind(group: type.group, kind: type.kind)] {
      // Another CRD that claims this kind stores its objects under other keys, so it must not be replaced.
      guard types[index].isCustom, types[index].storagePath == type.storagePath else {
        return false
      }
      types[index] = type
    } else {
      add(type)
    }
    schema.define(type.schemas.values)
    return true
  }
}

private struct GroupKind: Hashable {
  var group: ByteString
  var kind: ByteString
}

private struct GroupResource: Hashable {
  var group: ByteString
  var plural: ByteString

  /// Hashes only the plural, which is rarely the same in two groups.
  func hash(into hasher: inout Hasher) { hasher.combine(plural) }
}
