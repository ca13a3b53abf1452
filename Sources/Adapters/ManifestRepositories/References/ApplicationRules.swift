internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The reasons for which Argo CD refuses an Application, whatever its sources hold, and the limits of its project.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/projects.
struct ApplicationRules {
  let application: RenderedObject
  let result: Repository

  private var destination: Value { application.value[path: "spec", "destination"] ?? .null }

  func checkDestination() {
    if destination.string("name").isEmpty || destination.string("server").isEmpty { return }
    result.reject(
      application, at: "spec.destination", "Argo CD refuses a destination with both name and server"
    )
  }

  func check(against project: Value) {
    let title = Self.title(of: project)
    if !allows(destination.string("namespace"), project) {
      result.reject(
        application, at: "spec.destination", "\(title) does not have this among its destinations")
    }

    // The Secret of a repository can also add it to a project, so this is no error.
    let patterns = project.list("spec", "sourceRepos").compactMap(\.string).map(Self.normalized)
    let spec = application.value["spec"] ?? .null
    for source in spec.list("sources") + [spec["source"]].compactMap(\.self) {
      let url = source.string("repoURL")
      if patterns.contains(where: { Self.matches(Self.normalized(url), $0) }) { continue }
      result.warn(
        about: application, at: spec["source"] == nil ? "spec.sources" : "spec.source.repoURL",
        "\(title) does not have \(url) among its sourceRepos")
    }
  }

  /// Checks an object that the Application applies to a namespace other than that of its destination.
  func check(_ object: RenderedObject, against project: Value) {
    let value = object.value
    let namespace = value.string("metadata", "namespace")
    let type = ResourceTable.kubernetes.type(
      apiVersion: value.string("apiVersion"), kind: value.string("kind"))
    guard type?.isNamespaced == true, namespace != destination.string("namespace"),
      !allows(namespace, project)
    else { return }
    result.reject(
      object, at: "metadata.namespace",
      "\(Self.title(of: project)) does not have the namespace \(namespace) among its destinations")
  }

  private static func title(of project: Value) -> ByteString {
    "the AppProject \(project.string("metadata", "name"))"
  }

  private func allows(_ namespace: ByteString, _ project: Value) -> Bool {
    namespace.isEmpty
      || project.list("spec", "destinations").contains {
        hasCluster($0) && Self.matches(namespace, $0.string("namespace"))
      }
  }

  /// Only Argo CD knows which name belongs to which server.
  private func hasCluster(_ entry: Value) -> Bool {
    let (own, other): (ByteString, ByteString) =
      destination.string("name").isEmpty ? ("server", "name") : ("name", "server")
    return !entry.string(other).isEmpty || Self.matches(destination.string(own), entry.string(own))
  }

  private static func normalized(_ url: ByteString) -> ByteString {
    var text = url.lowercased().replacing("oci://", with: "")
    for ending: ByteString in ["/", ".git"] where text.hasSuffix(ending) {
      text = ByteString(text.dropLast(ending.count))
    }
    return text
  }

  /// Patterns that deny or that list alternatives are not evaluated, and match anything.
  private static func matches(_ text: ByteString, _ pattern: ByteString) -> Bool {
    if pattern.hasPrefix("!") || pattern.contains("{" as ByteString) { return true }
    return unsafe fnmatch(String(pattern), String(text), 0) == 0
  }
}
