/// A list that is made once and stays until the process ends: nobody counts who holds it, as everybody who reads an array
/// may have to. For elements that refer to nothing.
@safe
struct FixedTable<Element: Sendable>: @unchecked Sendable {
  private let memory: UnsafeMutablePointer<Element>
  let count: Int

  init(_ elements: [Element]) {
    count = elements.count
    unsafe memory = .allocate(capacity: max(elements.count, 1))
    for (index, element) in elements.enumerated() {
      unsafe (memory + index).initialize(to: element)
    }
  }

  subscript(index: Int) -> Element {
    @inline(__always) get {
      // One comparison for both ends.
      if UInt(bitPattern: index) >= UInt(bitPattern: count) { missing(index) }
      return unsafe memory[index]
    }
  }

  /// The same for a place that follows from the table itself.
  @unsafe
  subscript(unchecked index: Int) -> Element {
    @inline(__always) get { unsafe memory[index] }
  }

  @inline(never)
  private func missing(_ index: Int) -> Never {
    fatalError("invariant violated: a table of \(count) elements has none at \(index)")
  }
}
