internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Encodes the column definitions and the cells of a `Table` response.
struct TableWriter: Sendable {
  private let columns: [(column: ResourceColumn, cell: Cell, path: JSONPath?)]
  let context: CellContext
  private let isCustom: Bool
  /// What the cells read of an object that is stored as JSON, or else the kind's storage format.
  private let projection: JSONProjection?
  private let stored: StoredForm?
  /// Whether the row of a finished Pod gets a `Completed` condition.
  private let marksCompletedRows: Bool
  /// The `columnDefinitions`, as JSON.
  let definitions: Bytes
  /// Whether the cells need only the metadata of stored JSON, as those of CRDs do.
  let readsOnlyMetadata: Bool

  private static let nameAndCreation = JSONProjection([
    ["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "creationTimestamp"],
  ])

  init(_ type: ResourceType, version: ByteString, now: Int64) {
    let columns = TableColumns.definitions(type, version: version)
    self.columns = columns.map {
      ($0, TableColumns.cell(of: $0, type), try? $0.jsonPath.map(JSONPath.init(relaxed:)))
    }
    isCustom = type.isCustom
    readsOnlyMetadata =
      !isCustom && !type.isStoredAsProtobuf && columns.map(\.name) == ["Name", "Created At"]
    if isCustom {
      // The stored version decides the defaults.
      projection = JSONProjection([["apiVersion"]] + TableColumns.paths(of: columns))
    } else {
      projection = readsOnlyMetadata ? Self.nameAndCreation : nil
    }
    stored = StoredForm(type)
    marksCompletedRows = type.strategy.traits.marksCompletedRows
    // Always produce wide cells. Clients hide the columns that they do not want.
    context = CellContext(now: now, isWide: true)
    definitions =
      OrderedValue.array(
        columns.map { column in
          let path = column.jsonPath.map {
            "Custom resource definition column (in JSONPath format): \($0)"
          }
          let description = column.description.isEmpty ? path ?? "" : column.description
          return .members([
            ("name", .scalar(.string(column.name))),
            ("type", .scalar(.string(column.kind.rawValue))),
            ("format", .scalar(.string(column.format))),
            ("description", .scalar(.string(description))),
            ("priority", .scalar(.integer(Int64(column.priority)))),
          ])
        }
      ).goJSON
  }

  /// Decodes as much of a record as the cells read. Returns nil if all of it must be decoded.
  func decode(_ record: StoredRecord) -> StoredValue? {
    if let projection { return projection.decode(record.value.span) }
    return stored.flatMap { Value(forColumns: record.value, $0) }
      .map { .protobuf(DecodedObject(value: $0, issues: [])) }
  }

  /// Appends the cells of an object's row, and its conditions if it has any.
  /// - Returns: the cells that are ages. Nil if the others could differ in a later response.
  @discardableResult
  func appendCells(_ object: Value, to output: inout Bytes) -> [TableRow.AgeCell]? {
    let log = AgeLog()
    var logging = context
    logging.ageLog = log
    var ages: [TableRow.AgeCell]? = []

    output.append(UInt8(ascii: "["))
    // Each column of a CRD can repeat the whole object. Cells beyond the budget are empty.
    WorkBudget.presenting {
      for (index, (column, cell, path)) in columns.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        let text = WorkBudget.spend(steps: 50) ? cell(object, logging) : ""
        // The cell of a missing field is empty too, but becomes null.
        let isEmptyString =
          text.isEmpty && column.kind == .string && !WorkBudget.isExceeded
          && (try? path?.find(object).first?.first) == Value.string("")
        let offset = output.count
        output.append(contentsOf: (isEmptyString ? .string("") : value(text, column)).goJSON)

        let starts = log.take()
        if starts.count == 1, text == context.age(since: starts[0]) {
          ages?.append(TableRow.AgeCell(range: offset..<output.count, start: starts[0]))
        } else if !starts.isEmpty || WorkBudget.isExceeded {
          ages = nil
        }
      }
    }
    output.append(UInt8(ascii: "]"))

    appendConditions(object, to: &output)
    return ages
  }

  private func appendConditions(_ object: Value, to output: inout Bytes) {
    guard marksCompletedRows, let phase = object[path: "status", "phase"]?.string,
      ["Failed", "Succeeded"].contains(phase)
    else { return }
    output.append(
      contentsOf: #","conditions":[{"type":"Completed","status":"True","reason":"\#(phase)"}]"#.utf8
    )
  }

  /// Converts a cell's string to the JSON type of its column.
  private func value(_ text: ByteString, _ column: ResourceColumn) -> Value {
    if isCustom, text.isEmpty, column.jsonPath != nil { return .null }
    switch column.kind {
    case .integer: return Int64(text).map(Value.integer) ?? .string(text)
    case .number: return Double(text).flatMap(Value.canonical) ?? .string(text)
    case .boolean: return Bool(text).map(Value.bool) ?? .string(text)
    case .string where !isCustom && Self.counts.contains(column.name):
      return Int64(text).map(Value.integer) ?? .string(text)
    case .string where !isCustom && Self.booleanColumns.contains(column.name):
      return Bool(text).map(Value.bool) ?? .string(text)
    case .string, .date: return .string(text)
    }
  }

  /// The built-in columns that are declared as strings, but whose cells are integers.
  private static let counts: Set<ByteString> = [
    "Allowed Disruptions", "Available", "Count", "Data", "HandSize", "MatchingPrecedence",
    "MaxPods",
    "Mutations", "NominalConcurrencyShares", "QueueLengthLimit", "Queues", "Replicas", "Revision",
    "Up-to-date", "Validations", "Webhooks",
  ]

  /// The built-in columns that are declared as strings, but whose cells are booleans.
  private static let booleanColumns: Set<ByteString> = [
    "AllowVolumeExpansion", "RequiresRepublish",
  ]
}
