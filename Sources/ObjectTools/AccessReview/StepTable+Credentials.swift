internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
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

    let isNode = target.isGroup ? target == .nodes : target.name.hasPrefix(UserInfo.nodeUserPrefix)
    if isNode { implied(by: .kubelet) }
    if target.name.hasPrefix(target.isGroup ? "system:bootstrappers" : "system:bootstrap:") {
      obtainBootstrapToken(of: target)
    }
  }

  /// These tokens come and go as nodes join, so one is assumed to exist.
  private mutating func obtainBootstrapToken(of target: AccessSubject) {
    scope = "kube-system"
    let token = "a bootstrap token for \(target.title)"
    let listed = names(of: "secrets").filter { $0.isEmpty || $0.hasPrefix("bootstrap-token-") }
    add("secret", "creates \(token)", may(["create"], .secrets, named: listed))
    add("secret", "overwrites \(token)", may(Self.changes, .secrets, named: listed))
    for name in listed { add("secret", "reads \(token)", .secrets(named: name, in: scope)) }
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
    let request = permission(["create"], .serviceAccounts, "token", named: [name])
    add("token", "requests a token for \(title)", .permission(request), account, namespace)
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
    let pods = (inventory.pods[scope] ?? []).filter {
      $0.privileges.account == name && $0.privileges.mountsToken
    }
    enter(pods, "to read the token of \(title)")
    if !pods.isEmpty { requestAsKubelet(request, "requests a token for \(title) as its kubelet") }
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
    let group = impersonation(of: .nodes)
    add("impersonate", "impersonates a kubelet", .both(group, users))
    let create = permission(["create"], requests, named: nil)
    add(
      "csr", "requests a kubelet's certificate, which is approved automatically",
      .both(create, permission(["create"], requests, "nodeclient")))
    let certificate = Capability.certificates(signer: Self.clientSigner + "-kubelet")
    add("csr", "requests and approves a kubelet's certificate", certificate)
    implied(by: .host)
    if startsFromKubelets { implied(by: .subject(.nodes)) }
  }

  /// Adds the rows for a request that the Node authorizer allows.
  mutating func requestAsKubelet(_ request: Permission, _ text: ByteString) {
    add("node", text, .kubelet)
    for mode in hasConstrainedImpersonation ? ["arbitrary-node", "associated-node"] : [] {
      var identity = permission(["impersonate:\(mode)"], .nodes, named: nil)
      identity.target.group = "authentication.k8s.io"
      var action = request
      action.verbs = request.verbs.map { "impersonate-on:\(mode):\($0)" }
      add("impersonate", "\(text), which it impersonates", .both(identity, action))
    }
  }
}
