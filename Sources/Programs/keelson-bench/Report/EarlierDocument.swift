/// The report of an earlier run, whose sections a new run replaces individually.
struct EarlierDocument {
  /// Returns the title of the placeholder section for a workload that could not be measured.
  static func missing(_ workload: String) -> String { "Not measured: \(workload)" }

  private static let heading = "\n## "

  private let preamble: String
  private var parts: [(title: String, text: String)]

  init(_ text: String) {
    let pieces = text.split(separator: Self.heading, omittingEmptySubsequences: false)
    preamble = pieces.first.map { String($0) } ?? ""
    parts = pieces.dropFirst().map { piece in
      let end = piece.firstIndex(of: "\n") ?? piece.endIndex
      return (String(piece[..<end]), String(piece[end...]))
    }
  }

  var markdown: String {
    preamble + parts.map { Self.heading + $0.title + $0.text }.joined()
  }

  /// Returns the rows of a section's table.
  func rows(of title: String) -> [[String]] {
    let text = parts.first { $0.title == title }?.text ?? ""
    return text.split(separator: "\n").filter { $0.hasPrefix("| ") }.dropFirst(2).map { line in
      line.dropFirst(2).dropLast(2).split(separator: " | ", omittingEmptySubsequences: false)
        .map { String($0) }
    }
  }

  /// Replaces the section with this title, or the workload's placeholder. If neither exists, inserts a new section.
  /// - Parameter text: the content, starting with the newline after the title.
  /// - Parameter place: the index after which to insert. It is set to the index of the written section.
  mutating func put(_ title: String, _ text: String, of workload: String, behind place: inout Int?)
  {
    let missing = Self.missing(workload)
    if let old = parts.firstIndex(where: { $0.title == title || $0.title == missing }) {
      parts[old] = (title, text)
      place = old
    } else {
      let next = place.map { $0 + 1 } ?? parts.count
      parts.insert((title, text), at: next)
      place = next
    }
  }
}
