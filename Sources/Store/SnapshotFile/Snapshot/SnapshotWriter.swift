public import KeelsonPrimitives

/// Writes a snapshot file: a bbolt database of the given buckets, followed by its SHA-256.
///
/// It makes two passes over the buckets. `init` reads their sizes, so the file's length is known up front, and `next()`
/// then streams the file. Memory: one page, and about 33 bytes per leaf page of the largest bucket (17 MB at 2 GiB).
public final class SnapshotWriter {
  private let buckets: [BoltBucket]
  private let layouts: [TreeLayout]
  private let rootLayout: TreeLayout
  private let rootPairs: [(key: Bytes, value: Bytes)]
  private let hash = SHA256Stream()
  private var phase = Phase.metas

  private enum Phase {
    case metas
    case bucket(Int, TreeWriter)
    case root(TreeWriter, next: Int)
    case hash
    case done
  }

  public let byteCount: Int64

  /// The number of bytes of the database alone, without the hash.
  public let databaseByteCount: Int64

  /// Reads the buckets' sizes and lays the file out. The buckets' names are distinct and in ascending order.
  ///
  /// Throws `.invalidSource` for data that violates the format, and rethrows a source's errors.
  public init(buckets: [BoltBucket]) throws {
    for (left, right) in zip(buckets, buckets.dropFirst())
    where !isOrdered(left.name, before: right.name) {
      throw SnapshotError.invalidSource(detail: "buckets \(left.label), \(right.label): order")
    }
    var page: UInt64 = 2
    var layouts: [TreeLayout] = []
    var pairs: [(key: Bytes, value: Bytes)] = []
    for bucket in buckets {
      let layout = try TreeLayout(firstPage: page, nextSize: bucket.nextSize)
      page = layout.endPage
      layouts.append(layout)
      pairs.append(
        (bucket.name, layout.rootPage.map { Bolt.bucket(rootPage: $0) } ?? Bolt.emptyBucket))
    }
    guard !pairs.isEmpty else { throw SnapshotError.invalidSource(detail: "no bucket") }
    var sizes = pairs.makeIterator()
    rootLayout = try TreeLayout(firstPage: page) {
      sizes.next().map { ($0.key.count, $0.value.count) }
    }
    self.buckets = buckets
    self.layouts = layouts
    rootPairs = pairs
    databaseByteCount = Int64(rootLayout.endPage) * Int64(Bolt.pageSize)
    byteCount = databaseByteCount + Int64(SHA256Stream.byteCount)
  }

  /// Returns the next chunk of the file, at least a page unless it is the last one; nil at the end.
  ///
  /// Throws `.sourceChanged` if a source's second pass differs from its first, `.invalidSource` for keys out of
  /// order, and any error of a source. The file is then invalid.
  public func next() throws -> Bytes? {
    while true {
      switch phase {
      case .metas:
        phase = startBucket(0)
        guard let root = rootLayout.rootPage else { fatalError("a root without a page") }
        let end = rootLayout.endPage
        // bbolt uses the meta page with the higher transaction ID, and alternates between the two.
        return hashed(
          BoltMeta(rootPage: root, highWater: end, transaction: 2).page(0)
            + BoltMeta(rootPage: root, highWater: end, transaction: 1).page(1))
      case .bucket(let index, var tree):
        // Release the phase's copy, so that the tree's index is uniquely referenced and is not copied on write.
        phase = .done
        if let page = try tree.next(buckets[index].nextPair) {
          guard tree.nextPage <= layouts[index].endPage else { throw changed(index) }
          phase = .bucket(index, tree)
          return hashed(page)
        }
        guard tree.nextPage == layouts[index].endPage else { throw changed(index) }
        phase = startBucket(index + 1)
      case .root(var tree, var pair):
        phase = .done
        let page = try tree.next {
          defer { pair += 1 }
          return pair < rootPairs.count ? rootPairs[pair] : nil
        }
        phase = page == nil ? .hash : .root(tree, next: pair)
        if let page { return hashed(page) }
      case .hash:
        phase = .done
        return hash.finish()
      case .done: return nil
      }
    }
  }

  /// Passes the whole file to `sink`, in chunks of about `chunkBytes`.
  public func write(
    chunkBytes: Int = SnapshotLimits.snapshotChunkBytes, to sink: (Bytes) throws -> Void
  ) throws {
    var chunk: Bytes = []
    while let piece = try next() {
      chunk += piece
      if chunk.count >= chunkBytes {
        try sink(chunk)
        chunk.removeAll(keepingCapacity: true)
      }
    }
    if !chunk.isEmpty { try sink(chunk) }
  }

  private func startBucket(_ index: Int) -> Phase {
    let firstPage = index == 0 ? 2 : layouts[index - 1].endPage
    if index < buckets.count {
      return .bucket(index, TreeWriter(firstPage: firstPage, label: buckets[index].label))
    }
    return .root(
      TreeWriter(firstPage: firstPage, elementFlags: Bolt.bucketElement, label: "(root)"), next: 0)
  }

  private func hashed(_ bytes: Bytes) -> Bytes {
    hash.update(bytes)
    return bytes
  }

  private func changed(_ index: Int) -> SnapshotError {
    .sourceChanged(bucket: buckets[index].label)
  }
}
