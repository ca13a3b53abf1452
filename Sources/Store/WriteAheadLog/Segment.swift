internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// An open segment file.
struct Segment {
  let header: SegmentHeader
  let seed: UInt32
  let file: any File
  /// The size of the file, which records must not exceed.
  let capacity: Int
  /// The offset after the last batch.
  var end = SegmentHeader.byteCount
  /// The number of batches written.
  var batches: UInt32 = 0

  init(header: SegmentHeader, file: any File, capacity: Int) {
    self.header = header
    seed = header.seed
    self.file = file
    self.capacity = capacity
  }

  static let nameSuffix = ".wal"
  static let spareSuffix = ".spare"
  static let newSuffix = ".new"

  static func name(_ sequence: UInt64) -> String { hexadecimal(sequence) + nameSuffix }

  /// Parses the sequence number in a segment's file name. Returns nil for any other file.
  static func sequence(ofName name: String) -> UInt64? {
    guard name.hasSuffix(nameSuffix) else { return nil }
    let digits = name.dropLast(nameSuffix.count)
    guard digits.utf8.count == 16, let number = UInt64(digits, radix: 16) else { return nil }
    return self.name(number) == name ? number : nil
  }
}

/// The log directory, which creates segment files and recycles old ones.
struct SegmentDirectory {
  static let firstSegmentBytes = 4 * 1024 * 1024

  let path: String
  let fileSystem: any FileSystem
  let configuration: LogConfiguration
  let lock: any DirectoryLock
  /// Files that may be reused, all of the configured size.
  private(set) var spares: [String] = []

  func pathOf(_ name: String) -> String { path + "/" + name }

  /// Creates the directory if it is missing, and locks it.
  init(
    path: String, fileSystem: any FileSystem, configuration: LogConfiguration
  ) throws(FileError) {
    invariant(
      (512...1 << 30).contains(configuration.segmentBytes),
      "a segment of \(configuration.segmentBytes) bytes")
    self.path = path
    self.fileSystem = fileSystem
    self.configuration = configuration
    try fileSystem.createDirectory(path)
    lock = try fileSystem.lock(directory: path)
  }

  /// Returns the sequence numbers of the segments, in order.
  func sequences() throws(FileError) -> [UInt64] {
    try fileSystem.list(path).compactMap { Segment.sequence(ofName: $0) }.sorted()
  }

  /// Deletes incomplete files, and collects the reusable ones.
  mutating func cleanUp() throws(FileError) {
    spares = []
    for name in try fileSystem.list(path) {
      if name.hasSuffix(".tmp") || name.hasSuffix(Segment.newSuffix) {
        try fileSystem.remove(pathOf(name))
      } else if name.hasSuffix(Segment.spareSuffix) || name == SegmentPreallocation.readyName {
        let fits = try fileSystem.size(of: pathOf(name)) == Int64(configuration.segmentBytes)
        if fits,
          spares.count < configuration.spareSegments || name == SegmentPreallocation.readyName
        {
          spares.append(name)
        } else {
          try fileSystem.remove(pathOf(name))
        }
      }
    }
  }

  /// Adds the preallocated zero-filled file to the spares.
  mutating func addPrepared() {
    if !spares.contains(SegmentPreallocation.readyName) {
      spares.append(SegmentPreallocation.readyName)
    }
  }

  /// Deletes the files that are kept for reuse.
  mutating func removeSpares() throws(FileError) {
    while let spare = spares.popLast() {
      try fileSystem.remove(pathOf(spare))
    }
  }

  /// Creates a durable segment file with room for `batchBytes` of records.
  ///
  /// The header is synced under a temporary name, so a file with a segment name always has a header. A log's first
  /// segment is zero-filled immediately, and is small so that a new member starts quickly.
  mutating func makeSegment(
    _ header: SegmentHeader, batchBytes: Int, isFirst: Bool = false
  ) throws(FileError) -> Segment {
    var header = header
    let needed = SegmentHeader.byteCount + batchBytes
    let usual =
      isFirst
      ? min(configuration.segmentBytes, Self.firstSegmentBytes) : configuration.segmentBytes
    let capacity = max(usual, needed)
    let target = pathOf(Segment.name(header.sequence))
    let source: String
    let file: any File
    if capacity == configuration.segmentBytes, let spare = takeSpare() {
      source = pathOf(spare)
      header.isRecycled = spare != SegmentPreallocation.readyName
      file = try fileSystem.open(source, .readWrite)
    } else {
      source = pathOf(hexadecimal(header.sequence) + Segment.newSuffix)
      file = try fileSystem.open(source, .create)
      do {
        try file.preallocate(Int64(capacity))
        if isFirst { try SegmentPreallocation.writeZeroes(file, bytes: capacity, syncing: false) }
      } catch {
        // Do not leave a partial file on a full disk. The next open would remove it too.
        try? fileSystem.remove(source)
        throw error
      }
    }
    try file.write(header.encoded(), at: 0)
    try file.synchronizeData()
    try fileSystem.rename(source, to: target)
    try fileSystem.synchronizeDirectory(path)
    // Reopen the file, so that errors report its new name.
    let named = try fileSystem.open(target, .direct)
    return Segment(header: header, file: named, capacity: capacity)
  }

  private mutating func takeSpare() -> String? {
    if let zeroes = spares.firstIndex(of: SegmentPreallocation.readyName) {
      return spares.remove(at: zeroes)
    }
    return spares.isEmpty ? nil : spares.removeFirst()
  }

  /// Durably removes a segment from the log, keeping its file as a spare if possible.
  mutating func retire(_ sequence: UInt64, capacity: Int) throws(FileError) {
    let name = Segment.name(sequence)
    if capacity == configuration.segmentBytes, spares.count < configuration.spareSegments {
      let spare = hexadecimal(sequence) + Segment.spareSuffix
      try fileSystem.rename(pathOf(name), to: pathOf(spare))
      // The rename must be durable before the file is overwritten.
      try fileSystem.synchronizeDirectory(path)
      spares.append(spare)
    } else {
      try fileSystem.remove(pathOf(name))
      try fileSystem.synchronizeDirectory(path)
    }
  }
}
