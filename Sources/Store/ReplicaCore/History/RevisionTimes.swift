package import KeelsonEngine
public import KeelsonEnvironment
public import KeelsonPrimitives

/// When revisions were written, by the leader's wall clock.
///
/// The leader logs its clock in timestamp entries (time marks), so the times are the same on all members and survive
/// restarts. In the engine's meta table each span is `replica/time/FIRST` with the value `START END`, all 64 bits,
/// big-endian.
public struct RevisionTimes: Hashable, Sendable {
  /// The revisions from `first` up to the next span's `first`, all proposed between `start` and `end`.
  struct Span: Hashable, Sendable {
    var first: Revision
    var start: WallTime
    var end: WallTime
  }

  /// The resolution of revision times. The leader logs a new timestamp before a write if the last one is this old.
  package static let resolutionNanoseconds: Int64 = 100_000_000
  /// The number of time spans at which old ones are merged. Constant writes reach it in 109 minutes without compaction.
  static let spansMax = 65_536
  /// The minimum ratio of a merged time span's age to its length. It leaves fewer than 30,000 spans for a year.
  private static let agePerLength: Int64 = 1_024
  /// How long a clock that went backwards must persist before earlier times are corrected to match it.
  private static let clockProbation = Duration.seconds(3_600)
  private static let keyPrefix = Bytes("replica/time/".utf8)

  /// The time spans, in order of revision and time. One at revision 0 covers everything before the first logged
  /// timestamp.
  private(set) var spans: [Span] = []

  public init() {}

  init(_ engine: any Engine) throws(ReplicaError) {
    var isDamaged = false
    do throws(EngineError) {
      try engine.scan(.meta, from: Self.keyPrefix, to: KeyRange.prefix(Self.keyPrefix).end) {
        key, value in
        var reader = ByteReader(Bytes(key.dropFirst(Self.keyPrefix.count)) + value)
        let span = try? Span(
          first: Revision(reader.readBigEndian()),
          start: WallTime(nanoseconds: reader.readBigEndian()),
          end: WallTime(nanoseconds: reader.readBigEndian()))
        if let span, reader.isAtEnd { spans.append(span) } else { isDamaged = true }
        return !isDamaged
      }
    } catch { throw .engine("\(error)") }
    if isDamaged { throw .unreadableClusterState }
  }

  /// Returns the newest revision known to be written by `time`, given the store's `current` one. Cost: O(log n).
  ///
  /// The result may be compacted. It is nil if `time` precedes all recorded times.
  public func revision(at time: WallTime, current: Revision) -> Revision? {
    if spans.isEmpty { return nil }
    let later = firstSpan { $0.end > time }
    if later == spans.count { return current }
    let revision = Revision(spans[later].first.rawValue - 1)
    return revision > .zero ? min(revision, current) : nil
  }

  /// Returns the earliest time for which `revision(at:current:)` includes a revision, or nil if the revision is
  /// compacted or precedes all recorded times. Cost: O(log n).
  public func time(of revision: Revision) -> WallTime? {
    let next = firstSpan { $0.first > revision }
    return next > 0 && spans[next - 1].first > .zero ? spans[next - 1].end : nil
  }

  /// Returns the time by which a revision was written, unless its span has been dropped. Also returns the last
  /// revision that shares this time, or nil if no later time is recorded.
  func span(of revision: Revision) -> (time: WallTime?, last: Revision?) {
    let next = firstSpan { $0.first > revision }
    let last = next < spans.count ? Revision(spans[next].first.rawValue - 1) : nil
    return (next > 0 ? spans[next - 1].end : nil, last)
  }

  /// Returns the index of the first span that satisfies a condition, which must hold for all later spans too.
  private func firstSpan(where holds: (Span) -> Bool) -> Int {
    (0..<spans.count).partitioningIndex { holds(spans[$0]) }
  }

  /// Returns whether the leader must log a new timestamp before a write at `now`.
  static func needsMark(at now: WallTime, last: WallTime?) -> Bool {
    guard let last else { return true }
    return now < last || now.nanoseconds - resolutionNanoseconds >= last.nanoseconds
  }

  /// Records that the revisions after `revision` were proposed at `time`, and adds the engine's changes to `batch`.
  package mutating func mark(
    _ time: WallTime, after revision: Revision, into batch: inout EngineBatch
  ) {
    let latest = Int64.max - Self.resolutionNanoseconds
    let time = WallTime(nanoseconds: min(max(0, time.nanoseconds), latest))
    if spans.isEmpty { append(Span(first: .zero, start: time, end: time), &batch) }
    if let last = spans.last, last.end.nanoseconds - time.nanoseconds > Self.resolutionNanoseconds {
      // Either this clock is behind, or an earlier one was ahead. Until `clockProbation` has passed, new revisions join
      // the last span, whose `start` records when the clock went backwards.
      if time.earlier(by: Self.clockProbation) < last.start {
        if time < last.start {
          spans.removeLast()
          append(Span(first: last.first, start: time, end: last.end), &batch)
        }
        return
      }
    }
    // Replace the last span if it has no revisions. The new one has the same engine key.
    if spans.last?.first == revision.next { spans.removeLast() }
    // Clamp the times of earlier revisions to `time`, or they would never be old enough to compact.
    let future = firstSpan { $0.end > time }
    if future < spans.count {
      let merged = Span(
        first: spans[future].first, start: min(spans[future].start, time), end: time)
      for span in spans[(future + 1)...] { batch.delete(.meta, key: Self.key(span)) }
      spans.removeSubrange(future...)
      append(merged, &batch)
    }
    let end = WallTime(nanoseconds: time.nanoseconds + Self.resolutionNanoseconds)
    append(Span(first: revision.next, start: time, end: end), &batch)
    if spans.count >= Self.spansMax { thin(now: time, &batch) }
  }

  /// Drops the spans that hold only revisions below the compacted revision.
  mutating func compact(_ floor: Revision, into batch: inout EngineBatch) {
    let count = max(0, firstSpan { $0.first > floor } - 1)
    for span in spans[..<count] { batch.delete(.meta, key: Self.key(span)) }
    spans.removeFirst(count)
  }

  /// Copies another table's spans up to that of a revision, and keeps the newest `spansMax`.
  mutating func copy(from other: RevisionTimes, through revision: Revision) {
    let added = other.spans[..<other.firstSpan { $0.first > revision }]
    guard let start = added.first?.first else { return }
    let replaced = firstSpan { $0.first >= start }
    spans.replaceSubrange(replaced..., with: added)
    spans.removeFirst(max(0, spans.count - Self.spansMax))
  }

  /// Merges adjacent spans, so that the resolution of a recorded time is proportional to its age.
  private mutating func thin(now: WallTime, _ batch: inout EngineBatch) {
    var rest = spans[...]
    spans = []
    while var span = rest.popFirst() {
      let unmerged = span
      while span.first > .zero, rest.count > 1, let next = rest.first,
        next.end.nanoseconds - span.start.nanoseconds
          <= max(
            Self.resolutionNanoseconds, (now.nanoseconds - next.end.nanoseconds) / Self.agePerLength
          )
      {
        span.end = next.end
        batch.delete(.meta, key: Self.key(next))
        rest.removeFirst()
      }
      if span == unmerged { spans.append(span) } else { append(span, &batch) }
    }
  }

  private mutating func append(_ span: Span, _ batch: inout EngineBatch) {
    spans.append(span)
    var value = ByteWriter(capacity: 16)
    value.appendBigEndian(span.start.nanoseconds)
    value.appendBigEndian(span.end.nanoseconds)
    batch.put(.meta, key: Self.key(span), value: value.bytes)
  }

  private static func key(_ span: Span) -> Bytes {
    var key = ByteWriter(capacity: keyPrefix.count + 8)
    key.append(keyPrefix)
    key.appendBigEndian(span.first.rawValue)
    return key.bytes
  }
}
