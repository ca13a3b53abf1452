/// Finds a longest common subsequence, in linear space and at a cost that does not grow with the
/// number of differences.
///
/// It divides the problem as in Hirschberg, "A linear space algorithm for computing maximal common
/// subsequences" (1975), and computes 64 cells at a time as in Crochemore et al., "A fast and
/// practical bit-vector algorithm for the longest common subsequence problem" (2001).
struct CommonSubsequence {
  typealias Match = (left: Int, right: Int)
  private typealias Symbols = ArraySlice<Int>

  /// A larger problem is divided at an estimated point, which keeps the cost nearly linear.
  /// Very long inputs have many such parts, so theirs are smaller.
  private var cellsMax: Int { masks.count > 100_000 ? 1 << 24 : 1 << 31 }

  /// For each symbol, its positions among the 64 columns that are being computed.
  private var masks: [UInt64]
  private var found: [Match] = []

  /// Returns the indices of the common elements, in ascending order.
  static func matches<Element: Hashable>(_ left: [Element], _ right: [Element]) -> [Match] {
    if left.isEmpty || right.isEmpty { return [] }
    let symbols = Dictionary(zip(left, left.indices)) { first, _ in first }
    let old = left.compactMap { symbols[$0] }
    let new = right.map { symbols[$0] }

    // An element that only one side has cannot match.
    let shared = new.compactMap(\.self)
    let isShared = Set(shared)
    let rows = old.indices.filter { isShared.contains(old[$0]) }
    let columns = new.indices.filter { new[$0] != nil }

    var search = CommonSubsequence(masks: Array(repeating: 0, count: left.count))
    search.match(rows.map { old[$0] }[...], shared[...])
    return search.found.map { (rows[$0.left], columns[$0.right]) }
  }

  private mutating func match(_ left: Symbols, _ right: Symbols) {
    let head = zip(left, right).prefix(while: ==).count
    let tail = zip(left.dropFirst(head).reversed(), right.dropFirst(head).reversed()).prefix(
      while: ==
    ).count
    let rows = left.dropFirst(head).dropLast(tail)
    let columns = right.dropFirst(head).dropLast(tail)

    found += (0..<head).map { (left.startIndex + $0, right.startIndex + $0) }
    if rows.count == 1, let column = columns.firstIndex(of: rows[rows.startIndex]) {
      found.append((rows.startIndex, column))
    } else if rows.count > 1, !columns.isEmpty {
      let isLarge = rows.count * columns.count > cellsMax
      let point = isLarge ? Self.estimatedSplit(rows, columns) : split(rows, columns)
      match(rows[..<point.left], columns[..<point.right])
      match(rows[point.left...], columns[point.right...])
    }
    found += (0..<tail).map { (left.endIndex - tail + $0, right.endIndex - tail + $0) }
  }

  /// Returns a point in the middle row through which a longest subsequence passes.
  private mutating func split(_ rows: Symbols, _ columns: Symbols) -> Match {
    let middle = rows.startIndex + rows.count / 2
    let before = lengths(Array(rows[..<middle]), Array(columns))
    let after = lengths(rows[middle...].reversed(), columns.reversed())
    let totals = zip(before, after.reversed()).map(+)
    let best = totals.indices.max { totals[$0] < totals[$1] } ?? 0
    return (middle, columns.startIndex + best)
  }

  /// Returns the length of the longest common subsequence of `rows` and each prefix of `columns`.
  private mutating func lengths(_ rows: [Int], _ columns: [Int]) -> [Int] {
    var lengths = [0]
    var carries = [UInt64](repeating: 0, count: rows.count)
    for start in stride(from: 0, to: columns.count, by: UInt64.bitWidth) {
      let block = columns[start...].prefix(UInt64.bitWidth)
      for (bit, symbol) in block.enumerated() {
        masks[symbol] |= 1 << UInt64(bit)
      }

      // A zero marks a column at which the length grows.
      var steps = UInt64.max
      var row = 0
      while row < rows.count {
        let matched = steps & masks[rows[row]]
        let sum = steps.addingReportingOverflow(matched)
        let total = sum.partialValue.addingReportingOverflow(carries[row])
        carries[row] = sum.overflow != total.overflow ? 1 : 0
        steps = total.partialValue | (steps ^ matched)
        row += 1
      }

      for (bit, symbol) in block.enumerated() {
        masks[symbol] = 0
        lengths.append(lengths[start + bit] + Int(~steps >> UInt64(bit) & 1))
      }
    }
    return lengths
  }

  /// Returns a central element that occurs once on each side, or else the middle of both.
  private static func estimatedSplit(_ rows: Symbols, _ columns: Symbols) -> Match {
    func uniquePositions(_ symbols: Symbols) -> [Int: Int] {
      Dictionary(zip(symbols, symbols.indices.map(Optional.some))) { _, _ in nil }.compactMapValues(
        \.self)
    }
    let inRows = uniquePositions(rows)
    let inColumns = uniquePositions(columns)
    let central = rows.dropFirst(rows.count / 4 + 1).dropLast(rows.count / 4)
    let anchors = central.compactMap { symbol -> Match? in
      guard let row = inRows[symbol], let column = inColumns[symbol] else { return nil }
      return (row, column)
    }
    if anchors.isEmpty {
      return (rows.startIndex + rows.count / 2, columns.startIndex + columns.count / 2)
    }
    // The median is unlikely to be an element that has moved.
    return anchors.sorted { $0.right < $1.right }[anchors.count / 2]
  }
}
