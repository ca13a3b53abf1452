internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The `ValueSchema` of all built-in types, flattened into index tables for `CreatorFields`.
///
/// It is built when the first object is created. Cost: about 2 ms.
struct OwnedForms: Sendable {
  static let kubernetes = OwnedForms()

  enum Parts: Sendable {
    /// A scalar or atomic value, which a field manager owns as a whole.
    case none
    /// A structure, with the index of its type in the schema.
    case fields(Int32)
    /// A map, with the index of its values' entry in `inner`.
    case members(Int32)
    /// An associative list, with its index in `lists`.
    case elements(Int32)
  }

  struct Field: Sendable {
    /// The range of `"f:NAME":{` in `text`.
    let label: Range<Int32>
    let parts: Parts
    let marks: Marks
  }

  /// Flags for field names that are handled specially at the top level or in `metadata`.
  struct Marks: OptionSet {
    let rawValue: UInt8

    static let isStatus = Marks(rawValue: 1)
    static let isMetadata = Marks(rawValue: 2)
    /// The field is never owned at the top level.
    static let isUnowned = Marks(rawValue: 4)
    /// No field manager owns a `metadata` field of this name, such as `uid` or `resourceVersion`.
    static let isUnownedMetadata = Marks(rawValue: 8)
  }

  /// An associative list. Its elements are identified by `keys`, or by their values if there are no keys.
  struct List: Sendable {
    let element: Parts
    let schema: ValueSchema
    let keys: [ByteString]
    /// The sorted keys, each with its escaped form inside a JSON string.
    let labels: [(key: ByteString, text: Bytes)]
  }

  let types = Schema.types
  /// The index in `fields` of each type's first field.
  private(set) var starts: [Int] = []
  private(set) var fields: [Field] = []
  /// For each type, the indices of the fields that responses serialize as null when absent.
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

  private static func marks(of name: ByteString) -> Marks {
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
      let labels = keys.sorted()
        .map { (key: $0, text: Bytes("\\\"\($0)\\\":".utf8)) }
      lists.append(List(element: element, schema: schema, keys: keys, labels: labels))
      return .elements(Int32(lists.count - 1))
    default: return .none
    }
  }
}

extension OwnedForms.Parts {
  var isEmpty: Bool { if case .none = self { true } else { false } }
}
