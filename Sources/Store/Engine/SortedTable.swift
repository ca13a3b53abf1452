internal import KeelsonPrimitives

/// A sorted map, stored in chunks of bounded length. Copies are cheap, because each chunk is copy-on-write.
///
/// Cost: a search is two binary searches; an insertion moves at most `chunkLength` entries, none when keys
/// arrive in order.
struct SortedTable: Sendable {
  /// A run of consecutive entries. A table never contains an empty chunk.
  private struct Chunk: Sendable {
    var keys: [Bytes]
    var values: [Bytes]
  }

  private static let chunkLength = 128
  private var chunks: [Chunk] = []

  /// The total size in bytes of the keys and values.
  private(set) var byteCount: Int64 = 0

  /// The table's chunks, described as the equivalent of SST files.
  var parts: [ReclaimUnit] {
    chunks.map { chunk in
      let keyBytes = chunk.keys.reduce(0) { $0 + $1.count }
      return ReclaimUnit(
        first: chunk.keys[0],
        byteCount: Int64(chunk.values.reduce(keyBytes) { $0 + $1.count }))
    }
  }

  func value(_ key: Bytes) -> Bytes? {
    let (chunk, slot) = position(of: key)
    guard chunk < chunks.count, chunks[chunk].keys[slot] == key else { return nil }
    return chunks[chunk].values[slot]
  }

  /// Iterates over the entries in `from..<to` until `body` returns false. A nil `to` means no upper bound.
  func visit(from: Bytes, to: Bytes?, _ body: EngineVisitor) {
    var (chunk, slot) = position(of: from)
    while chunk < chunks.count {
      let current = chunks[chunk]
      while slot < current.keys.count {
        if let to, !isOrdered(current.keys[slot], before: to) { return }
        let shouldContinue = unsafe current.keys[slot].withUnsafeBytes { key in
          unsafe current.values[slot].withUnsafeBytes { unsafe body(key, $0) }
        }
        if !shouldContinue { return }
        slot += 1
      }
      chunk += 1
      slot = 0
    }
  }

  mutating func put(_ key: Bytes, _ value: Bytes) {
    let (chunk, slot) = position(of: key)
    if chunk == chunks.count {
      byteCount += Int64(key.count + value.count)
      append(key, value)
      return
    }
    if chunks[chunk].keys[slot] == key {
      byteCount += Int64(value.count - chunks[chunk].values[slot].count)
      chunks[chunk].values[slot] = value
      return
    }
    byteCount += Int64(key.count + value.count)
    chunks[chunk].keys.insert(key, at: slot)
    chunks[chunk].values.insert(value, at: slot)
    if chunks[chunk].keys.count > Self.chunkLength { split(chunk) }
  }

  /// Deletes a key; it need not exist.
  mutating func delete(_ key: Bytes) {
    let (chunk, slot) = position(of: key)
    guard chunk < chunks.count, chunks[chunk].keys[slot] == key else { return }
    byteCount -= Int64(key.count + chunks[chunk].values[slot].count)
    if chunks[chunk].keys.count == 1 {
      chunks.remove(at: chunk)
    } else {
      chunks[chunk].keys.remove(at: slot)
      chunks[chunk].values.remove(at: slot)
    }
  }

  /// Returns the position of the first key that is not less than `key`. The chunk is `chunks.count` if there is none.
  private func position(of key: Bytes) -> (chunk: Int, slot: Int) {
    let chunk = chunks.indices.partitioningIndex {
      let keys = chunks[$0].keys
      return !isOrdered(keys[keys.count - 1], before: key)
    }
    if chunk == chunks.count { return (chunk, 0) }
    let keys = chunks[chunk].keys
    return (chunk, keys.indices.partitioningIndex { !isOrdered(keys[$0], before: key) })
  }

  private mutating func append(_ key: Bytes, _ value: Bytes) {
    if let last = chunks.indices.last, chunks[last].keys.count < Self.chunkLength {
      chunks[last].keys.append(key)
      chunks[last].values.append(value)
    } else {
      chunks.append(Chunk(keys: [key], values: [value]))
    }
  }

  private mutating func split(_ chunk: Int) {
    let half = chunks[chunk].keys.count / 2
    let tail = Chunk(
      keys: Array(chunks[chunk].keys[half...]), values: Array(chunks[chunk].values[half...]))
    chunks[chunk].keys.removeSubrange(half...)
    chunks[chunk].values.removeSubrange(half...)
    chunks.insert(tail, at: chunk + 1)
  }
}
