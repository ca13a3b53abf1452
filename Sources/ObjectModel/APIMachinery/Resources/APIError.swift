public import KeelsonDocuments
public import KeelsonPrimitives

/// A failed request, which the Kubernetes API reports as a `Status`.
///
/// Source: `Status` in https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status.
public struct APIError: Error, Hashable, Sendable {
  public var code: Int
  /// The machine-readable reason, such as `NotFound`.
  public var reason: ByteString
  public var message: ByteString
  public var details: Details?
  /// The `Warning` headers of the response.
  public var warnings: [ByteString] = []
  /// Whether a controller is about to create what the request lacks, so that a server should wait for it.
  public var isPremature = false

  /// The object that a failure concerns. Empty fields are omitted from the response.
  public struct Details: Hashable, Sendable {
    public var name = ""
    public var group = ""
    /// The resource (`pods`), or for invalid objects the kind (`Pod`).
    public var kind = ""
    public var uid = ""
    /// The field errors of an invalid object.
    public var causes: [FieldError] = []
    /// The seconds after which the client may retry; 0 if unspecified.
    public var retryAfterSeconds: Int64 = 0

    public init() {}
  }

  public init(_ code: Int, _ reason: ByteString, _ message: ByteString, _ details: Details? = nil) {
    self.code = code
    self.reason = reason
    self.message = message
    self.details = details
  }

  public static func badRequest(_ message: ByteString) -> APIError {
    APIError(400, "BadRequest", message)
  }

  public static func tooLarge(bytesMax: Int) -> APIError {
    APIError(413, "RequestEntityTooLarge", "Request entity too large: limit is \(bytesMax)")
  }

  /// Returns the error for a request that exceeds a limit such as the number of operations in a patch.
  public static func tooLarge(_ message: ByteString) -> APIError {
    APIError(413, "RequestEntityTooLarge", "Request entity is too large: \(message)")
  }

  public static func unsupportedMediaType(accepted: [ByteString]) -> APIError {
    APIError(
      415, "UnsupportedMediaType",
      "the body of the request was in an unknown format - accepted media types include: "
        + accepted.joined(separator: ", "))
  }

  public static func forbidden(_ type: ResourceType, _ name: ByteString, _ message: ByteString)
    -> APIError
  {
    APIError(
      403, "Forbidden", "\(type.qualifiedName) \"\(name)\" is forbidden: \(message)",
      .init(type, name: name))
  }

  /// Returns a 500 error with an empty reason (`StatusReasonUnknown` in apimachinery).
  public static func unknown(_ message: ByteString) -> APIError { APIError(500, "", message) }

  /// The reason of the error for a stored value that cannot be decoded.
  public static let undecodableReason = "StorageReadError"

  /// Returns the error for a stored value that cannot be decoded. `format` describes the value.
  public static func undecodable(_ type: ResourceType, key: Bytes, format: ByteString) -> APIError {
    undecodable(
      key, because: "the value is \(format)",
      Details(type, name: type.identity(ofKey: key)?.name ?? ""))
  }

  public static func undecodable(_ key: Bytes, because reason: ByteString, _ details: Details)
    -> APIError
  {
    let message =
      "\(ByteString(decoding: key)) cannot be decoded: \(reason); "
      + "it can be deleted with the option ignoreStoreReadErrorWithClusterBreakingPotential=true"
    return APIError(500, undecodableReason, message, details)
  }

  public static func internalError(_ message: ByteString) -> APIError {
    var details = Details()
    details.causes = [FieldError(.unexpected, "", message)]
    return APIError(500, "InternalError", "Internal error occurred: \(message)", details)
  }

  public static func notFound(_ type: ResourceType, _ name: ByteString) -> APIError {
    APIError(
      404, "NotFound", "\(type.qualifiedName) \"\(name)\" not found", .init(type, name: name))
  }

  public static func alreadyExists(_ type: ResourceType, _ name: ByteString) -> APIError {
    APIError(
      409, "AlreadyExists", "\(type.qualifiedName) \"\(name)\" already exists",
      .init(type, name: name))
  }

  /// Returns the error for a precondition, such as the UID or resourceVersion, that the stored object does not meet.
  public static func conflict(
    _ type: ResourceType, _ name: ByteString, _ message: ByteString
  ) -> APIError {
    APIError(
      409, "Conflict",
      "Operation cannot be fulfilled on \(type.qualifiedName) \"\(name)\": \(message)",
      .init(type, name: name))
  }

  /// Returns the error for an object that failed validation. `errors` must not be empty.
  public static func invalid(
    group: ByteString, kind: ByteString, name: ByteString, _ errors: [FieldError]
  ) -> APIError {
    var details = Details()
    (details.group, details.kind, details.name, details.causes) = (group, kind, name, errors)
    // The message lists each distinct error once.
    var seen: Set<ByteString> = []
    let all = errors.map(\.description).filter { seen.insert(ByteString($0)).inserted }
    let title = group.isEmpty ? kind : "\(kind).\(group)"
    return APIError(422, "Invalid", "\(title) \"\(name)\" is invalid: \(all.aggregated)", details)
  }

  /// The response body.
  public var status: Value {
    var status: Value.Object = Value.Object()
    status["kind"] = "Status"
    status["apiVersion"] = "v1"
    status["metadata"] = .emptyObject
    status["status"] = "Failure"
    status["message"] = .string(message)
    if !reason.isEmpty { status["reason"] = .string(reason) }
    if let details { status["details"] = details.value }
    status["code"] = .integer(Int64(code))
    return .object(status)
  }
}

extension APIError.Details {
  /// Identifies an object, or a whole resource if `name` is empty.
  public init(_ type: ResourceType, name: ByteString) {
    self.init()
    self.name = name
    group = type.group
    kind = type.plural
  }

  public var value: Value {
    var value = Value.Object()
    for (field, text) in [("name", name), ("group", group), ("kind", kind), ("uid", uid)]
    where !text.isEmpty { value[field] = .string(text) }
    let causes = causes.map { cause in
      var one = Value.object(["message": .string(cause.message)])
      one.setField("reason", unlessEmpty: .string(cause.reason.rawValue))
      one.setField("field", unlessEmpty: .string(cause.field))
      return one
    }
    if !causes.isEmpty { value["causes"] = .array(causes) }
    if retryAfterSeconds > 0 { value["retryAfterSeconds"] = .integer(retryAfterSeconds) }
    return .object(value)
  }
}
