internal import KeelsonPrimitives

/// Decides which elements share a page. The layout pass and the writer both use it, so they agree.
struct PageFill {
  /// The minimum number of elements on a page. A branch needs two, or the levels would never converge to a root.
  let leastElements: Int
  private(set) var bytes = Bolt.headerBytes
  private(set) var count = 0

  init(isLeaf: Bool) { leastElements = isLeaf ? 1 : 2 }

  /// Returns whether an element with `contentBytes` of key and value fits on this page.
  func admits(_ contentBytes: Int) -> Bool {
    count < leastElements || bytes + Bolt.elementBytes + contentBytes <= Bolt.pageSize
  }

  mutating func add(_ contentBytes: Int) {
    bytes += Bolt.elementBytes + contentBytes
    count += 1
  }

  /// The number of file pages, including overflow pages for a large element.
  var pages: Int { Bolt.pages(bytes) }
}

/// The position of one B+tree in the file: leaves first, then each level of branches, the root last.
struct TreeLayout: Hashable {
  /// The root's page; nil for an empty tree, which has no pages.
  private(set) var rootPage: UInt64?
  /// The first page after the tree.
  private(set) var endPage: UInt64

  /// Lays out a tree from the sizes of its pairs. Cost: 4 bytes for each leaf.
  init(firstPage: UInt64, nextSize: () throws -> (key: Int, value: Int)?) throws {
    endPage = firstPage
    rootPage = nil
    var keySizes: [UInt32] = []
    var fill = PageFill(isLeaf: true)
    while let size = try nextSize() {
      guard size.key > 0, size.key <= Bolt.longestKey, size.value <= Bolt.longestValue else {
        throw SnapshotError.invalidSource(
          detail: "a key of \(size.key) bytes with a value of \(size.value)")
      }
      if !fill.admits(size.key + size.value) {
        endPage += UInt64(fill.pages)
        fill = PageFill(isLeaf: true)
      }
      if fill.count == 0 { keySizes.append(UInt32(size.key)) }
      fill.add(size.key + size.value)
    }
    if fill.count == 0 { return }
    rootPage = endPage
    endPage += UInt64(fill.pages)
    while keySizes.count > 1 { keySizes = branches(over: keySizes) }
  }

  /// Lays out one level of branches, and returns the sizes of their first keys.
  private mutating func branches(over keySizes: [UInt32]) -> [UInt32] {
    var firsts: [UInt32] = []
    var fill = PageFill(isLeaf: false)
    for size in keySizes {
      if !fill.admits(Int(size)) {
        endPage += UInt64(fill.pages)
        fill = PageFill(isLeaf: false)
      }
      if fill.count == 0 { firsts.append(size) }
      fill.add(Int(size))
    }
    rootPage = endPage
    endPage += UInt64(fill.pages)
    return firsts
  }
}
