internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension ClusterAccess {
  /// Checks everything that differs from the default roles and bindings.
  package func findings() async throws -> Findings {
    let grants = index.allGrants
    let inventory = try await ClusterInventory(source, grants)
    var chains: [Chain] = []
    var closure = AccessClosure(goals: [.clusterAdmin], StepTable(self, inventory, grants: grants))
    closure.forEachSubject { _, _, chainTo in
      let chain = chainTo(0)
      if chain.isOwn, !chain.isDirect { chains.append(chain) }
    }

    // Only the shortest path is reported, but a baseline must know the start of each.
    let used = chains.isEmpty ? [:] : closure.usedGrants()
    let escalations = chains.map { chain in
      let own =
        if case .subject(let subject) = chain.subject { used[subject] ?? [] } else { [RoleGrant]() }
      return Finding(
        check: .escalation, subject: chain.title, message: "can become cluster-admin",
        chain: chain.steps, occurrences: [.init(grants: own.flatMap(Self.rights).sorted())],
        cause: chain.ownGrant.map { .subject(of: $0) })
    }

    var findings = Findings(unseen: unseen + inventory.unseen, isIncomplete: isIncomplete)
    let idle = partsWithoutEffect(grants, await kinds())
    findings.open =
      escalations.sorted { $0.subject < $1.subject } + grants.compactMap(publicGrant)
      + wildcards(grants)
      + danglingBindings(grants, inventory) + idle
    if etcd?.isEnabled == false {
      findings.notes.append(
        "the etcd API has no authentication: every client that it accepts can become cluster-admin")
    }
    return findings
  }

  /// Returns the role of a grant, and those of its rules that Kubernetes has not put there.
  private static func rights(of grant: RoleGrant) -> [ByteString] {
    let known = defaults.rules(ofRole: grant.roleName.name, in: grant.roleName.namespace) ?? []
    let added = (grant.rules ?? []).filter { !isDefault($0, in: known) }.map(\.summary)
    return ((known.isEmpty ? [] : [grant.roleTitle]) + added).map {
      "\($0), by \(grant.bindingTitle)"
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
    guard let (audience, user) = audiences.first(where: { grant.subject.includes($0.1) }) else {
      return nil
    }
    let defaults = Self.defaults.rules(for: user, in: "").rules
    let rules = (grant.rules ?? []).filter { !Self.isDefault($0, in: defaults) }
    guard let rule = rules.first else { return nil }
    return Finding(
      check: .public, subject: grant.bindingTitle,
      message: "gives \(grant.roleTitle) to \(audience): \(rule.summary)",
      occurrences: [.init(grants: rules.map(\.summary))], cause: .subject(of: grant))
  }

  private static func isDefault(_ rule: PolicyRule, in defaults: [PolicyRule]) -> Bool {
    if defaults.isEmpty { return false }
    var budget = WorkBudget()
    return
      (try? budget.run(or: { $0 }) { () throws(WorkBudget.Limit) in
        PolicyRule.missing([rule], in: defaults).isEmpty
      }) ?? false
  }

  private func wildcards(_ grants: [RoleGrant]) -> [Finding] {
    let bound = Dictionary(grouping: grants, by: \.roleName)
    return roleNames.flatMap { id -> [Finding] in
      guard let role = roles[id] else { return [] }
      // An inherited rule is reported for the role that it comes from.
      let inherited = inheritedRules(of: id)
      let title = id.fullTitle
      var defaults = Self.defaults.rules(ofRole: id.name, in: id.namespace) ?? []
      if id.name.hasPrefix("keelson:backup-") {
        defaults.append(
          PolicyRule(verbs: ["get", "list", "watch"], apiGroups: ["keelson.dev"], resources: ["*"]))
      }
      return PolicyRule.all(of: role).filter {
        [$0.verbs, $0.apiGroups, $0.resources, $0.nonResourceURLs].joined().contains("*")
          && !inherited.contains($0) && !Self.isDefault($0, in: defaults)
      }.map {
        Finding(
          check: .wildcard, subject: title, message: "allows \($0.summary)",
          occurrences: [
            .init(grants: (bound[id] ?? []).map { "\($0.subject.title), by \($0.bindingTitle)" })
          ],
          cause: .rule($0, ofRole: title))
      }
    }
  }

  private func partsWithoutEffect(_ grants: [RoleGrant], _ kinds: ResourceTable) -> [Finding] {
    let bound = Dictionary(grouping: grants, by: \.roleName)
    return roleNames.flatMap { id -> [Finding] in
      // The default roles of every release have rules for the resources of earlier ones.
      guard let role = roles[id],
        role.string("metadata", "labels", "kubernetes.io/bootstrapping") != "rbac-defaults"
      else { return [] }

      let rules = PolicyRule.all(of: role)
      let check = RuleEffect(
        kinds: kinds, index: index, namespace: id.namespace, rules: rules, grants: bound[id] ?? [])
      let inherited = inheritedRules(of: id)
      var seen: Set<ByteString> = []
      return rules.filter { !inherited.contains($0) }.flatMap { rule in
        check.defects(of: rule).map(\.message).filter { seen.insert($0).inserted }.map {
          Finding(
            check: .noEffect, subject: id.fullTitle, message: $0,
            cause: .rule(rule, ofRole: id.fullTitle))
        }
      }
    }
  }

  private func danglingBindings(_ grants: [RoleGrant], _ inventory: ClusterInventory) -> [Finding] {
    let defaults = Dictionary(grouping: Self.defaults.allGrants, by: \.subject)
    var (findings, seen) = ([Finding](), Set<ByteString>())
    for grant in grants {
      func report(_ check: Finding.Check, _ reference: ByteString, _ cause: Finding.Cause) {
        let message = "\(reference), which does not exist"
        findings.append(
          Finding(check: check, subject: grant.bindingTitle, message: message, cause: cause))
      }
      let isRoleKnown = !unreadTypes.contains(grant.roleName.type)
      if grant.rules == nil, isRoleKnown, seen.insert(grant.bindingTitle).inserted {
        report(.missingRole, "refers to \(grant.roleTitle)", .role(of: grant))
      }
      let isDefault = defaults[grant.subject]?.contains { $0.roleTitle == grant.roleTitle } ?? false
      if !inventory.has(grant.subject), !isDefault {
        report(
          .missingAccount, "gives \(grant.roleTitle) to \(grant.subject.title)", .subject(of: grant)
        )
      }
    }
    return findings
  }
}
