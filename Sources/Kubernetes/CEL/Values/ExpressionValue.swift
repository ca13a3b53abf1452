public import Documents

/// What an expression works on, and what it gives.
public enum ExpressionValue: Sendable {
  /// The value `null`.
  case null
  /// True or false.
  case bool(Bool)
  /// A signed number of 64 bits.
  case int(Int64)
  /// An unsigned number of 64 bits.
  case uint(UInt64)
  /// An IEEE double.
  case double(Double)
  /// Text; compared byte by byte, and counted in code points.
  case string(String)
  /// Bytes.
  case bytes([UInt8])
  /// A moment.
  case timestamp(Timestamp)
  /// A time span in nanoseconds.
  case duration(Int64)
  /// Values in order.
  case list(ListValue)
  /// Values by key.
  case map(MapValue)
  /// A type, by its name.
  case type(String)
  /// What `optional.of` and `optional.none` make.
  indirect case optional(ExpressionValue?)
  /// An address, a URL, an amount and the like.
  indirect case extended(ExtendedValue)

  /// The name of its type, as `type()` gives it.
  public var typeName: String {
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

  /// How deep values lie inside one another, this one included; 0 for scalars.
  var depth: Int {
    switch self {
    case .list(let list): list.depth
    case .map(let map): map.depth
    case .optional(let value?): value.depth + 1
    default: 0
    }
  }

  /// What its type has without being told: `0`, `""`, `[]`, `null`.
  var isZero: Bool {
    switch self {
    case .null: true
    case .bool(let boolValue): !boolValue
    case .int(let number): number == 0
    case .uint(let number): number == 0
    case .double(let number): number == 0
    case .string(let text): text.isEmpty
    case .bytes(let bytes): bytes.isEmpty
    case .timestamp(let timestamp): timestamp == Timestamp.zero
    case .duration(let nanoseconds): nanoseconds == 0
    case .list(let list): list.isEmpty
    case .map(let map): map.isEmpty
    case .optional(let value): value == nil
    case .type, .extended: false
    }
  }
}

/// Values of the types that Kubernetes adds.
public enum ExtendedValue: Sendable {
  /// An IP address.
  case address(IPAddress)
  /// A range of IP addresses.
  case range(IPRange)
  /// A URL in its parts.
  case url(URLParts)
  /// An amount with a unit, such as `500m` or `2Gi`.
  case quantity(Quantity)
  /// A semantic version.
  case version(SemanticVersion)
  /// A named format of texts.
  case format(NamedFormat)

  var typeName: String {
    switch self {
    case .address: "net.IP"
    case .range: "net.CIDR"
    case .url: "kubernetes.URL"
    case .quantity: "kubernetes.Quantity"
    case .version: "kubernetes.Semver"
    case .format: "kubernetes.NamedFormat"
    }
  }
}
