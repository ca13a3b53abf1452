package import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

/// The result of a review, for people and for programs.
package struct ReviewReport: Sendable {
  package var items: [Value]
  package var text: ByteString
  /// The sources of access that the review could not see.
  package var unseen: [ByteString] = []
  /// Whether roles or bindings could not be read, so that items may be missing.
  var isIncomplete = false
  package var notes: [ByteString] = []
  /// Further fields of the JSON form.
  var details = Value.emptyObject

  init(_ items: [Value], text: ByteString) { (self.items, self.text) = (items, text) }

  /// Creates a table with a column for each of the items' `fields`.
  package init(_ items: [Value], fields: [ByteString]) {
    let rows = items.map { item in
      fields.map { item[$0]?.string ?? item.list($0).compactMap(\.string).joined(separator: ",") }
    }
    self.init(items, text: Self.table(fields, rows))
  }

  static func table(_ titles: [ByteString], _ rows: [[ByteString]]) -> ByteString {
    if rows.isEmpty { return "" }
    var table = TableText(titles.map { $0.uppercased() })
    return table.lines(
      rows.map { $0.map { $0.isEmpty ? "-" : TerminalText.printable($0) } }, withTitles: true)
  }

  package var value: Value {
    details.with("items", .array(items)).with("unseen", Value(strings: unseen)).with(
      "notes", Value(strings: notes)
    ).with("incomplete", isIncomplete ? .bool(true) : .none)
  }
}

extension Value {
  init(strings: [ByteString]) { self = .array(strings.map(Value.string)) }
}
