internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The settings of Flux and Argo CD themselves that change what they accept.
///
/// The defaults are those of kustomize-controller 1.9 and Argo CD 3.5. A repository that installs
/// these tools has their settings in manifests, patches or the values of a chart. So a setting is
/// known by its own form, such as a flag or a key of argocd-cm, and not by the object around it.
package struct ToolSettings {
  /// Whether Argo CD keeps a kustomization from reading files outside its folder.
  package var restrictsLoading = true
  /// Whether Kustomizations may get variables from elsewhere, so that undefined ones are unknown.
  package var mayAddVariables = false
  /// Whether a policy or a webhook may add `decryption` to Kustomizations.
  private(set) var mayAddDecryption = false
  /// Whether an undefined variable stops a Kustomization. Otherwise it is empty.
  private(set) var hasStrictVariables = true
  /// Whether AppProjects may get further rights, from a global project or a cluster's Secret.
  private(set) var extendsProjects = false
  /// Whether Git generators match files with doublestar patterns, and not with those of Git.
  private(set) var hasNewFileGlobbing = false

  /// A document with a setting has one of these words.
  static let keywords: [StaticString] = [
    "StrictPostBuildSubstitutions", "LoadRestrictionsNone", "globalProjects", "git.file.globbing",
    "kustomize-mutating-webhook", "postBuild", "decryption",
  ]

  private static let mutatingKinds: Set<ByteString> = [
    "Assign", "ClusterPolicy", "MutatingAdmissionPolicy", "MutatingPolicy", "Policy",
  ]

  package init() {}

  mutating func read(_ document: Value) {
    document.forEachPart { read($1, inField: $0) }

    let type = document[path: "metadata", "labels", "argocd.argoproj.io/secret-type"]
    if type == "cluster", document.sets(field: "project") { extendsProjects = true }

    // A policy may set a field in an expression, which only its own engine can evaluate.
    guard Self.mutatingKinds.contains(document.string("kind")) else { return }
    let rules = document["spec"]?.jsonText ?? ""
    mayAddVariables = mayAddVariables || rules.contains("postBuild")
    mayAddDecryption = mayAddDecryption || rules.contains("decryption")
  }

  private mutating func read(_ value: Value, inField field: ByteString) {
    let text = value.string ?? ""
    switch field {
    case "kustomize.buildOptions", "kustomizeBuildOptions":
      if Self.values(of: "--load-restrictor", in: text).last == "LoadRestrictionsNone" {
        restrictsLoading = false
      }
    case "globalProjects": extendsProjects = true
    case "applicationsetcontroller.enable.new.git.file.globbing":
      hasNewFileGlobbing = value == true || text == "true"
    case "chart", "url", "repository", "image":
      // This chart exists to give all Kustomizations the same variables.
      let steps = text.split { $0 == "/" || $0 == ":" }.map(ByteString.init)
      mayAddVariables = mayAddVariables || steps.contains("kustomize-mutating-webhook")
    default:
      guard text.hasPrefix("--feature-gates") else { return }
      let gates = Self.values(of: "--feature-gates", in: text).flatMap { $0.split(separator: ",") }
      if gates.map(ByteString.init).contains("StrictPostBuildSubstitutions=false") {
        hasStrictVariables = false
      }
    }
  }

  /// Returns the values of a flag in a command line, as `--flag VALUE` or `--flag=VALUE`.
  private static func values(of flag: ByteString, in line: ByteString) -> [ByteString] {
    let words = line.replacing(flag + "=", with: flag + " ").split { $0 == " " || $0 == "\n" }
      .map(ByteString.init)
    return zip(words, words.dropFirst()).filter { $0.0 == flag }.map(\.1)
  }
}
