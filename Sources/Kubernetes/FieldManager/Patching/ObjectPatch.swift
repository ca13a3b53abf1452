public import APIMachinery
public import Documents
public import Primitives
public import Requests

/// A change that a client sends instead of the whole object.
///
/// Source: https://kubernetes.io/docs/reference/using-api/api-concepts/#patch-and-apply.
public struct ObjectPatch: Sendable {
  /// How the change is written down: the media type that a request names.
  public enum Kind: String, Hashable, Sendable, CaseIterable {
    /// Steps that change one place each (RFC 6902).
    case json = "application/json-patch+json"
    /// An object with the new values, and null for what goes away (RFC 7386).
    case merge = "application/merge-patch+json"
    /// The same, but lists are merged as the schema says.
    case strategic = "application/strategic-merge-patch+json"
    /// All that one manager wants of the object.
    case apply = "application/apply-patch+yaml"
  }

  /// How the change is written down.
  public let kind: Kind
  /// The change as it was sent. For `apply` it is what `FieldOwnership.applied` takes.
  public let body: Value
  /// What was tolerated in the body: names that occur twice, and steps with more members than they have.
  public private(set) var errorMessages: [String] = []
  /// The steps of a JSON patch; empty for all others.
  private let steps: JSONPatch

  /// Reads the body of a request.
  /// - Parameter contentType: the header.
  /// - Parameter isCustom: whether a stored definition makes the kind.
  /// - Throws: `UnsupportedMediaType` for another content type, or one that the kind does not have; else as the other
  ///   initialiser.
  public init(
    contentType: String, _ bytes: Bytes, isCustom: Bool = false
  ) throws(APIError) {
    let kind = Kind(rawValue: MediaRange.name(ofContent: contentType))
    // Strategic patches need the schema's strategies, which definitions cannot say.
    guard let kind, !isCustom || kind != .strategic else {
      if isCustom {
        throw .unsupportedMediaType(
          accepted: Kind.allCases.filter { $0 != .strategic }.map(\.rawValue))
      }
      throw APIError(415, "UnsupportedMediaType", "415: Unsupported Media Type", .init())
    }
    guard bytes.count <= ObjectBody.bytesMax else {
      throw .tooLarge(bytesMax: ObjectBody.bytesMax)
    }
    let written = try Self.document(bytes, kind)
    try self.init(kind, written.value)
    errorMessages = FieldReader.repeatedFields(in: written)
    if kind == .json {
      errorMessages = (errorMessages + steps.unknownMembers).map { "json patch \($0)" }
    }
  }

  private static func document(_ bytes: Bytes, _ kind: Kind) throws(APIError) -> OrderedValue {
    do throws(SyntaxError) {
      return try OrderedValue(json: bytes, limits: ObjectBody.limits)
    } catch {
      guard kind == .apply else {
        throw unreadable(kind, JSONErrorMessage.text(bytes) ?? error.message)
      }
    }
    do throws(SyntaxError) {
      return try OrderedValue(yaml: bytes, limits: ObjectBody.limits)
    } catch {
      throw unreadable(kind, "yaml: line \(error.position.line): \(error.message)")
    }
  }

  /// Checks the shape of a patch, not whether it fits an object.
  /// - Throws: a `BadRequest` for a body of another shape; `RequestEntityTooLarge` for more than 10,000 steps.
  public init(_ kind: Kind, _ body: Value) throws(APIError) {
    self.kind = kind
    self.body = body
    steps = kind == .json ? try JSONPatch(body) : JSONPatch()
    guard kind != .json, body.object == nil else { return }
    if kind == .merge, body == .null { throw .badRequest("Invalid JSON Patch") }
    if body == .null { return }
    let problem =
      "json: cannot unmarshal \(GoText.jsonKind(of: body)) into Go value of type map[string]interface {}"
    throw Self.unreadable(
      kind,
      kind == .apply ? "error unmarshaling JSON: while decoding JSON: \(problem)" : problem)
  }

  private static func unreadable(_ kind: Kind, _ problem: String) -> APIError {
    switch kind {
    case .json, .merge: .badRequest("error decoding patch: \(problem)")
    case .strategic: .badRequest(problem)
    case .apply: .badRequest("error decoding YAML: \(problem)")
    }
  }

  /// The object with the patch in it, as it was written: before defaults and checks.
  ///
  /// Not for `apply` patches: what they change depends on who owns what, see `FieldOwnership.applied`.
  /// - Parameters:
  ///   - object: as an answer would show it.
  ///   - schema: what its kind is made of; nil if that is not known.
  /// - Throws: where the patch does not fit the object, in kube-apiserver's words.
  public func applied(to object: Value, schema: SchemaType?) throws(APIError) -> Value {
    guard let original = object.object else { return object }
    let patch = body.object ?? Value.Object()
    switch kind {
    case .json: return try steps.applied(to: object)
    case .merge: return .object(MergePatch.merged(patch, into: original))
    case .strategic:
      return .object(
        try StrategicMergePatch.merged(patch, into: original, schema.map(FieldType.structure)))
    case .apply: fatalError("what is applied needs a manager")
    }
  }

  /// The maps that the patch goes into, as maps of one another: kube-apiserver writes them otherwise afterwards.
  public var changedMaps: Value { kind == .json ? steps.changedMaps : body }
}

extension WriteOptions {
  /// Holds what is said to what a patch may say.
  public func check(_ patch: ObjectPatch.Kind) throws(APIError) {
    let error: FieldError
    if patch == .apply {
      if !fieldManager.isEmpty { return }
      error = .required("fieldManager", "is required for apply patch")
    } else {
      if isForced == nil { return }
      error = .forbidden("force", "may not be specified for non-apply patch")
    }
    throw .invalid(group: "meta.k8s.io", kind: "PatchOptions", name: "", [error])
  }
}
