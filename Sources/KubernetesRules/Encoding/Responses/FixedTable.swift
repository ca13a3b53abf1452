internal import KeelsonPrimitives

/// An immutable array that is never freed, so reading it needs no reference counting. Elements should be trivial types.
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
      // An unsigned comparison checks both bounds.
      if UInt(bitPattern: index) >= UInt(bitPattern: count) { missing(index) }
      return unsafe memory[index]
    }
  }

  /// Returns an element without a bounds check. The index must be known to be valid.
  @unsafe
  subscript(unchecked index: Int) -> Element {
    @inline(__always) get { unsafe memory[index] }
  }

  @inline(never)
  private func missing(_ index: Int) -> Never {
    fatalError("invariant violated: a table of \(count) elements has none at \(index)")
  }
}
