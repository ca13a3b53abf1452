internal import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

/// Something in a cluster's RBAC that an administrator should look at.
package struct Finding {
  package enum Severity: ByteString, CaseIterable { case low, medium, high }

  enum Check: ByteString, CaseIterable {
    case escalation, `public`, wildcard, stale
    case missingRole = "missing-role"
    case missingAccount = "missing-account"
    case noEffect = "no-effect"
  }

  struct Occurrence: Hashable {
    /// A name that does not depend on the command line; empty for a server and for loose files.
    var cluster: ByteString = ""
    /// The rights that the message does not name, each with its binding or its holder.
    var grants: [ByteString] = []
  }

  var check: Check
  var subject: ByteString
  var message: ByteString
  var chain: [Chain.Link] = []
  /// What a baseline must accept: for each cluster that has it, the rights that it rests on.
  var occurrences = [Occurrence()]
  var cause: Cause?
  /// The place of the cause in the manifests, or that of a stale entry in its file.
  var location: (file: ByteString, position: Position)?
  /// The charts that were not rendered, and that may create the missing role or account.
  var charts: [ByteString] = []
  /// Why the finding is accepted, if it is.
  var reason: ByteString?
  /// The clusters that have it, if the input has several.
  var clusters: [ByteString] = []

  /// What it has in common in all clusters, whichever path is reported there.
  var identity: [ByteString] { [check.rawValue, subject, message] }

  var severity: Severity {
    switch check {
    case .escalation, .public: .high
    case .missingRole, .missingAccount: .medium
    case .wildcard, .noEffect, .stale: .low
    }
  }

  var value: Value {
    let steps = chain.map {
      Value.object([
        "evidence": Value(strings: $0.evidence), "technique": .string($0.technique),
        "text": .string($0.text),
      ])
    }
    return Value.object([
      "chain": .array(steps), "check": .string(check.rawValue), "message": .string(message),
      "severity": .string(severity.rawValue), "subject": .string(subject),
    ]).with("reason", reason.map(Value.string))
      .with("clusters", clusters.isEmpty ? nil : Value(strings: clusters))
      .with("charts", charts.isEmpty ? nil : Value(strings: charts))
  }

  var text: ByteString {
    var lines = ["\(check.rawValue): \(subject) \(message) [\(severity.rawValue)]"]
    if !clusters.isEmpty { lines.append("  in " + clusters.joined(separator: ", ")) }
    if !charts.isEmpty { lines.append("  " + chartNote) }
    for (number, step) in chain.enumerated() {
      lines += ["  \(number + 1). \(step.text)"] + step.evidence.map { "       " + $0 }
    }
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }

  private var chartNote: ByteString {
    let named = charts.prefix(3).joined(separator: ", ")
    let others = charts.count > 3 ? " and \(charts.count - 3) more" : ""
    return "a chart that was not rendered may create it: \(named)\(others)"
  }
}

/// The result of `check-access`.
package struct Findings {
  var unseen: [ByteString]
  /// Whether roles or bindings could not be read, so that a lack of findings means nothing.
  package var isIncomplete: Bool
  var notes: [ByteString] = []
  var open: [Finding] = []
  var accepted: [Finding] = []

  package func reach(_ threshold: Finding.Severity) -> Bool {
    open.contains { Finding.Severity.allCases.drop { $0 != threshold }.contains($0.severity) }
  }

  package mutating func add(note: ByteString) { notes.append(note) }

  /// Names the cluster of the findings for a baseline.
  /// - Parameter parts: if it combines several, their own findings, which need no second acceptance.
  package mutating func assign(toCluster identifier: ByteString, combining parts: [Findings] = []) {
    var known: [[ByteString]: Set<ByteString>] = [:]
    for finding in parts.flatMap(\.open) {
      known[finding.identity, default: []].formUnion(finding.occurrences.flatMap(\.grants))
    }
    for (index, finding) in open.enumerated() {
      let grants = finding.occurrences.flatMap(\.grants)
      let isNew = known[finding.identity]?.isSuperset(of: grants) != true
      open[index].occurrences = isNew ? [.init(cluster: identifier, grants: grants)] : []
    }
  }

  /// Drops the findings about missing roles and accounts, for input that is only part of a cluster.
  package mutating func dropMissingReferences() {
    open.removeAll { $0.check == .missingRole || $0.check == .missingAccount }
  }

  package var report: ReviewReport {
    let text = open.isEmpty && !isIncomplete ? "No findings.\n" : open.map(\.text).joined()
    var report = ReviewReport(open.map(\.value), text: text)
    (report.unseen, report.notes) = (unseen, notes)
    report.isIncomplete = isIncomplete
    report.details = .object(["accepted": .array(accepted.map(\.value))])
    return report
  }

  /// Returns the open findings. GitHub would show an accepted one as an alert, even if it is suppressed.
  /// - Parameter path: for the findings without a manifest, because code scanners need a file.
  package func sarif(about path: ByteString?) -> Value {
    let results = open.map { finding in
      let level: Value = [.high: "error", .medium: "warning"][finding.severity] ?? "note"
      return SARIF.result(
        finding.check.rawValue, level, finding.text, in: finding.location?.file ?? path,
        at: finding.location?.position ?? .start)
    }
    return SARIF.log(
      results, rules: Finding.Check.allCases.map { .object(["id": .string($0.rawValue)]) },
      unseen: unseen, isIncomplete: isIncomplete)
  }
}

extension Findings {
  /// Combines the results for the clusters of a repository. A finding of several is listed once.
  /// - Parameter reworded: returns a text as users should see it.
  package init(
    merging parts: [(cluster: ByteString, findings: Findings)], unseen: [ByteString],
    rewording reworded: (ByteString) -> ByteString
  ) {
    var seen: Set<ByteString> = []
    self.init(
      unseen: (unseen + parts.flatMap(\.findings.unseen)).filter { seen.insert($0).inserted },
      isIncomplete: parts.contains(where: \.findings.isIncomplete))

    var indexes: [ByteString: Int] = [:]
    for (cluster, findings) in parts {
      for var finding in findings.open {
        finding.subject = reworded(finding.subject)
        finding.message = reworded(finding.message)
        let occurrences = exchange(&finding.occurrences, with: []).map {
          Finding.Occurrence(cluster: $0.cluster, grants: $0.grants.map(reworded))
        }
        for (number, step) in finding.chain.enumerated() {
          finding.chain[number].text = reworded(step.text)
          finding.chain[number].evidence = step.evidence.map(reworded)
        }
        // Each cluster has its own charts, but the finding is the same.
        let charts = exchange(&finding.charts, with: []).map(reworded)
        let index = indexes[finding.text] ?? open.count
        if indexes.updateValue(index, forKey: finding.text) == nil { open.append(finding) }
        open[index].charts += charts.filter { !open[index].charts.contains($0) }
        open[index].occurrences += occurrences
        if parts.count > 1 { open[index].clusters.append(cluster) }
      }
    }
  }
}
