public import Documents
public import Primitives
public import Requests

/// A SubjectAccessReview in the form that it had before `v1`: a kube-apiserver asks its authorisation webhook so unless it is
/// told otherwise.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/webhook.
public struct LegacyReview: Sendable {
  private static let version = "authorization.k8s.io/v1beta1"
  private static let currentVersion = "authorization.k8s.io/v1"

  /// The question as it is asked today.
  public let request: Bytes

  /// Reads the body of a request; nil if it is nothing of that form.
  public init?(_ body: Bytes, for resource: ServedResource) {
    guard resource.name == "subjectaccessreviews",
      let review = try? Value(json: body), review.text("apiVersion") == Self.version
    else { return nil }
    request = Self.rewritten(review, Self.currentVersion, from: "group", to: "groups").json
  }

  /// An answer in the form of the question.
  public func downgrade(_ response: Value) -> Value {
    Self.rewritten(response, Self.version, from: "groups", to: "group")
  }

  private static func rewritten(
    _ review: Value, _ version: String, from old: String, to new: String
  ) -> Value {
    var review = review.with("apiVersion", .string(version))
    if let spec = review["spec"], let groups = spec[old] {
      review = review.with("spec", spec.with(old, nil).with(new, groups))
    }
    return review
  }
}
