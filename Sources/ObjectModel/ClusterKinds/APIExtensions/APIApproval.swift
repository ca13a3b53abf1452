internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
public import KeelsonDocuments
public import KeelsonPrimitives

/// What the annotation of a CRD in one of Kubernetes' own groups says about the review of its API.
///
/// Source: https://github.com/kubernetes/enhancements/pull/1111.
public struct APIApproval {
  /// The raw values are the reasons of the condition `KubernetesAPIApprovalPolicyConformant`.
  public enum State: ByteString {
    case missing = "MissingAnnotation"
    case malformed = "InvalidAnnotation"
    case bypassed = "UnapprovedAnnotation"
    case approved = "ApprovedAnnotation"
  }

  static let annotation: ByteString = "api-approved.kubernetes.io"

  private let text: ByteString

  /// Returns nil for a group that needs no approval.
  public init?(of crd: Value) {
    let group = "." + CRD(crd).spec.group
    guard group.hasSuffix(".k8s.io") || group.hasSuffix(".kubernetes.io") else { return nil }
    self.init(annotatedOn: CRD(crd))
  }

  /// Reads the annotation, whatever the group is.
  init(annotatedOn crd: CustomResourceDefinition) {
    text = crd.metadata.annotations[Self.annotation] ?? ""
  }

  public var state: State {
    if text.isEmpty { return .missing }
    if text.hasPrefix("unapproved") { return .bypassed }
    return URLParts(text)?.host.isEmpty == false ? .approved : .malformed
  }

  public var message: ByteString {
    let rule = "protected groups must have approval annotation \"\(Self.annotation)\""
    let link = "see https://github.com/kubernetes/enhancements/pull/1111"
    return switch state {
    case .missing: "\(rule), \(link)"
    case .malformed: "\(rule) with either a URL or a reason starting with \"unapproved\", \(link)"
    case .bypassed: "not approved: \(GoText.quoted(text))"
    case .approved: "approved in \(text)"
    }
  }
}
