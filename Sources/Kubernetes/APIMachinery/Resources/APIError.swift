public import Documents

/// Why a request about objects is refused, in the terms in which a Kubernetes API answers.
///
/// Source: `Status` in https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status.
public struct APIError: Error, Hashable, Sendable {
  /// The HTTP status.
  public var code: Int
  /// What programs tell failures apart by, such as `NotFound`.
  public var reason: String
  /// What a person can act on.
  public var message: String
  /// What it is about; nil where there is nothing to say.
  public var details: Details?
  /// The texts of `Warning` headers that go with it.
  public var warnings: [String] = []

  /// What a failure is about.
  public struct Details: Hashable, Sendable {
    /// The name of the object; empty: none.
    public var name = ""
    /// The API group of its kind; empty for the core one.
    public var group = ""
    /// The resource (`pods`), or for invalid objects the kind (`Pod`).
    public var kind = ""
    /// The object's identity, where that matters.
    public var uid = ""
    /// What is wrong in detail: the fields of an invalid object.
    public var causes: [FieldError] = []
    /// After how many seconds it may be tried again; 0: nothing is said.
    public var retryAfterSeconds: Int64 = 0

    /// Describes nothing yet.
    public init() {}
  }

  /// Describes a refusal.
  public init(_ code: Int, _ reason: String, _ message: String, _ details: Details? = nil) {
    self.code = code
    self.reason = reason
    self.message = message
    self.details = details
  }

  /// A request that makes no sense.
  public static func badRequest(_ message: String) -> APIError {
    APIError(400, "BadRequest", message)
  }

  /// A request's body that is longer than the API reads.
  public static func tooLarge(bytesMax: Int) -> APIError {
    APIError(413, "RequestEntityTooLarge", "Request entity too large: limit is \(bytesMax)")
  }

  /// A request that asks for more than a server does at once.
  public static func tooLarge(_ message: String) -> APIError {
    APIError(413, "RequestEntityTooLarge", "Request entity is too large: \(message)")
  }

  /// A body in a form that is not read there.
  public static func unsupportedMediaType(accepted: [String]) -> APIError {
    APIError(
      415, "UnsupportedMediaType",
      "the body of the request was in an unknown format - accepted media types include: "
        + accepted.joined(separator: ", "))
  }

  /// Something that is allowed to nobody, or not now.
  public static func forbidden(_ type: ResourceType, _ name: String, _ message: String) -> APIError
  {
    APIError(
      403, "Forbidden", "\(type.qualifiedName) \"\(name)\" is forbidden: \(message)",
      .init(type, name: name))
  }

  /// A failure that the API has no reason for.
  public static func unknown(_ message: String) -> APIError { APIError(500, "", message) }

  /// What is stored cannot be used.
  public static func internalError(_ message: String) -> APIError {
    var details = Details()
    details.causes = [FieldError(.unexpected, "", message)]
    return APIError(500, "InternalError", "Internal error occurred: \(message)", details)
  }

  /// There is no such object.
  public static func notFound(_ type: ResourceType, _ name: String) -> APIError {
    APIError(
      404, "NotFound", "\(type.qualifiedName) \"\(name)\" not found", .init(type, name: name))
  }

  /// There is such an object already.
  public static func alreadyExists(_ type: ResourceType, _ name: String) -> APIError {
    APIError(
      409, "AlreadyExists", "\(type.qualifiedName) \"\(name)\" already exists",
      .init(type, name: name))
  }

  /// The object is another one than the request thinks.
  public static func conflict(
    _ type: ResourceType, _ name: String, _ message: String
  ) -> APIError {
    APIError(
      409, "Conflict",
      "Operation cannot be fulfilled on \(type.qualifiedName) \"\(name)\": \(message)",
      .init(type, name: name))
  }

  /// The object breaks rules.
  /// - Parameters:
  ///   - kind: the kind, as manifests have it.
  ///   - errors: at least one.
  public static func invalid(
    group: String, kind: String, name: String, _ errors: [FieldError]
  ) -> APIError {
    var details = Details()
    (details.group, details.kind, details.name, details.causes) = (group, kind, name, errors)
    // What is said twice is read once.
    var seen: Set<String> = []
    let all = errors.map(\.description).filter { seen.insert($0).inserted }
    let title = group.isEmpty ? kind : "\(kind).\(group)"
    let list = all.count == 1 ? all[0] : "[\(all.joined(separator: ", "))]"
    return APIError(422, "Invalid", "\(title) \"\(name)\" is invalid: \(list)", details)
  }

  /// The answer's body.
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
  /// Names an object, or a resource where `name` is empty.
  public init(_ type: ResourceType, name: String) {
    self.init()
    self.name = name
    group = type.group
    kind = type.plural
  }

  public var value: Value {
    var value = Value.Object()
    for (field, text) in [("name", name), ("group", group), ("kind", kind), ("uid", uid)]
    where !text.isEmpty { value[field] = .string(text) }
    if !causes.isEmpty {
      value["causes"] = .array(
        causes.map { cause in
          var one = Value.Object()
          if cause.reason != .unexpected { one["reason"] = .string(cause.reason.rawValue) }
          one["message"] = .string(cause.message)
          if !cause.field.isEmpty { one["field"] = .string(cause.field) }
          return .object(one)
        })
    }
    if retryAfterSeconds > 0 { value["retryAfterSeconds"] = .integer(retryAfterSeconds) }
    return .object(value)
  }
}
