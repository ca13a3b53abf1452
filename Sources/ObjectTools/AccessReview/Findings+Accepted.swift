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
  /// With a message, the only cluster that may have the finding, and the only rights behind it.
  let occurrence: Finding.Occurrence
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
    occurrence = .init(
      cluster: fields.string("cluster"), grants: fields.list("grants").compactMap(\.string))
    reason = fields["reason"]?.string

    let limits =
      message == nil ? 0 : [occurrence.cluster.isEmpty, occurrence.grants.isEmpty].count { !$0 }
    let details = [message, reason].compactMap(\.self)
    guard !subject.isEmpty, !details.isEmpty, !details.contains(""),
      fields.object?.members.count == 2 + details.count + limits
    else { return nil }
  }

  init(baseline finding: Finding, _ occurrence: Finding.Occurrence) {
    check = finding.check
    subject = finding.subject
    message = finding.message
    self.occurrence = occurrence
    reason = nil
  }

  func covers(_ other: Finding.Occurrence, of finding: Finding) -> Bool {
    guard finding.check == check, finding.subject == subject else { return false }
    guard let message else { return true }
    return finding.message == message && other.cluster == occurrence.cluster
      && other.grants.allSatisfy(occurrence.grants.contains)
  }

  var value: Value {
    Value.object(["check": .string(check.rawValue), "subject": .string(subject)])
      .with("message", message.map(Value.string)).with("reason", reason.map(Value.string))
      .with("cluster", occurrence.cluster.isEmpty ? nil : .string(occurrence.cluster))
      .with("grants", occurrence.grants.isEmpty ? nil : Value(strings: occurrence.grants))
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
  /// - Parameter earlier: the file so far. Its entries with a reason stay if they still match.
  package mutating func acceptAll(replacing earlier: Value?) throws -> Value {
    let old = try earlier.map(AcceptedEntry.all) ?? []
    let judged = old.filter { $0.reason != nil }
    let unmatched = Set(setAside(judged))
    let baseline = open.flatMap { finding in
      finding.occurrences.filter { own in !judged.contains { $0.covers(own, of: finding) } }
        .map { AcceptedEntry(baseline: finding, $0) }
    }
    _ = setAside(judged + baseline)

    var seen: Set<Value> = []
    let entries = judged.indices.filter { !unmatched.contains($0) }.map { judged[$0] } + baseline
    let values = entries.map(\.value).filter { seen.insert($0).inserted }
    let newCount = seen.subtracting(old.map(\.value)).count
    notes.append("accepted findings: \(accepted.count), newly written: \(newCount)")
    return (earlier ?? .emptyObject).with("accepted", .array(values))
  }

  /// Moves the findings to `accepted` of which every occurrence has an entry. Returns the indexes of
  /// the entries that match none.
  private mutating func setAside(_ entries: [AcceptedEntry]) -> [Int] {
    let bySubject = Dictionary(grouping: entries.indices) { entries[$0].subject }
    let all = Dictionary(grouping: open, by: \.identity).mapValues { $0.flatMap(\.occurrences) }
    var matched: Set<Int> = []

    for (index, finding) in open.enumerated() {
      // Another path of a combination of parts rests on what those parts have alone.
      let occurrences =
        finding.occurrences.isEmpty ? all[finding.identity] ?? [] : finding.occurrences
      let covering = occurrences.map { occurrence in
        (bySubject[finding.subject] ?? []).filter { entries[$0].covers(occurrence, of: finding) }
      }
      matched.formUnion(covering.joined())
      guard !covering.isEmpty, !covering.contains(where: \.isEmpty) else { continue }
      open[index].reason =
        covering.joined().compactMap { entries[$0].reason }.last ?? "It is part of the baseline."
    }

    accepted += open.filter { $0.reason != nil }
    open.removeAll { $0.reason != nil }
    return entries.indices.filter { !matched.contains($0) }
  }
}
