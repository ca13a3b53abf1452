package import KeelsonEnvironment
package import KeelsonPrimitives

/// A period in which a mirror did not follow its source. Its revisions are those of the copy.
///
/// Changes that the mirror has read later have the right order, but not the right times. If it had
/// to compare the stores instead, the copy passed through states that the source never had.
package struct UnseenPeriod: Hashable, Sendable {
  /// A revision of the copy, and a time at which it was up to date.
  package struct Moment: Hashable, Sendable {
    package let revision: Revision
    package let time: WallTime

    /// The start of the period before the first copy.
    package static let origin = Moment(.zero, at: WallTime(nanoseconds: 0))

    /// Rounds the time down to milliseconds, in which it is printed.
    package init(_ revision: Revision, at time: WallTime) {
      self.revision = revision
      self.time = WallTime(nanoseconds: time.nanoseconds - time.nanoseconds % 1_000_000)
    }
  }

  package let start: Moment
  /// Nil while the period lasts.
  package var end: Moment?
  /// The last revision before a comparison, or nil if no change is lost.
  package let lostAfter: Revision?

  /// Returns whether the changes of a revision were made at an unknown time.
  package func hidesTime(of revision: Revision) -> Bool {
    start.revision < revision && revision <= end?.revision ?? revision
  }

  /// Returns whether the source may never have had the state of a revision.
  package func hides(_ revision: Revision) -> Bool {
    guard let lostAfter, lostAfter < revision else { return false }
    return end.map { revision < $0.revision } ?? true
  }

  package func hides(_ time: WallTime) -> Bool {
    start.time < time && end.map { time < $0.time } ?? true
  }

  package var summary: String {
    if start == .origin {
      return end.map { "before \($0.time.text)" } ?? "yet: its first copy is not complete"
    }
    let times = end.map { "from \(start.time.text) to \($0.time.text)" }
    let loss = lostAfter == nil ? "" : ", and changes may be lost"
    return (times ?? "after \(start.time.text)") + loss
  }

  package var warning: String { "the mirror did not see its source \(summary)" }

  /// The error for a moment in the period.
  package var refusal: String {
    var text = "that state is not known: \(warning)"
    if start != .origin {
      text += ". The last known state before that is revision \(lostAfter ?? start.revision)"
    }
    if let end {
      text += ". The first known state after that is revision \(end.revision)"
    }
    return text
  }
}

/// The stored form is `REVISION_TIME_REVISION_TIME_REVISION`: the start, the end and `lostAfter`.
/// Times are Unix nanoseconds, and an absent number is `-`.
extension UnseenPeriod {
  init?(_ text: some StringProtocol) {
    let fields = text.split(separator: "_")
    let numbers = fields.map { Int64($0) }
    guard fields.count == 5, let revision = numbers[0], let time = numbers[1],
      zip(fields, numbers).allSatisfy({ $0 == "-" || $1 ?? -1 >= 0 })
    else { return nil }

    start = Moment(Revision(revision), at: WallTime(nanoseconds: time))
    lostAfter = numbers[4].map { Revision($0) }
    if let revision = numbers[2], let time = numbers[3] {
      end = Moment(Revision(revision), at: WallTime(nanoseconds: time))
    }
  }

  var encoded: String {
    let numbers: [Int64?] = [
      start.revision.rawValue, start.time.nanoseconds, end?.revision.rawValue,
      end?.time.nanoseconds, lostAfter?.rawValue,
    ]
    return numbers.map { $0?.description ?? "-" }.joined(separator: "_")
  }
}
