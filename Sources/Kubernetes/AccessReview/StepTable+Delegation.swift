internal import APIMachinery
internal import Authorization
internal import Primitives

/// The rows that move rights between the identities which a subject controls. An identity may put
/// the rights that it holds into any role or binding that it can write, including that right itself.
extension StepTable {
  mutating func hold(_ first: Permission, through role: RoleName?, and second: Permission) {
    let impersonates = second.verbs[0].hasPrefix("impersonate")
    let firsts = sources(of: first).filter { role == nil || $0.grant.roleName == role }
    let seconds = sources(of: second)
    for (ones, others, other) in [(firsts, seconds, second), (seconds, firsts, first)] {
      let bySubject = Dictionary(grouping: others, by: \.grant.subject)
      // Impersonation can add a group. The right to add any group reaches system:masters anyway.
      let listedGroups = others.filter {
        !impersonates && $0.edit == nil && $0.grant.subject.isGroup
          && impersonation(of: $0.grant.subject).names.count > 1
      }
      for held in ones {
        let subject = held.grant.subject
        let identity: Capability = impersonates ? .subject(subject) : .actor(subject)
        // An edit drops the rights that its writer lacks, unless it feeds an aggregated role.
        let matches = subject.withGroups.flatMap { bySubject[$0] ?? [] }.filter {
          $0.grant.roleName != held.grant.roleName || isAggregated(held.grant.roleName)
            || ($0.edit == nil ? held.edit == nil : held.edit != nil && impersonates)
        }
        for match in matches.first(where: { $0.edit == nil }).map({ [$0] }) ?? matches {
          implied(by: identity, held.edit, match.edit, evidence: [held, match])
        }
        for match in listedGroups where !subject.withGroups.contains(match.grant.subject) {
          implied(
            by: .member(subject, of: match.grant.subject), held.edit, evidence: [held, match])
        }
        if role == nil || other == second {
          implied(by: identity, held.edit, .delegation(other), evidence: [held])
        }
      }
    }
    if role == nil { implied(by: .delegation(first), .delegation(second)) }
  }

  mutating func delegate(_ wanted: Permission) {
    scope = wanted.target.namespace
    let text = "binds ClusterRole cluster-admin\(place)"
    add("delegate", text, .allRights(in: scope), isBinding: true)
    bindRoles(allowing: wanted)
    if !scope.isEmpty { implied(by: .delegation(wanted.scoped(to: ""))) }

    var seen: Set<RoleName> = []
    for held in donors(of: wanted) + edits(giving: wanted) {
      let role = held.grant.roleName
      for write in seen.insert(role).inserted ? bindingWrites(for: role) : [] {
        let need = Capability.both(wanted, write, through: role)
        add("delegate", "binds \(role.title)\(place)", need, gives: held.right, isBinding: true)
      }
      if held.edit != nil { bindEmpty(role, toGive: held.right) }
    }
  }

  /// Whether a subject that is no cluster-admin might get a cluster-scoped permission.
  mutating func isObtainable(_ permission: Permission) -> Bool {
    binderScopes.contains("") || holders(of: permission).contains { !$0.grant.hasAllRights }
  }

  private mutating func sources(of permission: Permission) -> [Evidence] {
    holders(of: permission, orClusterWide: true) + edits(giving: permission)
  }

  /// Returns the holders of a permission that may have a reason to pass it on.
  private mutating func donors(of permission: Permission) -> [Evidence] {
    holders(of: permission, orClusterWide: true).filter {
      let subject = $0.grant.subject
      if $0.grant.hasAllRights || $0.right?.isNamedCreation == true { return false }
      return permission.verbs != ["impersonate"] || subject.name.hasPrefix("system:serviceaccount")
        || isObtainable(impersonation(of: subject))
    }
  }

  /// Returns the grants that would allow a permission if one of its holders put it into their role.
  mutating func edits(giving permission: Permission) -> [Evidence] {
    var seen: Set<Right> = []
    let rights = donors(of: permission).compactMap(\.right).filter { seen.insert($0).inserted }
    let scopes = permission.target.namespace.isEmpty ? [""] : ["", permission.target.namespace]
    return rights.flatMap { right in
      // A ClusterRole takes only the rights that its writer holds in all namespaces.
      scopes.flatMap { editableGrants[$0] ?? [] }.filter {
        (!$0.isClusterRole || right.target.namespace.isEmpty)
          && $0.rule(allowing: right.request) == nil
      }.map { grant in
        var right = right
        right.target.namespace = grant.roleName.namespace
        return Evidence(grant: grant, right: right, edit: .rule(right, in: grant.roleName))
      }
    }
  }

  /// A writer of all ClusterRoles can use one that every user holds, so most others need no rows.
  mutating func isEditable(_ grant: RoleGrant) -> Bool {
    if !grant.isClusterRole || grant.rules == nil || isAggregated(grant.roleName) { return true }
    let write = permission(Self.changes + ["delete"], .clusterRoles, named: [grant.role])
    return grant.subject == AccessSubject("system:authenticated", isGroup: true)
      || holders(of: write).contains { $0.right?.target.name == grant.role }
  }
}
