public import KeelsonPrimitives

/// Computes line-based diffs in the unified format.
public enum LineDiff {
  private static let contextLines = 3

  private enum Edit: Equatable {
    case keep, remove, insert
  }

  /// Returns the diff with its `---` and `+++` header, or an empty string if the inputs are equal.
  ///
  /// The diff is minimal unless the inputs differ over more than about 46,000 lines.
  public static func unified(
    _ old: ByteString, _ new: ByteString, oldName: ByteString, newName: ByteString
  ) -> ByteString {
    let lines = hunks(old, new)
    return lines.isEmpty ? "" : "--- \(oldName)\n+++ \(newName)\n" + lines
  }

  /// Returns the diff without its header.
  static func hunks(_ old: ByteString, _ new: ByteString) -> ByteString {
    let left = split(old)
    let right = split(new)
    let edits = edits(left, right)
    var text = ""
    var index = 0
    var leftLine = 0
    var rightLine = 0
    while let first = edits[index...].firstIndex(where: { $0 != .keep }) {
      let start = max(index, first - contextLines)
      leftLine += start - index
      rightLine += start - index
      let end = hunkEnd(edits, from: first)
      let hunk = edits[start..<end]
      let removed = hunk.count { $0 != .insert }
      let inserted = hunk.count { $0 != .remove }
      text +=
        "@@ -\(span(leftLine, removed)) +\(span(rightLine, inserted)) @@\n"
      for edit in hunk {
        switch edit {
        case .keep: text += " \(left[leftLine])\n"
        case .remove: text += "-\(left[leftLine])\n"
        case .insert: text += "+\(right[rightLine])\n"
        }
        if edit != .insert { leftLine += 1 }
        if edit != .remove { rightLine += 1 }
      }
      index = end
    }
    return text
  }

  private static func split(_ text: ByteString) -> [ByteSubstring] {
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    if lines.last?.isEmpty == true { lines.removeLast() }
    return lines
  }

  /// Formats a hunk's `LINE,COUNT`. An empty range is numbered by the line before it.
  private static func span(_ line: Int, _ count: Int) -> ByteString {
    let start = count == 0 ? line : line + 1
    return count == 1 ? "\(start)" : "\(start),\(count)"
  }

  /// Returns the end of a hunk, which absorbs each following change whose context touches it.
  private static func hunkEnd(_ edits: [Edit], from first: Int) -> Int {
    var last = first
    while let next = edits[(last + 1)...].firstIndex(where: { $0 != .keep }),
      next - last <= 2 * contextLines + 1
    { last = next }
    return min(edits.count, last + 1 + contextLines)
  }

  private static func edits(_ left: [ByteSubstring], _ right: [ByteSubstring]) -> [Edit] {
    let head = zip(left, right).prefix(while: ==).count
    let tail = zip(left[head...].reversed(), right[head...].reversed()).prefix(while: ==).count
    let old = Array(left[head..<left.count - tail])
    let new = Array(right[head..<right.count - tail])

    var edits = Array(repeating: Edit.keep, count: head)
    var next = (left: 0, right: 0)
    for match in CommonSubsequence.matches(old, new) {
      edits += repeatElement(.remove, count: match.left - next.left)
      edits += repeatElement(.insert, count: match.right - next.right)
      edits.append(.keep)
      next = (match.left + 1, match.right + 1)
    }
    edits += repeatElement(.remove, count: old.count - next.left)
    edits += repeatElement(.insert, count: new.count - next.right)
    return edits + repeatElement(.keep, count: tail)
  }
}
