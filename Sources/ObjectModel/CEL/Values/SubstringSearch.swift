internal import KeelsonPrimitives

/// Substring search in linear time (Knuth, Morris and Pratt).
struct SubstringSearch {
  private let part: [Unicode.Scalar]
  /// The failure function: for each prefix, the length of its longest proper prefix that is also a suffix.
  private var shorter: [Int]

  /// Prepares a search in a text of `textLength` code points. A longer part cannot match, so only enough
  /// of it is kept to stay longer. Cost: O(textLength).
  init(_ part: ByteString, inTextOf textLength: Int) {
    self.part = Array(part.prefix(textLength + 1))
    shorter = Array(repeating: 0, count: self.part.count)
    var length = 0
    for index in self.part.indices.dropFirst() {
      while length > 0, self.part[index] != self.part[length] { length = shorter[length - 1] }
      if self.part[index] == self.part[length] { length += 1 }
      shorter[index] = length
    }
  }

  var count: Int { part.count }

  /// Returns the start indices of the matches in ascending order.
  func positions(
    in text: [Unicode.Scalar], from start: Int = 0, isOverlapping: Bool = false, limit: Int = .max
  ) -> [Int] {
    if part.isEmpty { return Array((start...text.count).prefix(max(0, limit))) }
    var positions: [Int] = []
    var length = 0
    for index in text.indices.dropFirst(start) where positions.count < limit {
      while length > 0, text[index] != part[length] { length = shorter[length - 1] }
      if text[index] == part[length] { length += 1 }
      if length == part.count {
        positions.append(index + 1 - length)
        length = isOverlapping ? shorter[length - 1] : 0
      }
    }
    return positions
  }
}
