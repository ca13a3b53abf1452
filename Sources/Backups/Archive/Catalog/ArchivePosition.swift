public import KeelsonPrimitives

/// How far an archive reaches: all records up to a revision, and all changes of leases, users and roles up to a log index.
public struct ArchivePosition: Hashable, Sendable {
  public var revision: Revision
  public var index: LogIndex
  /// The checksum of the revision's last record, or 0 if it is unknown. It tells apart two histories with the same
  /// timeline, such as those of copies of one disk.
  public var digest: UInt32

  public init(revision: Revision, index: LogIndex, digest: UInt32) {
    (self.revision, self.index, self.digest) = (revision, index, digest)
  }

  /// Returns the `digest` of a stored record.
  public static func digest(of stored: Bytes) -> UInt32 { max(1, CRC32C.checksum(stored)) }

  public func covers(_ other: ArchivePosition) -> Bool {
    revision >= other.revision && index >= other.index
  }

  /// Whether both have the same revision, but different records.
  public func contradicts(_ other: ArchivePosition) -> Bool {
    revision == other.revision && digest != other.digest && digest != 0 && other.digest != 0
  }

  /// Returns the position after a segment, or nil if it does not connect or adds nothing. Segments of two leaders may overlap.
  public func advanced(by segment: ArchiveSegment) -> ArchivePosition? {
    guard covers(segment.start), !covers(segment.end), !contradicts(segment.start),
      !contradicts(segment.end)
    else {
      return nil
    }
    return joined(with: segment.end)
  }

  /// Returns the first position that covers both.
  package func joined(with other: ArchivePosition) -> ArchivePosition {
    var next = other.revision > revision ? other : self
    next.index = max(index, other.index)
    return next
  }
}
