public import KeelsonDocuments
internal import KeelsonPrimitives

extension FieldType {
  /// Whether protobuf encodes the type as a varint, so that a repeated field may be packed.
  public var isVarint: Bool {
    switch self {
    case .boolean, .int32, .int64: true
    default: false
    }
  }

  /// Whether JSON omits the type's zero value.
  public var canBeAbsent: Bool {
    switch self {
    case .string, .bytes, .boolean, .int32, .int64, .double: true
    default: false
    }
  }

  /// The zero value, which a protobuf map entry without a value decodes to.
  public var zero: Value? { kind.zero }
}

extension FlatFieldType.Kind {
  /// The zero value, which a protobuf map entry without a value decodes to.
  public var zero: Value? {
    switch self {
    case .string, .bytes: .string("")
    case .boolean: .bool(false)
    case .int32, .int64, .double, .intOrString: .integer(0)
    case .quantity: .string("0")
    case .structure, .map: .emptyObject
    case .list: .array([])
    case .time: .null
    case .microTime, .any, .either: nil
    }
  }
}

extension Value {
  /// Whether this is a scalar zero value, which Go's `omitempty` omits.
  public var isZero: Bool {
    switch self {
    case .string(let text): text.isEmpty
    case .bool(let boolValue): !boolValue
    case .integer(let number): number == 0
    default: false
    }
  }
}
