internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// kubectl's `custom-columns` output format, such as `NAME:.metadata.name,IMAGE:.spec.containers[*].image`.
public struct CustomColumns: Hashable, Sendable {
  struct Column: Hashable, Sendable {
    var title: ByteString
    var path: JSONPath
  }

  let columns: [Column]

  /// Parses comma-separated `HEADER:PATH` pairs.
  public init(_ text: ByteString) throws(SelectionError) {
    guard !text.isEmpty else {
      throw SelectionError("custom-columns format specified but no custom columns given")
    }
    columns = try text.parts(separatedBy: ",").map { part throws(SelectionError) in
      let pair = part.parts(separatedBy: ":", maxSplits: 1)
      guard pair.count == 2 else {
        throw SelectionError(
          "unexpected custom-columns spec: \(part), expected <header>:<json-path-expr>")
      }
      return Column(title: pair[0], path: try JSONPath(relaxed: pair[1]))
    }
  }

  /// Parses a template with one line of column headers and one line of paths, separated by whitespace.
  public init(template: ByteString) throws(SelectionError) {
    let lines = template.split(separator: "\n").map { line in
      line.split { $0 == " " || $0 == "\t" || $0 == "\r" }.map(ByteString.init)
    }.filter { !$0.isEmpty }
    guard lines.count == 2 else {
      throw SelectionError(
        "the file of custom columns needs a line of titles and a line of paths; it has \(lines.count)"
      )
    }
    guard lines[0].count == lines[1].count else {
      throw SelectionError(
        "number of headers (\(lines[0].count)) and field specifications (\(lines[1].count)) don't "
          + "match")
    }
    columns = try zip(lines[0], lines[1]).map { pair throws(SelectionError) in
      Column(title: pair.0, path: try JSONPath(relaxed: pair.1))
    }
  }

  public var titles: [ByteString] { columns.map(\.title) }

  /// Returns an object's row, with `<none>` for missing values.
  public func cells(of object: Value) throws(SelectionError) -> [ByteString] {
    try columns.map { column throws(SelectionError) in
      let found = try column.path.find(object)
      if found.first?.isEmpty ?? true { return "<none>" }
      return found.joined().map(GoText.text).joined(separator: ",")
    }
  }
}
