internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives

/// The columns of a kind's objects in a table, and what stands in them.
struct TableWriter: Sendable {
  private let columns: [(column: ResourceColumn, cell: Cell)]
  private let context: CellContext
  private let isCustom: Bool
  /// Whether rows say that a pod has ended.
  private let marksCompletedRows: Bool
  /// What the table says of its columns, as JSON.
  let definitions: Bytes

  init(_ type: ResourceType, version: String, now: Int64) {
    let columns = TableColumns.definitions(type, version: version)
    self.columns = columns.map { ($0, TableColumns.cell(of: $0, type)) }
    isCustom = type.isCustom
    marksCompletedRows = type.strategy.marksCompletedRows
    // Clients cut off what they have no room for.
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

  /// Appends the cells of an object.
  func appendCells(_ object: Value, to output: inout Bytes) {
    output.append(UInt8(ascii: "["))
    for (index, (column, cell)) in columns.enumerated() {
      if index > 0 { output.append(UInt8(ascii: ",")) }
      output.append(contentsOf: value(cell(object, context), column).goJSON)
    }
    output.append(UInt8(ascii: "]"))
    guard marksCompletedRows, let phase = object[path: "status", "phase"]?.text,
      ["Failed", "Succeeded"].contains(phase)
    else { return }
    output.append(
      contentsOf: #","conditions":[{"type":"Completed","status":"True","reason":"\#(phase)"}]"#.utf8
    )
  }

  /// A cell as the type that it has in an answer.
  private func value(_ text: String, _ column: ResourceColumn) -> Value {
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

  /// Columns of Kubernetes' own kinds that hold numbers, though they are announced as texts.
  private static let counts: Set<String> = [
    "Allowed Disruptions", "Available", "Count", "Data", "HandSize", "MatchingPrecedence",
    "MaxPods",
    "Mutations", "NominalConcurrencyShares", "QueueLengthLimit", "Queues", "Replicas", "Revision",
    "Up-to-date", "Validations", "Webhooks",
  ]

  /// The same for truth values.
  private static let booleanColumns: Set<String> = ["AllowVolumeExpansion", "RequiresRepublish"]
}
