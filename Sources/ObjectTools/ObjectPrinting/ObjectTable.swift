public import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization
public import KeelsonStoredObjects

public struct TableStyle: Sendable {
  /// The reference time for ages, in seconds since 1970.
  public var now: Int64
  public var isWide = false
  public var showsNamespaces = false
  /// Whether names are prefixed with their kind, as when several kinds are listed.
  public var showsKinds = false
  public var showsLabels = false
  /// The labels that get their own columns.
  public var labelColumns: [ByteString] = []

  public init(now: Int64) { self.now = now }
}

/// Formats the objects of one kind as the rows of `kubectl get`.
public struct ObjectTable: Sendable {
  private let type: ResourceType
  private let style: TableStyle
  private let columns: [(title: ByteString, isName: Bool, cell: Cell)]

  public init(_ type: ResourceType, style: TableStyle) {
    self.type = type
    self.style = style
    // A custom resource with webhook conversion is shown in its storage version.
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

  public var titles: [ByteString] {
    (hasNamespaces ? ["NAMESPACE"] : []) + columns.map(\.title)
      + style.labelColumns.map { label in
        (label.split(separator: "/").last.map(ByteString.init) ?? label).uppercased()
      } + (style.showsLabels ? ["LABELS"] : [])
  }

  /// Returns an object's row, with `<unknown>` cells if it cannot be decoded.
  public func row(_ object: StoredObject) -> [ByteString] {
    let context = CellContext(now: style.now, isWide: style.isWide)
    let value = object.stored.object
    var row = hasNamespaces ? [object.namespace ?? ""] : []
    for column in columns {
      var text: ByteString
      if let value {
        text = column.cell(value, context)
        // Fall back to the name in the key if the stored object has none.
        if column.isName, text.isEmpty { text = object.name }
      } else {
        text = column.isName ? object.name : Cells.unknown
      }
      row.append(column.isName && style.showsKinds ? type.title(of: text) : text)
    }
    let labels = value?[path: "metadata", "labels"]
    row += style.labelColumns.map { labels?.string($0, or: Cells.none) ?? Cells.none }
    if style.showsLabels { row.append(Cells.labels(labels)) }
    return row.map(Self.fitted)
  }

  private var hasNamespaces: Bool { style.showsNamespaces && type.isNamespaced }

  private static func isName(_ column: ResourceColumn) -> Bool {
    column.name == "Name" && column.jsonPath == nil
  }

  /// Returns the first line of a cell, with control characters escaped.
  private static func fitted(_ cell: ByteString) -> ByteString {
    let breaks: Set<Unicode.Scalar> = ["\n", "\r", "\u{c}"]
    guard let end = cell.firstIndex(where: breaks.contains) else {
      return TerminalText.printable(cell)
    }
    return TerminalText.printable(ByteString(cell[..<end])) + "..."
  }
}
