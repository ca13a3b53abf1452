public import KeelsonDocuments
public import KeelsonPrimitives

/// The type of a field's value.
public indirect enum FieldType: Hashable, Sendable {
  case string
  /// A Base64 string.
  case bytes
  case boolean
  case int32
  case int64
  case double
  /// A 32-bit integer or a string.
  case intOrString
  /// A Quantity such as `100m` or `2Gi`, written as a string or a number.
  case quantity
  /// An RFC 3339 timestamp with a precision of seconds.
  case time
  /// An RFC 3339 timestamp with a precision of microseconds.
  case microTime
  case any
  case structure(SchemaType)
  case list(FieldType)
  /// An object with arbitrary keys and values of one type.
  case map(FieldType)
  /// One of two types. The first applies to objects, the second to all other values.
  case either(FieldType, FieldType)

  /// The structure type itself, or the structure inside nested lists and maps.
  public var innermostStructure: SchemaType? {
    switch self {
    case .structure(let type): type
    case .list(let element), .map(let element): element.innermostStructure
    case .either(let first, _): first.innermostStructure
    default: nil
    }
  }

  /// Returns the type of an object's member; nil if the schema does not declare it.
  public func member(_ name: ByteString) -> FieldType? {
    switch self {
    case .structure(let type): type.field(named: name)?.type
    case .map(let value): value
    case .either(let first, _): first.member(name)
    default: nil
    }
  }

  /// The element type; nil if this is not a list.
  public var element: FieldType? {
    switch self {
    case .list(let element): element
    case .either(_, let second): second.element
    default: nil
    }
  }
}

/// How list elements are identified in a merge (`x-kubernetes-list-type`).
public enum ListType: Hashable, Sendable {
  /// The list is replaced as a whole.
  case atomic
  /// Elements are identified by their value.
  case set
  /// Elements are identified by the values of the key fields.
  case map(keys: [ByteString])
}

/// How a strategic merge patch treats a list or a map.
public struct PatchStrategy: Hashable, Sendable {
  /// Whether the value is merged instead of replaced.
  public var merges: Bool
  /// Whether members that the patch does not name are removed.
  public var retainsKeys: Bool
  /// The field that identifies list elements; nil for maps and for lists of scalars.
  public var mergeKey: ByteString?
}

public struct SchemaField: Hashable, Sendable {
  public var name: ByteString
  public var type: FieldType
  public var isRequired = false
  /// The list's merge behaviour; nil means atomic.
  public var listType: ListType?
  /// Whether a merge replaces the map as a whole.
  public var isAtomicMap = false
  /// Whether the map is merged key by key, although its type is atomic.
  public var isGranularMap = false
  /// The field's strategy in a strategic merge patch; nil means that a list is replaced.
  public var patchStrategy: PatchStrategy?
  /// The field's default value. A zero value or an empty map means only that responses never omit the field.
  public var defaultValue: Value?
  /// The allowed strings; empty if any string is allowed.
  public var enumeration: [ByteString] = []
  /// Whether null is preserved. Otherwise null is equivalent to an absent field.
  public var isNullable = false
  /// Whether 0, false and the empty string differ from an absent field, as for a pointer in Go.
  public var keepsZero = false
  /// The field's schema in a CRD, for constraints that this struct does not model, such as `pattern`.
  public var openAPI: Value?
  /// The field's protobuf location; nil if the type has no message.
  public var wire: WireField?

  /// Whether the field belongs to an embedded Go struct, which JSON inlines.
  public var isInInnerStructure: Bool { (wire?.path.count ?? 0) > 1 }

  init(_ name: ByteString, _ type: FieldType) {
    self.name = name
    self.type = type
  }
}

/// The location of a field in a protobuf message.
public struct WireField: Hashable, Sendable {
  /// The field numbers of the enclosing messages that JSON inlines, followed by the field's own number.
  public var path: [UInt32]
  /// Whether the list is field 1 of a wrapper message.
  public var isWrapped = false
}
