internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonKinds
internal import KeelsonPrimitives

/// The rows that obtain the identity of another subject, directly or through pods and Secrets.
extension StepTable {
  private static let clientSigner = "kubernetes.io/kube-apiserver-client"

  mutating func act(as target: AccessSubject) {
    scope = target.account?.namespace ?? ""
    implied(by: .subject(target))
    let own = impersonation(of: target)
    let need: Capability = target.isGroup ? .impersonation(own) : .permission(own)
    add("impersonate", "impersonates \(target.title)", need)
    for account in accounts(in: target) { implied(by: .actor(account)) }
  }

  mutating func become(_ target: AccessSubject) {
    scope = target.account?.namespace ?? ""
    if let name = target.account?.name { obtainToken(of: target, name) }
    for account in accounts(in: target) { implied(by: .subject(account)) }
    // Admission rejects a CSR for system:masters.
    if target != .administrators {
      let certificate = Capability.certificates(signer: Self.clientSigner)
      add("csr", "requests and approves a certificate for \(target.title)", certificate)
    }

    guard target.isGroup else { return }
    if target.name == UserInfo.nodes { implied(by: .kubelet) }
    if target.name.hasPrefix("system:bootstrappers") {
      scope = "kube-system"
      let listed = names(of: "secrets").filter { $0.isEmpty || $0.hasPrefix("bootstrap-token-") }
      let create = may(["create"], .secrets, named: listed)
      add("secret", "creates a bootstrap token for \(target.title)", create)
    }
  }

  private func accounts(in group: AccessSubject) -> [AccessSubject] {
    guard group.isGroup, group.name.hasPrefix("system:serviceaccounts") else { return [] }
    let home = ByteString(group.name.dropFirst("system:serviceaccounts:".count))
    return (home.isEmpty ? namespaces : [home]).flatMap { namespace in
      let known = ["default"] + inventory.names(of: .serviceAccounts, in: namespace)
      var others = inventory.impliedAccounts[namespace] ?? []
      for resource in ["serviceaccounts", "serviceaccounts/token"] {
        others.formUnion(names(of: resource, in: namespace).dropFirst())
      }
      return (known + others.subtracting(known).sorted()).map {
        AccessSubject(account: $0, in: namespace)
      }
    }
  }

  mutating func impersonate(_ group: Permission) {
    guard isObtainable(group) else { return }
    var users = impersonation(of: AccessSubject(""))
    users.names = names(of: "users")
    implied(by: .both(group, users))
    for namespace in [""] + namespaces {
      scope = namespace
      implied(by: .both(group, permission(["impersonate"], .serviceAccounts, named: nil)))
    }
  }

  mutating func impersonate(_ subject: AccessSubject, in group: AccessSubject) {
    scope = subject.account?.namespace ?? ""
    let (own, added) = (impersonation(of: subject), impersonation(of: group))
    let text = "impersonates \(subject.title) as a member of \(group.title)"
    add("impersonate", text, .both(added, own), subject.isGroup ? .impersonation(own) : nil)
  }

  /// - Parameter mode: that of constrained impersonation, if any.
  func impersonation(of target: AccessSubject, _ mode: ByteString? = nil) -> Permission {
    var wanted = Right(impersonating: target).permission
    wanted.names = names(of: wanted.target.resource, among: wanted.names)
    wanted.target.name = ""
    guard let mode else { return wanted }
    (wanted.verbs, wanted.target.group) = (["impersonate:\(mode)"], "authentication.k8s.io")
    return wanted
  }

  private mutating func obtainToken(of target: AccessSubject, _ name: ByteString) {
    let exists = inventory.has(target) || inventory.impliedAccounts[scope]?.contains(name) == true
    let account = exists ? nil : may(["create"], .serviceAccounts, named: [name])
    let namespace =
      inventory.levels[scope] == nil ? may(["create"], .namespaces, named: [scope]) : nil
    let title = exists ? target.title : "\(target.title), which it creates first"
    let request = may(["create"], .serviceAccounts, "token", named: [name])
    add("token", "requests a token for \(title)", request, account, namespace)
    add("pod", "starts a pod with the token of \(title)", .pods(in: scope), account, namespace)
    let (tokens, listed) = (inventory.tokenSecrets[scope] ?? [], names(of: "secrets"))
    // Another account's Secret can be assigned to this one. The first stands for the unlisted ones.
    for (index, (secret, owner)) in tokens.enumerated() {
      guard owner == name || index == 0 || listed.contains(secret) else { continue }
      let change = owner == name ? nil : may(Self.changes, .secrets, named: [secret])
      let text = "\(owner == name ? "reads" : "changes and reads") the token Secret \(secret) for"
      add("secret", "\(text) \(title)", change, .secrets(named: secret, in: scope), account)
    }
    for secret in listed {
      let create = may(["create"], .secrets, named: [secret])
      let name = secret.isEmpty ? "a token Secret" : "the token Secret \(secret)"
      let isTaken = !secret.isEmpty && inventory.names(of: .secrets, in: scope).contains(secret)
      let deletion = isTaken ? may(Self.deletions, .secrets, named: [secret]) : nil
      let text = "\(isTaken ? "replaces" : "creates") and reads \(name) for \(title)"
      add("secret", text, create, deletion, .secrets(named: secret, in: scope), account, namespace)
    }
    let pods = (inventory.pods[scope] ?? []).filter { $0.account == name && $0.mountsToken }
    enter(pods, "to read the token of \(title)")
    if !pods.isEmpty { add("node", "requests a token for \(title) as its kubelet", .kubelet) }
  }

  mutating func obtainCertificate(from signer: ByteString) {
    let type = ResourceType.certificateSigningRequests
    let signers = Right.Target(group: type.group, resource: "signers")
    let approve = Permission(
      verbs: ["approve"], target: signers, names: [signer, "kubernetes.io/*"])
    for name in names(of: type.plural) {
      let approval = permission(Self.changes, type, "approval", named: name.isEmpty ? nil : [name])
      implied(by: may(["create"], type, named: [name]), .both(approval, approve))
    }
    useKeys(of: type)
  }

  mutating func becomeKubelet() {
    let requests = ResourceType.certificateSigningRequests
    var users = impersonation(of: AccessSubject(""))
    users.names += names(of: "users").filter { $0.hasPrefix(UserInfo.nodeUserPrefix) }
    let group = impersonation(of: AccessSubject(UserInfo.nodes, isGroup: true))
    add("impersonate", "impersonates a kubelet", .both(group, users))
    let create = permission(["create"], requests, named: nil)
    add(
      "csr", "requests a kubelet's certificate, which is approved automatically",
      .both(create, permission(["create"], requests, "nodeclient")))
    let certificate = Capability.certificates(signer: Self.clientSigner + "-kubelet")
    add("csr", "requests and approves a kubelet's certificate", certificate)
    implied(by: .host)
  }

  mutating func escapeToNode() {
    for namespace in namespaces {
      scope = namespace
      let pods = Capability.pods(in: scope)
      let text = "starts a pod in \(scope) that takes over its node"
      var ways = [(text: text, need: pods)]
      for (pod, need) in ephemeralContainerTargets {
        ways.append(("adds a privileged container to \(pod.title) that takes over its node", need))
      }
      let exposed = (inventory.pods[scope] ?? []).filter(\.reachesNode)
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
        implied(by: may(["create"], type, named: [name]), may(Self.deletions, type, named: [name]))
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

  private mutating func enter(_ targets: [ClusterInventory.Pod], _ purpose: ByteString) {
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
    add("pod", "starts a pod that mounts \(title)", .pods(in: scope))
    let text = "has a validating webhook receive \(title) at the next write"
    add("admission", text, mayCreateNew(.validatingWebhookConfigurations))
    add("admission", text, mayChangeExisting(.validatingWebhookConfigurations))
    let key = ResourceType.secrets.key(namespace: scope, name: name)
    let pods = (inventory.pods[scope] ?? []).filter { $0.referencedKeys?.contains(key) ?? true }
    enter(pods, "to read \(title)")
    for (pod, need) in ephemeralContainerTargets {
      add("exec", "adds a container to \(pod.title) that has \(title) in its environment", need)
    }
    if !pods.isEmpty { add("node", "reads \(title) as a kubelet", .kubelet) }
  }
}
