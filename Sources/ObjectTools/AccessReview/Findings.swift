internal import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Something in a cluster's RBAC that an administrator should look at.
package struct Finding {
  package enum Severity: ByteString, CaseIterable { case low, medium, high }

  enum Check: ByteString, CaseIterable {
    case escalation, `public`, wildcard, stale
    case missingRole = "missing-role"
    case missingAccount = "missing-account"
  }

  var check: Check
  var subject: ByteString
  var message: ByteString
  var chain: [Chain.Link] = []
  /// Why the finding is accepted, if it is.
  var reason: ByteString?
  /// The clusters that have it, if the input has several.
  var clusters: [ByteString] = []

  var severity: Severity {
    switch check {
    case .escalation, .public: .high
    case .missingRole, .missingAccount: .medium
    case .wildcard, .stale: .low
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
  }

  var text: ByteString {
    var lines = ["\(check.rawValue): \(subject) \(message) [\(severity.rawValue)]"]
    if !clusters.isEmpty { lines.append("  in " + clusters.joined(separator: ", ")) }
    for (number, step) in chain.enumerated() {
      lines += ["  \(number + 1). \(step.text)"] + step.evidence.map { "       " + $0 }
    }
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }
}

/// The result of `check-access`.
package struct Findings {
  var unseen: [ByteString]
  /// Whether roles or bindings could not be read, so that a lack of findings means nothing.
  package let isIncomplete: Bool
  var notes: [ByteString] = []
  var open: [Finding] = []
  var accepted: [Finding] = []

  package func reach(_ threshold: Finding.Severity) -> Bool {
    open.contains { Finding.Severity.allCases.drop { $0 != threshold }.contains($0.severity) }
  }

  /// Drops the findings about missing roles and accounts, for input that is only part of a cluster.
  package mutating func dropMissingReferences() {
    open.removeAll { $0.check == .missingRole || $0.check == .missingAccount }
  }

  /// Sets aside the findings that a file lists. An entry that matches none is a finding itself.
  package mutating func accept(_ file: Value) throws {
    guard let entries = file["accepted"]?.elements else {
      throw SourceFailure("it must have the list \"accepted\"")
    }
    for (number, entry) in entries.enumerated() {
      let (subject, reason) = (entry.string("subject"), entry.string("reason"))
      guard let check = Finding.Check(rawValue: entry.string("check")), !subject.isEmpty,
        !reason.isEmpty, entry.object?.members.count == 3
      else {
        let fields = "a known check, a subject and a reason"
        throw SourceFailure("entry \(number + 1) must have exactly \(fields)")
      }

      let matches = open.indices.filter { open[$0].check == check && open[$0].subject == subject }
      for index in matches { open[index].reason = reason }
      if matches.isEmpty {
        let message = "is accepted for \(check.rawValue), but has no such finding"
        open.append(Finding(check: .stale, subject: subject, message: message))
      }
    }
    (accepted, open) = (open.filter { $0.reason != nil }, open.filter { $0.reason == nil })
    notes.append("accepted findings: \(accepted.count)")
  }

  package var report: ReviewReport {
    let text = open.isEmpty && !isIncomplete ? "No findings.\n" : open.map(\.text).joined()
    var report = ReviewReport(open.map(\.value), text: text)
    (report.unseen, report.notes) = (unseen, notes)
    report.isIncomplete = isIncomplete
    report.details = .object(["accepted": .array(accepted.map(\.value))])
    return report
  }

  /// - Parameter path: the input, because code scanners show only results that have a file.
  package func sarif(about path: ByteString?) -> Value {
    let results = (open + accepted).map { finding in
      let level: Value = [.high: "error", .medium: "warning"][finding.severity] ?? "note"
      let suppression = finding.reason.map {
        Value.object(["justification": .string(TerminalText.lines($0)), "kind": "external"])
      }
      // Either all results of a run have the property, or none (section 3.27.23).
      return SARIF.result(finding.check.rawValue, level, finding.text, in: path)
        .with("suppressions", accepted.isEmpty ? nil : .array(suppression.map { [$0] } ?? []))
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
        for (number, step) in finding.chain.enumerated() {
          finding.chain[number].text = reworded(step.text)
          finding.chain[number].evidence = step.evidence.map(reworded)
        }
        let index = indexes[finding.text] ?? open.count
        if indexes.updateValue(index, forKey: finding.text) == nil { open.append(finding) }
        if parts.count > 1 { open[index].clusters.append(cluster) }
      }
    }
  }
}
