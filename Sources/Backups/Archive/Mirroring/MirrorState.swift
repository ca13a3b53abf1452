package import KeelsonEnvironment
package import KeelsonPrimitives

/// What a mirror records in its copy, with each write (ADR 35).
///
/// Format 1 is one line: `keelson-mirror 1 POSITION PREVIOUS current|behind PERIOD SOURCE`.
package struct MirrorState: Hashable, Sendable {
  /// How many periods the store keeps. A backup target has its own marks of the older ones.
  package static let periodsMax = 1_000
  /// The lag beyond which a period counts as unseen.
  package static let lagMax = Duration.seconds(5)

  /// The endpoints of the source.
  package var source = ""
  /// The revision of the source that the copy equals, except during a comparison.
  package var position = Revision.zero
  /// The copy's revision of the mirror's previous write. It reveals the writes of other clients.
  package var previous = Revision.zero
  /// When the copy was last known to be up to date.
  package var seen = UnseenPeriod.Moment.origin
  /// Whether an unseen period has started at `seen`.
  package var isBehind = true
  /// `UnseenPeriod.lostAfter` of that period.
  package var lostAfter: Revision? = .zero

  package init() {}

  package init?(_ value: Bytes) {
    let fields = String(decoding: value, as: UTF8.self)
      .split(separator: " ", maxSplits: 6, omittingEmptySubsequences: false)
    guard fields.count == 7, fields[0] == "keelson-mirror", fields[1] == "1",
      let position = Int64(fields[2]), (0 ..< .max).contains(position),
      let previous = Int64(fields[3]), (0 ..< .max).contains(previous),
      let period = UnseenPeriod(fields[5])
    else { return nil }

    self.position = Revision(position)
    self.previous = Revision(previous)
    isBehind = fields[4] != "current"
    seen = period.start
    lostAfter = period.lostAfter
    source = String(fields[6])
  }

  package var encoded: Bytes {
    let status = isBehind ? "behind" : "current"
    return Bytes(
      "keelson-mirror 1 \(position) \(previous) \(status) \(period.encoded) \(source)".utf8)
  }

  /// The period since the copy was last up to date.
  package var period: UnseenPeriod { UnseenPeriod(start: seen, end: nil, lostAfter: lostAfter) }

  /// Whether the copy has never been equal to its source.
  package var awaitsFirstCopy: Bool { position == .zero && seen == .origin }

  /// Throws during a comparison, when the copy may be in a state that the source never had.
  package func checkIsComplete() throws {
    if position == .zero { throw BackupFailure(description: period.refusal) }
  }

  /// A mirror that was killed has recorded nothing, so the time decides too.
  package func isBehind(at time: WallTime) -> Bool {
    isBehind || seen.time < time.earlier(by: Self.lagMax)
  }

  /// Returns all unseen periods up to a time, given the value of `MirrorKeys.periods`.
  package func periods(_ ended: Bytes?, at time: WallTime) -> [UnseenPeriod] {
    Self.decode(ended) + (isBehind(at: time) ? [period] : [])
  }

  /// Returns the value of `MirrorKeys.periods` with one more period.
  package static func appending(_ period: UnseenPeriod, to ended: Bytes?) -> Bytes {
    let periods = (decode(ended) + [period]).suffix(periodsMax)
    return Bytes(periods.map { $0.encoded + "\n" }.joined().utf8)
  }

  private static func decode(_ ended: Bytes?) -> [UnseenPeriod] {
    let lines = String(decoding: ended ?? [], as: UTF8.self).split(separator: "\n")
    return lines.suffix(periodsMax).compactMap { UnseenPeriod($0) }
  }
}
