public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

/// The merge schema of a value, which determines the parts that can be owned separately.
public enum ValueSchema: Sendable {
  /// A value of a built-in type, or a whole custom resource.
  case typed(FieldType, ListType?, isAtomic: Bool?)
  /// A value inside a custom resource, with its OpenAPI schema.
  case openAPI(Value, keepsUnknownFields: Bool)
  /// An untyped atomic value.
  case opaque
  /// An untyped value whose maps are granular and whose lists are atomic.
  case free

  /// The separately owned children of a value.
  public enum Parts: Equatable {
    /// The value is atomic.
    case none
    /// The members of a granular map or structure.
    case members
    /// The elements of an associative list, identified by `keys`, or by their values if there are no keys.
    case elements(keys: [ByteString])
  }

  /// Creates the schema of a kind's objects. A kind without a type is `free`.
  public init(_ type: SchemaType?) {
    self = type.map { .typed(.structure($0), nil, isAtomic: nil) } ?? .free
  }

  /// The schemas of all built-in fields, by type index and field index.
  static let fields: [[ValueSchema]] = Schema.types.map { $0.fields.map { ValueSchema($0) } }

  /// The fields that an embedded resource has without declaring them.
  private static let resourceFields: [ByteString: FieldType] = [
    "apiVersion": .string, "kind": .string, "metadata": .structure(EmbeddedResources.metadataType),
  ]

  private init(_ field: SchemaField, keepsUnknownFields: Bool = false) {
    if let schema = field.openAPI {
      self = .openAPI(schema, keepsUnknownFields: keepsUnknownFields)
      return
    }
    var listType = field.listType
    if listType == nil, let strategy = field.patchStrategy, strategy.merges {
      listType = strategy.mergeKey.map { .map(keys: [$0]) } ?? .set
    }
    let isAtomic: Bool? = field.isAtomicMap ? true : field.isGranularMap ? false : nil
    self = .typed(field.type, listType, isAtomic: isAtomic)
  }

  public func parts(of value: Value) -> Parts {
    switch self {
    case .opaque: return .none
    case .free: return value.object == nil ? .none : .members
    case .typed(.structure(let type), _, let isAtomic):
      return isAtomic ?? type.isAtomic ? .none : .members
    case .typed(.map, _, let isAtomic): return isAtomic == true ? .none : .members
    case .typed(.list, .map(let keys)?, _): return .elements(keys: keys)
    case .typed(.list, .set?, _): return .elements(keys: [])
    case .typed: return .none
    case .openAPI(let schema, _):
      switch schema["type"]?.string {
      case "object": return schema["x-kubernetes-map-type"] == "atomic" ? .none : .members
      case "array" where schema["x-kubernetes-list-type"] == "set": return .elements(keys: [])
      case "array" where schema["x-kubernetes-list-type"] == "map":
        return .elements(keys: schema.list("x-kubernetes-list-map-keys").compactMap(\.string))
      case nil where schema["properties"] != nil: return .members
      case nil: return ValueSchema.free.parts(of: value)
      default: return .none
      }
    }
  }

  private static func keepsUnknownFields(_ schema: Value) -> Bool {
    schema["x-kubernetes-preserve-unknown-fields"] == true
  }

  /// Returns a member's schema and whether it is a named field instead of a map entry; nil if it is not allowed.
  public func member(_ name: ByteString) -> (schema: ValueSchema, isNamed: Bool)? {
    switch self {
    case .opaque: return (.opaque, false)
    case .free: return (.free, false)
    case .typed(.structure(let type), _, _):
      if let position = type.index(ofField: name) {
        let field = type.builtInIndex.map { Self.fields[$0][position] }
        return (
          field ?? Self(type.fields[position], keepsUnknownFields: type.keepsUnknownFields), true
        )
      }
      // OpenAPI describes a structure without fields as any object.
      return type.keepsUnknownFields || !type.isCustom && type.fields.isEmpty ? (.free, false) : nil
    case .typed(.map(let value), _, _): return (.typed(value, nil, isAtomic: nil), false)
    case .typed: return (.opaque, false)
    case .openAPI(let schema, let keepsUnknownFields):
      let keepsUnknownFields = keepsUnknownFields || Self.keepsUnknownFields(schema)
      if schema["x-kubernetes-embedded-resource"] == true, let type = Self.resourceFields[name] {
        return (.typed(type, nil, isAtomic: nil), true)
      }
      if let property = schema["properties"]?[name] {
        return (.openAPI(property, keepsUnknownFields: keepsUnknownFields), true)
      }
      switch schema["additionalProperties"] {
      case .object(let values)?:
        return (.openAPI(.object(values), keepsUnknownFields: keepsUnknownFields), false)
      case .bool(true)?: return (.free, false)
      default:
        return keepsUnknownFields || schema["properties"] == nil ? (.free, false) : nil
      }
    }
  }

  public var element: ValueSchema {
    switch self {
    case .typed(.list(let element), _, _): .typed(element, nil, isAtomic: nil)
    case .openAPI(let schema, let keepsUnknownFields):
      schema["items"].map {
        .openAPI($0, keepsUnknownFields: keepsUnknownFields || Self.keepsUnknownFields(schema))
      } ?? .opaque
    case .free: .free
    default: .opaque
    }
  }

  /// Whether null in this part of a custom resource would be neither valid nor defaulted.
  var rejectsNull: Bool {
    guard case .openAPI(let schema, _) = self else { return false }
    return schema["type"] != nil && schema["nullable"] != true && schema["default"] == nil
  }

  private func defaultValue(of name: ByteString) -> Value? {
    switch self {
    // The schema omits the default of this name, because responses do.
    case .typed(.structure(let type), _, _) where type.name.hasSuffix(".LocalObjectReference"): ""
    case .typed(.structure(let type), _, _): type.field(named: name)?.defaultValue
    case .openAPI(let schema, _): schema["properties"]?[name]?["default"]
    default: nil
    }
  }

  /// Returns the path element of an associative list's element; nil if the element has no valid key.
  func step(to element: Value, keys: [ByteString]) -> PathElement? {
    if keys.isEmpty {
      switch element {
      case .array, .object, .null: return nil
      default: return .value(element)
      }
    }
    guard let object = element.object else { return nil }
    let schema = self.element
    var identity = Value.Object()
    for key in keys {
      // The identity of each element repeats the defaults of its absent keys.
      let own = object[key]
      let value = own ?? schema.defaultValue(of: key)
      let added = own == nil ? key.utf8.count + (value?.string?.utf8.count ?? 0) : 0
      guard WorkBudget.spend(steps: 10 + identity.count, bytes: added) else { return nil }
      identity[key] = value
    }
    return identity.isEmpty ? nil : .key(identity)
  }
}
