/// What is known of a value before it is there.
public indirect enum ExpressionType: Hashable, Sendable {
  /// Anything; checked when the value is there.
  case dyn
  /// The type of `null`.
  case null
  /// True or false.
  case bool
  /// Signed numbers.
  case int
  /// Unsigned numbers.
  case uint
  /// IEEE doubles.
  case double
  /// Texts.
  case string
  /// Bytes.
  case bytes
  /// Moments.
  case timestamp
  /// Time spans.
  case duration
  /// Types.
  case type
  /// Lists.
  case list(ExpressionType)
  /// Lists in somebody's data whose order does not matter: sets, and with the names of keys, lists of maps that
  /// their keys tell apart.
  case unordered(ExpressionType, keys: [String])
  /// Maps, by the types of their keys and values.
  case map(ExpressionType, ExpressionType)
  /// What may be there.
  case optional(ExpressionType)
  /// Maps whose members are known.
  case object(ObjectType)
  /// A type that Kubernetes adds, by its name.
  case extended(String)
  /// A type that a call decides: the T of list<T>.
  case parameter(Int)

  /// The type as messages name it.
  public var description: String {
    switch self {
    case .dyn: "dyn"
    case .null: "null"
    case .bool: "bool"
    case .int: "int"
    case .uint: "uint"
    case .double: "double"
    case .string: "string"
    case .bytes: "bytes"
    case .timestamp: "timestamp"
    case .duration: "duration"
    case .type: "type"
    case .list(let element), .unordered(let element, _): "list(\(element.description))"
    case .map(let key, let value): "map(\(key.description), \(value.description))"
    case .optional(let value): "optional_type(\(value.description))"
    case .object(let object): object.name
    case .extended(let name): name
    case .parameter(let number): "T\(number)"
    }
  }

  /// How expressions see a type of somebody's data.
  var seen: ExpressionType {
    if case .unordered(let element, _) = self { .list(element) } else { self }
  }

  /// Whether a value is of this type, as far as one look tells.
  func accepts(_ value: ExpressionValue) -> Bool {
    switch (self, value) {
    case (.dyn, _), (.parameter, _), (.null, .null), (.bool, .bool), (.int, .int), (.uint, .uint),
      (.double, .double), (.string, .string), (.bytes, .bytes), (.timestamp, .timestamp),
      (.duration, .duration), (.type, .type), (.list, .list), (.unordered, .list), (.map, .map),
      (.object, .map), (.optional, .optional):
      true
    case (.extended(let name), .extended(let value)): value.typeName == name
    default: false
    }
  }
}

/// A map whose members are known, such as an object with `properties` in a definition.
public final class ObjectType: Hashable, Sendable {
  /// A member.
  public struct Field: Hashable, Sendable {
    /// Its name in the data.
    public var name: String
    /// What it holds.
    public var type: ExpressionType

    /// Describes a member.
    public init(name: String, type: ExpressionType) {
      self.name = name
      self.type = type
    }
  }

  /// The type's name in messages.
  public let name: String
  /// The members, by the names that expressions use.
  public let fields: [String: Field]

  /// Describes a map; names that no identifier can have are escaped as Kubernetes does: `a-b` is `a__dash__b`.
  public init(name: String = "object", fields: [Field]) {
    self.name = name
    var known: [String: Field] = [:]
    for field in fields {
      if let escaped = FieldName.escaped(field.name) { known[escaped] = field }
    }
    self.fields = known
  }

  public static func == (left: ObjectType, right: ObjectType) -> Bool { left === right }

  public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
