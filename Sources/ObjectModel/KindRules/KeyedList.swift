public import KeelsonDocuments
public import KeelsonPrimitives

/// Objects that are looked up by one of their fields. A short list is searched, which avoids hashing and allocation.
@usableFromInline
package struct KeyedList<Element: FieldContent> {
  @inlinable static var searchedMax: Int { 8 }

  @usableFromInline package internal(set) var elements: ListView<Element>
  @usableFromInline let key: (Element) -> ByteString
  @usableFromInline var positions: [ByteString: Int] = [:]

  @inlinable package init(_ elements: ListView<Element>, by key: @escaping (Element) -> ByteString)
  {
    self.elements = elements
    self.key = key
    if elements.count > Self.searchedMax { index(from: 0) }
  }

  /// The first element with this key.
  @inlinable
  package subscript(name: ByteString) -> Element? { position(of: name).map { elements[$0] } }

  /// Returns whether an earlier element has the same key.
  @inlinable package func isRepeated(at index: Int) -> Bool {
    index > 0 && position(of: key(elements[index])) != index
  }

  @inlinable package mutating func append(_ element: Element) {
    elements.append(element)
    if elements.count > Self.searchedMax { index(from: positions.isEmpty ? 0 : elements.count - 1) }
  }

  @inlinable func position(of name: ByteString) -> Int? {
    positions.isEmpty ? elements.firstIndex { key($0) == name } : positions[name]
  }

  @inlinable mutating func index(from start: Int) {
    for index in start..<elements.count {
      let name = key(elements[index])
      if positions[name] == nil { positions[name] = index }
    }
  }
}
