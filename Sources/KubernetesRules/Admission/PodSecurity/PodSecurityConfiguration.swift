internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The standards of namespaces without labels, and the pods that no standard applies to.
///
/// Source: https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-admission-controller.
package struct PodSecurityConfiguration: Hashable, Sendable {
  /// The raw values are those of the audit annotation.
  enum Exemption: ByteString { case namespace, user, runtimeClass }

  /// Holds no mode that is `privileged:latest`.
  private(set) var defaults: [PodSecurityStandard.Mode: PodSecurityStandard] = [:]
  private var exemptions: [Exemption: Set<ByteString>] = [:]

  package init() {}

  init(_ field: ConfigurationField) throws {
    try field.requireKind("PodSecurityConfiguration", group: "pod-security.admission.config.k8s.io")
    try field.allow("apiVersion", "kind", "defaults", "exemptions")

    try field["defaults"].allow(
      "enforce", "enforce-version", "audit", "audit-version", "warn", "warn-version")
    for mode in PodSecurityStandard.Mode.allCases {
      let standard = try PodSecurityStandard(
        level: field["defaults"][mode.rawValue],
        version: field["defaults"][mode.rawValue + "-version"])
      if standard != PodSecurityStandard() { defaults[mode] = standard }
    }

    try field["exemptions"].allow("namespaces", "usernames", "runtimeClasses")
    for (kind, list) in [
      (Exemption.namespace, "namespaces"), (.user, "usernames"), (.runtimeClass, "runtimeClasses"),
    ] {
      for entry in try field["exemptions"][list].elements() {
        let name = try entry.required()
        guard kind == .user || NameRules.isSubdomain(name) else {
          throw entry.failure("is no valid name")
        }
        exemptions[kind, default: []].insert(name)
      }
    }
  }

  func exempts(_ kind: Exemption, _ name: ByteString) -> Bool {
    exemptions[kind]?.contains(name) == true
  }
}
