internal import DequeModule
internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage
internal import Synchronization

/// The sealed segments that wait for their upload, in order.
///
/// A single one stays in memory. If more wait, all go to disk, where they outlast compactions and a restart.
/// A new leader lacks this spool, and has only the store's history.
final class SegmentSpool: Sendable {
  struct Item {
    var timeline: TimelineID
    var segment: ArchiveSegment
    var byteCount: Int64
    /// The stored bytes, unless they are on disk.
    var bytes: Bytes?

    var name: String { segment.name(in: timeline) }
  }

  private let path: String
  private let disk: FileTarget
  private let bytesMax: Int64
  private let items = Mutex(Deque<Item>())
  private let loaded = Mutex<TimelineID?>(nil)
  /// The total size of the segments.
  let byteCount = Atomic<Int64>(0)
  /// The size at which the last segment did not fit.
  private let rejectedAt = Atomic<Int64>(.max)

  init(path: String, bytesMax: Int64) {
    (self.path, disk, self.bytesMax) = (path, FileTarget(path: path, mustExist: false), bytesMax)
  }

  var isEmpty: Bool { byteCount.load(ordering: .relaxed) == 0 }
  /// The timeline of the last `load`.
  var timeline: TimelineID? { loaded.withLock { $0 } }

  func segments(of timeline: TimelineID) -> [ArchiveSegment] {
    items.withLock { $0.filter { $0.timeline == timeline }.map(\.segment) }
  }

  /// Whether an earlier process may have left segments.
  var hasFiles: Bool { (try? disk.directories().isEmpty) == false }

  /// Loads the segments of a timeline from disk, and discards those of others. What it cannot list is collected again.
  func load(_ timeline: TimelineID) {
    defer { loaded.withLock { $0 = timeline } }
    items.withLock { items in
      if items.first?.timeline == timeline { return }
      for other in (try? disk.directories()) ?? [] where other != "\(timeline)" {
        try? LinuxFileSystem().removeTree("\(path)/\(other)")
      }
      let directory = ArchiveSegment.directory(of: timeline)
      try? disk.abortUploads(in: directory, before: .max)
      items = Deque(
        ((try? disk.list(directory)) ?? []).compactMap(ArchiveSegment.init).filter {
          $0.byteCount > 0
        }
        .sorted { ($0.end.revision, $0.end.index) < ($1.end.revision, $1.end.index) }
        .map { Item(timeline: timeline, segment: $0, byteCount: $0.byteCount) })
      byteCount.store(items.reduce(0) { $0 + $1.byteCount }, ordering: .relaxed)
    }
  }

  /// Seals and adds a segment. Returns false if the spool or the disk is full.
  func add(_ segment: ArchiveSegment, of timeline: TimelineID, _ seal: () throws -> Bytes) rethrows
    -> Bool
  {
    // Sealing a full segment five times a second only to drop it would waste the processor.
    if byteCount.load(ordering: .relaxed) >= rejectedAt.load(ordering: .relaxed) { return false }
    let bytes = try seal()
    return items.withLock { items in
      var item = Item(
        timeline: timeline, segment: segment, byteCount: Int64(bytes.count), bytes: bytes)
      let used = byteCount.load(ordering: .relaxed)
      let fits =
        items.isEmpty || used + item.byteCount <= bytesMax && save(&items[0]) && save(&item)
      rejectedAt.store(fits ? .max : used, ordering: .relaxed)
      guard fits else { return false }
      items.append(item)
      byteCount.add(item.byteCount, ordering: .relaxed)
      return true
    }
  }

  /// Writes the segment that is in memory to disk, if it can.
  func save() { items.withLock { if !$0.isEmpty { _ = save(&$0[0]) } } }

  private func save(_ item: inout Item) -> Bool {
    if let bytes = item.bytes, (try? disk.put(item.name, bytes)) == nil { return false }
    item.bytes = nil
    return true
  }

  /// Returns the oldest segment. Its bytes are nil if its file is lost. Only the uploader may call this.
  func first() -> Item? {
    guard var item = items.withLock({ $0.first }) else { return nil }
    if item.bytes == nil, let bytes = try? disk.read(item.name, 0..<item.byteCount),
      bytes.count == item.byteCount
    {
      item.bytes = bytes
    }
    return item
  }

  func removeFirst() {
    items.withLock { items in
      guard let item = items.popFirst() else { return }
      // A file that stays is uploaded again after a restart, which does no harm.
      if item.bytes == nil { try? disk.delete(item.name) }
      byteCount.subtract(item.byteCount, ordering: .relaxed)
    }
  }

  func removeAll() {
    items.withLock { items in
      try? LinuxFileSystem().removeTree(path)
      items = []
      byteCount.store(0, ordering: .relaxed)
    }
  }
}
