internal import KeelsonPrimitives

/// Opens segments in order, and fetches the next ones ahead, because the latency of object storage dominates.
struct SegmentQueue {
  private let archive: Archive
  private let timeline: TimelineID
  private var unread: ArraySlice<ArchiveSegment>
  private var fetched: ArraySlice<Result<Bytes, any Error>> = []
  /// The segment of the last call of `next`.
  private(set) var current: ArchiveSegment?

  /// The number of segments that are fetched ahead, within the size of four chunks.
  private static let fetchedMax = 64

  init(_ segments: [ArchiveSegment], of timeline: TimelineID, in archive: Archive) {
    (unread, self.timeline, self.archive) = (segments[...], timeline, archive)
  }

  /// Returns the next segment, or nil at the end. After an error, it continues with the following one.
  mutating func next() throws -> (segment: ArchiveSegment, object: ArchiveObjectReader)? {
    if fetched.isEmpty { fetchAhead() }
    guard let segment = unread.popFirst(), let start = fetched.popFirst() else { return nil }
    current = segment
    let object = ArchiveObjectReader(
      segment.name(in: timeline), byteCount: segment.byteCount,
      contentBytesMax: Int64(ArchiveLimits.segmentBytesMax), start: try start.get(), in: archive)
    return (segment, object)
  }

  private mutating func fetchAhead() {
    let chunk = ArchiveObjectReader.chunkBytes
    var room = 4 * chunk
    let batch = unread.prefix(Self.fetchedMax).prefix { segment in
      room -= min(chunk, segment.byteCount)
      return room >= 0
    }
    fetched =
      archive.concurrently(Array(batch)) { [archive, timeline] in
        $0.byteCount == 0
          ? [] : try archive.read($0.name(in: timeline), 0..<min(chunk, $0.byteCount))
      }[...]
  }
}
