public import APIMachinery
internal import Documents
internal import Kinds
internal import Serialization

/// What a table of objects shows.
public struct TableStyle: Sendable {
  /// Seconds since 1970, which ages are counted up to.
  public var now: Int64
  /// Whether columns come in that are left out for want of room.
  public var isWide = false
  /// Whether objects may come from several namespaces.
  public var showsNamespaces = false
  /// Whether names carry their kind, because several kinds are shown.
  public var showsKinds = false
  /// Whether all labels stand in a column.
  public var showsLabels = false
  /// Labels that have columns of their own.
  public var labelColumns: [String] = []

  /// The style of a plain table.
  public init(now: Int64) { self.now = now }
}

/// The columns of a kind's objects, as kubectl prints them.
public struct ObjectTable: Sendable {
  private let type: ResourceType
  private let style: TableStyle
  private let columns: [(title: String, isName: Bool, cell: Cell)]

  /// The columns of a kind; those of a stored definition for kinds that one makes.
  public init(_ type: ResourceType, style: TableStyle) {
    self.type = type
    self.style = style
    // Where versions have other fields, objects are shown as they are stored.
    let version = type.conversion.map { _ in
      ResourceTable.groupAndVersion(type.storageVersion).version
    }
    columns = TableColumns.definitions(type, version: version).filter {
      style.isWide || $0.priority == 0
    }
    .map { column in
      (column.name.uppercased(), Self.isName(column), TableColumns.cell(of: column, type))
    }
  }

  /// The headings.
  public var titles: [String] {
    (hasNamespaces ? ["NAMESPACE"] : []) + columns.map(\.title)
      + style.labelColumns.map { label in
        (label.split(separator: "/").last.map(String.init) ?? label).uppercased()
      } + (style.showsLabels ? ["LABELS"] : [])
  }

  /// What stands below the headings for an object; `<unknown>` for what cannot be read.
  public func row(_ object: StoredObject) -> [String] {
    let context = CellContext(now: style.now, isWide: style.isWide)
    let value = object.stored.object
    var row = hasNamespaces ? [object.namespace ?? ""] : []
    for column in columns {
      var text: String
      if let value {
        text = column.cell(value, context)
        // An object of which the store holds little has its name in the key.
        if column.isName, text.isEmpty { text = object.name }
      } else {
        text = column.isName ? object.name : Cells.unknown
      }
      row.append(column.isName && style.showsKinds ? type.title(of: text) : text)
    }
    let labels = value?[path: "metadata", "labels"]
    row += style.labelColumns.map { labels?.text($0, or: Cells.none) ?? Cells.none }
    if style.showsLabels { row.append(Cells.labels(labels)) }
    return row.map(Self.fitted)
  }

  private var hasNamespaces: Bool { style.showsNamespaces && type.isNamespaced }

  private static func isName(_ column: ResourceColumn) -> Bool {
    column.name == "Name" && column.jsonPath == nil
  }

  /// The first line of a cell, without anything that could steer a terminal.
  private static func fitted(_ cell: String) -> String {
    let breaks: Set<Unicode.Scalar> = ["\n", "\r", "\u{c}"]
    guard let end = cell.unicodeScalars.firstIndex(where: breaks.contains) else {
      return TerminalText.printable(cell)
    }
    return TerminalText.printable(String(cell.unicodeScalars[..<end])) + "..."
  }
}
