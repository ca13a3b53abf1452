package import KeelsonDocuments
internal import KeelsonManifests
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// An entry of the file that `--accepted` names.
private struct AcceptedEntry {
  let check: Finding.Check
  let subject: ByteString
  /// Nil for all findings of that check and subject.
  let message: ByteString?
  /// With a message, the only rights that the finding may rest on, and its only clusters.
  let grants: [ByteString]
  let clusters: [ByteString]
  /// Nil for an entry of the baseline, which no user has judged.
  let reason: ByteString?

  static func all(in file: Value) throws -> [AcceptedEntry] {
    guard let entries = file["accepted"]?.elements else {
      throw SourceFailure("it must have the list \"accepted\"")
    }
    return try entries.enumerated().map { number, fields in
      guard let entry = AcceptedEntry(fields) else {
        let fields = "a known check, a subject, and a reason or a message"
        throw SourceFailure("entry \(number + 1) must have exactly \(fields)")
      }
      return entry
    }
  }

  private init?(_ fields: Value) {
    guard let check = Finding.Check(rawValue: fields.string("check")) else { return nil }
    self.check = check
    subject = fields.string("subject")
    message = fields["message"]?.string
    grants = fields.list("grants").compactMap(\.string)
    clusters = fields.list("clusters").compactMap(\.string)
    reason = fields["reason"]?.string

    let lists = message == nil ? 0 : [grants, clusters].count { !$0.isEmpty }
    let details = [message, reason].compactMap(\.self)
    guard !subject.isEmpty, !details.isEmpty, !details.contains(""),
      fields.object?.members.count == 2 + details.count + lists
    else { return nil }
  }

  init(baseline finding: Finding) {
    check = finding.check
    subject = finding.subject
    message = finding.message
    grants = finding.grants
    clusters = finding.clusterIDs
    reason = nil
  }

  func covers(_ finding: Finding) -> Bool {
    guard let message else { return finding.check == check }
    return finding.check == check && finding.message == message
      && finding.grants.allSatisfy(grants.contains)
      && finding.clusterIDs.allSatisfy(clusters.contains)
  }

  var value: Value {
    Value.object(["check": .string(check.rawValue), "subject": .string(subject)])
      .with("message", message.map(Value.string)).with("reason", reason.map(Value.string))
      .with("grants", grants.isEmpty ? nil : Value(strings: grants))
      .with("clusters", clusters.isEmpty ? nil : Value(strings: clusters))
  }
}

extension Findings {
  /// Sets aside the findings that a file lists. An entry with a reason that matches none is a finding
  /// itself, but a repair of the baseline must not fail the check.
  /// - Parameter document: the same file with its positions.
  package mutating func accept(_ file: Value, named name: ByteString, _ document: SourceNode?)
    throws
  {
    let entries = try AcceptedEntry.all(in: file)
    let unmatched = setAside(entries)
    for number in unmatched where entries[number].reason != nil {
      let entry = entries[number]
      let message = "is accepted for \(entry.check.rawValue), but has no such finding"
      let position = document?["accepted"]?.elements?.dropFirst(number).first?.position
      open.append(
        Finding(
          check: .stale, subject: entry.subject, message: message,
          location: (name, position ?? .start)))
    }

    notes.append("accepted findings: \(accepted.count)")
    let repaired = unmatched.count { entries[$0].reason == nil }
    if repaired > 0 {
      notes.append(
        "accepted findings that are gone: \(repaired). --write-accepted removes them from \(name)")
    }
  }

  /// Accepts all findings, and returns the file that says so.
  /// - Parameter earlier: the file so far. Its entries stay if they still match.
  package mutating func acceptAll(replacing earlier: Value?) throws -> Value {
    let old = try earlier.map(AcceptedEntry.all) ?? []
    let unmatched = Set(setAside(old))
    let new = open.map(AcceptedEntry.init(baseline:))
    _ = setAside(new)
    notes.append("accepted findings: \(accepted.count), newly written: \(new.count)")

    // Several clusters can have one finding with different chains.
    var seen: Set<Value> = []
    let entries = old.indices.filter { !unmatched.contains($0) }.map { old[$0] } + new
    let values = entries.map(\.value).filter { seen.insert($0).inserted }
    return (earlier ?? .emptyObject).with("accepted", .array(values))
  }

  /// Moves the matching findings to `accepted`. Returns the indexes of the entries that match none.
  private mutating func setAside(_ entries: [AcceptedEntry]) -> [Int] {
    let bySubject = Dictionary(grouping: open.indices) { open[$0].subject }
    var unmatched: [Int] = []
    for (number, entry) in entries.enumerated() {
      let matches = (bySubject[entry.subject] ?? []).filter { entry.covers(open[$0]) }
      for index in matches {
        open[index].reason = entry.reason ?? open[index].reason ?? "It is part of the baseline."
      }
      if matches.isEmpty {
        unmatched.append(number)
      }
    }

    accepted += open.filter { $0.reason != nil }
    open.removeAll { $0.reason != nil }
    return unmatched
  }
}
