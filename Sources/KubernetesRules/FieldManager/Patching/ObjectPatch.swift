public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
internal import KeelsonSerialization

/// The parsed body of a PATCH request.
///
/// Source: https://kubernetes.io/docs/reference/using-api/api-concepts/#patch-and-apply.
public struct ObjectPatch: Sendable {
  /// The patch types, by media type.
  public enum Kind: ByteString, Hashable, Sendable, CaseIterable {
    /// JSON Patch (RFC 6902).
    case json = "application/json-patch+json"
    /// JSON Merge Patch (RFC 7386).
    case merge = "application/merge-patch+json"
    /// A merge patch that merges lists by the schema's patch strategies.
    case strategic = "application/strategic-merge-patch+json"
    /// Server-side apply.
    case apply = "application/apply-patch+yaml"
  }

  public let kind: Kind
  /// The patch document. For `apply`, it is the configuration for `FieldOwnership.applied`.
  public let body: Value
  /// The strict decoding errors: duplicate fields, and unknown fields in JSON Patch operations.
  public private(set) var errorMessages: [ByteString] = []
  /// The operations of a JSON Patch; empty for the other patch types.
  private let steps: JSONPatch

  /// Parses a request body.
  /// - Throws: `UnsupportedMediaType` if the kind does not support the content type, or the errors of `init(_:_:)`.
  public init(
    contentType: ByteString, _ bytes: Bytes, isCustom: Bool = false
  ) throws(APIError) {
    let kind = Kind(rawValue: MediaRange.name(ofContent: contentType))
    // Strategic merge patches need patch strategies, which CRDs cannot declare.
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
    try WorkBudget.require(steps: bytes.count)
    var duplicates: [ByteString] = []
    let body = try WorkBudget.run { () throws(APIError) in
      if let plain = Value(plainJSON: bytes) { return plain }
      let written = try Self.document(bytes, kind, &duplicates)
      duplicates += FieldReader.repeatedFields(in: written)
      return written.value
    }
    try self.init(kind, body)
    errorMessages = duplicates
    if kind == .json {
      errorMessages = (errorMessages + steps.unknownMembers).map { "json patch \($0)" }
    }
  }

  private static func document(_ bytes: Bytes, _ kind: Kind, _ duplicates: inout [ByteString])
    throws(APIError) -> OrderedValue
  {
    do throws(SyntaxError) {
      return try OrderedValue(json: bytes, limits: ObjectBody.limits)
    } catch {
      guard kind == .apply else {
        throw unreadable(kind, JSONErrorMessage.text(bytes) ?? error.message)
      }
    }
    do throws(SyntaxError) {
      return try OrderedValue(yaml: bytes, limits: ObjectBody.limits, duplicates: &duplicates)
    } catch {
      throw unreadable(kind, "yaml: line \(error.position.line): \(error.message)")
    }
  }

  /// Validates the structure of a patch, independently of any object.
  /// - Throws: `BadRequest` for a malformed patch, or `RequestEntityTooLarge` for more than 10,000 operations.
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

  private static func unreadable(_ kind: Kind, _ problem: ByteString) -> APIError {
    switch kind {
    case .json, .merge: .badRequest("error decoding patch: \(problem)")
    case .strategic: .badRequest(problem)
    case .apply: .badRequest("error decoding YAML: \(problem)")
    }
  }

  /// Returns the patched object, before defaulting and validation. For `apply`, use `FieldOwnership.applied` instead.
  /// - Parameter object: in the form of a response.
  /// - Throws: kube-apiserver's error if the patch cannot be applied.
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

  /// Whether the patch neither reads nor changes a field. False if that is not certain.
  package func leavesAlone(_ path: [ByteString]) -> Bool {
    guard kind == .merge || kind == .strategic else { return false }
    var value = body
    for name in path {
      guard let members = value.object?.members,
        !members.contains(where: { StrategicMergePatch.isDirective($0.name, for: name) })
      else { return false }
      guard let inner = value[name] else { return true }
      value = inner
    }
    return false
  }

  /// The maps that the patch modifies, as a tree. kube-apiserver serializes these maps differently afterwards.
  public var changedMaps: Value { kind == .json ? steps.changedMaps : body }
}

extension WriteOptions {
  /// Validates `fieldManager` and `force` for a patch type.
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
