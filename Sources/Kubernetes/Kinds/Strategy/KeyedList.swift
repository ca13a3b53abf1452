internal import Documents
internal import Primitives

/// Objects that are looked up by one of their fields. A short list is searched, which avoids hashing and allocation.
struct KeyedList {
  private static let searchedMax = 8

  private(set) var elements: [Value]
  private let key: ByteString
  private var positions: [Value: Int] = [:]

  init(_ elements: [Value] = [], by key: ByteString = "name") {
    self.elements = elements
    self.key = key
    if elements.count > Self.searchedMax { index(from: 0) }
  }

  /// The first element with this key. An absent key equals the empty string.
  subscript(name: Value?) -> Value? { position(of: name ?? "").map { elements[$0] } }

  /// Returns whether an earlier element has the same key.
  func isRepeated(at index: Int) -> Bool {
    index > 0 && position(of: elements[index][key] ?? "") != index
  }

  mutating func append(_ element: Value) {
    elements.append(element)
    if elements.count > Self.searchedMax { index(from: positions.isEmpty ? 0 : elements.count - 1) }
  }

  private func position(of name: Value) -> Int? {
    positions.isEmpty ? elements.firstIndex { $0[key] ?? "" == name } : positions[name]
  }

  private mutating func index(from start: Int) {
    for index in start..<elements.count {
      let name = elements[index][key] ?? ""
      if positions[name] == nil { positions[name] = index }
    }
  }
}
