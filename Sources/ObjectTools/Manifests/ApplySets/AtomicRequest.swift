package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonRequests

/// An apply or a rollback in one transaction. keelsonctl runs it itself, or sends it to a member.
package struct AtomicRequest: Sendable {
  package static let apiVersion = "keelson.dev/v1"
  /// The field manager of an apply's writes.
  package static let fieldManager = ObjectImport.fieldManager
  package static let path = "/apis/\(apiVersion)/apply"
  /// The media type of a body with several named files.
  package static let filesType = "application/vnd.keelson.files+json"

  package var options = ImportOptions()
  /// If false, the valid objects are written although others have errors.
  package private(set) var isAtomic = true
  package var applySet: ApplySet?
  /// Whether the members of the set that are not in the input are deleted.
  package var prunesSet = false
  /// If set, only the members with these keys are pruned. The others stay in the set.
  package var prunable: Set<Bytes>?
  /// The version of the set that takes the place of the input.
  package var rollbackTo: Int64?
  /// The objects that a rollback leaves as they are, as `KIND/NAME`.
  private(set) var skipped: [ByteString] = []
  /// If set, a rollback writes only the members with these keys.
  package var restorable: Set<Bytes>?
  /// The version that the set must have.
  package var expectedVersion: Int64?
  /// Whether all members are pruned, and the set is deleted.
  package private(set) var deletesSet = false
  /// An outcome to record for `version`, in place of an apply.
  package private(set) var outcome: ApplySetHistory.Outcome?
  private(set) var version: Int64?
  /// What a GET returns.
  private(set) var view = ApplySetReport.View.versions

  /// Whether the request has manifests.
  package var hasBody: Bool { rollbackTo == nil && !deletesSet && outcome == nil }

  private static let parameters = [
    "applySet", "atomic", "defaultNamespace", "delete", "diff", "dryRun", "expectedVersion",
    "fieldValidation", "labelSelector", "namespace", "outcome", "pretty", "prune", "pruneContents",
    "rollbackTo", "skip", "timeout", "version", "view",
  ]

  package init() {}

  /// Parses the query. It is strict, because a misspelt `dryRun` must not write.
  package init(_ query: [QueryParameters.Parameter]) throws(APIError) {
    var values: [ByteString: ByteString] = [:]
    for parameter in query {
      guard Self.parameters.contains(parameter.name), !parameter.value.isEmpty,
        values.updateValue(parameter.value, forKey: parameter.name) == nil
      else { throw .badRequest("the parameter \(parameter.name) is unknown, empty or repeated") }
    }
    func value<Parsed>(
      _ name: ByteString, _ expected: ByteString, _ parse: (ByteString) -> Parsed?
    ) throws(APIError) -> Parsed? {
      guard let text = values[name] else { return nil }
      guard let parsed = parse(text) else { throw .badRequest("\(name) must be \(expected)") }
      return parsed
    }
    func flag(_ name: ByteString) throws(APIError) -> Bool? {
      try value(name, "true or false") { Bool($0) }
    }
    func namespace(_ name: ByteString) throws(APIError) -> ByteString? {
      try value(name, "a DNS label") { NamespaceName.errorMessage($0) == nil ? $0 : nil }
    }

    options.namespace = try namespace("namespace")
    options.defaultNamespace = try namespace("defaultNamespace") ?? "default"
    options.isDryRun = try value("dryRun", "All") { $0 == "All" ? true : nil } ?? false
    options.showsDifferences = try flag("diff") ?? false
    options.prunesContents = try flag("pruneContents") ?? false
    options.validation =
      try value("fieldValidation", "Strict, Warn or Ignore") {
        ValidationMode(rawValue: $0.lowercased())
      } ?? .strict
    options.prune = try value("labelSelector", "a label selector that is not empty") {
      (try? LabelSelector($0)).flatMap { $0.requirements.isEmpty ? nil : $0 }
    }
    isAtomic = try flag("atomic") ?? true
    rollbackTo = try value("rollbackTo", "a number") { Int64($0) }
    expectedVersion = try value("expectedVersion", "a number") { Int64($0) }
    skipped = values["skip"]?.split(separator: ",").map { ByteString($0) } ?? []
    if rollbackTo == nil, !skipped.isEmpty { throw .badRequest("skip needs rollbackTo") }

    deletesSet = try flag("delete") ?? false
    version = try value("version", "a number") { Int64($0) }
    outcome = try value("outcome", "ready or failed") {
      $0 == "unknown" ? nil : ApplySetHistory.Outcome(rawValue: $0)
    }
    view =
      try value("view", "versions, sets, status or changes", ApplySetReport.View.init) ?? .versions
    guard
      [rollbackTo != nil, deletesSet, outcome != nil, view != .versions].count(where: \.self) <= 1
    else {
      throw .badRequest("rollbackTo, delete, outcome and view exclude each other")
    }
    guard (version != nil) == (outcome != nil || view == .changes) else {
      throw .badRequest("outcome and view=changes need version, and nothing else takes it")
    }

    let prunes = try flag("prune") ?? (rollbackTo != nil || deletesSet)
    if deletesSet, !prunes { throw .badRequest("delete always prunes") }
    guard let name = values["applySet"] else {
      if !hasBody || expectedVersion != nil { throw .badRequest("versions need applySet") }
      if prunes == (options.prune != nil) { return }
      throw .badRequest("prune needs applySet or labelSelector, and labelSelector needs prune")
    }
    guard isAtomic, options.prune == nil else {
      throw .badRequest("an apply set is always atomic, and takes no labelSelector")
    }
    applySet = try ApplySet(name, namespace: options.namespace ?? options.defaultNamespace)
    prunesSet = prunes
    // A version may span namespaces, so here the namespace only locates the set.
    if rollbackTo != nil { options.namespace = nil }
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
