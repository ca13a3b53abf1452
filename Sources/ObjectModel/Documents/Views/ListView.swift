/// Typed access to a JSON array. An absent one is empty.
public struct ListView<Element: FieldContent>: FieldContent, RandomAccessCollection,
  MutableCollection, RangeReplaceableCollection, ExpressibleByArrayLiteral
{
  /// The untyped elements.
  public var values: [Value]
  @usableFromInline var isTracer = false

  @inlinable public init() { values = [] }

  @inlinable
  public init(raw: Value) {
    values = raw.elements ?? []
    isTracer = raw.isTracer
  }

  @inlinable public init(arrayLiteral elements: Element...) { values = elements.map { $0.raw } }

  @inlinable public var raw: Value { .array(values) }

  @inlinable public var startIndex: Int { 0 }

  @inlinable public var endIndex: Int { values.count }

  @inlinable public var count: Int { values.count }

  @inlinable public var isEmpty: Bool { values.isEmpty }

  @inlinable
  public subscript(index: Int) -> Element {
    get { Element(raw: isTracer ? Value.trace(.element(index)) : values[index]) }
    set { values[index] = newValue.raw }
  }

  @inlinable public mutating func append(_ element: Element) { values.append(element.raw) }

  public mutating func replaceSubrange(_ range: Range<Int>, with new: some Collection<Element>) {
    values.replaceSubrange(range, with: new.map { $0.raw })
  }

  /// Changes every element. A loop that assigns through the parent would copy the list each time.
  @inlinable
  public mutating func updateEach(_ change: (inout Element) -> Void) {
    for index in values.indices { change(&self[index]) }
  }
}
