internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives

/// The objects on which the steps of a chain depend, besides roles and bindings.
struct ClusterInventory {
  /// A pod, a CronJob, or in manifests any workload that will have pods.
  struct Pod {
    var name = ""
    var title = "a pod"
    var privileges: PodPrivileges
    /// The keys of the objects that it uses. Nil if they are unknown, and so may be any.
    var referencedKeys: Set<Bytes>?
    /// How the pod's name starts, if it is not known in full.
    var namePrefix: ByteString? = ""
  }

  static let workloads = ImportEvent.relatedTypes.filter {
    $0.strategy.traits.podTemplatePath != nil
  }
  static let levelLabel = "pod-security.kubernetes.io/enforce"
  /// The Pod Security levels that allow any pod.
  static let openLevels = ["", "privileged"]
  private static let cronJobs = ResourceType.builtIn("cronjobs")
  /// Every cluster runs such a pod for its network, although few repositories have its manifest.
  private static let nodeAgent = Pod(
    title: "a privileged pod in kube-system (such as kube-proxy)",
    privileges: PodPrivileges(mountsToken: false, reachesNode: true), referencedKeys: [],
    namePrefix: "kube-proxy-")

  private(set) var unseen: [ByteString] = []
  /// The Pod Security level of each namespace, which is empty if it has none.
  private(set) var levels: [ByteString: ByteString] = [:]
  /// The token Secrets of each namespace.
  private(set) var tokenSecrets: [ByteString: [(name: ByteString, account: ByteString)]] = [:]
  private(set) var pods: [ByteString: [Pod]] = [:]
  /// The accounts that pods and token Secrets use, by namespace, if not all accounts are known.
  private(set) var impliedAccounts: [ByteString: Set<ByteString>] = [:]
  private(set) var hasControlPlaneNode = false
  private var names: [ResourceType: [ByteString: [ByteString]]] = [:]
  private var unread: [ResourceType] = []

  /// Reads the objects. What cannot be read is assumed to exist, so that no path is missed.
  /// - Parameter changes: the planned objects, by key. Nil stands for a deletion. Their active workloads
  ///   count as running, also before the change, so that the two states can be compared.
  init(
    _ source: any ObjectSource, _ grants: [RoleGrant], changes: [Bytes: Value?] = [:],
    areApplied: Bool = false
  )
    async throws
  {
    let isOffline = source.traits.isOffline
    // Manifests hold no Nodes, but the cluster that they are for does.
    hasControlPlaneNode = isOffline
    if isOffline { names[.nodes] = ["": [""]] }
    let planned = areApplied ? changes.sorted { $0.key.lexicographicallyPrecedes($1.key) } : []
    var wasIdle: [Bytes: PodPrivileges] = [:]
    for type in ImportEvent.relatedTypes {
      let reason = try await source.readAvailable(type, in: nil) {
        let isChanged = changes.keys.contains($0.key)
        guard let object = $0.value else { return }
        if isChanged, areApplied {
          wasIdle[$0.key] = Self.privileges(ifIdle: object)
          return
        }
        add(object, type, isManifest: isOffline || isChanged && !Self.isIdle(object))
      }
      for case (let key, let object?) in planned where type.identity(ofKey: key) != nil {
        // An autoscaler or a queue may start a new workload that is idle at first.
        let staysIdle = wasIdle[key] != nil && wasIdle[key] == Self.privileges(ifIdle: object)
        add(object, type, isManifest: !staysIdle)
      }
      guard let reason else { continue }
      if type.isA(.secrets) { unseen.append("secrets: \(reason)") } else { unread.append(type) }
    }
    for (type, object) in source.traits.replacedObjects { add(object, type, isManifest: true) }
    if isOffline {
      pods["kube-system", default: []].append(Self.nodeAgent)
    }

    let plurals = unread.map(\.plural).joined(separator: ", ")
    if !unread.isEmpty { unseen.append("some \(plurals); they are assumed to exist") }
    if unread.contains(.nodes) { hasControlPlaneNode = true }

    if isOffline || unread.contains(.namespaces) { assumeNamespaces(grants) }
    if isOffline || unread.contains(.serviceAccounts) {
      impliedAccounts = pods.mapValues { Set($0.map(\.privileges.account)) }
      for (namespace, secrets) in tokenSecrets {
        impliedAccounts[namespace, default: []].formUnion(secrets.map(\.account))
      }
    }

    for grant in grants {
      guard let (namespace, name) = grant.subject.account else { continue }
      // A kube-controller-manager creates the accounts of the default bindings.
      if isOffline, Evidence(grant: grant).isDefault { assume(grant.subject) }
      if unread.contains(.pods) {
        pods[namespace, default: []].append(Pod(privileges: PodPrivileges(account: name)))
      }
    }

    for namespace in levels.keys where unread.contains(.pods) {
      let privileges = PodPrivileges(reachesNode: allowsPrivilegedPods(in: namespace))
      pods[namespace, default: []].append(Pod(privileges: privileges))
    }
  }

  private static func isIdle(_ workload: Value) -> Bool {
    workload[path: "spec", "suspend"] == true || workload[path: "spec", "replicas"] == 0
  }

  private static func privileges(ifIdle workload: Value) -> PodPrivileges? {
    guard isIdle(workload), let pod = PodTemplates.pod(in: workload)?.pod else { return nil }
    return PodPrivileges(of: pod, isTemplate: true)
  }

  func allowsPrivilegedPods(in namespace: ByteString) -> Bool {
    Self.openLevels.contains(levels[namespace] ?? "")
  }

  /// Returns the names of the existing objects. An empty one stands for those that are unknown.
  func names(of type: ResourceType, in namespace: ByteString) -> [ByteString] {
    (names[type]?[type.isNamespaced ? namespace : ""] ?? []) + (unread.contains(type) ? [""] : [])
  }

  /// Returns the names of the Secrets that pods use.
  func usedSecrets(in namespace: ByteString) -> Set<ByteString> {
    let keys = (pods[namespace] ?? []).flatMap { $0.referencedKeys ?? [] }
    return Set(keys.compactMap { ResourceType.secrets.identity(ofKey: $0)?.name })
  }

  /// Whether a subject is no service account, or one that exists. Every namespace gets `default`.
  func has(_ subject: AccessSubject) -> Bool {
    guard let (namespace, name) = subject.account, name != "default" else { return true }
    return names(of: .serviceAccounts, in: namespace).contains { $0 == name || $0.isEmpty }
  }

  /// Lets a service account count as existing.
  mutating func assume(_ subject: AccessSubject) {
    guard let (namespace, name) = subject.account else { return }
    names[.serviceAccounts, default: [:]][namespace, default: []].append(name)
    levels[namespace] = levels[namespace] ?? ""
  }

  /// Lets the built-in namespaces count as existing, and those that an object or a grant names.
  private mutating func assumeNamespaces(_ grants: [RoleGrant]) {
    var named: Set<ByteString> = ["default", "kube-node-lease"]
    let prefix = "system:serviceaccounts:"
    for objects in names.values { named.formUnion(objects.keys) }
    for grant in grants {
      named.formUnion([grant.namespace, grant.subject.account?.namespace ?? ""])
      if grant.subject.isGroup, grant.subject.name.hasPrefix(prefix) {
        named.insert(ByteString(grant.subject.name.dropFirst(prefix.count)))
      }
    }
    for namespace in named where !namespace.isEmpty && levels[namespace] == nil {
      levels[namespace] = ""
    }
  }

  private mutating func add(_ object: Value, _ type: ResourceType, isManifest: Bool) {
    let metadata = object["metadata"] ?? .null
    let (namespace, name) = (metadata.string("namespace"), metadata.string("name"))
    switch type {
    case .namespaces: levels[name] = metadata.string("labels", Self.levelLabel)
    case .nodes where metadata[path: "labels", "node-role.kubernetes.io/control-plane"] != nil,
      .nodes where metadata[path: "labels", "node-role.kubernetes.io/master"] != nil:
      hasControlPlaneNode = true
    case .secrets where object["type"] == "kubernetes.io/service-account-token":
      let account = metadata.string("annotations", "kubernetes.io/service-account.name")
      tokenSecrets[namespace, default: []].append((name, account))
      fallthrough
    default: names[type, default: [:]][namespace, default: []].append(name)
    }

    if isManifest, type.isA(.deployments) {
      names[.builtIn("replicasets"), default: [:]][namespace, default: []].append("")
    }

    // A CronJob may have no pod between its runs.
    let isScheduled = type.isA(Self.cronJobs) && !Self.isIdle(object)
    let isTemplate = isManifest || isScheduled
    guard isTemplate || type.isA(.pods) else { return }
    guard let template = PodTemplates.pod(in: object)?.pod else { return }
    let pod = Pod(
      name: name, title: "\(type.kind) \(namespace)/\(name)",
      privileges: PodPrivileges(of: template, isTemplate: isTemplate),
      referencedKeys: PodReferences.keys(template, in: namespace),
      namePrefix: type.isA(.pods) ? nil : name + "-")
    pods[namespace, default: []].append(pod)
  }
}
