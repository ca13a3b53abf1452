internal import APIMachinery
internal import Documents
internal import Primitives
internal import Serialization

/// Which parts of values can be owned on their own: what `ValueSchema` says of Kubernetes' own types, as plain numbers.
///
/// Made when the first object is created. Cost: about 2 ms.
struct OwnedForms: Sendable {
  static let kubernetes = OwnedForms()

  enum Parts: Sendable {
    /// None: it is owned as a whole.
    case none
    /// The fields of the type at this place of the schema.
    case fields(Int32)
    /// The members of a map, whose form is at this place of `inner`.
    case members(Int32)
    /// The elements of the list at this place of `lists`.
    case elements(Int32)
  }

  struct Field: Sendable {
    /// `"f:NAME":{`, as a part of `text`.
    let label: Range<Int32>
    let parts: Parts
    let marks: Marks
  }

  /// What the name of a field means in an object itself, or in its metadata.
  struct Marks: OptionSet {
    let rawValue: UInt8

    static let isStatus = Marks(rawValue: 1)
    static let isMetadata = Marks(rawValue: 2)
    /// Nobody owns it as a field of an object.
    static let isUnowned = Marks(rawValue: 4)
    /// Nobody owns it as a field of metadata.
    static let isUnownedMetadata = Marks(rawValue: 8)
  }

  /// A list whose elements are told apart by the values under some names, or by themselves.
  struct List: Sendable {
    let element: Parts
    let schema: ValueSchema
    let keys: [String]
    /// The same in their order, and as they stand in a text in quotes.
    let labels: [(key: String, text: Bytes)]
  }

  /// Kubernetes' types.
  let types = Schema.types
  /// Where the fields of each type begin.
  private(set) var starts: [Int] = []
  private(set) var fields: [Field] = []
  /// The fields of each type that are null in an answer where an object has nothing, by their places.
  private(set) var nullFields: [[Int32]] = []
  private(set) var inner: [Parts] = []
  private(set) var lists: [List] = []
  private(set) var text: Bytes = []

  private init() {
    for (index, type) in types.enumerated() {
      starts.append(fields.count)
      let nulls = ResponseForm.nullFields(index)
      let names = type.fields.map(\.name)
      nullFields.append(names.indices.filter { nulls.contains(names[$0]) }.map { Int32($0) })
      for (name, schema) in zip(names, ValueSchema.fields[index]) {
        let start = Int32(text.count)
        text += "\"f:\(name)\":{".utf8
        fields.append(
          Field(
            label: start..<Int32(text.count), parts: parts(of: schema), marks: Self.marks(of: name))
        )
      }
    }
  }

  private static func marks(of name: String) -> Marks {
    var marks: Marks = []
    if name == "status" { marks.insert(.isStatus) }
    if name == "metadata" { marks.insert(.isMetadata) }
    if ManagedFields.unownedFields.contains(name) { marks.insert(.isUnowned) }
    if ManagedFields.unownedMetadata.contains(name) { marks.insert(.isUnownedMetadata) }
    return marks
  }

  private mutating func parts(of schema: ValueSchema) -> Parts {
    guard case .typed(let type, _, _) = schema else { return .none }
    switch (type, schema.parts(of: .null)) {
    case (.structure(let type), .members):
      return type.builtInIndex.map { .fields(Int32($0)) } ?? .none
    case (.map(let element), .members):
      inner.append(parts(of: .typed(element, nil, isAtomic: nil)))
      return .members(Int32(inner.count - 1))
    case (.list, .elements(let keys)):
      let element = parts(of: schema.element)
      let labels = keys.sorted { isOrdered($0, before: $1) }
        .map { (key: $0, text: Bytes("\\\"\($0)\\\":".utf8)) }
      lists.append(List(element: element, schema: schema, keys: keys, labels: labels))
      return .elements(Int32(lists.count - 1))
    default: return .none
    }
  }
}

extension OwnedForms.Parts {
  /// Whether there are none.
  var isEmpty: Bool { if case .none = self { true } else { false } }
}
