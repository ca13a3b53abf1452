public import KeelsonPrimitives

/// A JSON value that preserves the order of object members, and duplicate keys.
public enum OrderedValue: Sendable {
  /// A value other than an array or an object. The JSON literal `1.0` is a `number` here, not an `integer`.
  case scalar(Value)
  case array([OrderedValue])
  case object([Member])

  public struct Member: Sendable {
    public var name: ByteString
    public var value: OrderedValue

    public init(_ name: ByteString, _ value: OrderedValue) {
      self.name = name
      self.value = value
    }
  }

  public init(json bytes: Bytes, limits: DocumentLimits) throws(SyntaxError) {
    var reader = JSONReader<OrderedValue>(bytes, limits: limits)
    self = try reader.readOnly()
  }

  public init(_ value: Value) {
    switch value {
    case .array(let elements): self = .array(elements.map(OrderedValue.init))
    case .object(let object):
      self = .object(object.members.map { Member($0.name, OrderedValue($0.value)) })
    default: self = .scalar(value)
    }
  }

  /// The value of the last member with this name. Cost: O(members).
  public subscript(name: ByteString) -> OrderedValue? {
    guard case .object(let members) = self else { return nil }
    return members.last { $0.name == name }?.value
  }

  /// The equivalent `Value`. For duplicate keys, the last one wins.
  public var value: Value {
    switch self {
    case .scalar(.number(let number)): Value.canonical(number) ?? .number(number)
    case .scalar(let value): value
    case .array(let elements): .array(elements.map(\.value))
    case .object(let members):
      .object(Value.Object(keepingLast: members.map { .init($0.name, $0.value.value) }))
    }
  }
}

extension OrderedValue {
  public var json: Bytes {
    var writer = JSONWriter()
    writer.write(self)
    return writer.output.bytes
  }

  /// The value as compact JSON with Go's HTML escaping.
  public var goJSON: Bytes {
    var writer = JSONWriter(escapesMarkup: true)
    writer.write(self)
    return writer.output.bytes
  }
}

extension OrderedValue: ExpressibleByStringLiteral {
  public init(stringLiteral text: String) { self = .scalar(.string(ByteString(text))) }

  /// Creates an object, and omits the members whose value is nil.
  public static func members(_ members: [(name: ByteString, value: OrderedValue?)]) -> OrderedValue
  {
    .object(members.compactMap { member in member.value.map { Member(member.name, $0) } })
  }

  /// Returns an array of strings, or nil if it is empty, like Go's `omitempty`.
  public static func texts(_ texts: [ByteString]) -> OrderedValue? {
    texts.isEmpty ? nil : .array(texts.map { .scalar(.string($0)) })
  }
}

extension OrderedValue: DocumentTree {
  static func scalar(_ value: Value, at position: Position) -> OrderedValue { .scalar(value) }

  static func array(_ elements: [OrderedValue], at position: Position) -> OrderedValue {
    .array(elements)
  }

  static func member(_ name: ByteString, at position: Position, _ tree: OrderedValue) -> Member {
    Member(name, tree)
  }

  static func object(_ members: [Member], at position: Position) -> OrderedValue {
    .object(members)
  }

  /// Request bodies are parsed as leniently as by kube-apiserver.
  static var repairsInvalidUnicode: Bool { true }
  static var keepsFloatingPoint: Bool { true }
}

extension Value.Object {
  /// Sorts members by name. For duplicate names, the last one wins. Cost: O(n log n).
  public init(keepingLast members: [Member]) {
    if let object = Value.Object(unordered: members) {
      self = object
      return
    }
    let order = members.indices.sorted {
      members[$0].name == members[$1].name
        ? $0 < $1 : members[$0].name < members[$1].name
    }
    let last = order.indices.filter { index in
      index + 1 == order.count
        || members[order[index]].name != members[order[index + 1]].name
    }
    self = Value.Object(ordered: last.map { members[order[$0]] })
  }
}
