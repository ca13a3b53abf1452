internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonPrimitives

/// The rows that move rights between the identities which a subject controls. An identity may put
/// the rights that it holds into any role or binding that it can write, including that right itself.
extension StepTable {
  mutating func hold(
    _ first: Permission, through role: RoleName?, and second: Permission, without lost: RoleName?
  ) {
    let impersonates = second.verbs[0].hasPrefix("impersonate")
    let firsts = sources(of: first).filter {
      role == nil ? $0.grant.roleName != lost : $0.grant.roleName == role
    }
    let seconds = sources(of: second).filter { $0.grant.roleName != lost }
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
    for held in sources(of: wanted) where isDonor(held) {
      let role = held.grant.roleName
      if held.grant.isCommon, held.edit != nil { implied(by: held.edit, evidence: [held]) }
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

  /// Returns the grants that allow a permission, and those that would if a holder put it into their
  /// role. Grants of all rights are left out, because their holders can delegate anything.
  mutating func sources(of permission: Permission) -> [Evidence] {
    if let known = knownSources[permission] { return known }
    var found = holders(of: permission, orClusterWide: true).filter { !$0.grant.hasAllRights }
    let namespace = permission.target.namespace
    var seen: Set<Right> = []
    for held in found where isDonor(held) && !delegatesAlone(held, in: namespace) {
      guard var right = held.right, seen.insert(right).inserted else { continue }
      // A ClusterRole takes only the rights that its writer holds in all namespaces.
      let isClusterWide = right.target.namespace.isEmpty
      let local = namespace.isEmpty ? [] : editableGrants[namespace] ?? []
      let wide = editableGrants[""]?.filter { namespace.isEmpty || !$0.isCommon } ?? []
      for grant in wide + local where isClusterWide || !grant.isClusterRole {
        right.target.namespace = grant.roleName.namespace
        if grant.rules?.contains(where: { $0.allows(right.request) }) == true { continue }
        found.append(Evidence(grant: grant, right: right, edit: .rule(right, in: grant.roleName)))
      }
    }
    knownSources[permission] = found
    return found
  }

  /// A right to impersonate needs passing on only if its holder can be impersonated.
  private mutating func isDonor(_ held: Evidence) -> Bool {
    let subject = held.grant.subject
    if held.right?.verb != "impersonate" { return held.right?.isNamedCreation != true }
    return held.edit != nil || subject.name.hasPrefix("system:serviceaccount")
      || isObtainable(impersonation(of: subject))
  }

  /// Whether the holder can give its right to anyone in a namespace, so that edits add nothing.
  private func delegatesAlone(_ held: Evidence, in namespace: ByteString) -> Bool {
    var writes = permission(["create"], .roleBindings).scoped(to: namespace).rights
    if held.grant.namespace.isEmpty { writes += permission(Self.changes, .clusterRoles).rights }
    let user = held.grant.subject.user()
    return !namespace.isEmpty && writes.contains { access.index.allows($0.request, to: user) }
  }

  /// A writer of all ClusterRoles can use one that every user holds, so most others need no rows.
  mutating func isEditable(_ grant: RoleGrant) -> Bool {
    if !grant.isClusterRole || grant.rules == nil || isAggregated(grant.roleName) { return true }
    let write = permission(Self.changes + ["delete"], .clusterRoles, named: [grant.role])
    return grant.isCommon || holders(of: write).contains { $0.right?.target.name == grant.role }
  }
}
