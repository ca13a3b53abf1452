internal import Kinds
public import APIMachinery
public import Documents
internal import FieldManager
public import Primitives
public import Requests

/// Evaluates TokenReviews, SelfSubjectReviews, and access and rules reviews. Reviews are never stored.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/authorization.
public struct Review: Sendable {

  private let resource: ServedResource
  private let namespace: ByteString?
  private let options: WriteOptions
  private let authorizer: any Authorizer
  private let stamp: RequestStamp

  public init(
    _ resource: ServedResource, namespace: ByteString?, options: WriteOptions,
    authorizer: any Authorizer, at stamp: RequestStamp
  ) {
    self.resource = resource
    self.namespace = namespace
    self.options = options
    self.authorizer = authorizer
    self.stamp = stamp
  }

  /// Rejects a review that cannot be evaluated.
  package func validate(_ review: Value) throws(APIError) {
    switch resource.name {
    case "selfsubjectreviews": break
    case "tokenreviews":
      if review.string("spec", "token").isEmpty {
        throw .badRequest("token is required for TokenReview in authentication")
      }
    case "selfsubjectrulesreviews":
      if review.string("spec", "namespace").isEmpty { throw .badRequest("no namespace on request") }
    default: try validateAccess(review)
    }
  }

  /// Returns the token and audiences of a TokenReview, or nil for other reviews. Audiences default to those of `rules`.
  public func token(
    in review: Value, _ rules: TokenRules
  ) -> (text: ByteString, audiences: [ByteString])? {
    guard resource.name == "tokenreviews" else { return nil }
    let token = review.string("spec", "token")
    let audiences = review.list("spec", "audiences").compactMap(\.string)
    return (token, audiences.isEmpty ? rules.audiences : audiences)
  }

  /// Returns a valid review with its status filled in. `tokenResult` is the authentication result for a TokenReview.
  public func response(
    to review: Value, about tokenResult: TokenResult = .unauthenticated(nil)
  ) -> Value {
    switch resource.name {
    case "selfsubjectreviews":
      return .object([
        "apiVersion": .string(resource.apiVersion), "kind": .string(resource.kind.kind),
        "metadata": .object(["creationTimestamp": .string(Timestamp.text(stamp.seconds))]),
        "status": .object(["userInfo": options.requester.value]),
      ])
    case "tokenreviews": return withStatus(review, Self.identity(tokenResult))
    case "selfsubjectrulesreviews": return rules(review)
    default: return withStatus(review, access(review))
    }
  }

  /// Returns the review with managed fields for the caller and the given status.
  private func withStatus(_ review: Value, _ status: Value) -> Value {
    FieldOwnership.recorded(
      review.with("status", nil).withMetadata { _ in }, replacing: nil, manager: options.manager,
      subresource: "",
      apiVersion: resource.apiVersion, time: Timestamp.text(stamp.seconds),
      schema: Schema.kubernetes.type(resource.kind)
    ).with("status", status)
  }

  // MARK: TokenReview

  private static func identity(_ tokenResult: TokenResult) -> Value {
    switch tokenResult {
    case .user(let user, let audiences):
      .object([
        "authenticated": true, "user": user.value,
        "audiences": .array(audiences.map(Value.string)),
      ])
    case .unauthenticated(let reason):
      .object([
        "user": .emptyObject,
        "error": .string(
          reason.map { "[invalid bearer token, \($0)]" } ?? "invalid bearer token"),
      ])
    }
  }

  // MARK: Access reviews

  private func validateAccess(_ review: Value) throws(APIError) {
    let spec = review["spec"] ?? .emptyObject
    let isAboutSelf = resource.name == "selfsubjectaccessreviews"
    var errors = Self.errors(spec, isAboutSelf: isAboutSelf)
    let metadata = ObjectDefaults.normalized(
      review["metadata"] ?? .emptyObject, EmbeddedResources.metadataType)
    let allowed = namespace == nil ? ["managedFields"] : ["managedFields", "namespace"]
    if metadata.object?.members.contains(where: { !allowed.contains($0.name) }) == true {
      errors.append(
        .invalid(
          "metadata", metadata,
          namespace == nil ? "must be empty" : "must be empty except for namespace"))
    }
    if let namespace {
      if spec["nonResourceAttributes"] != nil {
        errors.append(
          .invalid(
            "spec.nonResourceAttributes", Self.attributes(spec),
            "disallowed on this kind of request"))
      }
      let named = spec.string("resourceAttributes", "namespace")
      if spec["resourceAttributes"] != nil, named != namespace {
        errors.append(
          .invalid(
            "spec.resourceAttributes.namespace", .string(named), "must match metadata.namespace"))
      }
    }
    if !errors.isEmpty {
      // kube-apiserver omits the kind in this error.
      throw .invalid(group: resource.group, kind: "", name: "", errors)
    }
  }

  private func access(_ review: Value) -> Value {
    let user = subject(of: review)
    let request = AuthorizationAttributes(review: review["spec"] ?? .emptyObject)
    return authorizer.status(of: request, by: user)
  }

  /// Returns the user whose access is being reviewed.
  public func subject(of review: Value) -> UserInfo {
    guard ["localsubjectaccessreviews", "subjectaccessreviews"].contains(resource.name) else {
      return options.requester
    }
    var user = UserInfo()
    user.name = review.string("spec", "user")
    user.uid = review.string("spec", "uid")
    user.setExtra(review[path: "spec", "extra"])
    // No groups are implied, because the review may be about an anonymous user.
    var seen: Set<Value> = []
    user.groups = review.list("spec", "groups").filter { seen.insert($0).inserted }.compactMap(
      \.string)
    return user
  }

  private static func errors(_ spec: Value, isAboutSelf: Bool) -> [FieldError] {
    var errors: [FieldError] = []
    let hasPath = spec["nonResourceAttributes"] != nil
    if spec["resourceAttributes"] != nil, hasPath {
      errors.append(
        .invalid(
          "spec.nonResourceAttributes", attributes(spec),
          "cannot be specified in combination with resourceAttributes"))
    } else if spec["resourceAttributes"] == nil, !hasPath {
      errors.append(
        .invalid(
          "spec.resourceAttributes", .null,
          "exactly one of nonResourceAttributes or resourceAttributes must be specified"))
    }
    for name in ["fieldSelector", "labelSelector"] {
      guard let selector = spec[path: "resourceAttributes", name] else { continue }
      errors += ReviewSelector.errors(in: selector, named: name)
    }
    if !isAboutSelf, spec.string("user").isEmpty, spec.list("groups").isEmpty {
      errors.append(
        .invalid("spec.user", "", "at least one of user or group must be specified"))
    }
    return errors
  }

  /// The non-resource attributes under their Go field names, as kube-apiserver's errors show them.
  private static func attributes(_ spec: Value) -> Value {
    .object([
      "Path": .string(spec.string("nonResourceAttributes", "path")),
      "Verb": .string(spec.string("nonResourceAttributes", "verb")),
    ])
  }

  // MARK: SelfSubjectRulesReview

  private func rules(_ review: Value) -> Value {
    let namespace = review.string("spec", "namespace")
    let (rules, resolutionError) = authorizer.rules(for: options.requester, in: namespace)
    let incompletenessReason = authorizer.incompletenessReason(for: options.requester)
    var resources = rules.filter { !$0.resources.isEmpty }
    var paths = rules.filter { !$0.nonResourceURLs.isEmpty }
    // Administrators have full access even if their binding was removed.
    if options.requester.isAdministrator {
      for rule in EscalationGuard.everything where !rules.contains(rule) {
        if rule.resources.isEmpty { paths.append(rule) } else { resources.append(rule) }
      }
    }
    var status: Value.Object = [
      "resourceRules": .array(resources.map(\.value)),
      "nonResourceRules": .array(paths.map(\.value)),
      "incomplete": .bool(incompletenessReason != nil),
    ]
    let problems = [incompletenessReason ?? "", resolutionError].filter { !$0.isEmpty }
    if !problems.isEmpty {
      status["evaluationError"] = .string(
        problems.count == 1 ? problems[0] : "[\(problems.joined(separator: ", "))]")
    }
    return .object([
      "apiVersion": .string(resource.apiVersion), "kind": .string(resource.kind.kind),
      "metadata": .emptyObject, "spec": .emptyObject, "status": .object(status),
    ])
  }
}
