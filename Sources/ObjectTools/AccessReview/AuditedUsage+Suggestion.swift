internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

extension AuditedUsage {
  /// Returns the smallest roles and bindings that allow the logged requests.
  /// - Parameter keepsNames: whether to restrict rules to the objects in the log.
  /// - Parameter access: the current RBAC, to find the rights that were never used.
  package func suggestion(
    named name: ByteString, keepsNames: Bool, comparedWith access: ClusterAccess?
  ) -> ReviewReport {
    let byNamespace = Dictionary(
      grouping: Right.rows(needed(keepsNames: keepsNames)), by: \.target.namespace)
    let manifests = byNamespace.sorted { $0.key < $1.key }.flatMap {
      self.manifests(name, in: $0, Self.rules($1))
    }

    var unseen =
      (access?.unseen ?? []) + [
        "requests that the audit policy omits",
        "checks during admission, such as bind, escalate and approve",
      ]
    if unreadableLines > 0 { unseen.append("\(unreadableLines) lines that are no audit events") }
    if isTruncated { unseen.append(Right.overflow) }
    let held = access.map { self.held(in: $0, unseen: &unseen) } ?? []
    let idle = self.unused(of: held)
    let unused = Right.rows(idle)
    let wildcards = Right.rows(held.subtracting(idle).filter(\.hasWildcard))
    let denied = Right.rows(denied.subtracting(used))

    var comments = [
      "From \(eventCount) events of \(subject.title), \(period?.lowerBound ?? "") to \(period?.upperBound ?? "")."
    ]
    if manifests.isEmpty { comments.append("It needs no role.") }
    comments +=
      denied.map { "Denied, and not included: \($0.title)" }
      + unused.map { "Never used: \($0.title)" }
    comments += wildcards.map { "Used only in part: \($0.title)" }
    var report = ReviewReport(
      manifests,
      text: manifests.map(\.yaml).joined(separator: "---\n")
        + comments.map { "# \(TerminalText.printable($0))\n" }.joined())
    report.details = .object([
      "apiVersion": "v1", "denied": .array(denied.map(\.value)), "kind": "List",
      "unused": .array(unused.map(\.value)), "usedInPart": .array(wildcards.map(\.value)),
    ])
    report.unseen = unseen
    return report
  }

  private func needed(keepsNames: Bool) -> Set<Right> {
    var rights: Set<Right> = []
    for var right in used where !right.isCommon {
      // A client can put a star into its path, which a rule would read as a wildcard.
      if right.hasWildcard { continue }
      if !keepsNames, right.verb != "impersonate" { right.target.name = "" }
      rights.insert(right)
    }
    return rights.filter { right in
      let (namespace, name) = (right.target.namespace, right.target.name)
      return ![("", name), (namespace, ""), ("", "")].contains { scope in
        var wider = right
        (wider.target.namespace, wider.target.name) = scope
        return wider != right && rights.contains(wider)
      }
    }
  }

  private func held(in access: ClusterAccess, unseen: inout [ByteString]) -> Set<Right> {
    let user = subject.user(in: groups.sorted())
    let grants = access.index.allGrants.filter { $0.subject.includes(user) }
    let everyAccount = UserInfo("", groups: ["system:serviceaccounts"])
    return Right.all(of: grants, unseen: &unseen).filter {
      !ClusterAccess.defaults.allows($0.request, to: everyAccount)
    }
  }

  private func unused(of held: Set<Right>) -> Set<Right> {
    let requests = used.map(\.request)
    return held.filter { right in
      let rule = right.target.rule([right.verb], names: [right.target.name])
      return !requests.contains {
        (right.target.namespace.isEmpty || right.target.namespace == $0.namespace)
          && rule.allows($0)
      }
    }
  }

  /// Returns one rule for each resource and set of verbs.
  private static func rules(_ rows: [Right.Row]) -> [PolicyRule] {
    func key(_ row: Right.Row) -> [ByteString] {
      [row.target.qualified, row.target.name.isEmpty ? "" : "named"] + row.verbs
    }
    var groups: [[ByteString]: [Right.Row]] = Dictionary(grouping: rows, by: key)
    return rows.compactMap { row in
      groups.removeValue(forKey: key(row)).map {
        row.target.rule(row.verbs, names: $0.map(\.target.name))
      }
    }
  }

  private func manifests(_ name: ByteString, in namespace: ByteString, _ rules: [PolicyRule])
    -> [Value]
  {
    let kind = namespace.isEmpty ? "ClusterRole" : "Role"
    let group = Value.string(BootstrapPolicy.group)
    let common = Value.object(["apiVersion": .string(BootstrapPolicy.group + "/v1")]).withMetadata {
      $0["name"] = .string(name)
      $0["namespace"] = namespace.isEmpty ? nil : .string(namespace)
    }
    let holder: Value =
      subject.account.map {
        .object(["name": .string($0.name), "namespace": .string($0.namespace)])
      }
      ?? .object(["apiGroup": group, "name": .string(subject.name)])
    return [
      common.with("kind", .string(kind)).with("rules", .array(rules.map(\.value))),
      common.with("kind", .string(kind + "Binding"))
        .with(
          "roleRef", .object(["apiGroup": group, "kind": .string(kind), "name": .string(name)])
        )
        .with("subjects", .array([holder.with("kind", .string(subject.kind))])),
    ]
  }
}
