public import KeelsonEnvironment
public import KeelsonPrimitives

/// An object with the changes between two positions: `TIMELINE/changes/END-START-TIME-RANDOM`.
///
/// The name has all that planning a restore needs, so a listing is enough. Each position is `REVISION.INDEX.DIGEST`, and
/// the time is in Unix milliseconds. Revisions are padded, so that names sort by their end. The random part of a
/// merged segment starts with a zero and its level.
public struct ArchiveSegment: Hashable, Sendable {
  public let start: ArchivePosition
  public let end: ArchivePosition
  /// When its last revision was written or, without records, its last other change.
  public let time: WallTime
  public let fileName: String
  /// The stored size.
  public internal(set) var byteCount: Int64 = 0
  /// See `TargetObject.modified`.
  private var modified: Int64 = 0
  /// How often its content has been merged.
  let level: Int

  /// The level of a segment that is not merged again.
  static let finalLevel = 15

  public init(from start: ArchivePosition, to end: ArchivePosition, time: WallTime, level: Int = 0)
  {
    self.level = level
    let prefix = level == 0 ? "" : "0" + String(level, radix: 16)
    let suffix = prefix + String(Archive.randomSuffix().dropFirst(prefix.count))
    let milliseconds = max(0, time.nanoseconds / 1_000_000)
    let positions = [end, start].map {
      "\(Self.padded($0.revision)).\($0.index.rawValue).\(String($0.digest, radix: 16))"
    }
    (self.start, self.end, self.time) = (
      start, end, WallTime(nanoseconds: milliseconds * 1_000_000)
    )
    fileName = (positions + ["\(milliseconds)", suffix]).joined(separator: "-")
  }

  /// Parses a listed object. Returns nil if it is not a segment.
  public init?(_ object: TargetObject) {
    func position(_ text: Substring) -> ArchivePosition? {
      let fields = text.split(separator: ".", omittingEmptySubsequences: false)
      guard fields.count == 3, let revision = Int64(fields[0]), revision < .max,
        let index = UInt64(fields[1]),
        let digest = UInt32(fields[2], radix: 16)
      else { return nil }
      return ArchivePosition(revision: Revision(revision), index: LogIndex(index), digest: digest)
    }
    let fields = object.name.split(separator: "-", omittingEmptySubsequences: false)
    guard fields.count == 4, let end = position(fields[0]), let start = position(fields[1]),
      end.covers(start),
      let milliseconds = Int64(fields[2]), milliseconds < .max / 2_000_000,
      let suffix = UInt32(fields[3], radix: 16)
    else { return nil }
    (self.start, self.end, time) = (start, end, WallTime(nanoseconds: milliseconds * 1_000_000))
    (fileName, byteCount, modified) = (object.name, object.byteCount, object.modified)
    level = suffix >> 28 == 0 ? Int(suffix >> 24) : 0
  }

  package var object: TargetObject {
    TargetObject(name: fileName, byteCount: byteCount, modified: modified)
  }

  /// Orders segments by their start. A segment precedes those that it contains.
  func precedes(_ other: ArchiveSegment) -> Bool {
    if start.revision != other.start.revision { return start.revision < other.start.revision }
    return (start.index, other.end.revision, other.end.index, other.level, fileName)
      < (other.start.index, end.revision, end.index, level, other.fileName)
  }

  public static func directory(of timeline: TimelineID) -> String { "\(timeline)/changes" }

  public func name(in timeline: TimelineID) -> String {
    "\(Self.directory(of: timeline))/\(fileName)"
  }

  static func padded(_ revision: Revision) -> String {
    let digits = String(revision.rawValue)
    return String(repeating: "0", count: max(0, 19 - digits.count)) + digits
  }
}
