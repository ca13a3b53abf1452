public import KeelsonPrimitives

/// Computes line-based diffs in the unified format.
public enum LineDiff {
  private static let contextLines = 3
  /// The maximum number of edits to search for. Beyond it, the differing block is replaced as a whole.
  private static let editsMax = 500

  private enum Edit: Equatable {
    case keep, remove, insert
  }

  /// Returns the diff with its `---` and `+++` header, or an empty string if the inputs are equal.
  ///
  /// Cost: O(lines × edits), with at most `editsMax` edits.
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
    var (leftLine, rightLine) = (0, 0)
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
    let middle = shortest(
      left[head..<left.count - tail], right[head..<right.count - tail])
    return Array(repeating: .keep, count: head) + middle + Array(repeating: .keep, count: tail)
  }

  /// Returns the shortest edit script (Myers, "An O(ND) difference algorithm", 1986).
  private static func shortest(
    _ left: ArraySlice<ByteSubstring>, _ right: ArraySlice<ByteSubstring>
  )
    -> [Edit]
  {
    let blocks =
      Array(repeating: Edit.remove, count: left.count)
      + Array(repeating: Edit.insert, count: right.count)
    if left.isEmpty || right.isEmpty { return blocks }
    // The furthest column reached on each diagonal. `history` keeps a copy for each edit count.
    var furthest = [1: 0]
    var history: [[Int: Int]] = []
    for edits in 0...min(left.count + right.count, editsMax) {
      history.append(furthest)
      for diagonal in stride(from: -edits, through: edits, by: 2) {
        let isDown = isInsertion(diagonal, after: edits, furthest)
        var column =
          isDown ? furthest[diagonal + 1, default: 0] : furthest[diagonal - 1, default: 0] + 1
        var row = column - diagonal
        while column < left.count, row < right.count,
          left[left.startIndex + column].utf8.elementsEqual(right[right.startIndex + row].utf8)
        {
          column += 1
          row += 1
        }
        furthest[diagonal] = column
        if column >= left.count, row >= right.count {
          return trace(history, left.count, right.count)
        }
      }
    }
    return blocks
  }

  /// Whether the best path reaches a diagonal by an insertion, and not by a removal.
  private static func isInsertion(_ diagonal: Int, after edits: Int, _ ends: [Int: Int]) -> Bool {
    abs(diagonal) == edits ? diagonal <= 0 : ends[diagonal - 1] ?? 0 < ends[diagonal + 1] ?? 0
  }

  /// Backtracks through the search history to recover the edits.
  private static func trace(_ history: [[Int: Int]], _ columns: Int, _ rows: Int) -> [Edit] {
    var reversed: [Edit] = []
    var (column, row) = (columns, rows)
    for (edits, furthest) in history.enumerated().reversed() {
      let diagonal = column - row
      let isDown = isInsertion(diagonal, after: edits, furthest)
      let before = isDown ? diagonal + 1 : diagonal - 1
      let beforeColumn = furthest[before, default: 0]
      let beforeRow = beforeColumn - before
      while column > beforeColumn, row > beforeRow {
        reversed.append(.keep)
        column -= 1
        row -= 1
      }
      if edits > 0 { reversed.append(isDown ? .insert : .remove) }
      (column, row) = (beforeColumn, beforeRow)
    }
    return reversed.reversed()
  }
}
