public import KeelsonDocuments
public import KeelsonPrimitives

public enum ExpressionValue: Sendable {
  case null
  case bool(Bool)
  case int(Int64)
  case uint(UInt64)
  case double(Double)
  /// Strings are compared bytewise, and their length is counted in code points.
  case string(ByteString)
  case bytes([UInt8])
  /// `offset` is that of the zone in which the time was written, in seconds. Only `string()` shows it.
  case timestamp(Timestamp, offset: Int32 = 0)
  /// A duration in nanoseconds.
  case duration(Int64)
  case list(ListValue)
  case map(MapValue)
  /// A type value, identified by its name.
  case type(ByteString)
  /// The result of `optional.of` or `optional.none`.
  indirect case optional(ExpressionValue?)
  /// A value of a Kubernetes extension type, such as an IP address or a quantity.
  indirect case extended(ExtendedValue)

  /// The name that `type()` returns.
  public var typeName: ByteString {
    switch self {
    case .null: "null_type"
    case .bool: "bool"
    case .int: "int"
    case .uint: "uint"
    case .double: "double"
    case .string: "string"
    case .bytes: "bytes"
    case .timestamp: "google.protobuf.Timestamp"
    case .duration: "google.protobuf.Duration"
    case .list: "list"
    case .map: "map"
    case .type: "type"
    case .optional: "optional_type"
    case .extended(let value): value.typeName
    }
  }

  /// The value of a condition.
  var truth: Bool {
    get throws {
      if case .bool(let truth) = self { truth } else { throw EvaluationError.noOverload }
    }
  }

  /// The nesting depth, which is 0 for a scalar.
  var depth: Int {
    switch self {
    case .list(let list): list.depth
    case .map(let map): map.depth
    case .optional(let value?): value.depth + 1
    default: 0
    }
  }

  /// Whether this is a list, a map or an object that a CRD's schema describes. Kubernetes implements these itself, and
  /// they are stricter than those of CEL.
  var hasSchema: Bool {
    switch self {
    case .list(let list): list.hasSchema
    case .map(let map): map.hasSchema
    default: false
    }
  }

  /// Whether this is the zero value of its type: `0`, `""`, `[]`, `null`.
  var isZero: Bool {
    switch self {
    case .null: true
    case .bool(let boolValue): !boolValue
    case .int(let number): number == 0
    case .uint(let number): number == 0
    case .double(let number): number == 0
    case .string(let text): text.isEmpty
    case .bytes(let bytes): bytes.isEmpty
    case .timestamp(let timestamp, _): timestamp == Timestamp.zero
    case .duration(let nanoseconds): nanoseconds == 0
    case .list(let list): list.isEmpty && !list.hasSchema
    case .map(let map): map.isEmpty && !map.hasSchema
    case .optional, .type, .extended: false
    }
  }
}

/// A value of a type that Kubernetes adds to CEL.
public enum ExtendedValue: Sendable {
  case address(IPAddress)
  case range(IPRange)
  case url(URLParts)
  case quantity(ScaledQuantity)
  case version(SemanticVersion)
  case format(NamedFormat)
  case access(AccessCheck)
  /// What `OptionalFunctions.rewrapped` leaves of another extended value. Nothing accepts it.
  case lost

  var typeName: ByteString {
    switch self {
    case .address: "net.IP"
    case .range: "net.CIDR"
    case .url: "kubernetes.URL"
    case .quantity: "kubernetes.Quantity"
    case .version: "kubernetes.Semver"
    case .format: "kubernetes.NamedFormat"
    case .access(let check): check.stage.rawValue
    case .lost: "error"
    }
  }
}
