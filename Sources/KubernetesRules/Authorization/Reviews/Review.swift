public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonAuthentication
public import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests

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
      if TokenReview(review).spec.text(\.token).isEmpty {
        throw .badRequest("token is required for TokenReview in authentication")
      }
    case "selfsubjectrulesreviews":
      if SelfSubjectRulesReview(review).spec.text(\.namespace).isEmpty {
        throw .badRequest("no namespace on request")
      }
    default: try validateAccess(review)
    }
  }

  /// Returns the token and audiences of a TokenReview, or nil for other reviews. Audiences default to those of `rules`.
  public func token(
    in review: Value, _ rules: TokenRules
  ) -> (text: ByteString, audiences: [ByteString])? {
    guard resource.name == "tokenreviews" else { return nil }
    let token = TokenReview(review).spec.text(\.token)
    let audiences = TokenReview(review).spec.audiences.strings
    return (token, audiences.isEmpty ? rules.audiences : audiences)
  }

  /// Returns a valid review with its status filled in. `tokenResult` is the authentication result for a TokenReview.
  public func response(
    to review: Value, about tokenResult: TokenResult = .unauthenticated(nil)
  ) -> Value {
    switch resource.name {
    case "selfsubjectreviews":
      return SelfSubjectReview {
        ($0.apiVersion, $0.kind) = (resource.apiVersion, resource.kind.kind)
        $0.metadata.creationTimestamp = Timestamp.text(stamp.seconds)
        $0.status.userInfo.raw = options.requester.value
      }.raw
    case "tokenreviews": return withStatus(review, Self.identity(tokenResult))
    case "selfsubjectrulesreviews": return rules(review)
    default: return withStatus(review, access(review))
    }
  }

  /// Returns the review with managed fields for the caller and the given status.
  private func withStatus(_ review: Value, _ status: Value) -> Value {
    let recorded = FieldOwnership.recorded(
      GenericObject(review).changed { $0.status = nil }.raw.withMetadata { _ in },
      replacing: nil, manager: options.manager, subresource: "",
      apiVersion: resource.apiVersion, time: Timestamp.text(stamp.seconds),
      schema: Schema.kubernetes.type(resource.kind))
    return GenericObject(recorded).changed { $0.status = status }.raw
  }

  // MARK: TokenReview

  private static func identity(_ tokenResult: TokenResult) -> Value {
    switch tokenResult {
    case .user(let user, let audiences):
      TokenReviewStatus {
        ($0.authenticated, $0.user.raw) = (true, user.value)
        $0[\.audiences] = .array(audiences.map(Value.string))
      }.raw
    case .unauthenticated(let reason):
      TokenReviewStatus {
        $0.user = AuthenticationV1UserInfo()
        $0.error = reason.map { "[invalid bearer token, \($0)]" } ?? "invalid bearer token"
      }.raw
    }
  }

  // MARK: Access reviews

  private func validateAccess(_ review: Value) throws(APIError) {
    let spec = SubjectAccessReview(review).spec
    var checker = RuleChecker(root: review)
    checker.inside(\SubjectAccessReview.spec) { check(spec, &$0) }
    let metadata = ObjectDefaults.normalized(
      SubjectAccessReview(review)[\.metadata] ?? .emptyObject, EmbeddedResources.metadataType)
    var others = ObjectMeta(metadata).changed { $0.managedFields = [] }
    if namespace != nil { others.namespace = "" }
    if !others.isEmpty {
      let rule = namespace == nil ? "must be empty" : "must be empty except for namespace"
      checker.invalid(\SubjectAccessReview.metadata, metadata, rule)
    }
    if namespace != nil, spec[\.nonResourceAttributes] != nil {
      let field = \SubjectAccessReview.spec.nonResourceAttributes
      checker.invalid(field, Self.attributes(spec), "disallowed on this kind of request")
    }
    let named = spec.text(\.resourceAttributes?.namespace)
    if let namespace, spec[\.resourceAttributes] != nil, named != namespace {
      let field = \SubjectAccessReview.spec.resourceAttributes?.namespace
      checker.invalid(field, named.raw, "must match metadata.namespace")
    }
    if !checker.errors.isEmpty {
      // kube-apiserver omits the kind in this error.
      throw .invalid(group: resource.group, kind: "", name: "", checker.errors)
    }
  }

  private func access(_ review: Value) -> Value {
    let user = subject(of: review)
    let spec = SubjectAccessReview(review).spec
    var status = SubjectAccessReviewStatus(
      raw: authorizer.status(of: AuthorizationAttributes(review: spec), by: user))

    let omissions = spec.resourceAttributes.map { ReviewedSelectors($0).omissions } ?? []
    let errors = ([status.evaluationError] + omissions).filter { !$0.isEmpty }
    status.evaluationError = errors.joined(separator: "; ")
    return status.raw
  }

  /// Returns the user whose access is being reviewed.
  public func subject(of review: Value) -> UserInfo {
    guard ["localsubjectaccessreviews", "subjectaccessreviews"].contains(resource.name) else {
      return options.requester
    }
    var user = UserInfo()
    let spec = SubjectAccessReview(review).spec
    (user.name, user.uid) = (spec.text(\.user), spec.text(\.uid))
    user.setExtra(spec[\.extra])
    // No groups are implied, because the review may be about an anonymous user.
    var seen: Set<ByteString> = []
    user.groups = spec.groups.strings.filter { seen.insert($0).inserted }
    return user
  }

  private func check(_ spec: SubjectAccessReviewSpec, _ checker: inout RuleChecker) {
    let hasPath = spec[\.nonResourceAttributes] != nil
    if spec[\.resourceAttributes] != nil, hasPath {
      let rule = "cannot be specified in combination with resourceAttributes"
      checker.invalid(\SubjectAccessReviewSpec.nonResourceAttributes, Self.attributes(spec), rule)
    } else if spec[\.resourceAttributes] == nil, !hasPath {
      let rule = "exactly one of nonResourceAttributes or resourceAttributes must be specified"
      checker.invalid(\.resourceAttributes, of: spec, rule)
    }
    checker.ifSet(\.resourceAttributes?.fieldSelector, of: spec) {
      $0.checkReviewSelector(.init($1.raw), selectsLabels: false)
    }
    checker.ifSet(\.resourceAttributes?.labelSelector, of: spec) {
      $0.checkReviewSelector($1, selectsLabels: true)
    }
    if resource.name != "selfsubjectaccessreviews", spec.text(\.user).isEmpty, spec.groups.isEmpty {
      checker.invalid(
        \SubjectAccessReviewSpec.user, "", "at least one of user or group must be specified")
    }
  }

  /// The non-resource attributes under their Go field names, as kube-apiserver's errors show them.
  private static func attributes(_ spec: SubjectAccessReviewSpec) -> Value {
    .object([
      "Path": .string(spec.text(\.nonResourceAttributes?.path)),
      "Verb": .string(spec.text(\.nonResourceAttributes?.verb)),
    ])
  }

  // MARK: SelfSubjectRulesReview

  private func rules(_ review: Value) -> Value {
    let namespace = SelfSubjectRulesReview(review).spec.text(\.namespace)
    let (rules, resolutionError) = authorizer.effectiveRules(for: options.requester, in: namespace)
    let incompletenessReason = authorizer.incompletenessReason(for: options.requester)
    var resources = rules.filter { !$0.resources.isEmpty }
    var paths = rules.filter { !$0.nonResourceURLs.isEmpty }
    // Administrators have full access even if their binding was removed.
    if options.requester.isAdministrator {
      for rule in EscalationGuard.everything where !rules.contains(rule) {
        if rule.resources.isEmpty { paths.append(rule) } else { resources.append(rule) }
      }
    }
    var status = SubjectRulesReviewStatus()
    status[\.resourceRules] = .array(resources.map(\.value))
    status[\.nonResourceRules] = .array(paths.map(\.value))
    status.incomplete = incompletenessReason != nil
    let problems = [incompletenessReason ?? "", resolutionError].filter { !$0.isEmpty }
    status.evaluationError = problems.aggregated
    return GenericObject {
      ($0.apiVersion, $0.kind) = (resource.apiVersion, resource.kind.kind)
      ($0.metadata, $0.spec, $0.status) = (ObjectMeta(), .emptyObject, status.raw)
    }.raw
  }
}

extension RuleChecker {
  /// Validates a selector. Unknown operators are allowed, because a newer client may know more.
  fileprivate mutating func checkReviewSelector(
    _ selector: LabelSelectorAttributes, selectsLabels: Bool
  ) {
    if selector.rawSelector.isEmpty {
      let rule = "when \(path.text) is specified, requirements or rawSelector is required"
      require(\.requirements, of: selector, rule)
    } else if !selector.requirements.isEmpty {
      invalid(\.rawSelector, of: selector, "may not specified at the same time as requirements")
    }
    each(\.requirements, of: selector) { checker, _, requirement in
      _ = checker.checkOperands(of: requirement)
      if selectsLabels { return checker.checkLabelSyntax(of: requirement) }
      checker.require(\.key, of: requirement, "must be specified")
    }
  }
}
