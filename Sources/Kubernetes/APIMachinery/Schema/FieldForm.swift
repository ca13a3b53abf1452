/// What a field of one of Kubernetes' types holds, as plain numbers.
///
/// Looking at a `FieldType` counts references, which takes longer than most of what is then done with a value.
public struct FieldForm: Hashable, Sendable {
  public enum Kind: UInt8, Sendable {
    case string, bytes, boolean, int32, int64, double, intOrString, quantity, time, microTime, any
    case structure, list, map, either
  }

  public let kind: Kind
  /// Of a structure the place of its type in the schema. Of a list or a map the place of what is in it in `FieldForms.all`, and
  /// of what is one or the other that of the first, behind which the second comes.
  public let inner: Int32

  public init(kind: Kind, inner: Int32) {
    self.kind = kind
    self.inner = inner
  }
}

/// The forms of all fields, made when the first object is read. Cost: about 1 ms.
public struct FieldForms: Sendable {
  public static let kubernetes = FieldForms(KubernetesSchema.shared.types)

  /// Those of the fields, type by type in the order of the schema, and behind them those of what lists and maps hold.
  public private(set) var all: [FieldForm] = []
  /// Where the fields of each type begin.
  public private(set) var starts: [Int32] = []

  public init(_ types: [SchemaFields]) {
    for type in types {
      starts.append(Int32(all.count))
      all += type.fields.map { _ in FieldForm(kind: .any, inner: 0) }
    }
    for (type, start) in zip(types, starts) {
      for (place, field) in type.fields.enumerated() {
        all[Int(start) + place] = form(of: field.type)
      }
    }
  }

  private mutating func form(of type: FieldType) -> FieldForm {
    switch type {
    case .either(let first, let second):
      let forms = [form(of: first), form(of: second)]
      all += forms
      return FieldForm(kind: .either, inner: Int32(all.count - 2))
    case .structure(let type):
      guard let place = type.builtInIndex else {
        fatalError("a type of Kubernetes has a field of the custom type \(type.name)")
      }
      return FieldForm(kind: .structure, inner: Int32(place))
    case .list(let element): return collection(.list, of: element)
    case .map(let element): return collection(.map, of: element)
    default: return FieldForm(kind: type.kind, inner: 0)
    }
  }

  private mutating func collection(_ kind: FieldForm.Kind, of element: FieldType) -> FieldForm {
    let inner = form(of: element)
    all.append(inner)
    return FieldForm(kind: kind, inner: Int32(all.count - 1))
  }
}

extension FieldType {
  /// The same without what is in it.
  var kind: FieldForm.Kind {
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
