public import KeelsonPrimitives

/// A bucket to write, with the source of its key-value pairs.
///
/// The pairs are read in two passes, first their sizes and then their contents, because the file's first pages point to
/// its last ones. Each closure serves one pass, and is called until it returns nil.
public struct BoltBucket {
  /// The bucket's name, by which a file's buckets are sorted.
  public let name: Bytes
  let nextSize: () throws -> (key: Int, value: Int)?
  let nextPair: () throws -> (key: Bytes, value: Bytes)?

  /// Creates a bucket whose pairs are streamed in ascending key order.
  public init(
    name: Bytes,
    nextSize: @escaping () throws -> (key: Int, value: Int)?,
    nextPair: @escaping () throws -> (key: Bytes, value: Bytes)?
  ) {
    self.name = name
    self.nextSize = nextSize
    self.nextPair = nextPair
  }

  /// Creates a bucket from pairs in memory, in any order.
  public init(name: Bytes, pairs: [(key: Bytes, value: Bytes)]) {
    let sorted = pairs.sorted { isOrdered($0.key, before: $1.key) }
    var sizes = sorted.makeIterator()
    var contents = sorted.makeIterator()
    self.init(
      name: name,
      nextSize: { sizes.next().map { ($0.key.count, $0.value.count) } },
      nextPair: { contents.next() })
  }

  var label: String { String(decoding: name, as: UTF8.self) }
}
