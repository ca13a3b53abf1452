package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonRequests
internal import KeelsonStoredObjects

/// An apply or a rollback in one transaction. keelsonctl runs it itself, or sends it to a member.
package struct AtomicRequest: Sendable {
  package static let apiVersion = "keelson.dev/v1"
  /// The tool that the history shows for an apply. The fields belong to kubectl's manager.
  package static let toolName: ByteString = "keelson"
  package static let path = "/apis/\(apiVersion)/apply"
  /// The media type of a body with several named files.
  package static let filesType = "application/vnd.keelson.files+json"

  package enum Operation: Sendable {
    /// Writes the valid objects, although others have errors.
    case applyEach
    /// - Parameter prunes: whether the members of the set that are not in the input are deleted.
    /// - Parameter takesOwnership: whether the members of other sets move to this one.
    case apply(prunes: Bool, takesOwnership: Bool)
    /// Applies the manifests folder.
    /// - Parameter due: the members that may be pruned now; nil for all.
    case sync(prunes: Bool, due: Set<Bytes>?)
    /// - Parameter skipping: the objects to leave as they are, as `KIND/NAME`.
    case rollBack(to: Int64, skipping: [ByteString], prunes: Bool)
    /// Undoes the drift of some members, while the manifests folder is broken.
    case repair(version: Int64, keys: Set<Bytes>)
    /// Prunes all members, and deletes the set.
    case delete
    case record(ApplySetVersion.Outcome, version: Int64)
    case view(ApplySetReport.View)

    var prunesMembers: Bool {
      switch self {
      case .apply(let prunes, _), .sync(let prunes, _), .rollBack(_, _, let prunes): prunes
      case .delete: true
      case .applyEach, .repair, .record, .view: false
      }
    }

    /// Whether an object that fails because of the store's state is left out. No user is there to
    /// repair it, and it must not hold up the objects of others.
    var leavesOutBlockedObjects: Bool {
      switch self {
      case .sync, .repair: true
      default: false
      }
    }
  }

  package var options = ImportOptions()
  package var operation = Operation.apply(prunes: false, takesOwnership: false)
  package var applySet: ApplySet?
  /// The version that the set must have.
  package var expectedVersion: Int64?
  /// The version that the set had when the files last changed. A user's rollback since then holds.
  package var versionAtLastChange: Int64?
  package var hooks = HookOptions()

  package var isAtomic: Bool { if case .applyEach = operation { false } else { true } }

  /// Whether the request has manifests.
  package var hasBody: Bool {
    switch operation {
    case .applyEach, .apply, .sync, .view: true
    case .rollBack, .repair, .delete, .record: false
    }
  }

  private static let parameters = [
    "allow", "applySet", "atomic", "defaultNamespace", "delete", "diff", "dryRun",
    "expectedVersion", "fieldValidation", "from", "hookTimeout", "hooks", "labelSelector",
    "leaveCRDs", "namespace", "outcome", "phase", "pretty", "prune", "pruneContents", "run",
    "removeDrift", "rollbackTo", "skip", "takeOwnership", "timeout", "version", "view",
  ]

  package init() {}

  /// Parses the query. It is strict, because a misspelt `dryRun` must not write.
  package init(_ query: [QueryParameters.Parameter]) throws(APIError) {
    let values = try Parameters(query, among: Self.parameters)
    options.namespace = try values.namespace("namespace")
    options.defaultNamespace = try values.namespace("defaultNamespace") ?? "default"
    options.isDryRun = try values.parse("dryRun", "All") { $0 == "All" ? true : nil } ?? false
    options.showsDifferences = try values.flag("diff") ?? false
    let harms = Harm.allCases.map(\.rawValue).joined(separator: ", ")
    options.allowed =
      try values.parse("allow", "none, or a list of \(harms)", Set.init(parameter:)) ?? []
    if try values.flag("pruneContents") == true {
      options.allowed.insert(.deletedContents)
    }
    options.removesDrift = try values.flag("removeDrift") ?? false
    options.leavesCRDs = try values.flag("leaveCRDs") ?? false
    options.validation =
      try values.parse("fieldValidation", "Strict, Warn or Ignore") {
        ValidationMode(rawValue: $0.lowercased())
      } ?? .strict
    options.prune = try values.parse("labelSelector", "a label selector that is not empty") {
      (try? LabelSelector($0)).flatMap { $0.requirements.isEmpty ? nil : $0 }
    }
    expectedVersion = try values.number("expectedVersion")
    operation = try Self.operation(values)
    hooks.choice = try values.parse("hooks", "run or skip", HookOptions.Choice.init)
    hooks.timeoutSeconds = try values.parse("hookTimeout", "a positive number of seconds") {
      Int32($0).flatMap { $0 > 0 ? Int64($0) : nil }
    }
    hooks.run = values.texts["run"]
    hooks.hasSeenObjects = try values.parse("phase", "pre or post", ReleaseHook.Phase.init) == .post

    guard let name = values.texts["applySet"] else {
      try checkWithoutSet(values)
      return
    }
    guard try values.flag("atomic") != false, options.prune == nil else {
      throw .badRequest("an apply set is always atomic, and takes no labelSelector")
    }
    applySet = try ApplySet(name, namespace: options.namespace ?? options.defaultNamespace)
    // A version may span namespaces, so here the namespace only locates the set.
    if case .rollBack = operation {
      options.namespace = nil
    }
  }

  private func checkWithoutSet(_ values: Parameters) throws(APIError) {
    if !hasBody || expectedVersion != nil { throw .badRequest("versions need applySet") }
    let takesOwnership = try values.flag("takeOwnership") == true
    if options.removesDrift || takesOwnership || hooks.choice != nil {
      throw .badRequest("removeDrift, takeOwnership and hooks need applySet")
    }
    guard (try values.flag("prune") ?? false) == (options.prune != nil) else {
      throw .badRequest("prune needs applySet or labelSelector, and labelSelector needs prune")
    }
  }

  private static func operation(_ values: Parameters) throws(APIError) -> Operation {
    let prunes = try values.flag("prune")
    let takesOwnership = try values.flag("takeOwnership") ?? false
    let rollbackTo = try values.number("rollbackTo")
    let skipped = values.texts["skip"]?.split(separator: ",").map { ByteString($0) } ?? []
    let deletes = try values.flag("delete") ?? false
    let version = try values.number("version")
    let outcome = try values.parse("outcome", "ready or failed") {
      $0 == "unknown" ? nil : ApplySetVersion.Outcome(rawValue: $0)
    }
    let view = values.texts["view"] ?? "versions"

    let others = [rollbackTo != nil, deletes, outcome != nil, view != "versions", takesOwnership]
    guard others.count(where: \.self) <= 1 else {
      throw .badRequest("rollbackTo, delete, outcome, view and takeOwnership exclude each other")
    }
    if rollbackTo == nil, !skipped.isEmpty { throw .badRequest("skip needs rollbackTo") }
    if deletes, prunes == false { throw .badRequest("delete always prunes") }
    guard (version != nil) == (outcome != nil || view == "changes" || view == "manifests") else {
      throw .badRequest(
        "outcome, view=changes and view=manifests need version, and nothing else takes it")
    }
    let base = try values.number("from")
    if base != nil, view != "changes" { throw .badRequest("from needs view=changes") }

    if let rollbackTo {
      return .rollBack(to: rollbackTo, skipping: skipped, prunes: prunes ?? true)
    }
    if deletes { return .delete }
    if let version {
      if let outcome { return .record(outcome, version: version) }
      return .view(view == "changes" ? .changes(version, from: base) : .manifests(version))
    }
    switch view {
    case "sets": return .view(.sets)
    case "status": return .view(.status)
    case "versions":
      if try values.flag("atomic") == false { return .applyEach }
      return .apply(prunes: prunes ?? false, takesOwnership: takesOwnership)
    default: throw .badRequest("view must be versions, sets, status, manifests or changes")
    }
  }

  /// Encodes files as a body of `filesType`.
  package static func body(of files: [LoadedFile]) -> Bytes {
    let entries = files.map {
      Value.object([
        "data": .string(ByteString(Base64.encoded($0.bytes))), "name": .string($0.name),
      ])
    }
    return Value.object(["files": .array(entries)]).json
  }

  /// Decodes a body. One of any other type than `filesType` is a single file of YAML or JSON.
  package static func files(in body: Bytes, contentType: ByteString) throws(APIError)
    -> [LoadedFile]
  {
    if body.isEmpty, contentType == filesType { return [] }
    guard contentType == filesType else { return [LoadedFile(name: "-", bytes: body)] }
    let malformed = APIError.badRequest("the body needs files, each with a name and Base64 data")
    guard let entries = (try? Value(json: body))?["files"]?.elements else { throw malformed }
    return try entries.map { entry throws(APIError) in
      guard let name = entry["name"]?.string, name.utf8.count <= pathBytesMax,
        let bytes = entry["data"]?.string.flatMap(Base64.decoded)
      else { throw malformed }
      return LoadedFile(name: name, bytes: bytes)
    }
  }

  /// Linux's `PATH_MAX`. Every error repeats its file's name.
  private static let pathBytesMax = 4_096
}

/// The values of a query in which each parameter is known, and occurs once.
private struct Parameters {
  private(set) var texts: [ByteString: ByteString] = [:]

  init(_ query: [QueryParameters.Parameter], among known: [ByteString]) throws(APIError) {
    for parameter in query {
      guard known.contains(parameter.name), !parameter.value.isEmpty,
        texts.updateValue(parameter.value, forKey: parameter.name) == nil
      else { throw .badRequest("the parameter \(parameter.name) is unknown, empty or repeated") }
    }
  }

  func parse<Parsed>(
    _ name: ByteString, _ expected: ByteString, _ parse: (ByteString) -> Parsed?
  ) throws(APIError) -> Parsed? {
    guard let text = texts[name] else { return nil }
    guard let parsed = parse(text) else { throw .badRequest("\(name) must be \(expected)") }
    return parsed
  }

  func flag(_ name: ByteString) throws(APIError) -> Bool? {
    try parse(name, "true or false") { Bool($0) }
  }

  func number(_ name: ByteString) throws(APIError) -> Int64? {
    try parse(name, "a number") { Int64($0) }
  }

  func namespace(_ name: ByteString) throws(APIError) -> ByteString? {
    try parse(name, "a DNS label") { NamespaceName.errorMessage($0) == nil ? $0 : nil }
  }
}
