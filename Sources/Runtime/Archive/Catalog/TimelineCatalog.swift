public import Environment
public import Primitives

/// The objects of one timeline in a target.
public struct TimelineCatalog: Sendable {
  public let timeline: TimelineID
  /// The full backups, oldest first. Revisions give the order, because a clock may have been wrong.
  public internal(set) var backups: [BackupManifest] = []
  /// The segments, by their start.
  public internal(set) var segments: [ArchiveSegment] = []
  /// The manifests that cannot be used, with the revisions in their names.
  public internal(set) var damaged: [(revision: Revision, failure: BackupFailure)] = []
  /// The IDs of data objects without a listed manifest: backups that are running or were interrupted.
  var unfinished: [String] = []
  /// The recorded restore drills, oldest first.
  public internal(set) var drills: [DrillRecord] = []

  public var isEmpty: Bool { backups.isEmpty && segments.isEmpty && damaged.isEmpty }

  /// Returns a full backup with all the segments that continue it.
  public func chain(from base: BackupManifest) -> RestorePlan {
    var plan = RestorePlan(base: base)
    for segment in segments { plan.append(segment) }
    return plan
  }

  /// The chain that reaches furthest, from the newest full backup that allows it.
  public var newestChain: RestorePlan? {
    backups.reversed().map(chain).max {
      ($0.end.revision, $0.end.index) < ($1.end.revision, $1.end.index)
    }
  }

  /// Returns whether the newest state can be restored without a full backup.
  public func canSpare(_ backup: BackupManifest) -> Bool {
    guard let end = newestChain?.end else { return false }
    return backups.contains { $0 != backup && chain(from: $0).end.covers(end) }
  }

  /// The ranges in which every revision can be restored, oldest first.
  public var ranges: [RestorePlan] {
    var ranges: [RestorePlan] = []
    for base in backups where ranges.last.map({ $0.end.revision < base.position.revision }) ?? true
    {
      ranges.append(chain(from: base))
    }
    return ranges
  }

  /// The furthest position of any object, even of one that no chain reaches.
  public var furthest: ArchivePosition? {
    (backups.map(\.position) + segments.map(\.end)).max { $0.revision < $1.revision }
  }

  /// The damaged manifests, and what keeps the newest changes from being restored.
  public var problems: [String] {
    var problems = damaged.map(\.failure.description)
    if let problem = newestChain.flatMap({ obstacle(after: $0.end) }), !problems.contains(problem) {
      problems.append(problem)
    }
    return backups.isEmpty && problems.isEmpty
      ? ["timeline \(timeline) has no full backup"] : problems
  }

  /// Returns why the archive's newest data cannot be reached from `end`, or nil if nothing follows it.
  func obstacle(after end: ArchivePosition) -> String? {
    if let manifest = damaged.last(where: { $0.revision > end.revision }) {
      return manifest.failure.description
    }
    guard let next = segments.first(where: { $0.end.revision > end.revision }) else { return nil }
    let name = next.name(in: timeline)
    if next.start.revision > end.revision {
      return
        "the changes of revisions \(end.revision.next) to \(next.start.revision) are missing before \(name)"
    }
    return end.covers(next.start)
      ? "\(name) belongs to another history of the store"
      : "changes of leases or users are missing before \(name)"
  }
}

/// The outcome of a restore drill: an empty object `TIMELINE/drills/SECONDS-RANDOM-passed` or `…-failed`.
public struct DrillRecord: Hashable, Sendable {
  public let seconds: Int64
  public let hasPassed: Bool
  let fileName: String

  public init(at time: WallTime, hasPassed: Bool) {
    (seconds, self.hasPassed) = (time.seconds, hasPassed)
    fileName = "\(seconds)-\(Archive.randomSuffix())-\(hasPassed ? "passed" : "failed")"
  }

  init?(_ object: TargetObject) {
    let fields = object.name.split(separator: "-")
    guard fields.count == 3, let seconds = Int64(fields[0]),
      ["passed", "failed"].contains(fields[2])
    else { return nil }
    (self.seconds, hasPassed, fileName) = (seconds, fields[2] == "passed", object.name)
  }

  static func directory(of timeline: TimelineID) -> String { "\(timeline)/drills" }
}
