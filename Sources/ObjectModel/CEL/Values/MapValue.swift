public import KeelsonPrimitives

/// A CEL map, either built by an expression or backed by input data.
public final class MapValue: Sendable {
  public struct Entry: Sendable {
    /// Usually a boolean, an integer or a string.
    public var key: ExpressionValue
    public var value: ExpressionValue

    public init(key: ExpressionValue, value: ExpressionValue) {
      self.key = key
      self.value = value
    }
  }

  private enum Storage: Sendable {
    case entries([Entry], positions: [MapKey: Int])
    case data(any DataNode, value: ExpressionType)
    case object(any DataNode, ObjectType)
    case deferred(any DeferredMembers, names: [ByteString])
  }

  private let storage: Storage
  let hasSchema: Bool
  let depth: Int
  public let count: Int

  /// Creates a map. Of several entries with one key, the last counts. Throws for a key of bytes. Cost: O(n).
  public init(_ entries: [Entry]) throws(EvaluationError) {
    var positions = [MapKey: Int](minimumCapacity: entries.count)
    var distinct: [Entry] = []
    distinct.reserveCapacity(entries.count)
    var deepest = 0
    for entry in entries {
      if case .bytes = entry.key { throw EvaluationError("unsupported key type: bytes") }

      // cel-go also takes a list or a map for a key, which then equals no other.
      let key = MapKey(ofEntry: entry.key)
      if let key, let position = positions[key] {
        distinct[position] = entry
      } else {
        if let key { positions[key] = distinct.count }
        distinct.append(entry)
      }
      deepest = max(deepest, entry.key.depth, entry.value.depth)
    }

    storage = .entries(distinct, positions: positions)
    hasSchema = false
    depth = deepest + 1
    count = distinct.count
  }

  init(_ node: any DataNode, count: Int, as type: ExpressionType) {
    switch type {
    case .object(let object): storage = .object(node, object)
    case .map(_, let value): storage = .data(node, value: value)
    default: storage = .data(node, value: .dyn)
    }
    if case .dyn = type { hasSchema = false } else { hasSchema = true }
    self.count = count
    depth = 1
  }

  /// Creates a map whose values are computed on access.
  public init(_ members: any DeferredMembers, names: [ByteString]) {
    storage = .deferred(members, names: names)
    hasSchema = false
    count = names.count
    depth = 1
  }

  public var isEmpty: Bool { count == 0 }

  /// Returns the value for a key, if any. Equal numbers match even if their types differ.
  public func value(for key: ExpressionValue) throws(EvaluationError) -> ExpressionValue? {
    if case .entries(let entries, let positions) = storage {
      return MapKey(ofEntry: key).flatMap { positions[$0] }.map { entries[$0].value }
    }
    if case .string(let name) = key { return try value(named: name) }
    if hasSchema { throw .noOverload }
    return nil
  }

  /// Returns the value for the key of another map's entry. Two objects also find each other's nulls and undeclared
  /// fields, which expressions cannot select.
  func counterpart(
    ofEntry index: Int, withKey key: ExpressionValue, in other: MapValue
  ) throws(EvaluationError) -> ExpressionValue? {
    guard case .object(let node, let object) = storage,
      case .object(let otherNode, _) = other.storage,
      case .string(let escaped) = key
    else { return try value(for: key) }

    guard let value = node.member(named: otherNode.member(at: index).name) else { return nil }
    return try ExpressionValue(value, as: object.fields[escaped]?.type ?? .dyn)
  }

  public func value(named name: ByteString) throws(EvaluationError) -> ExpressionValue? {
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
      // A field that is null counts as absent, unlike an entry of a map.
      if case .null = value.form { return nil }
      return try ExpressionValue(value, as: field.type)
    case .deferred(let members, _): return try members.value(named: name)
    }
  }

  /// Returns the entry at an index in `0..<count`.
  func entry(at index: Int) throws(EvaluationError) -> Entry {
    switch storage {
    case .entries(let entries, _): return entries[index]
    case .data(let node, let type):
      let member = node.member(at: index)
      return Entry(
        key: .string(member.name), value: try ExpressionValue(member.value, as: type))
    case .object(let node, let object):
      let member = node.member(at: index)
      let name = FieldEscaping.escaped(member.name) ?? member.name
      return Entry(
        key: .string(name),
        value: try ExpressionValue(member.value, as: object.fields[name]?.type ?? .dyn))
    case .deferred(let members, let names):
      return Entry(
        key: .string(names[index]), value: try members.value(named: names[index]) ?? .null)
    }
  }

  /// Returns all entries in their original order. Cost: O(n).
  public func entries() throws(EvaluationError) -> [Entry] {
    if case .entries(let entries, _) = storage { return entries }
    return try (0..<count).map(entry(at:))
  }
}

/// Map members that are computed on demand, such as the variables of an admission policy.
public protocol DeferredMembers: AnyObject, Sendable {
  /// Returns the value of a member, or nil if there is none. It can be called repeatedly for the same name.
  func value(named name: ByteString) throws(EvaluationError) -> ExpressionValue?
}

/// A normalized map key, so that equal numbers of different types have the same hash.
enum MapKey: Hashable {
  case bool(Bool)
  case int(Int64)
  /// An integer above `Int64.max`.
  case uint(UInt64)
  case string(ByteString)
  /// The text of a value that only cel-go allows as a key, with its type.
  case other(ByteString)

  /// Normalizes a lookup key; nil for a value that cannot be a key, such as a double with a fraction.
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

  /// Creates the key of an entry in a map that an expression builds; nil for a value that has no text.
  init?(ofEntry value: ExpressionValue) {
    if let key = MapKey(value) {
      self = key
    } else if case .null = value {
      self = .other(value.typeName)
    } else {
      guard let text = try? StringConversion.text(value) else { return nil }
      self = .other("\(value.typeName) \(text)")
    }
  }
}
