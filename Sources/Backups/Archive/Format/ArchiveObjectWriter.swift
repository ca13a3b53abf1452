internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Writes entries as one compressed and protected object. It holds one frame in memory.
struct ArchiveObjectWriter {
  private let upload: any TargetUpload
  private var codec: FrameCodec
  private var pending = ByteWriter()
  /// The sizes so far, before and after compression.
  private(set) var contentBytes: Int64 = 0
  private(set) var storedBytes: Int64 = 0

  init(_ name: String, in archive: Archive, to upload: any TargetUpload) throws {
    self.upload = upload
    codec = FrameCodec(writing: name, keys: archive.keys)
    try store(codec.header)
  }

  mutating func append(_ entry: ArchiveEntry) throws {
    entry.append(to: &pending)
    if pending.count > ArchiveLimits.frameBytes { try writeFrames(isLast: false) }
  }

  /// Writes the rest, and makes the object visible.
  /// - Parameter encoded: further entries, already encoded.
  mutating func finish(appending encoded: Bytes = []) throws {
    // A segment has megabytes, which need no copy.
    if pending.count == 0 {
      pending = ByteWriter(appendingTo: encoded)
    } else {
      pending.append(encoded)
    }
    try writeFrames(isLast: true)
    try upload.complete()
  }

  private mutating func writeFrames(isLast: Bool) throws {
    var rest = pending.bytes[...]
    while rest.count > ArchiveLimits.frameBytes {
      try store(codec.encode(rest.prefix(ArchiveLimits.frameBytes), isLast: false))
      rest = rest.dropFirst(ArchiveLimits.frameBytes)
    }
    if isLast { try store(codec.encode(rest, isLast: true)) }
    contentBytes += Int64(pending.count - (isLast ? 0 : rest.count))
    pending = ByteWriter(capacity: isLast ? 0 : ArchiveLimits.frameBytes + 65_536)
    if !isLast { pending.append(rest) }
  }

  private mutating func store(_ bytes: Bytes) throws {
    try upload.append(bytes)
    storedBytes += Int64(bytes.count)
  }
}
