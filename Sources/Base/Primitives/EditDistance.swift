/// The edit distance between words, for suggesting corrections of typos.
public enum EditDistance {
  /// The number of bytes compared per word. It bounds the cost for untrusted input, and real typos are shorter.
  private static let bytesMax = 64

  /// Returns the optimal string alignment distance: the fewest insertions, deletions, substitutions and adjacent
  /// transpositions of bytes, editing no position twice.
  ///
  /// Only the first 64 bytes of each word are compared. Cost: the product of both lengths.
  public static func between(_ left: String, _ right: String) -> Int {
    let left = Array(left.utf8.prefix(bytesMax))
    let right = Array(right.utf8.prefix(bytesMax))
    var before: [Int] = []
    var above = Array(0...right.count)
    for (index, byte) in left.enumerated() {
      var row = [index + 1]
      for column in right.indices {
        var least = above[column] + (byte == right[column] ? 0 : 1)
        least = min(least, above[column + 1] + 1, row[column] + 1)
        if index > 0, column > 0, byte == right[column - 1], left[index - 1] == right[column] {
          least = min(least, before[column - 1] + 1)
        }
        row.append(least)
      }
      before = above
      above = row
    }
    return above[right.count]
  }
}
