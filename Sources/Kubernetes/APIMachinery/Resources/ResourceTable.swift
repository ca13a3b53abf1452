public import Documents
public import Primitives

/// The kinds that are known: those of Kubernetes, and those that stored definitions add.
///
/// Comparing a table with a copy of it is cheap; else it takes as long as reading the definitions.
public struct ResourceTable: Equatable, Sendable {
  fileprivate struct Contents: Equatable {
    var types: [ResourceType] = []
    var schema = Schema.kubernetes
    var byKind: [GroupKind: Int] = [:]
    var byName: [String: Int] = [:]
    var byResource: [GroupResource: Int] = [:]
    var byStoragePath: [String: Int] = [:]
  }

  /// Each request hands its table on several times: that counts one reference, and not one for each part.
  ///
  /// `@unchecked`: only changed while one table alone has it.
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

  /// All types; Kubernetes' own first, custom ones in the order in which they were added.
  public var types: [ResourceType] { shared.contents.types }
  /// What their objects are made of.
  public var schema: Schema { shared.contents.schema }

  /// The kinds of Kubernetes. Cost: built once, about 2 ms with the schema.
  public static let kubernetes = ResourceTable()

  /// Kinds that the API serves but never stores.
  private static let unstored: Set<String> = [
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

  /// Stable versions before beta, beta before alpha, higher numbers first; names of another form come last, in the order
  /// of their letters.
  public static func isPreferred(_ left: String, _ right: String) -> Bool {
    func rank(_ version: String) -> [Int]? {
      guard version.utf8.first == UInt8(ascii: "v") else { return nil }
      let words = version.dropFirst().split { $0.isASCII && $0.isNumber }
      let numbers = version.split { !($0.isASCII && $0.isNumber) }.compactMap { Int($0) }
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

  /// Adds the type of a CustomResourceDefinition, or replaces what an earlier one of the same name said.
  /// - Returns: the type; nil if the definition does not say what is needed, if another one has the kind, or if it would
  ///   overlap a built-in resource.
  @discardableResult
  public mutating func define(_ crd: Value) -> ResourceType? {
    guard let type = ResourceType(crd: crd),
      Self.builtInType(group: type.group, plural: type.plural) == nil
    else { return nil }
    return change { $0.define(type, crd) }
  }

  /// The built-in resource whose keys or path a custom resource of this name would share.
  public static func builtInType(group: String, plural: String) -> ResourceType? {
    kubernetes.type(ofKey: Bytes("\(ResourceType.root)\(group)/\(plural)/".utf8))
      ?? kubernetes.type(group: group, plural: plural)
  }

  /// The type of a manifest; nil if there is none, or not in this version.
  public func type(apiVersion: String, kind: String) -> ResourceType? {
    let (group, version) = Self.groupAndVersion(apiVersion)
    guard let index = shared.contents.byKind[GroupKind(group: group, kind: kind)],
      types[index].versions.contains(version)
    else { return nil }
    return types[index]
  }

  /// The type that a path of the API names; nil if there is none.
  public func type(group: String, plural: String) -> ResourceType? {
    index(group: group, plural: plural).map { types[$0] }
  }

  /// Where that type stands in `types`. Those of Kubernetes have the same place in every table.
  public func index(group: String, plural: String) -> Int? {
    guard let index = shared.contents.byResource[GroupResource(group: group, plural: plural)],
      isSame(types[index].plural, plural)
    else { return nil }
    return index
  }

  /// The type of the object that lies at a key; nil if none is known whose objects do. Of two kinds that share their
  /// objects it is the older one.
  public func type(ofKey key: Bytes) -> ResourceType? {
    let slash = UInt8(ascii: "/")
    guard key.starts(with: ResourceType.root.utf8) else { return nil }
    let path = key.dropFirst(ResourceType.root.utf8.count)
    guard let first = path.firstIndex(of: slash) else { return nil }
    let second = path[(first + 1)...].firstIndex(of: slash)
    // Some kinds share their first folder, as services and their endpoints do.
    for end in [second, first].compactMap(\.self) {
      let name = String(decoding: path[..<end], as: UTF8.self)
      if let index = shared.contents.byStoragePath[name], types[index].storagePath == name {
        return types[index]
      }
    }
    return nil
  }

  /// The type that a word on the command line means: plural, singular, kind or short name, alone or with
  /// `.group` or `.version.group`; upper and lower case are the same.
  public func type(named word: String) -> ResourceType? {
    let word = word.lowercased()
    if let index = shared.contents.byName[word] { return types[index] }
    let parts = word.split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count >= 2 else { return nil }
    let group = parts.count == 3 ? String(parts[2]) : ""
    let name = group.isEmpty ? String(parts[0]) : "\(parts[0]).\(group)"
    guard let index = shared.contents.byName[name], types[index].group == group,
      types[index].versions.contains(String(parts[1]))
    else { return nil }
    return types[index]
  }

  /// The parts of an `apiVersion`; the group is empty if there is no slash.
  public static func groupAndVersion(_ apiVersion: String) -> (group: String, version: String) {
    let parts = apiVersion.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    return parts.count == 2 ? (String(parts[0]), String(parts[1])) : ("", apiVersion)
  }

  /// Why a manifest has no type, with what may have been meant.
  public func errorMessage(apiVersion: String, kind: String) -> String {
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

  /// Why a word on the command line has no type, with what may have been meant.
  public func errorMessage(word: String) -> String {
    let near = EditDistance.nearest(
      word.lowercased(), among: types.flatMap { [$0.plural] + $0.shortNames })
    return "the store knows no kind \"\(word)\""
      + (near.isEmpty ? "" : "; did you mean \(near.joined(separator: ", "))?")
  }
}

extension ResourceTable.Contents {
  /// Adds a type, or its further version. A name that is taken keeps its meaning.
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
    var names = [type.plural, type.singular, type.kind.lowercased()] + type.shortNames
    names += names.map { "\($0).\(type.group)" }
    for name in names where byName[name] == nil { byName[name] = index }
  }

  fileprivate mutating func define(_ type: ResourceType, _ crd: Value) -> ResourceType? {
    if let index = byKind[GroupKind(group: type.group, kind: type.kind)] {
      // Objects of the other definition lie elsewhere, and stay where they are.
      guard types[index].isCustom, types[index].storagePath == type.storagePath else { return nil }
      types[index] = type
      byResource[GroupResource(group: type.group, plural: type.plural)] = index
      byStoragePath[type.storagePath] = index
    } else {
      add(type)
    }
    schema.define(crd)
    guard let index = byKind[GroupKind(group: type.group, kind: type.kind)] else { return type }
    func schemaWithDefaults(_ apiVersion: String) -> SchemaType? {
      let schemaWithDefaults = schema.type(apiVersion: apiVersion, kind: type.kind)
      return schemaWithDefaults.flatMap { FieldType.structure($0).hasDefaults ? $0 : nil }
    }
    if type.conversion == nil {
      types[index].defaultingSchema = schemaWithDefaults(type.storageVersion)
    } else {
      // Those that are no longer served may still lie in the store.
      let versions = crd.list("spec", "versions").compactMap { $0["name"]?.text }
      let schemas = versions.compactMap { version in
        schemaWithDefaults(type.apiVersion(version)).map { (type.apiVersion(version), $0) }
      }
      types[index].defaultingSchemas = Dictionary(schemas) { first, _ in first }
    }
    return types[index]
  }
}

private struct GroupKind: Hashable {
  var group: String
  var kind: String
}

private struct GroupResource: Hashable {
  var group: String
  var plural: String

  /// Few groups have resources of one name.
  func hash(into hasher: inout Hasher) { hasher.combine(plural) }
}
