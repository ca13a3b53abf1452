internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Precomputed tables for writing the built-in types as JSON: the order of the fields, and the output for absent
/// fields.
///
/// Transcoding therefore needs no lookups by name. The tables hold only trivial types, because reference counting would
/// dominate the cost.
final class ResponseLayout: Sendable {
  /// The type of a field, or of the elements of a list or map field.
  enum Element: Hashable, Sendable {
    case string, bytes, boolean, int32, int64, double, intOrString, quantity, time, microTime, any
    /// A message, by the index of its type in the schema.
    case structure(Int32)
    /// A type that occurs only in CRDs, which are not stored as protobuf.
    case other
  }

  enum Shape: Sendable {
    case single, list, map, mapOfLists
  }

  /// The code path that writes a field. The most common kinds of fields have their own.
  enum Strategy: Sendable {
    /// A string field whose quoted name, colon and opening quote fit in 32 bytes.
    case text
    /// `metadata.resourceVersion`, which is not stored in the object.
    case revision
    /// A message, by the index of its type in the schema.
    case structure(Int32)
    /// An integer or a boolean.
    case number
    /// Any other single value.
    case single
    case list, map, mapOfLists
  }

  /// The output for an absent field.
  enum Absence: Sendable {
    case nothing
    /// The constant JSON in `absentText`.
    case text
    /// An empty struct, which may itself have fields that are never omitted.
    case emptyStructure
  }

  struct Field: Sendable {
    /// The first 32 bytes of the quoted name, the colon and an opening quote.
    let labelStart: SIMD32<UInt8>
    /// The range in `text` of the quoted name and the colon.
    let label: Range<Int32>
    let labelCount: Int
    let strategy: Strategy
    /// The range in `text` of the whole member to write if the field is absent, with a comma. It is empty if there is
    /// none.
    let absentText: Range<Int32>
    let element: Element
    let shape: Shape
    let absence: Absence
    /// Whether a zero value is written instead of omitted.
    let showsZero: Bool
    /// Whether the list is inside a wrapper message.
    let isWrapped: Bool
    /// Whether the protobuf field occurs once per element.
    let isRepeated: Bool
  }

  /// The meaning of a protobuf field number.
  enum Target: Sendable {
    case unknown
    /// A field, by its index within the type.
    case field(Int32)
    /// An embedded message whose fields belong to the same type, with the index of its field-number lookup table.
    case embedded(Int32)
  }

  struct Structure: Sendable {
    /// The indices of the type's fields in output order, without `kind` and `apiVersion`.
    let fields: Range<Int>
    /// A bitmask of the fields that are written even if absent.
    let alwaysPresent: UInt64
    /// The index in `tables` of the lookup table that maps this type's protobuf field numbers to its fields.
    let table: Int
    /// Whether the field numbers ascend in output order, which allows transcoding in a single pass.
    let isAscending: Bool
    /// The range in `text` of `"kind":"Pod","apiVersion":"v1",`; empty if the type is not a kind.
    let identity: Range<Int32>
    /// Whether the type is a list, whose items omit `kind` and `apiVersion`.
    let isList: Bool
  }

  /// The layout of each type, by its index in the schema.
  let structures: FixedTable<Structure>
  let fields: FixedTable<Field>
  /// The names and types of the fields, indexed like `fields`.
  let names: [ByteString]
  let types: [FieldType]
  /// The field-number lookup table of each protobuf message, as a range of `targets`.
  let tables: FixedTable<Range<Int>>
  let targets: FixedTable<Target>
  /// The concatenated JSON fragments that other tables refer to by range.
  let text: Bytes
  let depthMax = DocumentLimits().depth

  /// The index of `ObjectMeta` in the schema.
  static let metadataType: Int = {
    guard
      let position = Schema.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")?
        .builtInIndex
    else { fatalError("the schema has no ObjectMeta") }
    return position
  }()

  /// The layout of the built-in types, computed on first use. Cost: about 2 ms.
  static let kubernetes = ResponseLayout()

  private init() {
    var text: Bytes = []
    var structures: [Structure] = []
    var fields: [Field] = []
    var tables: [Range<Int>] = []
    var targets: [Target] = []
    var all: [SchemaField] = []
    for (position, type) in Schema.types.enumerated() {
      let written = type.writtenFields.filter {
        type.kind == nil || !["apiVersion", "kind"].contains($0.name)
      }
      invariant(written.count <= 64, "\(type.name) has \(written.count) fields, more than bits")
      let nulls = ResponseForm.nullFields(position)
      let start = fields.count
      var alwaysPresent: UInt64 = 0
      for (index, field) in written.enumerated() {
        let isRevision = position == Self.metadataType && field.name == "resourceVersion"
        fields.append(
          Field(field, isNull: nulls.contains(field.name), isRevision: isRevision, &text))
        if isRevision || fields[start + index].absence != .nothing { alwaysPresent |= 1 << index }
      }
      let identity = Int32(text.count)
      if let kind = type.kind {
        text += "\"kind\":\"\(kind.kind)\",\"apiVersion\":\"\(kind.apiVersion)\",".utf8
      }
      structures.append(
        Structure(
          fields: start..<fields.count, alwaysPresent: alwaysPresent, table: tables.count,
          isAscending: Self.isAscending(written.compactMap(\.wire?.path)),
          identity: identity..<Int32(text.count), isList: type.kind?.kind.hasSuffix("List") == true)
      )
      for table in Self.tables(written.map { $0.wire?.path ?? [] }, behind: tables.count) {
        tables.append(targets.count..<targets.count + table.count)
        targets += table
      }
      all += written
    }
    self.text = text
    self.structures = FixedTable(structures)
    self.fields = FixedTable(fields)
    self.tables = FixedTable(tables)
    self.targets = FixedTable(targets)
    names = all.map(\.name)
    types = all.map(\.type)
  }

  /// Returns whether the paths of field numbers are in strictly ascending order.
  private static func isAscending(_ paths: [[UInt32]]) -> Bool {
    zip(paths, paths.dropFirst()).allSatisfy { $0.lexicographicallyPrecedes($1) }
  }

  /// Builds the lookup tables that map protobuf field numbers to a type's fields: one for its message, followed by one
  /// for each embedded message.
  /// - Parameter paths: for each field, the numbers of the enclosing embedded messages and its own number.
  /// - Parameter first: the index that the first table will have.
  private static func tables(_ paths: [[UInt32]], behind first: Int) -> [[Target]] {
    var tables: [[Target]] = [[]]
    for (position, path) in paths.enumerated() {
      var table = 0
      for (depth, number) in path.enumerated() {
        let number = Int(number)
        while tables[table].count <= number { tables[table].append(.unknown) }
        if depth == path.count - 1 {
          tables[table][number] = .field(Int32(position))
        } else if case .embedded(let next) = tables[table][number] {
          table = Int(next) - first
        } else {
          tables[table][number] = .embedded(Int32(first + tables.count))
          table = tables.count
          tables.append([])
        }
      }
    }
    return tables
  }

  /// Appends a range of `text`.
  func append(_ part: Range<Int32>, to output: inout TextBuffer) {
    let text = text
    output.append(text.span.extracting(Int(part.lowerBound)..<Int(part.upperBound)))
  }

  /// Appends a field's quoted name and a colon.
  @inline(__always)
  func appendLabel(_ field: Int, to output: inout TextBuffer) {
    let count = fields[field].labelCount
    if count <= 32 {
      output.append(fields[field].labelStart, keeping: count)
    } else {
      append(fields[field].label, to: &output)
    }
  }
}

extension ResponseLayout.Field {
  private static let quoteAndPadding = [UInt8(ascii: "\"")] + Bytes(repeating: 0, count: 31)

  /// Computes a field's layout, and appends its JSON fragments to `text`.
  /// - Parameter isNull: whether the field is written as null if it is absent.
  fileprivate init(_ field: SchemaField, isNull: Bool, isRevision: Bool, _ text: inout Bytes) {
    let start = Int32(text.count)
    let label = Value.string(field.name).goJSON + [UInt8(ascii: ":")]
    text += label
    self.label = start..<Int32(text.count)
    labelCount = label.count
    labelStart = unsafe (label + Self.quoteAndPadding).withUnsafeBytes {
      unsafe $0.loadUnaligned(as: SIMD32<UInt8>.self)
    }
    isWrapped = field.wire?.isWrapped == true
    showsZero = field.keepsZero || field.defaultValue != nil
    switch field.type {
    case .list(let inner): (shape, element) = (.list, .init(inner))
    case .map(.list(let inner)): (shape, element) = (.mapOfLists, .init(inner))
    case .map(let inner): (shape, element) = (.map, .init(inner))
    case let single: (shape, element) = (.single, .init(single))
    }
    isRepeated = shape != .single && !isWrapped
    strategy = isRevision ? .revision : .init(shape, element, hasShortLabel: label.count < 32)
    var absent = field.defaultValue?.goJSON
    var isStructure = false
    if isNull {
      absent = Bytes("null".utf8)
    } else if case .structure = field.type, field.isRequired || field.defaultValue != nil {
      isStructure = field.defaultValue != nil
      absent = isStructure ? nil : Bytes("null".utf8)
    }
    absence = isStructure ? .emptyStructure : absent == nil ? .nothing : .text
    let end = Int32(text.count)
    if let absent { text += label + absent + [UInt8(ascii: ",")] }
    absentText = end..<Int32(text.count)
  }
}

extension ResponseLayout.Strategy {
  /// Selects the code path for a field. `hasShortLabel` is whether its quoted name, colon and opening quote fit in 32
  /// bytes.
  fileprivate init(
    _ shape: ResponseLayout.Shape, _ element: ResponseLayout.Element, hasShortLabel: Bool
  ) {
    self =
      switch (shape, element) {
      case (.single, .string) where hasShortLabel: .text
      case (.single, .structure(let type)): .structure(type)
      case (.single, .boolean), (.single, .int32), (.single, .int64): .number
      case (.single, _): .single
      case (.list, _): .list
      case (.map, _): .map
      case (.mapOfLists, _): .mapOfLists
      }
  }
}

extension ResponseLayout.Element {
  fileprivate init(_ type: FieldType) {
    self =
      switch type {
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
      case .structure(let type): type.builtInIndex.map { .structure(Int32($0)) } ?? .other
      case .list, .map, .either: .other
      }
  }

  /// Whether a repeated field of this type can be packed.
  var isVarint: Bool {
    switch self {
    case .boolean, .int32, .int64: true
    default: false
    }
  }
}
