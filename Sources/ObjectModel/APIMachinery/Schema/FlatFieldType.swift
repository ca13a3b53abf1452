internal import KeelsonPrimitives

/// The type of a built-in field, encoded as plain integers.
///
/// Inspecting a `FieldType` incurs reference counting, which costs more than most operations on the field's value.
public struct FlatFieldType: Hashable, Sendable {
  public enum Kind: UInt8, Sendable {
    case string, bytes, boolean, int32, int64, double, intOrString, quantity, time, microTime, any
    case structure, list, map, either
  }

  public let kind: Kind
  /// For a structure, the type's index in the schema. For a list or a map, the element type's index in
  /// `FlatFieldTypes.all`. For `either`, the index of the first alternative, which the second follows.
  public let inner: Int32

  public init(kind: Kind, inner: Int32) {
    self.kind = kind
    self.inner = inner
  }
}

/// The flat types of all built-in fields, built when the first object is read. Cost: about 1 ms.
public struct FlatFieldTypes: Sendable {
  public static let kubernetes = FlatFieldTypes(KubernetesSchema.shared.types)

  /// The fields of each type in schema order, followed by the element types of lists and maps.
  public private(set) var all: [FlatFieldType] = []
  /// The index in `all` of each type's first field.
  public private(set) var starts: [Int32] = []

  public init(_ types: [SchemaFields]) {
    for type in types {
      starts.append(Int32(all.count))
      all += type.fields.map { _ in FlatFieldType(kind: .any, inner: 0) }
    }
    for (type, start) in zip(types, starts) {
      for (index, field) in type.fields.enumerated() {
        all[Int(start) + index] = flattened(of: field.type)
      }
    }
  }

  private mutating func flattened(of type: FieldType) -> FlatFieldType {
    switch type {
    case .either(let first, let second):
      let pair = [flattened(of: first), flattened(of: second)]
      all += pair
      return FlatFieldType(kind: .either, inner: Int32(all.count - 2))
    case .structure(let type):
      guard let index = type.builtInIndex else {
        fatalError("a type of Kubernetes has a field of the custom type \(type.name)")
      }
      return FlatFieldType(kind: .structure, inner: Int32(index))
    case .list(let element): return collection(.list, of: element)
    case .map(let element): return collection(.map, of: element)
    default: return FlatFieldType(kind: type.kind, inner: 0)
    }
  }

  private mutating func collection(_ kind: FlatFieldType.Kind, of element: FieldType)
    -> FlatFieldType
  {
    let inner = flattened(of: element)
    all.append(inner)
    return FlatFieldType(kind: kind, inner: Int32(all.count - 1))
  }
}

extension FieldType {
  /// The case of the type, without its associated values.
  var kind: FlatFieldType.Kind {
    switch self {
    case .string: .string
    case .bytes: .bytes
    case .boolean: .boolean
    case .int32: .int32
    case .int64: .int64
    case .double: .double
    case .intOrString: .intOrString
    case .quantity: .quantity
    case .time: .time
    case .microTime: .microTime
    case .any: .any
    case .structure: .structure
    case .list: .list
    case .map: .map
    case .either: .either
    }
  }
}
