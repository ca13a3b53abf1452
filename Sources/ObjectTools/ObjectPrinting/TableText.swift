public import KeelsonPrimitives

/// Lays out rows like kubectl: three spaces between columns, a minimum width of six, and no padding after the last
/// cell. Columns never shrink, so that rows printed later stay aligned.
public struct TableText {
  private static let gap = 3
  private static let widthMin = 6

  public let titles: [ByteString]
  private var widths: [Int]

  public init(_ titles: [ByteString]) {
    self.titles = titles
    widths = titles.map { _ in 0 }
  }

  public mutating func lines(_ rows: [[ByteString]], withTitles: Bool) -> ByteString {
    let all = (withTitles ? [titles] : []) + rows
    for row in all {
      for (column, cell) in row.dropLast().enumerated() where column < widths.count {
        widths[column] = max(
          widths[column], max(cell.count + Self.gap, Self.widthMin))
      }
    }
    var text = ""
    for row in all {
      for (column, cell) in row.enumerated() {
        text += cell
        if column < row.count - 1 {
          let missing = widths[column] - cell.count
          text += ByteString(repeating: " ", count: max(missing, 0))
        }
      }
      text += "\n"
    }
    return text
  }
}
