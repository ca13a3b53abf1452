internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonKinds
internal import KeelsonPrimitives

/// The rows that start or enter pods, and that reach nodes and Secrets.
extension StepTable {
  mutating func escapeToNode() {
    for namespace in namespaces {
      scope = namespace
      let pods = Capability.pods(in: scope)
      let text = Self.podEscape(in: scope)
      var ways = [(text: text, need: pods)]
      for (pod, need) in ephemeralContainerTargets {
        ways.append(("adds a privileged container to \(pod.title) that takes over its node", need))
      }
      let exposed = (inventory.pods[scope] ?? []).filter(\.privileges.reachesNode)
      enter(exposed, "to take over its node")
      useKeys(of: .pods)
      if inventory.allowsPrivilegedPods(in: scope) {
        for way in ways { add("escape", way.text, way.need) }
        continue
      }
      // The subresources of a Namespace can change its labels too.
      for subresource in ["", "status", "finalize"] {
        let change = permission(Self.changes, .namespaces, subresource, named: [scope]).scoped(
          to: scope)
        for way in ways {
          add(
            "escape", "lifts the Pod Security level, and \(way.text)", way.need, .permission(change)
          )
        }
      }
      // Pod Security does not look at the volume behind a claim, which a controller creates for an
      // ephemeral volume.
      let volume = may(["create"], .builtIn("persistentvolumes"), named: nil)
      add("escape", "\(text) through a volume", pods, volume)
    }

    // The creator of a namespace chooses its Pod Security level.
    scope = ""
    let text = "creates a namespace, and starts a pod in it that takes over its node"
    let free = names(of: "namespaces").filter { inventory.levels[$0] == nil }
    for type in [.pods] + ClusterInventory.workloads {
      add("escape", text, mayCreateNew(type), may(["create"], .namespaces, named: free))
    }
  }

  static func podEscape(in namespace: ByteString) -> ByteString {
    "starts a pod in \(namespace) that takes over its node"
  }

  mutating func startPods(in namespace: ByteString) {
    scope = namespace
    for type in [.pods] + ClusterInventory.workloads {
      implied(by: mayCreateNew(type))
      if type.strategy.traits.hasMutableTemplate {
        implied(by: mayChangeExisting(type))
        continue
      }
      // An object whose pods cannot change can be replaced.
      let existing = inventory.names(of: type, in: scope)
      for name in names(of: type.plural, among: existing) where !name.isEmpty {
        let creation = may(["create"], type, named: [name])
        implied(by: creation, may(Self.deletions, type, named: [name]))
        if type.isA(.pods) {
          implied(by: creation, may(["create"], type, "eviction", named: [name]))
        }
      }
    }
  }

  /// Returns the pods that some rule names, and the first, which stands for all others. Each comes
  /// with the permission to use its subresource.
  private func representatives(
    of pods: [ClusterInventory.Pod], _ verbs: [ByteString], _ subresource: ByteString
  ) -> [(pod: ClusterInventory.Pod, need: Capability)] {
    if pods.isEmpty { return [] }
    let listed = permission(verbs, .pods, subresource, named: nil).names.dropFirst()
    let exact = Set(listed)
    return pods.enumerated().compactMap { index, pod in
      var names = exact.contains(pod.name) ? [pod.name] : []
      if let prefix = pod.namePrefix { names = listed.filter { $0.hasPrefix(prefix) } }
      if index > 0, names.isEmpty { return nil }
      return (pod, may(verbs, .pods, subresource, named: [""] + names))
    }
  }

  /// Any pod will do, because an ephemeral container has its own environment and privileges.
  private var ephemeralContainerTargets: [(pod: ClusterInventory.Pod, need: Capability)] {
    representatives(of: inventory.pods[scope] ?? [], Self.changes, "ephemeralcontainers")
  }

  mutating func enter(_ targets: [ClusterInventory.Pod], _ purpose: ByteString) {
    guard let first = targets.first else { return }
    // A WebSocket starts with GET, which is enough for a kubelet, and for kube-apiserver before 1.35.
    let connects: [ByteString] = ["create", "get"]
    for (action, verbs, subresource) in [
      ("runs a command in", connects, "exec"), ("attaches to", connects, "attach"),
      ("adds a container to", Self.changes, "ephemeralcontainers"),
      ("changes the image of", Self.changes, ""),
    ] {
      for (pod, need) in representatives(of: targets, verbs, subresource) {
        add("exec", "\(action) \(pod.title) \(purpose)", need)
      }
    }
    add(
      "node-proxy", "has a kubelet enter \(first.title) \(purpose)",
      may(connects, .nodes, "proxy", named: nil))
  }

  mutating func readSecrets(named name: ByteString, in namespace: ByteString) {
    scope = namespace
    let title = Right.Target(namespace: scope, group: "", resource: "secrets", name: name).title
    implied(by: may(Self.reads, .secrets, named: [name]))
    useKeys(of: .secrets, named: name, isRead: true)
    let response = "reads \(title) in the response to a write"
    add("response", response, may(["patch", "delete"], .secrets, named: [name]))
    add("response", response, may(["deletecollection"], .secrets))
    readThroughPods(.secrets, named: name)
    let text = "has a validating webhook receive \(title) at the next write"
    add("admission", text, mayCreateNew(.validatingWebhookConfigurations))
    add("admission", text, mayChangeExisting(.validatingWebhookConfigurations))
  }

  /// - Parameter type: one that pods can mount.
  private mutating func readThroughPods(_ type: ResourceType, named name: ByteString) {
    let title = Right.Target(namespace: scope, group: "", resource: type.plural, name: name).title
    add("pod", "starts a pod that mounts \(title)", .pods(in: scope))
    let key = type.key(namespace: scope, name: name)
    let pods = (inventory.pods[scope] ?? []).filter { $0.referencedKeys?.contains(key) ?? true }
    enter(pods, "to read \(title)")
    for (pod, need) in ephemeralContainerTargets {
      add("exec", "adds a container to \(pod.title) that has \(title) in its environment", need)
    }
    if pods.isEmpty { return }
    requestAsKubelet(permission(Self.reads, type, named: [name]), "reads \(title) as a kubelet")
  }

  mutating func achieve(_ wanted: Permission) {
    scope = wanted.target.namespace
    implied(by: .permission(wanted))
    guard let type = wanted.type else { return }

    let isRead = Self.reads.contains(wanted.verbs[0])
    if isRead, type.isA(.secrets) { implied(by: .secrets(named: wanted.names[0], in: scope)) }
    if isRead, type.isA(.builtIn("configmaps")) { readThroughPods(type, named: wanted.names[0]) }
    if wanted.verbs == ["create"], type.isA(.pods) {
      add("pod", "has a workload create pods\(place)", .pods(in: scope))
    }
  }
}
