package import APIMachinery
internal import Authorization
package import Documents
internal import ObjectPrinting
package import Primitives

extension ClusterAccess {
  /// Returns a matrix with a row for each resource that the user's roles name, by namespace.
  package func rights(of user: UserInfo) -> ReviewReport {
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

    let rows = Right.rows(rights)
    let cells = rows.map { row -> [ByteString] in
      let target = row.target
      let marks = Right.standardVerbs.map { row.verbs.contains($0) ? "yes" : "" }
      let others = row.verbs.filter { !Right.standardVerbs.contains($0) }.joined(separator: ",")
      return [target.namespace.isEmpty ? "*" : target.namespace, target.qualified, target.name]
        + marks + [others]
    }
    let titles = ["namespace", "resource", "name"] + Right.standardVerbs + ["other"]
    var report = ReviewReport(rows.map(\.value), text: ReviewReport.table(titles, cells))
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
  /// - Parameter changes: those of `ImportEvent.changedAccess`.
  package func effects(of changes: [Value]) -> ByteString {
    var (before, after, unseen) = (self, self, unseen)
    for change in changes { after.set(Bytes(change.string("key").utf8), change["object"]) }
    before.aggregate()
    after.aggregate()
    let old = Dictionary(grouping: before.index.allGrants, by: \.subject)
    let new = Dictionary(grouping: after.index.allGrants, by: \.subject)

    var lines: [ByteString] = []
    for subject in Set(old.keys).union(new.keys).sorted() where old[subject] != new[subject] {
      let user = subject.user()
      for (word, grants, other) in [
        ("gains", new[subject], before.index), ("loses", old[subject], after.index),
      ] {
        let rights = Right.all(of: grants ?? [], unseen: &unseen).filter {
          !other.allows($0.request, to: user)
        }
        lines += Right.rows(rights).map { "\(subject.title) \(word) \($0.title)" }
      }
    }
    if lines.isEmpty, unseen.isEmpty { lines = ["No subject gains or loses a right."] }
    lines += unseen.map { "Not seen: \($0)" }
    return lines.map { "# \(TerminalText.printable($0))\n" }.joined()
  }

  /// The users that bindings name.
  package var userNames: Set<ByteString> {
    Set(index.allGrants.filter { !$0.subject.isGroup }.map(\.subject.name))
  }
}
