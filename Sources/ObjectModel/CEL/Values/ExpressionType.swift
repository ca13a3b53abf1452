public import KeelsonPrimitives

/// The static type of a CEL expression.
public indirect enum ExpressionType: Hashable, Sendable {
  /// Any type, checked at run time.
  case dyn
  case null
  case bool
  case int
  case uint
  case double
  case string
  case bytes
  case timestamp
  case duration
  case type
  case list(ExpressionType)
  /// A list with `x-kubernetes-list-type: set` if `keys` is empty, or else with `x-kubernetes-list-type: map`.
  case unordered(ExpressionType, keys: [ByteString])
  case map(ExpressionType, ExpressionType)
  case optional(ExpressionType)
  /// An object with declared fields.
  case object(ObjectType)
  /// A Kubernetes extension type, such as `net.IP`.
  case extended(ByteString)
  /// A type parameter, such as the T in `list<T>`.
  case parameter(Int)

  /// The type's name in error messages.
  public var description: ByteString {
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

  /// The type as the type checker treats it: an unordered list is an ordinary list.
  var seen: ExpressionType {
    if case .unordered(let element, _) = self { .list(element) } else { self }
  }

  /// Whether a value of any type fits.
  private var isOpen: Bool {
    switch self {
    case .dyn, .parameter: true
    default: false
    }
  }

  /// The type that other expressions of a policy see for a variable of this type.
  public var asVariable: ExpressionType {
    switch seen {
    case .list(let element): .list(element.asVariable)
    case .map(let key, let value): .map(key.asVariable, value.asVariable)
    case .optional, .object, .extended, .type, .parameter: .dyn
    default: self
    }
  }

  /// Returns whether a value has this type. As in cel-go, only the first element of a list is checked.
  func accepts(_ value: ExpressionValue) -> Bool {
    switch (self, value) {
    case (.list(let element), .list(let list)) where !list.isEmpty && !element.isOpen:
      (try? list.element(at: 0)).map(element.accepts) ?? true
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

/// An object type with declared fields, such as a CRD schema with `properties`.
public final class ObjectType: Hashable, Sendable {
  public struct Field: Hashable, Sendable {
    /// The unescaped name, as it appears in the data.
    public var name: ByteString
    public var type: ExpressionType

    public init(name: ByteString, type: ExpressionType) {
      self.name = name
      self.type = type
    }
  }

  /// The type's name in error messages.
  public let name: ByteString
  /// The fields, by the escaped names that expressions use.
  public let fields: [ByteString: Field]

  /// Field names are escaped as in Kubernetes: `a-b` becomes `a__dash__b`. Fields that cannot be escaped are omitted.
  public init(name: ByteString = "object", fields: [Field]) {
    self.name = name
    var known: [ByteString: Field] = [:]
    for field in fields {
      if let escaped = FieldEscaping.escaped(field.name) { known[escaped] = field }
      // A reserved word needs no escaping after a dot: `self.namespace`.
      if FieldEscaping.reserved.contains(field.name) { known[field.name] = field }
    }
    self.fields = known
  }

  public static func == (left: ObjectType, right: ObjectType) -> Bool { left === right }

  public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
