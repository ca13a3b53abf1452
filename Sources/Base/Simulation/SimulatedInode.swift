internal import KeelsonEnvironment

/// A file of a simulated disk, with its durable and its cached contents.
struct SimulatedInode {
  /// A write that was not synced.
  enum Change {
    case bytes(offset: Int, [UInt8])
    case size(Int)
  }

  /// The contents that reads return.
  var content = SparseBytes()
  /// The byte range whose reads fail.
  var unreadable = 0..<0
  /// The contents that are guaranteed to survive a crash.
  private(set) var durable = SparseBytes()
  /// The unsynced changes, in order.
  private(set) var changes: [Change] = []

  mutating func write(_ bytes: [UInt8], at offset: Int) {
    Self.apply(.bytes(offset: offset, bytes), to: &content)
    changes.append(.bytes(offset: offset, bytes))
  }

  mutating func resize(to size: Int) {
    Self.apply(.size(size), to: &content)
    changes.append(.size(size))
  }

  mutating func synchronize() {
    for change in changes { Self.apply(change, to: &durable) }
    changes.removeAll()
  }

  /// Simulates a failed fsync, after which the kernel marks the pages clean. Reads still return the changes, but a
  /// later successful sync does not make them durable.
  mutating func loseChanges() { changes.removeAll() }

  /// Flips one bit in both the cached and the durable contents.
  mutating func flip(bit: Int, at offset: Int) {
    content.flip(bit: bit, at: offset)
    durable.flip(bit: bit, at: offset)
  }

  /// Simulates a power loss, in which each sector of each unsynced write independently survives or is lost.
  mutating func crash(sectorBytes: Int, chance: (UInt64) -> UInt64) {
    // Choose whether the crash loses all unsynced writes, keeps all, or tears them at random.
    let mode = chance(4)
    for change in changes {
      switch change {
      case .size:
        // Size changes are file system metadata: each survives whole or is lost.
        if mode == 0 || (mode > 1 && chance(2) == 0) { continue }
        Self.apply(change, to: &durable)
      case .bytes(let offset, let bytes):
        var start = 0
        while start < bytes.count {
          let boundary = ((offset + start) / sectorBytes + 1) * sectorBytes - offset
          let end = min(bytes.count, boundary)
          let survives = mode == 1 || (mode > 1 && chance(2) == 1)
          if survives {
            Self.apply(
              .bytes(offset: offset + start, Array(bytes[start..<end])), to: &durable)
          }
          start = end
        }
      }
    }
    content = durable
    changes.removeAll()
  }

  private static func apply(_ change: Change, to target: inout SparseBytes) {
    switch change {
    case .size(let size): target.resize(to: size)
    case .bytes(let offset, let bytes): target.write(bytes, at: offset)
    }
  }
}
