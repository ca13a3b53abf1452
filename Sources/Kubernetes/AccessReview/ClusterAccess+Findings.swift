internal import APIMachinery
internal import Access
internal import Authorization
internal import Documents
internal import ObjectPrinting
internal import ObjectSources
internal import Primitives

/// Something in a cluster's RBAC that an administrator should look at.
struct Finding {
  var check: ByteString
  var subject: ByteString
  var message: ByteString
  var chain: [EscalationStep] = []

  var value: Value {
    .object([
      "chain": .array(chain.map(\.value)), "check": .string(check), "message": .string(message),
      "subject": .string(subject),
    ])
  }

  var text: ByteString {
    var lines = ["\(check): \(subject) \(message)"]
    for (number, step) in chain.enumerated() {
      lines += ["  \(number + 1). \(step.text)"] + step.evidence.map { "       " + $0 }
    }
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }
}

extension ClusterAccess {
  /// Checks everything that differs from the default roles and bindings.
  package mutating func findings() async throws -> ReviewReport {
    let grants = index.allGrants
    var search = EscalationSearch(index, grants)
    try await read(.serviceAccounts, in: nil) {
      guard let (namespace, name) = ResourceType.serviceAccounts.identity(ofKey: $0.key) else {
        return
      }
      search.accounts.insert(AccessSubject(account: name, in: namespace ?? ""))
    }
    try await read(.secrets, in: nil) {
      guard let secret = $0.value, secret["type"] == "kubernetes.io/service-account-token" else {
        return
      }
      let name = secret.string("metadata", "annotations", "kubernetes.io/service-account.name")
      let account = AccessSubject(account: name, in: secret.string("metadata", "namespace"))
      search.tokenSecrets[account, default: []].append(secret.string("metadata", "name"))
    }
    // Every namespace gets the account `default`, and unknown accounts may exist.
    search.accounts.formUnion(
      grants.map(\.subject).filter { subject in
        subject.account.map { $0.name == "default" || unreadTypes.contains(.serviceAccounts) }
          ?? false
      })
    let clusterRoles = roles.keys.compactMap { ResourceType.clusterRoles.identity(ofKey: $0)?.name }

    let all =
      search.findings(clusterRoles: clusterRoles.sorted()) + etcdWriters
      + grants.compactMap(publicGrant)
      + wildcards + danglingBindings(grants, accounts: search.accounts)
    var report = ReviewReport(
      all.map(\.value), text: all.isEmpty ? "No findings.\n" : all.map(\.text).joined())
    report.unseen = unseen
    if etcd?.isEnabled == false {
      report.notes.append(
        "the etcd API has no authentication: every client that it accepts can become cluster-admin")
    }
    return report
  }

  private var etcdWriters: [Finding] {
    let prefix = ResourceType.clusterRoleBindings.prefix()
    return etcdUsers(.write(isThere: nil, value: nil), prefix).filter { !$0.isRoot }.map { user in
      let step = EscalationStep(
        technique: "etcd", text: "writes a ClusterRoleBinding through the etcd API",
        evidence: [
          "etcd roles: " + user.roles.map { ByteString($0.description) }.joined(separator: ", ")
        ])
      return Finding(
        check: "escalation", subject: "EtcdUser \(user.name)", message: "can become cluster-admin",
        chain: [step])
    }
  }

  private func publicGrant(_ grant: RoleGrant) -> Finding? {
    // Joining nodes find the cluster's CA in this ConfigMap, which is public by design.
    let discovery = PolicyRule(
      verbs: ["get"], apiGroups: [""], resources: ["configmaps"], resourceNames: ["cluster-info"])
    if grant.namespace == "kube-public", grant.rules == [discovery] { return nil }

    let audiences = [
      ("anonymous users", UserInfo.anonymous), ("all users", UserInfo("", groups: [])),
      ("all service accounts", UserInfo("", groups: ["system:serviceaccounts"])),
    ]
    guard let (audience, user) = audiences.first(where: { grant.subject.includes($0.1) }),
      let rule = grant.rules?.first(where: {
        !Self.isDefault($0, in: Self.defaults.rules(for: user, in: "").rules)
      })
    else { return nil }
    return Finding(
      check: "public", subject: grant.bindingTitle,
      message: "gives \(grant.roleTitle) to \(audience): \(rule.summary)")
  }

  private static func isDefault(_ rule: PolicyRule, in defaults: [PolicyRule]) -> Bool {
    if defaults.isEmpty { return false }
    var budget = WorkBudget()
    return
      (try? budget.run(or: { $0 }) { () throws(WorkBudget.Limit) in
        PolicyRule.missing([rule], in: defaults).isEmpty
      }) ?? false
  }

  private var wildcards: [Finding] {
    // An aggregated role only repeats the rules of others.
    let written = roles.filter { $0.value["aggregationRule"] == nil }
    return written.sorted { isOrdered($0.key, before: $1.key) }.flatMap { key, role -> [Finding] in
      let namespace = ResourceType.roles.identity(ofKey: key)?.namespace
      let name = role.string("metadata", "name")
      var defaults = Self.defaults.rules(ofRole: name, in: namespace ?? "") ?? []
      if name.hasPrefix("keelson:backup-") {
        defaults.append(
          PolicyRule(verbs: ["get", "list", "watch"], apiGroups: ["keelson.dev"], resources: ["*"]))
      }
      return PolicyRule.all(of: role).filter {
        [$0.verbs, $0.apiGroups, $0.resources, $0.nonResourceURLs].joined().contains("*")
          && !Self.isDefault($0, in: defaults)
      }.map {
        Finding(
          check: "wildcard",
          subject: namespace.map { "Role \($0)/\(name)" } ?? "ClusterRole \(name)",
          message: "allows \($0.summary)")
      }
    }
  }

  private func danglingBindings(_ grants: [RoleGrant], accounts: Set<AccessSubject>) -> [Finding] {
    let defaults = Dictionary(grouping: Self.defaults.allGrants, by: \.subject)
    var (findings, seen) = ([Finding](), Set<ByteString>())
    for grant in grants {
      let isRoleKnown = !unreadTypes.contains(grant.isClusterRole ? .clusterRoles : .roles)
      if grant.rules == nil, isRoleKnown, seen.insert(grant.bindingTitle).inserted {
        findings.append(
          Finding(
            check: "missing-role", subject: grant.bindingTitle,
            message: "refers to \(grant.roleTitle), which does not exist"))
      }
      let isDefault = defaults[grant.subject]?.contains { $0.roleTitle == grant.roleTitle } ?? false
      if grant.subject.account != nil, !accounts.contains(grant.subject), !isDefault {
        findings.append(
          Finding(
            check: "missing-account", subject: grant.bindingTitle,
            message: "gives \(grant.roleTitle) to \(grant.subject.title), which does not exist"))
      }
    }
    return findings
  }
}
