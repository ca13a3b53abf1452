internal import APIMachinery
internal import Documents
internal import Primitives
internal import Serialization

/// How objects of Kubernetes' types are written as JSON: which fields in which order, and what stands where an object has
/// nothing.
///
/// Made from the schema once, for all types, so that writing an object looks nothing up by name. It lies in a few lists of
/// plain numbers: whatever is counted by references costs more than what is done with it.
final class ResponseLayout: Sendable {
  /// What a field holds, or the elements of its list or map.
  enum Element: Hashable, Sendable {
    case string, bytes, boolean, int32, int64, double, intOrString, quantity, time, microTime, any
    /// A message of the type at this place.
    case structure(Int32)
    /// Something that only definitions are made of, which are not stored as protobuf.
    case other
  }

  /// Whether a field holds one value or several.
  enum Shape: Sendable {
    case single, list, map, mapOfLists
  }

  /// How a message's field is written. The most frequent kinds of fields have ways of their own.
  enum Strategy: Sendable {
    /// A text, whose name has room in `labelStart`, with the quote behind it.
    case text
    /// The same that says at which revision an object was written, which is not stored with it.
    case revision
    /// A message of the type at this place.
    case structure(Int32)
    /// A whole number, or a truth value.
    case number
    /// Any other value.
    case single
    case list, map, mapOfLists
  }

  /// What stands in an answer where an object does not have the field.
  enum Absence: Sendable {
    case nothing
    /// A text: `absentText`.
    case text
    /// The structure without anything in it, which may have fields that are never absent.
    case emptyStructure
  }

  struct Field: Sendable {
    /// The name as JSON, with its colon and a quote, as far as it fits.
    let labelStart: SIMD32<UInt8>
    /// The same as a part of `text`, without the quote, and its length.
    let label: Range<Int32>
    let labelCount: Int
    let strategy: Strategy
    /// The same with what stands where an object has nothing, and a comma; empty if nothing does, or no text.
    let absentText: Range<Int32>
    let element: Element
    let shape: Shape
    let absence: Absence
    /// Whether a zero is written.
    let showsZero: Bool
    /// Whether the list lies in a message of its own.
    let isWrapped: Bool
    /// Whether a message has the field once for each element.
    let isRepeated: Bool
  }

  /// What the number of a message's field stands for.
  enum Target: Sendable {
    case unknown
    /// This field of the type.
    case field(Int32)
    /// A message with further fields of the same type; the place of its table.
    case embedded(Int32)
  }

  /// One of the types.
  struct Structure: Sendable {
    /// The places of its fields, in the order in which they are written; without `kind` and `apiVersion`.
    let fields: Range<Int>
    /// A bit for each field that stands in every answer.
    let alwaysPresent: UInt64
    /// The place of the table for its message.
    let table: Int
    /// Whether the numbers of its message's fields rise in that order, so that they come in it.
    let isAscending: Bool
    /// `"kind":"Pod","apiVersion":"v1",` for the types of objects; else empty: a part of `text`.
    let identity: Range<Int32>
    /// Whether it is a list of objects, which do not say their kind.
    let isList: Bool
  }

  /// In the order of the schema's types.
  let structures: FixedTable<Structure>
  let fields: FixedTable<Field>
  /// The names of the fields in an object, and what they hold.
  let names: [String]
  let types: [FieldType]
  /// What the numbers of a message's fields stand for: where that begins in `targets`, and how far the numbers go.
  let tables: FixedTable<Range<Int>>
  let targets: FixedTable<Target>
  /// Labels and other texts.
  let text: Bytes
  /// How many messages may lie inside one another.
  let depthMax = DocumentLimits().depth

  /// The place of the type of metadata.
  static let metadataType: Int = {
    guard
      let position = Schema.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")?
        .builtInIndex
    else { fatalError("the schema has no ObjectMeta") }
    return position
  }()

  /// The layout of Kubernetes' types, made when the first object is answered. Cost: about 2 ms.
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

  /// Whether each of some paths of numbers comes before the next.
  private static func isAscending(_ paths: [[UInt32]]) -> Bool {
    zip(paths, paths.dropFirst()).allSatisfy { $0.lexicographicallyPrecedes($1) }
  }

  /// The tables of a type: first that of its message, then those of messages inside it that JSON has no level for.
  /// - Parameter paths: the numbers of each field, behind those of the messages around it.
  /// - Parameter first: the place of the first table.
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

  /// Appends one of the texts.
  func append(_ part: Range<Int32>, to output: inout TextBuffer) {
    let text = text
    output.append(text.span.extracting(Int(part.lowerBound)..<Int(part.upperBound)))
  }

  /// Appends a field's name with its colon.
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
  /// - Parameter isNull: whether null stands where an object has nothing.
  /// - Parameter text: takes the texts of the field.
  fileprivate init(_ field: SchemaField, isNull: Bool, isRevision: Bool, _ text: inout Bytes) {
    let start = Int32(text.count)
    let label = Value.string(field.name).goJSON + [UInt8(ascii: ":")]
    text += label
    self.label = start..<Int32(text.count)
    labelCount = label.count
    var labelStart = SIMD32<UInt8>()
    for (position, byte) in (label + [UInt8(ascii: "\"")]).prefix(32).enumerated() {
      labelStart[position] = byte
    }
    self.labelStart = labelStart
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
  /// - Parameter hasShortLabel: whether the name has room in a register, with a quote behind it.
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

  /// Whether a list of it may lie in one piece.
  var isVarint: Bool {
    switch self {
    case .boolean, .int32, .int64: true
    default: false
    }
  }
}
