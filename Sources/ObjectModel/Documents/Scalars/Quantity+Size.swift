package import KeelsonPrimitives

extension Quantity {
  /// Parses a size in one of Keelson's own flags: `1048576`, `500Mi`, `2G`, and also `2GiB` or `20 kB`, as sizes are printed.
  ///
  /// Returns nil unless it is a whole number of bytes that fits into 64 bits.
  package static func bytes(parsing text: ByteString) -> Int64? {
    var words: [Substring] = String(text).split(separator: " ", omittingEmptySubsequences: false)
    if words.count == 2, words[1].first?.isLetter == true {
      words = [words[0] + words[1]]
    }
    guard words.count == 1 else { return nil }

    let number = words[0].last == "B" ? words[0].dropLast() : words[0]
    // In a quantity, `m` is a thousandth. A user who writes 2000m does not mean two bytes.
    guard !["m", "u", "n"].contains(number.last), let size = Quantity(ByteString(String(number))),
      size == size.roundedUp
    else { return nil }
    return Int64(exactly: size.billionths / 1_000_000_000)
  }
}
