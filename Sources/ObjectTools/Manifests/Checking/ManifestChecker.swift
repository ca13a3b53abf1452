public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

/// Checks parsed documents and turns them into manifests.
public struct ManifestChecker: Sendable {
  public private(set) var table: ResourceTable
  var defaultNamespace = "default"
  /// Whether a namespace other than `defaultNamespace` is an error.
  var requiresNamespace = false
  var mode = ValidationMode.strict
  /// Whether `keelsonctl kube export` wrote the file that is being checked.
  var isExport = false
  /// Whether the caller handles `Manifest.errorsIfNew`.
  var allowsRatcheting = false
  /// Whether nothing is stored, so that generated names and encrypted values can be made up.
  var isOffline = false
  /// The operations whose hooks are kept. Other hooks are left out, unless it is nil.
  var hookOperations: Set<ReleaseHook.Operation>?
  /// Whether a document may be a List, whose items are then the manifests.
  var expandsLists = true
  /// The kinds to leave out, in lowercase: `kind` or `apiVersion/kind`.
  var skippedKinds: Set<ByteString> = []
  /// Whether strings may contain `UnknownValues.marker`.
  var hasUnknownValues = false
  /// The kinds that have no CRD. A catalog may have supplied other versions of them.
  var kindsWithoutCRD: Set<GroupVersionKind> = []
  /// Whether `UnlistedFields` of those kinds get a warning in place of an error.
  var ignoresMissingSchemas = false
  /// Whether a field that may be newer than the schema of a catalog gets only a warning.
  var allowsUnlistedFields = false
  var release = TargetRelease.newest

  public enum Outcome {
    case manifest(Manifest, warnings: [ManifestError])
    /// The object is invalid. The manifest, if one could be built, lets the caller look for further errors.
    case errors([ManifestError], of: Manifest?)
    /// The kind is unknown. The error applies unless a CRD for it is found, or the object is skipped.
    case unknown(ManifestError)
  }

  public init(
    table: ResourceTable, defaultNamespace: ByteString = "default", requiresNamespace: Bool = false,
    mode: ValidationMode = .strict
  ) {
    self.table = table
    self.defaultNamespace = defaultNamespace
    self.requiresNamespace = requiresNamespace
    self.mode = mode
  }

  /// Adds the kind and schema of a CRD.
  public mutating func define(_ definition: Value) { table.define(definition) }

  /// Returns one outcome per object: none for an empty document, and several for a list.
  public func check(_ part: DocumentPart, file: ByteString) -> [Outcome] {
    if part.node.isNull { return [] }
    var outcomes = check(part.node, file: file, assumed: part.list.flatMap(Self.itemType))
    if !part.doubts.isEmpty, case .manifest(let manifest, let warnings)? = outcomes.first {
      let doubts = part.doubts.map {
        ManifestError(file: file, position: $0.position, message: $0.message)
      }
      outcomes[0] = .manifest(manifest, warnings: doubts + warnings)
    }
    return outcomes
  }

  /// The items of a typed list, such as `PodList`, may omit their kind.
  private static func itemType(of list: ListHeader) -> GroupVersionKind? {
    guard let apiVersion = list.apiVersion, let kind = list.kind, kind != "List",
      kind.hasSuffix("List")
    else { return nil }
    return GroupVersionKind(apiVersion: apiVersion, kind: ByteString(kind.dropLast("List".count)))
  }

  private func check(_ node: SourceNode, file: ByteString, assumed: GroupVersionKind?) -> [Outcome]
  {
    func failure(_ position: Position, _ message: ByteString) -> ManifestError {
      ManifestError(file: file, position: position, message: message)
    }
    func skipped(
      _ subject: ByteString = "", because reason: ByteString, _ cause: Omission.Cause? = nil
    ) -> [Outcome] {
      var notice = failure(node.position, "\(subject)skipped, because \(reason)")
      notice.isSkipped = true
      notice.omission = cause.map { Omission($0, kindOf: node) }
      return [.unknown(notice)]
    }
    if isOffline, let encrypted = SOPSDocument(node) {
      return encrypted.secret.map { check($0, file: file, assumed: assumed) }
        ?? skipped(because: "SOPS has encrypted more than the values of a Secret", .encrypted)
    }
    guard let members = node.members else {
      let hint = UnusualWhitespace.hint(node.string ?? "")
      return [
        .errors(
          [failure(node.position, "expected an object, found \(node.kindName)\(hint)")], of: nil)
      ]
    }
    var errors: [ManifestError] = []
    func text(_ name: ByteString, assumed: ByteString?, _ example: ByteString) -> ByteString? {
      guard let field = node[name], !field.isNull else {
        if let assumed { return assumed }
        let hint = members.lazy.map { UnusualWhitespace.hint($0.name) }.first { !$0.isEmpty } ?? ""
        errors.append(
          failure(node.position, "the object has no \(name), such as \(example)\(hint)"))
        return nil
      }
      guard let text = field.string, !text.isEmpty else {
        errors.append(failure(field.position, "\(name) must be a string, such as \(example)"))
        return nil
      }
      return text
    }
    let apiVersion = text("apiVersion", assumed: assumed?.apiVersion, "v1")
    let kind = text("kind", assumed: assumed?.kind, "ConfigMap")
    guard let apiVersion, let kind else { return [.errors(errors, of: nil)] }
    if !skippedKinds.isEmpty,
      !skippedKinds.isDisjoint(with: [kind, "\(apiVersion)/\(kind)"].map { $0.lowercased() })
    {
      return skipped(because: "--skip names \(kind)", .requested)
    }
    let type = table.type(apiVersion: apiVersion, kind: kind)
    // This precedes the checks, because a hook may have a generated name or an unknown kind.
    if let hookOperations, let reason = ReleaseHook.reasonToSkip(node, unlessAt: hookOperations) {
      let metadata = node["metadata"]
      let name = metadata?["name"]?.string ?? metadata?["generateName"]?.string ?? ""
      let title = type?.title(of: name) ?? "\(kind.lowercased())/\(name)"
      return skipped("\(title): ", because: reason)
    }
    if expandsLists, type == nil, kind.hasSuffix("List"), let items = node["items"] {
      guard let elements = items.elements else {
        if items.isNull { return [] }
        return [.errors([failure(items.position, "items must be a list")], of: nil)]
      }
      let item = Self.itemType(of: ListHeader(apiVersion: apiVersion, kind: kind))
      return elements.flatMap { check($0, file: file, assumed: item) }
    }
    let kindPosition = members.first { $0.name == "kind" }?.node.position ?? node.position
    if release != .newest, let message = release.errorMessage(apiVersion: apiVersion, kind: kind) {
      return [.errors([failure(kindPosition, message)], of: nil)]
    }
    guard let type else {
      var error = failure(kindPosition, table.errorMessage(apiVersion: apiVersion, kind: kind))
      let identity = GroupVersionKind(apiVersion: apiVersion, kind: kind)
      if table.lacksCRD(for: identity) || kindsWithoutCRD.contains(identity) {
        error.omission = Omission(.missingSchema, kindOf: node)
      }
      return [.unknown(error)]
    }
    let schema = StorageVersion.schema(of: type, apiVersion, in: table.schema)
    var root = node
    let laterFields = schema.map { release.removeLaterFields(from: &root, .structure($0)) } ?? []
    let unknownValues = hasUnknownValues ? UnknownValues(replacingIn: &root, schema) : nil
    var object = ObjectChecker(
      file: file, type: type, schema: schema, apiVersion: apiVersion, root: root, rules: self,
      unknownValues: unknownValues, laterFields: laterFields)
    do throws(WorkBudget.Limit) {
      return try WorkBudget.run(or: \.self) { () throws(WorkBudget.Limit) in [object.checked()] }
    } catch {
      return [.errors([failure(node.position, "the object \(error.predicate)")], of: nil)]
    }
  }
}
