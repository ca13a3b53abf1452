internal import KeelsonDocuments
internal import KeelsonPrimitives

/// One element of a field path, like `fieldpath.PathElement` in structured-merge-diff.
enum PathElement: Sendable {
  case field(ByteString)
  /// An element of an associative list, identified by the values of its key fields.
  case key(Value.Object)
  /// An element of a set, identified by its value.
  case value(Value)
  case index(Int)

  /// Parses a key of `fieldsV1`; nil if its type is unknown or it is malformed.
  init?(_ text: ByteString) {
    guard text.withUTF8({ unsafe $0.count >= 2 && $0[1] == UInt8(ascii: ":") }) else { return nil }
    let rest = text.withUTF8 {
      unsafe ByteString(decoding: UnsafeBufferPointer(rebasing: $0[2...]))
    }
    switch text.utf8.first {
    case UInt8(ascii: "f"): self = .field(rest)
    case UInt8(ascii: "k"):
      guard let names = (try? Value(json: Array(rest.utf8)))?.object else { return nil }
      self = .key(names)
    case UInt8(ascii: "v"):
      guard let value = try? Value(json: Array(rest.utf8)) else { return nil }
      self = .value(value)
    case UInt8(ascii: "i"):
      guard let index = Int(rest) else { return nil }
      self = .index(index)
    default: return nil
    }
  }

  /// The key in `fieldsV1`, such as `f:spec` or `k:{"name":"a"}`.
  var text: ByteString {
    switch self {
    case .field(let name): "f:" + name
    case .key(let names): "k:\(ByteString(decoding: Value.object(names).goJSON))"
    case .value(let value): "v:\(ByteString(decoding: value.goJSON))"
    case .index(let index): "i:\(index)"
    }
  }

  /// The element as messages print it, such as `.spec` or `[name="a"]`.
  var title: ByteString {
    switch self {
    case .field(let name): return ".\(name)"
    case .key(let names):
      let parts = names.members.map { "\($0.name)=\($0.value.jsonText)" }
      return "[\(parts.joined(separator: ","))]"
    case .value(let value): return "[=\(value.jsonText)]"
    case .index(let index): return "[\(index)]"
    }
  }
}

extension PathElement: Comparable {
  static func == (left: PathElement, right: PathElement) -> Bool { left.order(to: right) == 0 }

  static func < (left: PathElement, right: PathElement) -> Bool { left.order(to: right) < 0 }

  /// Returns a negative number, zero or a positive number if this element sorts before, with or after the other.
  func order(to other: PathElement) -> Int {
    switch (self, other) {
    case (.field(let name), .field(let other)): name.compare(to: other)
    case (.key(let names), .key(let others)): Self.order(names, others)
    case (.value(let value), .value(let other)): Self.order(value, other)
    case (.index(let index), .index(let other)): index < other ? -1 : index == other ? 0 : 1
    default: rank - other.rank
    }
  }

  private var rank: Int {
    switch self {
    case .field: 0
    case .key: 1
    case .value: 2
    case .index: 3
    }
  }

  private static func order(_ left: Value.Object, _ right: Value.Object) -> Int {
    for (first, second) in zip(left.members, right.members) {
      let names = first.name.compare(to: second.name)
      if names != 0 { return names }
      let values = order(first.value, second.value)
      if values != 0 { return values }
    }
    return left.count - right.count
  }

  /// Numbers sort before strings, and strings before all other values.
  private static func order(_ left: Value, _ right: Value) -> Int {
    switch (left, right) {
    case (.integer(let number), .integer(let other)): number < other ? -1 : number == other ? 0 : 1
    case (.string(let text), .string(let other)): text.compare(to: other)
    default:
      rank(of: left) == rank(of: right)
        ? left.jsonText.compare(to: right.jsonText)
        : rank(of: left) - rank(of: right)
    }
  }

  private static func rank(of value: Value) -> Int {
    switch value {
    case .integer: 0
    case .number: 1
    case .string: 2
    case .bool: 3
    case .array: 4
    case .object: 5
    case .null: 6
    }
  }
}

extension PathElement: Hashable {
  func hash(into hasher: inout Hasher) {
    switch self {
    case .field(let name): hasher.combine(name)
    case .key(let names): hasher.combine(names)
    case .value(let value): hasher.combine(value)
    case .index(let index): hasher.combine(index)
    }
  }
}
