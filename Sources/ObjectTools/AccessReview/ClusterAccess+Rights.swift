package import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

extension ClusterAccess {
  /// Returns a matrix with a row for each resource that the user's roles name, by namespace.
  package func rights(of user: UserInfo) async -> ReviewReport {
    var unseen = unseen
    let grants = index.allGrants.filter { $0.subject.includes(user) }
    var rights = Right.all(of: grants, unseen: &unseen)
    let hidesCommon = !AccessSubject("system:unauthenticated", isGroup: true).includes(user)
    if hidesCommon { rights = rights.filter { !$0.isCommon } }
    if user.isAdministrator {
      rights.insert(Right(verb: "*", target: .init(group: "*", resource: "*")))
    }
    // A row also shows what wildcards and cluster-wide bindings allow on its resource.
    for target in Set(rights.map(\.target)) where target.group != nil {
      let candidates = Right.standardVerbs.map { Right(verb: $0, target: target) }
      rights.formUnion(candidates.filter { index.allows($0.request, to: user) })
    }

    let kinds = await kinds()
    let rows = Right.rows(rights.filter { $0.isEffective(kinds) })
    let cells = rows.map { row -> [ByteString] in
      let target = row.target
      let marks = Right.standardVerbs.map { row.verbs.contains($0) ? "yes" : "" }
      let others = row.verbs.filter { !Right.standardVerbs.contains($0) }.joined(separator: ",")
      return [target.namespace.isEmpty ? "*" : target.namespace, target.qualified, target.name]
        + marks + [others]
    }
    let titles = ["namespace", "resource", "name"] + Right.standardVerbs + ["other"]
    var report = ReviewReport(rows.map(\.value), text: ReviewReport.table(titles, cells))
    report.isIncomplete = isIncomplete
    report.unseen =
      unseen + ["membership in other groups than \(user.groups.joined(separator: ", "))"]
    report.unseen.append("etcd's roles; who-can shows them")
    if user.node != nil {
      report.unseen.append("what the Node authorizer allows; who-can shows it")
    }
    if hidesCommon {
      report.notes.append(
        "discovery, health checks and self-reviews, which all users have by default, are left out")
    }
    if !user.name.isEmpty, !grants.contains(where: { !$0.subject.isGroup }) {
      report.notes.append("no binding names \(GoText.quoted(user.name)) itself")
    }
    return report
  }

  /// Describes who gains and loses which rights, as comment lines for a diff.
  /// - Parameter changes: those of `ImportEvent.changedAccess` and `changedRelated`.
  package func effects(of changes: [Value]) async throws -> ByteString {
    var (before, after, unseen) = (self, self, unseen)
    let planned = changes.map { (Bytes($0.string("key").utf8), $0["object"]) }
    for (key, object) in planned { after.set(key, object) }
    before.aggregate()
    after.dropRules(inheritedIn: before)
    after.aggregate()
    let old = Dictionary(grouping: before.index.allGrants, by: \.subject)
    let new = Dictionary(grouping: after.index.allGrants, by: \.subject)

    let grants = after.index.allGrants
    let objects = Dictionary(planned) { $1 }
    let earlier = StepTable(before, try await ClusterInventory(source, grants, changes: objects))
    var inventory = try await ClusterInventory(source, grants, changes: objects, areApplied: true)
    // An account that the change binds will probably be created.
    for subject in new.keys where old[subject] == nil { inventory.assume(subject) }
    var lines = Self.newPaths(from: earlier, to: StepTable(after, inventory))
    unseen += inventory.unseen

    let kinds = await kinds()
    for subject in Set(old.keys).union(new.keys).sorted() where old[subject] != new[subject] {
      let user = subject.user()
      for (word, grants, other) in [
        ("gains", new[subject], before.index), ("loses", old[subject], after.index),
      ] {
        let rights = Right.all(of: grants ?? [], unseen: &unseen).filter {
          !other.allows($0.request, to: user) && $0.isEffective(kinds)
        }
        lines += Right.rows(rights).map { "\(subject.title) \(word) \($0.title)" }
      }
    }
    if lines.isEmpty, unseen.isEmpty { lines = ["No subject gains or loses a right."] }
    lines += unseen.map { "Not seen: \($0)" }
    return lines.map { "# \(TerminalText.printable($0))\n" }.joined()
  }

  /// Describes who becomes cluster-admin, and then who can newly read Secrets.
  private static func newPaths(from before: StepTable, to after: StepTable) -> [ByteString] {
    // Wider targets come first, and a subject's narrower ones are left out.
    let secrets = ([""] + after.namespaces).flatMap { namespace in
      let listed = after.names(of: "secrets", in: namespace)
      return after.inventory.usedSecrets(in: namespace).union(listed).sorted().map {
        Right.Target(namespace: namespace, group: "", resource: "secrets", name: $0)
      }
    }
    let goals =
      [.clusterAdmin] + secrets.map { Capability.secrets(named: $0.name, in: $0.namespace) }
    var known: [Capability: Set<Int>] = [:]
    var closure = AccessClosure(goals: goals, before)
    closure.forEachSubject { subject, reached, _ in known[subject] = Set(reached) }

    var (admins, readers) = ([ByteString](), [ByteString]())
    closure = AccessClosure(goals: goals, after)
    closure.forEachSubject { subject, reached, chainTo in
      let old = known[subject] ?? []
      var shown: [Right.Target] = []
      for goal in reached where !old.contains(0) && !old.contains(goal) {
        if goal > 0, shown.contains(where: { $0.covers(secrets[goal - 1]) }) { continue }
        let chain = chainTo(goal)
        guard chain.isOwn else { continue }
        let how = chain.isDirect ? "" : ": " + chain.summary
        if goal == 0 {
          return admins.append(
            "\(chain.title) \(chain.isDirect ? "becomes" : "can become") cluster-admin\(how)")
        }
        shown.append(secrets[goal - 1])
        readers.append("\(chain.title) can newly read \(secrets[goal - 1].title)\(how)")
      }
    }
    return admins.sorted() + readers.sorted()
  }

  /// The users that bindings name.
  package var userNames: Set<ByteString> {
    Set(index.allGrants.filter { !$0.subject.isGroup }.map(\.subject.name))
  }
}
