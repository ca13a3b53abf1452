package import KeelsonPrimitives

/// A fact that the other objects do not show: an empty object `TIMELINE/marks/KIND_VALUE` (mark format 1).
///
/// No restore needs a mark, and readers ignore unknown kinds.
package enum ArchiveMark: Hashable, Sendable {
  /// Retention keeps every change from this revision on. The highest one counts.
  case floor(Revision)
  /// The full backup with this ID was deleted on purpose.
  case deleted(String)
  /// The leader could not read the object with this file name.
  case bad(String)
  /// The object with this file name belongs to a store that has left the timeline.
  case withdrawn(String)
  /// A drill has shown that the segments that end in this range lead to a wrong state.
  case wrong(after: Revision, through: Revision)
  /// Two stores have used the timeline at once, so none may continue or prune it.
  case shared
  /// The `ArchiveProblem` with this ID was reported at a Unix time.
  case loss(String, seconds: Int64)
  /// The store is a copy, and its mirror did not see this period.
  case unseen(UnseenPeriod)
  /// The store runs with `--new-store`, so that flag was not set in order to give up this timeline.
  case newStore

  init?(_ object: TargetObject) {
    let fields = object.name.split(separator: "_").map(String.init)
    switch (fields.first, fields.count, fields.last.flatMap { Int64($0) }) {
    case ("floor", 2, let number?) where (0 ..< .max).contains(number):
      self = .floor(Revision(number))
    case ("deleted", 2, _): self = .deleted(fields[1])
    case ("bad", 2, _): self = .bad(fields[1])
    case ("withdrawn", 2, _): self = .withdrawn(fields[1])
    case ("wrong", 3, let last?):
      guard let first = Int64(fields[1]) else { return nil }
      self = .wrong(after: Revision(first), through: Revision(last))
    case ("shared", 1, _): self = .shared
    case ("new-store", 1, _): self = .newStore
    case ("loss", 3, let number?): self = .loss(fields[1], seconds: number)
    case ("unseen", _, _):
      guard let period = UnseenPeriod(fields.dropFirst().joined(separator: "_")) else { return nil }
      self = .unseen(period)
    default: return nil
    }
  }

  static func directory(of timeline: TimelineID) -> String { "\(timeline)/marks" }

  package func name(in timeline: TimelineID) -> String {
    let fileName =
      switch self {
      case .floor(let revision): "floor_\(revision.rawValue)"
      case .deleted(let id): "deleted_\(id)"
      case .bad(let name): "bad_\(name)"
      case .withdrawn(let name): "withdrawn_\(name)"
      case .wrong(let first, let last): "wrong_\(first.rawValue)_\(last.rawValue)"
      case .shared: "shared"
      case .newStore: "new-store"
      case .loss(let id, let seconds): "loss_\(id)_\(seconds)"
      case .unseen(let period): "unseen_\(period.encoded)"
      }
    return "\(Self.directory(of: timeline))/\(fileName)"
  }
}

extension Archive {
  package func add(_ marks: [ArchiveMark], to timeline: TimelineID) throws {
    for result in concurrently(marks, { [target] in try target.put($0.name(in: timeline), []) }) {
      try result.get()
    }
  }

  /// Marks the periods of a copy, and deletes the marks of unfinished periods that have ended since.
  package func publish(
    _ periods: [UnseenPeriod], seen: UnseenPeriod.Moment, in timeline: TimelineID
  ) throws {
    let marks = Set(
      try target.list(ArchiveMark.directory(of: timeline)).compactMap(ArchiveMark.init))
    var floor = Revision.zero
    var outdated: [UnseenPeriod] = []
    for mark in marks {
      switch mark {
      case .floor(let revision): floor = max(floor, revision)
      case .unseen(let period) where period.end == nil && period.start.revision < seen.revision:
        outdated.append(period)
      default: break
      }
    }

    // Retention may have deleted the marks below the floor.
    var wanted = periods.filter { $0.end?.revision ?? floor >= floor }
    var ended = Set(wanted.map(\.start))
    for case .unseen(let period) in marks where period.end != nil {
      ended.insert(period.start)
    }
    // The member may have taken the mirror for late just before its write arrived.
    for var period in outdated where !ended.contains(period.start) {
      period.end = seen
      wanted.append(period)
    }
    try add(wanted.map(ArchiveMark.unseen).filter { !marks.contains($0) }, to: timeline)

    for period in outdated {
      // A locked bucket may refuse, and the mark with an end counts.
      try? target.delete(ArchiveMark.unseen(period).name(in: timeline))
    }
  }
}
