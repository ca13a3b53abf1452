internal import KeelsonPrimitives

/// An in-order traversal of one tree. It checks each page before it passes any of its elements.
struct BoltWalk {
  /// The keys that a page must have, by its parent.
  struct Bounds {
    /// Its first key. Nil for a root.
    var first: Bytes?
    /// The first key of the next page. Nil for the last one.
    var end: Bytes?
  }

  /// If it is set, a damaged page is reported to it, and skipped. Otherwise the walk throws.
  var onDamage: ((Bounds, SnapshotError) -> Void)?
  /// Called for each page that is in order.
  var onPage: ((BoltPage) -> Void)?

  private let reader: BoltReader
  private let label: String
  /// The key before which pages are skipped. Empty once the first leaf is reached.
  private var start: Bytes
  private var visited: UInt64 = 0

  init(reader: BoltReader, label: String, start: Bytes = []) {
    self.start = start
    self.reader = reader
    self.label = label
  }

  /// Calls `body` with every element of the bucket that a value of the root bucket describes.
  mutating func visit(bucket value: Bytes, _ body: (BoltPage.Element) throws -> Bool) throws {
    var description = ByteReader(value)
    guard let root = try? description.readLittleEndian(as: UInt64.self),
      (try? description.readLittleEndian(as: UInt64.self)) != nil
    else { return try report(damage("\(value.count) bytes describe it"), in: Bounds()) }
    guard root == 0 else {
      _ = try visit(root, body)
      return
    }

    let elements: [BoltPage.Element]
    do throws(SnapshotError) {
      let page = try BoltPage(Bytes(value[description.position...]))
      guard page.isLeaf, page.overflow == 0, page.number == 0 else {
        throw damage("an inline page that is no leaf")
      }
      elements = try page.elements()
    } catch { return try report(error, in: Bounds()) }
    _ = try elements.allSatisfy(body)
  }

  /// Calls `body` with every element below a page. Returns false if `body` stopped the traversal by returning false.
  mutating func visit(
    _ number: UInt64, in bounds: Bounds = Bounds(), depth: Int = 0,
    _ body: (BoltPage.Element) throws -> Bool
  ) throws -> Bool {
    let page: BoltPage
    let elements: [BoltPage.Element]
    do throws(SnapshotError) {
      (page, elements) = try read(number, in: bounds, depth: depth)
    } catch {
      try report(error, in: bounds)
      return true
    }
    onPage?(page)
    if page.isLeaf {
      start = []
      return try elements.allSatisfy(body)
    }

    for (index, child) in elements.enumerated() {
      let end = index + 1 < elements.count ? elements[index + 1].key : bounds.end
      if index + 1 < elements.count, let end, !start.isEmpty, !isOrdered(start, before: end) {
        continue
      }
      let range = Bounds(first: child.key, end: end)
      guard try visit(child.child, in: range, depth: depth + 1, body) else { return false }
    }
    return true
  }

  /// bbolt has no checksums. But a page that a lost write has left, or that belongs elsewhere, has
  /// other keys than its parent says.
  private mutating func read(_ number: UInt64, in bounds: Bounds, depth: Int) throws(SnapshotError)
    -> (BoltPage, [BoltPage.Element])
  {
    visited += 1
    guard depth < BoltReader.deepestTree, visited <= reader.visitsMax else {
      throw damage("the tree has a cycle")
    }
    let page = try reader.page(number)
    visited += UInt64(page.overflow)
    guard page.isLeaf || page.isBranch && page.count > 0 else {
      throw damage("page \(number) has the kind \(page.flags) and \(page.count) elements")
    }

    let elements = try page.elements()
    let startsRight = bounds.first == nil || bounds.first == elements.first?.key
    let endsRight = bounds.end.map { isOrdered(elements.last?.key ?? [], before: $0) } ?? true
    guard startsRight, endsRight else {
      throw damage("page \(number) has other keys than its parent says")
    }
    return (page, elements)
  }

  private func report(_ error: SnapshotError, in bounds: Bounds) throws(SnapshotError) {
    guard let onDamage else { throw error }
    onDamage(bounds, error)
  }

  private func damage(_ detail: String) -> SnapshotError {
    .corrupt(detail: "bucket \(label): \(detail)")
  }
}
