/// What a field of one of Kubernetes' types holds, as plain numbers.
///
/// Looking at a `FieldType` counts references, which takes longer than most of what is then done with a value.
public struct FlatFieldType: Hashable, Sendable {
  public enum Kind: UInt8, Sendable {
    case string, bytes, boolean, int32, int64, double, intOrString, quantity, time, microTime, any
    case structure, list, map, either
  }

  public let kind: Kind
  /// Of a structure the place of its type in the schema. Of a list or a map the place of what is in it in `FlatFieldTypes.all`, and
  /// of what is one or the other that of the first, behind which the second comes.
  public let inner: Int32

  public init(kind: Kind, inner: Int32) {
    self.kind = kind
    self.inner = inner
  }
}

/// The forms of all fields, made when the first object is read. Cost: about 1 ms.
public struct FlatFieldTypes: Sendable {
  public static let kubernetes = FlatFieldTypes(KubernetesSchema.shared.types)

  /// Those of the fields, type by type in the order of the schema, and behind them those of what lists and maps hold.
  public private(set) var all: [FlatFieldType] = []
  /// Where the fields of each type begin.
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
  /// The same without what is in it.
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
