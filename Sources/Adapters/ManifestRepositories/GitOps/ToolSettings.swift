internal import KeelsonPrimitives

/// The settings of Flux and Argo CD themselves that change what they accept.
///
/// The defaults are those of kustomize-controller 1.9 and Argo CD 3.5. A repository that installs
/// these tools has their settings in manifests, patches or the values of a chart, so any file counts.
package struct ToolSettings {
  /// Whether Argo CD keeps a kustomization from reading files outside its folder.
  package var restrictsLoading = true
  /// Whether Kustomizations may get variables from elsewhere, so that undefined ones are unknown.
  package var mayAddVariables = false
  /// Whether a policy or a webhook may add `decryption` to Kustomizations.
  var mayAddDecryption = false
  /// Whether an undefined variable stops a Kustomization. Otherwise it is empty.
  var hasStrictVariables = true
  /// Whether AppProjects may get further destinations, from a global project or a cluster's Secret.
  var extendsProjects = false

  private static let mutatingPolicies: [ByteString] = [
    "patchStrategicMerge", "kind: MutatingPolicy", "kind: MutatingAdmissionPolicy", "kind: Assign",
  ]

  package init() {}

  mutating func read(_ text: ByteString) {
    if Self.sets("StrictPostBuildSubstitutions=false", in: text) { hasStrictVariables = false }
    if Self.sets("LoadRestrictionsNone", in: text), text.contains("kustomize.buildOptions") {
      restrictsLoading = false
    }
    let addsCluster = text.contains("secret-type: cluster") && Self.sets(" project:", in: text)
    if addsCluster || Self.sets("globalProjects:", in: text) { extendsProjects = true }
    // This chart exists to give all Kustomizations the same variables.
    if Self.sets("kustomize-mutating-webhook", in: text) { mayAddVariables = true }

    guard text.contains("postBuild") || text.contains("decryption"),
      !text.contains("openAPIV3Schema"),
      Self.mutatingPolicies.contains(where: text.contains)
    else { return }
    mayAddVariables = mayAddVariables || text.contains("postBuild")
    mayAddDecryption = mayAddDecryption || text.contains("decryption")
  }

  /// Whether a line that is no comment has a setting.
  private static func sets(_ setting: ByteString, in text: ByteString) -> Bool {
    text.contains(setting)
      && text.split(separator: "\n").contains { $0.contains(setting) && !$0.trimmed.hasPrefix("#") }
  }

  /// Returns the settings that hold if the command line has the others.
  func relaxed(by other: ToolSettings) -> ToolSettings {
    var result = self
    result.mayAddVariables = mayAddVariables || other.mayAddVariables
    result.restrictsLoading = restrictsLoading && other.restrictsLoading
    return result
  }
}
