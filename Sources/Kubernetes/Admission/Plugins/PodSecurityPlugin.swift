internal import APIMachinery
internal import Authorization
internal import Documents
internal import Kinds
internal import Requests

/// Enforces the namespace's Pod Security Standard on Pods, and warns of violations in pod templates.
struct PodSecurityPlugin: AdmissionPlugin {
  var resources: [ResourceType]? { nil }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [String] {
    guard let labels = chain.namespaceLabels, let (pod, _) = PodTemplates.pod(in: object) else {
      return []
    }
    if chain.target.type.isA(.pods), let text = PodSecurity.violation(of: pod, labels, "enforce") {
      throw chain.forbidden("violates \(text)")
    }
    if let annotations = chain.auditAnnotations,
      let text = PodSecurity.violation(of: pod, labels, "audit")
    {
      annotations.add("pod-security.kubernetes.io/audit-violations", "would violate \(text)")
    }
    return PodSecurity.violation(of: pod, labels, "warn").map { ["would violate \($0)"] } ?? []
  }
}
