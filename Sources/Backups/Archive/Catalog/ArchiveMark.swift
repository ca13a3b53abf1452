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
    case ("loss", 3, let number?): self = .loss(fields[1], seconds: number)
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
      case .loss(let id, let seconds): "loss_\(id)_\(seconds)"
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
}
