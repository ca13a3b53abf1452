internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Aligns cells in columns like Go's `tabwriter`: a column spans the consecutive lines that have a cell in it.
struct DescriptionText {
  private static let gap = 2

  private var lines: [[ByteString]] = []

  /// Adds a plain line, which ends all columns.
  mutating func line(_ text: ByteString, indent: Int = 0) { add([text], indent: indent) }

  /// Adds a `Label: value` line.
  mutating func pair(_ label: ByteString, _ value: ByteString, indent: Int = 0) {
    add(["\(label):", value.isEmpty ? " " : value], indent: indent)
  }

  /// Adds a `Label: value` line unless the value is empty.
  mutating func pair(_ label: ByteString, ifSet value: ByteString?, indent: Int = 0) {
    if let value, !value.isEmpty { pair(label, value, indent: indent) }
  }

  /// Adds a heading with a line for each entry of a map, unless the map is empty.
  mutating func section(_ label: ByteString, _ map: Value?, indent: Int = 0) {
    guard let entries = map?.object?.members, !entries.isEmpty else { return }
    line("\(label):", indent: indent)
    for entry in entries { pair(entry.name, GoText.text(entry.value), indent: indent + 1) }
  }

  /// Adds a label with one value per line.
  mutating func pairs(_ label: ByteString, _ values: [ByteString], indent: Int = 0) {
    if values.isEmpty { pair(label, Cells.none, indent: indent) }
    for (index, value) in values.enumerated() {
      add([index == 0 ? "\(label):" : "", value], indent: indent)
    }
  }

  mutating func add(_ cells: [ByteString], indent: Int = 0) {
    var cells = cells.map(TerminalText.printable)
    cells[0] = ByteString(repeating: "  ", count: indent) + cells[0]
    lines.append(cells)
  }

  /// Adds a table with underlined column headers.
  mutating func table(_ titles: [ByteString], _ rows: [[ByteString]], indent: Int) {
    add(titles, indent: indent)
    add(titles.map { ByteString(repeating: "-", count: $0.count) }, indent: indent)
    for row in rows { add(row, indent: indent) }
  }

  var text: ByteString {
    var widths = lines.map { _ in [Int]() }
    for column in 0..<(lines.map(\.count).max() ?? 0) {
      var start = 0
      while start < lines.count {
        guard lines[start].count > column + 1 else {
          start += 1
          continue
        }
        let end = lines[start...].firstIndex { $0.count <= column + 1 } ?? lines.count
        let width = lines[start..<end].map { $0[column].count }.max() ?? 0
        for line in start..<end { widths[line].append(width + Self.gap) }
        start = end
      }
    }
    var text = ""
    for (cells, widths) in zip(lines, widths) {
      for (column, cell) in cells.enumerated() {
        text += cell
        if column < cells.count - 1 {
          text += ByteString(repeating: " ", count: widths[column] - cell.count)
        }
      }
      while text.last == " " { text.removeLast() }
      text += "\n"
    }
    return text
  }
}
