internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A set of completion indexes of an Indexed Job, written as ascending intervals: `1,3-5`.
struct JobIndexes {
  let text: ByteString
  /// The intervals before the first malformed one.
  private(set) var ranges: [ClosedRange<Int64>] = []
  private(set) var errorMessage: ByteString?

  /// The number of indexes; 0 if the text is malformed.
  var count: Int64 {
    errorMessage == nil ? ranges.reduce(0) { $0 + ($1.upperBound - $1.lowerBound + 1) } : 0
  }

  init(_ text: ByteString, below completions: Int64) {
    self.text = text
    for interval in text.isEmpty ? [] : text.parts(separatedBy: ",") where errorMessage == nil {
      errorMessage = append(interval, below: completions)
    }
  }

  /// Returns the lowest index that is in both sets. Cost: O(intervals).
  func firstIndex(sharedWith other: JobIndexes) -> Int64? {
    var rest = other.ranges[...]
    for range in ranges {
      rest = rest.drop { $0.upperBound < range.lowerBound }
      if let next = rest.first, next.overlaps(range) {
        return max(next.lowerBound, range.lowerBound)
      }
    }
    return nil
  }

  /// Adds an interval, or returns why it is invalid.
  private mutating func append(_ interval: ByteString, below completions: Int64) -> ByteString? {
    let ends = interval.parts(separatedBy: "-")
    if ends.count > 2 {
      return
        "the fragment \(GoText.quoted(interval)) violates the requirement that an index interval "
        + "can have at most two parts separated by '-'"
    }
    var numbers: [Int64] = []
    for end in ends {
      guard let number = Int64(end) else {
        return "cannot convert string to integer for index: \(GoText.quoted(end))"
      }
      if number >= completions { return "too large index: \(GoText.quoted(end))" }
      if let previous = numbers.last ?? ranges.last?.upperBound, previous >= number {
        return "non-increasing order, previous: \(previous), current: \(number)"
      }
      numbers.append(number)
    }
    ranges.append(numbers[0]...numbers[numbers.count - 1])
    return nil
  }
}
