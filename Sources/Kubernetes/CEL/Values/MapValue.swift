/// Values by key: an expression's own, or a map in somebody's data.
public final class MapValue: Sendable {
  /// A key with its value.
  public struct Entry: Sendable {
    /// A bool, a number or a text.
    public var key: ExpressionValue
    /// What it names.
    public var value: ExpressionValue

    /// Puts a key and its value together.
    public init(key: ExpressionValue, value: ExpressionValue) {
      self.key = key
      self.value = value
    }
  }

  private enum Storage: Sendable {
    case entries([Entry], positions: [MapKey: Int])
    case data(any DataNode, value: ExpressionType)
    case object(any DataNode, ObjectType)
    case deferred(any DeferredMembers, names: [String])
  }

  private let storage: Storage
  let depth: Int
  /// The number of entries.
  public let count: Int

  /// Makes a map; an error if a key is of a type that has no keys, or comes twice. Cost: O(n).
  public init(_ entries: [Entry]) throws(EvaluationError) {
    var positions = [MapKey: Int](minimumCapacity: entries.count)
    var deepest = 0
    for (position, entry) in entries.enumerated() {
      guard let key = MapKey(literal: entry.key) else {
        throw EvaluationError("unsupported key type: \(entry.key.typeName)")
      }
      guard positions.updateValue(position, forKey: key) == nil else {
        throw EvaluationError("Failed with repeated key")
      }
      deepest = max(deepest, entry.value.depth)
    }
    storage = .entries(entries, positions: positions)
    depth = deepest + 1
    count = entries.count
  }

  init(_ node: any DataNode, count: Int, as type: ExpressionType) {
    switch type {
    case .object(let object): storage = .object(node, object)
    case .map(_, let value): storage = .data(node, value: value)
    default: storage = .data(node, value: .dyn)
    }
    self.count = count
    depth = 1
  }

  /// Makes a map whose members are worked out when an expression comes to them.
  public init(_ members: any DeferredMembers, names: [String]) {
    storage = .deferred(members, names: names)
    count = names.count
    depth = 1
  }

  /// Whether there are no entries.
  public var isEmpty: Bool { count == 0 }

  /// What a key names; nil if nothing. Numbers find each other across their types.
  public func value(for key: ExpressionValue) throws(EvaluationError) -> ExpressionValue? {
    if case .entries(let entries, let positions) = storage {
      return MapKey(key).flatMap { positions[$0] }.map { entries[$0].value }
    }
    guard case .string(let name) = key else { return nil }
    return try value(named: name)
  }

  /// What a text names; nil if nothing.
  public func value(named name: String) throws(EvaluationError) -> ExpressionValue? {
    switch storage {
    case .entries(let entries, let positions):
      return positions[.string(name)].map { entries[$0].value }
    case .data(let node, let type):
      guard let value = node.member(named: name) else { return nil }
      return try ExpressionValue(value, as: type)
    case .object(let node, let object):
      guard let field = object.fields[name], let value = node.member(named: field.name) else {
        return nil
      }
      return try ExpressionValue(value, as: field.type)
    case .deferred(let members, _): return try members.value(named: name)
    }
  }

  /// The entry at a place from 0 to `count`.
  func entry(at index: Int) throws(EvaluationError) -> Entry {
    switch storage {
    case .entries(let entries, _): return entries[index]
    case .data(let node, let type):
      let member = node.member(at: index)
      return Entry(
        key: .string(member.name), value: try ExpressionValue(member.value, as: type))
    case .object(let node, let object):
      let member = node.member(at: index)
      let name = FieldName.escaped(member.name) ?? member.name
      return Entry(
        key: .string(name),
        value: try ExpressionValue(member.value, as: object.fields[name]?.type ?? .dyn))
    case .deferred(let members, let names):
      return Entry(
        key: .string(names[index]), value: try members.value(named: names[index]) ?? .null)
    }
  }

  /// All entries, in the order in which they were given. Cost: O(n).
  public func entries() throws(EvaluationError) -> [Entry] {
    if case .entries(let entries, _) = storage { return entries }
    var entries: [Entry] = []
    entries.reserveCapacity(count)
    for index in 0..<count { entries.append(try entry(at: index)) }
    return entries
  }
}

/// Members of a map that cost something to work out, such as other expressions.
public protocol DeferredMembers: AnyObject, Sendable {
  /// The value of a member; nil if there is none of that name. It may be asked for several times.
  func value(named name: String) throws(EvaluationError) -> ExpressionValue?
}

/// A key in the one form that equal keys share.
enum MapKey: Hashable {
  case bool(Bool)
  case int(Int64)
  /// Only what `int` cannot hold.
  case uint(UInt64)
  case string(String)

  /// Nil for what is never a key, such as a double with a fraction.
  init?(_ value: ExpressionValue) {
    switch value {
    case .bool(let boolValue): self = .bool(boolValue)
    case .int(let number): self = .int(number)
    case .uint(let number): self = Int64(exactly: number).map(MapKey.int) ?? .uint(number)
    case .string(let text): self = .string(text)
    case .double(let number):
      if let whole = Int64(exactly: number) {
        self = .int(whole)
      } else if let whole = UInt64(exactly: number) {
        self = .uint(whole)
      } else {
        return nil
      }
    default: return nil
    }
  }

  /// The key of a new entry, which is never a double.
  init?(literal value: ExpressionValue) {
    if case .double = value { return nil }
    self.init(value)
  }

  static func == (left: MapKey, right: MapKey) -> Bool {
    switch (left, right) {
    case (.bool(let left), .bool(let right)): left == right
    case (.int(let left), .int(let right)): left == right
    case (.uint(let left), .uint(let right)): left == right
    // Swift's own comparison looks through different spellings of one character.
    case (.string(let left), .string(let right)): left.utf8.elementsEqual(right.utf8)
    default: false
    }
  }
}
