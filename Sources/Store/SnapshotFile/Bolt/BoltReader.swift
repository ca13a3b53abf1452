public import KeelsonPrimitives

/// Reads an untrusted bbolt database. A corrupt or malicious file throws `SnapshotError.corrupt` in bounded memory, and
/// never causes a crash or an infinite loop.
///
/// Memory: the pages on the path to the current leaf, each at most `longestPage` bytes.
public struct BoltReader {
  /// The maximum size of a page with its overflow. etcd's values are far smaller.
  static let longestPage = 256 << 20
  /// The maximum depth of a tree, far more than any valid file needs.
  static let deepestTree = 32

  let access: any RandomAccess
  private let meta: BoltMeta

  /// The database size as etcd's tools print it: the high-water mark in bytes.
  public var totalBytes: Int64 { Int64(meta.highWater) * Int64(meta.pageSize) }

  /// Reads both meta pages, and uses the newer valid one.
  ///
  /// Throws `.corrupt` if neither is valid, or if the file is truncated.
  public init(_ access: any RandomAccess) throws(SnapshotError) {
    self.access = access
    let metas = try Self.metas(access)
    guard let newest = metas.max(by: { $0.transaction < $1.transaction }) else {
      throw .corrupt(detail: "no valid meta page: this is no bbolt database")
    }
    meta = newest
    guard meta.highWater >= 2, meta.highWater <= UInt64(access.byteCount) / UInt64(meta.pageSize)
    else {
      throw .corrupt(
        detail: "\(meta.highWater) pages of \(meta.pageSize) bytes in \(access.byteCount) bytes")
    }
  }

  /// Reads whatever pages a file has, without trusting its meta pages.
  init(salvaging access: any RandomAccess, pageSize: Int) {
    self.access = access
    var meta = BoltMeta(
      rootPage: 0, highWater: UInt64(access.byteCount) / UInt64(pageSize), transaction: 0)
    meta.pageSize = pageSize
    self.meta = meta
  }

  public func bucketNames() throws -> [Bytes] {
    var names: [Bytes] = []
    try forEachBucket { name, _ in
      names.append(name)
      return true
    }
    return names
  }

  /// Calls `body` with each pair of a bucket in key order, until it returns false. Returns false if the bucket does not
  /// exist.
  /// - Parameter start: skips the pages before the one in which this key would be.
  @discardableResult
  public func forEachPair(
    in bucket: Bytes, near start: Bytes = [], _ body: (_ key: Bytes, _ value: Bytes) throws -> Bool
  ) throws -> Bool {
    var found: Bytes?
    try forEachBucket { name, value in
      if name == bucket { found = value }
      return found == nil
    }
    guard let found else { return false }
    try forEachPair(inBucketValue: found, name: bucket, near: start, body)
    return true
  }

  /// Calls `body` with the name and root bucket value of each bucket, in order.
  func forEachBucket(
    below root: UInt64? = nil, _ body: (_ name: Bytes, _ value: Bytes) throws -> Bool
  ) throws {
    var walk = BoltWalk(reader: self, label: "(root)")
    _ = try walk.visit(root ?? meta.rootPage) { element in
      guard element.flags == Bolt.bucketElement else {
        throw SnapshotError.corrupt(detail: "a key outside any bucket")
      }
      return try body(element.key, element.value)
    }
  }

  /// Calls `body` with each pair of the bucket that a value of the root bucket describes.
  func forEachPair(
    inBucketValue value: Bytes, name: Bytes, near start: Bytes = [],
    _ body: (Bytes, Bytes) throws -> Bool
  ) throws {
    let label = String(decoding: name, as: UTF8.self)
    var walk = BoltWalk(reader: self, label: label, start: start)
    try walk.visit(bucket: value) { element in
      guard element.flags == 0 else {
        throw SnapshotError.unsupported(detail: "bucket \(label) has a bucket inside")
      }
      return try body(element.key, element.value)
    }
  }

  /// Reads a page with its overflow.
  func page(_ number: UInt64) throws(SnapshotError) -> BoltPage {
    guard number >= 2, number < meta.highWater else {
      throw .corrupt(detail: "page \(number) of \(meta.highWater)")
    }
    let offset = Int64(number) * Int64(meta.pageSize)
    let first = try access.read(at: offset, count: meta.pageSize)
    var page = try BoltPage(first)
    guard page.number == number else {
      throw .corrupt(detail: "page \(number) calls itself \(page.number)")
    }
    if page.overflow > 0 {
      let pages = UInt64(page.overflow) + 1
      guard pages <= meta.highWater - number, pages * UInt64(meta.pageSize) <= Self.longestPage
      else { throw .corrupt(detail: "page \(number) is \(pages) pages long") }
      page = try BoltPage(try access.read(at: offset, count: Int(pages) * meta.pageSize))
    }
    return page
  }

  var pageCount: UInt64 { meta.highWater }

  /// The bound on the pages that a traversal visits. A branch can name pages that were cut off.
  var visitsMax: UInt64 { 4 * pageCount + UInt64(UInt16.max) }

  static func metas(_ access: any RandomAccess) throws(SnapshotError) -> [BoltMeta] {
    var metas: [BoltMeta] = []
    let length = Bolt.headerBytes + Bolt.metaBytes
    guard access.byteCount >= Int64(length) else { return [] }
    if let first = BoltMeta(page: try access.read(at: 0, count: length)) { metas.append(first) }
    // If the first meta page is corrupt, the page size is unknown, so try each for the second.
    let sizes =
      metas.first.map { [$0.pageSize] } ?? [512, 1024, 2048, 4096, 8192, 16_384, 32_768, 65_536]
    for size in sizes where access.byteCount >= Int64(size + length) {
      let second = BoltMeta(page: try access.read(at: Int64(size), count: length))
      if let second, second.pageSize == size { metas.append(second) }
    }
    return metas
  }
}
