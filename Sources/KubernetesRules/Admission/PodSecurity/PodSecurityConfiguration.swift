internal import KeelsonAPIMachinery
package import KeelsonPrimitives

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

  /// Reads the file of `--admission-control-config-file`, which may configure no other plugin.
  /// - Parameter read: returns the file that a plugin's `path` names.
  package init(admissionConfiguration text: Bytes, read: (ByteString) throws -> Bytes) throws {
    let root = try ConfigurationField(document: text)
    try root.requireKind("AdmissionConfiguration")
    try root.allow("apiVersion", "kind", "plugins")

    for (index, plugin) in try root["plugins"].elements().enumerated() {
      try plugin.allow("name", "path", "configuration")
      _ = try plugin["name"].choice("PodSecurity")
      if index > 0 { throw plugin["name"].failure("is a duplicate") }
      if plugin["configuration"].isSet {
        try load(plugin["configuration"])
      } else if try !plugin["path"].string().isEmpty {
        try load(ConfigurationField(document: read(plugin["path"].string())))
      }
    }
  }

  private mutating func load(_ field: ConfigurationField) throws {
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
