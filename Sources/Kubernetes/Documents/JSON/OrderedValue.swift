public import Primitives

/// A document whose members keep their order, those whose names occur again included.
public enum OrderedValue: Sendable {
  /// A scalar: never an array or an object. What JSON writes as 1.0 is a `number` here, and no `integer`.
  case scalar(Value)
  /// Values in order.
  case array([OrderedValue])
  /// Values by name.
  case object([Member])

  /// A name and what it names.
  public struct Member: Sendable {
    /// The name.
    public var name: String
    /// What it names.
    public var value: OrderedValue

    /// Puts a name and its value together.
    public init(_ name: String, _ value: OrderedValue) {
      self.name = name
      self.value = value
    }
  }

  /// Reads one JSON document.
  public init(json bytes: Bytes, limits: DocumentLimits) throws(SyntaxError) {
    var reader = JSONReader<OrderedValue>(bytes, limits: limits)
    self = try reader.readOnly()
  }

  /// Takes a value that is in order already.
  public init(_ value: Value) {
    switch value {
    case .array(let elements): self = .array(elements.map(OrderedValue.init))
    case .object(let object):
      self = .object(object.members.map { Member($0.name, OrderedValue($0.value)) })
    default: self = .scalar(value)
    }
  }

  /// The member of this name, the last if there are several. Cost: O(members).
  public subscript(name: String) -> OrderedValue? {
    guard case .object(let members) = self else { return nil }
    return members.last { isSame($0.name, name) }?.value
  }

  /// The document as data; of members with one name the last counts.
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
  /// The document as compact JSON.
  public var json: Bytes {
    var writer = JSONWriter()
    writer.write(self)
    return writer.bytes
  }

  /// The same with what Go's encoder escapes.
  public var goJSON: Bytes {
    var writer = JSONWriter(escapesMarkup: true)
    writer.write(self)
    return writer.bytes
  }
}

extension OrderedValue: ExpressibleByStringLiteral {
  public init(stringLiteral text: String) { self = .scalar(.string(text)) }

  /// A map of these members; those without a value are left out.
  public static func members(_ members: [(name: String, value: OrderedValue?)]) -> OrderedValue {
    .object(members.compactMap { member in member.value.map { Member(member.name, $0) } })
  }

  /// Texts in order; nil for none, which documents of the API leave out.
  public static func texts(_ texts: [String]) -> OrderedValue? {
    texts.isEmpty ? nil : .array(texts.map { .scalar(.string($0)) })
  }
}

extension OrderedValue: DocumentTree {
  static func scalar(_ value: Value, at position: Position) -> OrderedValue { .scalar(value) }

  static func array(_ elements: [OrderedValue], at position: Position) -> OrderedValue {
    .array(elements)
  }

  static func member(_ name: String, at position: Position, _ tree: OrderedValue) -> Member {
    Member(name, tree)
  }

  static func object(_ members: [Member], at position: Position) -> OrderedValue {
    .object(members)
  }

  /// Clients of the API need not be more careful than with a kube-apiserver.
  static var repairsInvalidUnicode: Bool { true }
  static var keepsFloatingPoint: Bool { true }
}

extension Value.Object {
  /// Orders members; of those with one name the last counts. Cost: O(n log n).
  public init(keepingLast members: [Member]) {
    if let object = Value.Object(unordered: members) {
      self = object
      return
    }
    let order = members.indices.sorted {
      isSame(members[$0].name, members[$1].name)
        ? $0 < $1 : isOrdered(members[$0].name, before: members[$1].name)
    }
    let last = order.indices.filter { index in
      index + 1 == order.count
        || !isSame(members[order[index]].name, members[order[index + 1]].name)
    }
    guard let object = Value.Object(unordered: last.map { members[order[$0]] }) else {
      fatalError("a name is left twice")
    }
    self = object
  }
}
