internal import KeelsonPrimitives

/// A page of a bbolt file, including its overflow pages. Every access is bounds-checked.
struct BoltPage {
  struct Element {
    /// Where it is. The page of an inline bucket has the number 0.
    let page: UInt64
    let index: UInt16
    var flags: UInt32 = 0
    var key: Bytes = []
    /// In a leaf.
    var value: Bytes = []
    /// In a branch: the page whose first key is `key`.
    var child: UInt64 = 0
  }

  let number: UInt64
  let flags: UInt16
  let count: Int
  let overflow: UInt32
  private let bytes: Bytes

  init(_ bytes: Bytes) throws(SnapshotError) {
    var reader = ByteReader(bytes)
    guard let number = try? reader.readLittleEndian(as: UInt64.self),
      let flags = try? reader.readLittleEndian(as: UInt16.self),
      let count = try? reader.readLittleEndian(as: UInt16.self),
      let overflow = try? reader.readLittleEndian(as: UInt32.self)
    else { throw .corrupt(detail: "a page of \(bytes.count) bytes") }
    self.number = number
    self.flags = flags
    self.count = Int(count)
    self.overflow = overflow
    self.bytes = bytes
  }

  var isLeaf: Bool { flags == Bolt.PageFlags.leaf }
  var isBranch: Bool { flags == Bolt.PageFlags.branch }

  /// Returns the elements of a leaf or a branch.
  ///
  /// bbolt writes keys in order, and without gaps behind the elements. So this also finds a wrong count.
  func elements() throws(SnapshotError) -> [Element] {
    var elements: [Element] = []
    var position = Bolt.headerBytes + count * Bolt.elementBytes
    guard position <= bytes.count else { throw damage("its \(count) elements do not fit") }
    elements.reserveCapacity(count)

    for index in 0..<count {
      let start = Bolt.headerBytes + index * Bolt.elementBytes
      let fields = (0..<4).map { word(at: start + 4 * $0) }
      let (offset, keyCount) = isLeaf ? (fields[1], fields[2]) : (fields[0], fields[1])
      let valueStart = position + keyCount
      let end = valueStart + (isLeaf ? fields[3] : 0)
      guard start + offset == position, keyCount > 0, end <= bytes.count else {
        throw damage("element \(index) lies outside")
      }

      var element = Element(page: number, index: UInt16(index))
      element.key = Bytes(bytes[position..<valueStart])
      if isLeaf {
        element.flags = UInt32(fields[0])
        element.value = Bytes(bytes[valueStart..<end])
      } else {
        element.child = UInt64(fields[2]) | UInt64(fields[3]) << 32
      }
      if let last = elements.last, !isOrdered(last.key, before: element.key) {
        throw damage("keys are out of order")
      }
      elements.append(element)
      position = end
    }
    return elements
  }

  private func word(at offset: Int) -> Int {
    Int(bytes[offset]) | Int(bytes[offset + 1]) << 8 | Int(bytes[offset + 2]) << 16
      | Int(bytes[offset + 3]) << 24
  }

  private func damage(_ detail: String) -> SnapshotError {
    .corrupt(detail: "page \(number): \(detail)")
  }
}
