internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What an AppProject of Argo CD permits. A nil result means that the repository does not tell.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/projects.
struct AppProject {
  /// A pattern that denies if it starts with `!`.
  private struct Rule {
    let text: ByteString
    let denies: Bool
    let glob: Glob

    init?(_ value: Value, normalizing normalize: (ByteString) -> ByteString = { $0 }) {
      guard let written = value.string, !written.isEmpty else { return nil }
      denies = written.hasPrefix("!")
      text = normalize(denies ? ByteString(written.dropFirst()) : written)
      guard let glob = Glob(text) else { return nil }
      self.glob = glob
    }

    func accepts(_ subject: ByteString, keepsSlashes: Bool = false) -> Bool {
      (text == "*" || glob.matches(subject, keepsSlashes: keepsSlashes)) != denies
    }
  }

  private struct Destination {
    let name: Rule?
    let server: Rule?
    let namespace: Rule?
  }

  private struct Kinds {
    let group: Rule?
    let kind: Rule?
    let name: Rule?

    init(_ entry: inout Fields) {
      group = entry.read("group") { Rule($0) }
      kind = entry.read("kind") { Rule($0) }
      name = entry.read("name") { Rule($0) }
    }

    func contains(_ object: Value) -> Bool {
      let own = ResourceTable.groupAndVersion(object.string("apiVersion")).group
      let hasGroup = group?.accepts(own) ?? own.isEmpty
      return hasGroup && kind?.accepts(object.string("kind")) == true
        && name?.accepts(object.string("metadata", "name")) != false
    }
  }

  let object: RenderedObject
  /// Whether its Applications are applied with the rights of a service account.
  let impersonates: Bool
  /// The fields that may refuse an Application, and that are not evaluated.
  let unmodelled: [ByteString]

  private let repositories: [Rule]
  private let destinations: [Destination]
  private let applicationNamespaces: [Rule]
  private let clusterKinds: (allowed: [Kinds], denied: [Kinds])
  /// Without a list, all namespaced kinds are allowed.
  private let namespacedKinds: (allowed: [Kinds]?, denied: [Kinds])

  private static let localName: ByteString = "in-cluster"
  private static let localServer: ByteString = "https://kubernetes.default.svc"

  /// Returns nil for an object of another kind.
  init?(_ object: RenderedObject) {
    guard object.value.isOf(kind: "AppProject", group: "argoproj.io") else { return nil }
    self.object = object
    var spec = Fields(object.value["spec"], at: "spec")
    // These are about users, times and commits, and not about objects.
    spec.ignore(
      "description", "roles", "orphanedResources", "syncWindows", "signatureKeys", "sourceIntegrity"
    )

    func rules(_ name: ByteString, _ normalize: (ByteString) -> ByteString) -> [Rule] {
      spec.read(name) { list in
        let rules = (list.elements ?? []).compactMap { Rule($0, normalizing: normalize) }
        return rules.count == list.elements?.count ? rules : nil
      } ?? []
    }
    repositories = rules("sourceRepos", Self.normalized)
    applicationNamespaces = rules("sourceNamespaces") { $0 }
    destinations = spec.each("destinations") { entry in
      let name = entry.read("name") { Rule($0) }
      let server = entry.read("server") { Rule($0, normalizing: Self.normalized) }
      return Destination(
        name: name, server: server, namespace: entry.read("namespace") { Rule($0) })
    }

    let allowed = spec.each("namespaceResourceWhitelist", Kinds.init)
    namespacedKinds = (
      allowed.isEmpty ? nil : allowed, spec.each("namespaceResourceBlacklist", Kinds.init)
    )
    clusterKinds = (
      spec.each("clusterResourceWhitelist", Kinds.init),
      spec.each("clusterResourceBlacklist", Kinds.init)
    )
    impersonates = !spec.list("destinationServiceAccounts").isEmpty
    unmodelled = spec.unread
  }

  var name: ByteString { object.value.string("metadata", "name") }

  var title: ByteString { "the AppProject \(name)" }

  func permits(repository url: ByteString) -> Bool {
    let accepting = repositories.map { $0.accepts(Self.normalized(url), keepsSlashes: true) }
    return accepting.contains(true) && !zip(repositories, accepting).contains { $0.denies && !$1 }
  }

  /// Whether an Application in a namespace is known to be able to use the project.
  func admits(applicationIn namespace: ByteString) -> Bool {
    let home = object.value.string("metadata", "namespace")
    return namespace.isEmpty || home.isEmpty || namespace == home
      || applicationNamespaces.contains { $0.accepts(namespace) }
  }

  func permits(kindOf object: Value, isNamespaced: Bool) -> Bool {
    let allowed = isNamespaced ? namespacedKinds.allowed : clusterKinds.allowed
    let denied = isNamespaced ? namespacedKinds.denied : clusterKinds.denied
    return allowed?.contains { $0.contains(object) } != false
      && !denied.contains { $0.contains(object) }
  }

  /// A destination has either a name or a server. Only Argo CD knows the other, unless it is local.
  func permits(namespace: ByteString, in cluster: ArgoApplication.Destination) -> Bool? {
    let atBest = permits(namespace: namespace, in: cluster, guessing: true)
    return atBest == permits(namespace: namespace, in: cluster, guessing: false) ? atBest : nil
  }

  /// - Parameter guess: whether a rule accepts a name or a server that is not known.
  private func permits(
    namespace: ByteString, in cluster: ArgoApplication.Destination, guessing guess: Bool
  ) -> Bool {
    func accepts(_ rule: Rule?, _ own: ByteString, local: ByteString) -> Bool {
      guard let rule else { return false }
      if !own.isEmpty || rule.text == "*" { return rule.accepts(own) }
      if !cluster.isLocal { return rule.text == local ? rule.denies : guess }
      // The local cluster can be registered under another name, but has only one server.
      let isDecided = local == Self.localServer || rule.glob.matches(local)
      return isDecided ? rule.accepts(local) : guess
    }

    var isPermitted = false
    for entry in destinations {
      let byName = accepts(entry.name, cluster.name, local: Self.localName)
      let byServer = accepts(entry.server, Self.normalized(cluster.server), local: Self.localServer)
      let deniesCluster =
        entry.name?.denies == true && !byName || entry.server?.denies == true && !byServer

      if entry.namespace?.accepts(namespace) ?? namespace.isEmpty {
        if deniesCluster { return false }
        isPermitted = isPermitted || byName || byServer
      } else if entry.namespace?.denies == true, byName || byServer {
        return false
      }
    }
    return isPermitted
  }

  private static func normalized(_ url: ByteString) -> ByteString {
    var text = url.lowercased().replacing("oci://", with: "")
    for ending: ByteString in ["/", ".git"] where text.hasSuffix(ending) {
      text = ByteString(text.dropLast(ending.count))
    }
    return text
  }
}
