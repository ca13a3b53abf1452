public import Environment
public import Primitives

/// An object with the changes between two positions: `TIMELINE/changes/END-START-TIME-RANDOM`.
///
/// The name has all that planning a restore needs, so a listing is enough. Each position is `REVISION.INDEX.DIGEST`, and
/// the time is in Unix milliseconds. Revisions are padded, so that names sort by their end.
public struct ArchiveSegment: Hashable, Sendable {
  public let start: ArchivePosition
  public let end: ArchivePosition
  /// When its last revision was written or, without records, its last other change.
  public let time: WallTime
  public let fileName: String
  /// The stored size.
  public internal(set) var byteCount: Int64 = 0

  public init(from start: ArchivePosition, to end: ArchivePosition, time: WallTime) {
    let milliseconds = max(0, time.nanoseconds / 1_000_000)
    let positions = [end, start].map {
      "\(Self.padded($0.revision)).\($0.index.rawValue).\(String($0.digest, radix: 16))"
    }
    (self.start, self.end, self.time) = (
      start, end, WallTime(nanoseconds: milliseconds * 1_000_000)
    )
    fileName = (positions + ["\(milliseconds)", Archive.randomSuffix()]).joined(separator: "-")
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
      UInt32(fields[3], radix: 16) != nil
    else { return nil }
    (self.start, self.end, time) = (start, end, WallTime(nanoseconds: milliseconds * 1_000_000))
    (fileName, byteCount) = (object.name, object.byteCount)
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
