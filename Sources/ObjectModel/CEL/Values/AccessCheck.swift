public import KeelsonPrimitives

/// An authorization check that an expression builds step by step, starting from `authorizer`.
public struct AccessCheck: Sendable {
  public typealias Decision = (isAllowed: Bool, reason: ByteString)
  /// Decides a complete check for a verb.
  public typealias Authorizer = @Sendable (AccessCheck, _ verb: ByteString) throws -> Decision

  /// The CEL types that a check passes through.
  enum Stage: ByteString {
    case authorizer = "kubernetes.authorization.Authorizer"
    case path = "kubernetes.authorization.PathCheck"
    case group = "kubernetes.authorization.GroupCheck"
    case resource = "kubernetes.authorization.ResourceCheck"
    case decision = "kubernetes.authorization.Decision"
  }

  public static let authorizerType = ExpressionType.extended(Stage.authorizer.rawValue)
  public static let resourceCheckType = ExpressionType.extended(Stage.resource.rawValue)

  /// The ServiceAccount whose access is checked; nil for the request's user.
  public internal(set) var serviceAccount: (namespace: ByteString, name: ByteString)?
  /// The URL of a non-resource check; otherwise empty.
  public internal(set) var path = ""
  public internal(set) var group = ""
  public internal(set) var resource = ""
  public var subresource = ""
  public var namespace = ""
  public var name = ""
  public internal(set) var fieldSelector = ""
  /// No authorizer reads label selectors.
  var labelSelector = ""
  var stage = Stage.authorizer
  var decision: Decision = (false, "")
  /// Why the authorizer could not decide.
  var error = ""
  let authorizer: Authorizer

  /// Creates the value of `authorizer`.
  public init(_ authorizer: @escaping Authorizer) { self.authorizer = authorizer }

  /// Returns the result of `.group(group).resource(resource)`.
  public func narrowed(group: ByteString, resource: ByteString) -> AccessCheck {
    var check = self
    (check.group, check.resource, check.stage) = (group, resource, .resource)
    return check
  }
}
