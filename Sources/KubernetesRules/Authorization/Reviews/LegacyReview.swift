internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests

/// Converts a `v1beta1` SubjectAccessReview, the version that kube-apiserver sends to authorization webhooks by
/// default.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/webhook.
public struct LegacyReview: Sendable {
  private static let version = "authorization.k8s.io/v1beta1"
  private static let currentVersion = "authorization.k8s.io/v1"

  /// The request body converted to `v1`.
  public let request: Bytes

  /// Converts a request body; nil unless it is a `v1beta1` SubjectAccessReview.
  public init?(_ body: Bytes, for resource: ServedResource) {
    guard resource.name == "subjectaccessreviews",
      let review = try? Value(json: body), GenericObject(review).text(\.apiVersion) == Self.version
    else { return nil }
    request = Self.rewritten(review, Self.currentVersion, from: "group", to: "groups").json
  }

  public func downgrade(_ response: Value) -> Value {
    Self.rewritten(response, Self.version, from: "groups", to: "group")
  }

  private static func rewritten(
    _ review: Value, _ version: ByteString, from old: ByteString, to new: ByteString
  ) -> Value {
    var review = GenericObject(review)
    review.apiVersion = version
    if let spec = review.spec, let groups = spec[old] {
      review.spec = spec.with(old, nil).with(new, groups)
    }
    return review.raw
  }
}
