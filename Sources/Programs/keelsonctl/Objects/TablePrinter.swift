internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Prints objects as tables: one per kind, or a single one with custom columns.
///
/// Rows are aligned in batches of up to `rowsMax`. Columns only grow wider from one batch to the next.
struct TablePrinter {
  private static let rowsMax = 10_000

  private let style: TableStyle
  private let columns: CustomColumns?
  private let showsTitles: Bool
  private let showsEvents: Bool

  private var type: ResourceType?
  private var table: ObjectTable?
  private var layout: TableText?
  private var needsTitles = false
  private var rows: [[ByteString]] = []
  private var isNewTable = false
  private var hasPrinted = false

  /// Creates a printer with custom `columns`, or with each kind's default columns if nil.
  /// - Parameter showsEvents: whether the first column shows the watch event type.
  init(_ style: TableStyle, columns: CustomColumns?, showsTitles: Bool, showsEvents: Bool = false) {
    self.style = style
    self.columns = columns
    self.showsTitles = showsTitles
    self.showsEvents = showsEvents
  }

  /// Adds a row, and starts a new table if the kind has changed.
  mutating func add(
    _ object: StoredObject, _ value: Value?, event: ByteString = ""
  ) throws(SelectionError) {
    begin(object.type)
    var row = try columns.map { (columns) throws(SelectionError) in
      try columns.cells(of: value ?? .emptyObject).map(TerminalText.printable)
    }
    if row == nil { row = table?.row(object) }
    rows.append((showsEvents ? [event] : []) + (row ?? []))
    if rows.count >= Self.rowsMax { flush() }
  }

  /// Prints the buffered rows.
  mutating func flush() {
    if rows.isEmpty { return }
    if isNewTable, hasPrinted { Output.write("\n") }
    isNewTable = false
    hasPrinted = true
    Output.write(layout?.lines(rows, withTitles: needsTitles) ?? "")
    needsTitles = false
    rows = []
  }

  /// Prints the remaining rows. Custom columns get a header even without rows.
  mutating func finish() {
    flush()
    if let columns, !hasPrinted, showsTitles {
      var layout = TableText(columns.titles)
      Output.write(layout.lines([], withTitles: true))
    }
  }

  private mutating func begin(_ type: ResourceType) {
    guard self.type != type else { return }
    if let columns {
      if layout == nil { start(columns.titles) }
    } else {
      flush()
      let table = ObjectTable(type, style: style)
      self.table = table
      start(table.titles)
      isNewTable = true
    }
    self.type = type
  }

  private mutating func start(_ titles: [ByteString]) {
    layout = TableText((showsEvents ? ["EVENT"] : []) + titles)
    needsTitles = showsTitles
  }
}
