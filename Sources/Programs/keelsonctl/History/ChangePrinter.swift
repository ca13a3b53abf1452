internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Prints a list of changes, at once or in parts.
struct ChangePrinter {
  enum Style {
    case operations
    /// One row for each write.
    case rows
    case json
  }

  static let operationTitles: [ByteString] = ["ID", "TIME", "NAMESPACE", "OPERATION", "AUTHOR"]
  private static let rowTitles: [ByteString] = [
    "TIME", "REVISION", "CHANGE", "NAMESPACE", "OBJECT", "AUTHOR",
  ]

  let filter: ChangeFilter
  var scope = OperationScope()
  var unseen: [UnseenPeriod] = []
  private let style: Style
  private var table: TableText
  private var hasTitles = false

  init(_ style: Style, _ filter: ChangeFilter) {
    self.style = style
    self.filter = filter
    table = TableText(style == .rows ? Self.rowTitles : Self.operationTitles)
  }

  /// Prints what the filter selects, and returns the number of rows or items.
  /// - Parameter operations: those to print, if they are not the operations of `changes`.
  /// - Parameter isStream: whether more may follow. JSON then has one document for each operation.
  @discardableResult
  mutating func print(_ changes: [StoreChange], _ operations: [Operation]? = nil, isStream: Bool)
    -> Int
  {
    // A mirror dates a change that it has not seen by its comparison.
    let changes = changes.map { change in
      var shown = change
      shown.time = unseen.hideTime(of: change.revision) ? nil : change.time
      return shown
    }
    let selected = (operations ?? Operation.group(changes, in: scope)).filter(filter.matches)

    switch style {
    case .rows:
      return print(rows: changes.filter(filter.matches).map(cells))
    case .operations:
      return print(rows: selected.map(cells))
    case .json:
      let items = selected.map(\.value)
      for document in isStream ? items : [.object(["items": .array(items)])] {
        Output.write(document.printedJSON)
      }
      return items.count
    }
  }

  func cells(_ operation: Operation) -> [ByteString] {
    let namespaces = operation.namespaces
    let others: ByteString = namespaces.count > 1 ? " +\(namespaces.count - 1)" : ""
    let count = operation.consequences.count
    let consequences: ByteString = count > 0 ? " (+\(count) by controllers)" : ""
    let needsTool = operation.author == nil && !operation.tool.isEmpty
    let tool: ByteString = needsTool ? " (\(operation.tool))" : ""
    return [
      operation.id.map { ByteString($0.description) } ?? "-", Self.cell(operation.first.time),
      (namespaces.first ?? "-") + others, operation.summary + consequences,
      operation.author.cell(isMirrored: !unseen.isEmpty) + tool,
    ]
  }

  private func cells(_ change: StoreChange) -> [ByteString] {
    [
      Self.cell(change.time), ByteString(change.revision.rawValue), change.action,
      change.namespace ?? "-", change.title, change.author.cell(isMirrored: !unseen.isEmpty),
    ]
  }

  private static func cell(_ time: Duration?) -> ByteString {
    time.map(ChangeTime.text) ?? "<unknown>"
  }

  private mutating func print(rows: [[ByteString]]) -> Int {
    if rows.isEmpty { return 0 }
    Output.write(table.lines(rows.map { $0.map(TerminalText.printable) }, withTitles: !hasTitles))
    hasTitles = true
    return rows.count
  }
}

extension Value {
  var printedJSON: Bytes { indentedJSON + [UInt8(ascii: "\n")] }
}
