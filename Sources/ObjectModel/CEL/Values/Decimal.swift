internal import KeelsonPrimitives

/// The decimal digits of a double: 0.d₁d₂d₃… × 10^`point`.
struct Decimal {
  private(set) var digits: [UInt8] = []
  private(set) var point = 0
  let isNegative: Bool

  /// Converts a double using the fewest digits that round-trip.
  init(shortest number: Double) {
    isNegative = number.sign == .minus
    var exponent = 0
    var hasPoint = false
    let text = Array("\(number.magnitude)".utf8)
    let mark = text.firstIndex(of: UInt8(ascii: "e")) ?? text.count
    for byte in text[..<mark] {
      if isDigit(byte) {
        digits.append(byte - 0x30)
        if !hasPoint { point += 1 }
      } else {
        hasPoint = true
      }
    }
    if mark < text.count {
      exponent = Int(ByteString(decoding: text[(mark + 1)...])) ?? 0
    }
    point += exponent
    trim()
  }

  /// Converts a double using all digits of its exact value.
  init(exact number: Double) {
    isNegative = number.sign == .minus
    let exponent = number.isNormal ? Int(number.exponent) - 52 : -1074
    let significand = number.significandBitPattern | (number.isNormal ? 1 << 52 : 0)
    // Base 10⁹ digits, least significant first.
    var groups: [UInt64] = [
      significand % 1_000_000_000, significand / 1_000_000_000,
    ]
    func multiply(by factor: UInt64) {
      var carry: UInt64 = 0
      for index in groups.indices {
        let product = groups[index] * factor + carry
        groups[index] = product % 1_000_000_000
        carry = product / 1_000_000_000
      }
      if carry > 0 { groups.append(carry) }
    }
    // Multiply by 2¹² or 5¹² at a time. 5¹² is the largest power of 5 below 10⁹.
    for _ in 0..<abs(exponent) / 12 { multiply(by: exponent > 0 ? 4_096 : 244_140_625) }
    for _ in 0..<abs(exponent) % 12 { multiply(by: exponent > 0 ? 2 : 5) }
    for group in groups.reversed() {
      let text = ByteString(group)
      digits += Array(repeating: 0, count: 9 - text.utf8.count) + text.utf8.map { $0 - 0x30 }
    }
    point = digits.count + min(0, exponent)
    trim()
  }

  private mutating func trim() {
    let zeros = digits.prefix { $0 == 0 }.count
    digits.removeFirst(zeros)
    point -= zeros
    while digits.last == 0 { digits.removeLast() }
    if digits.isEmpty { point = 1 }
  }

  /// Rounds to `count` digits, with ties to even.
  private mutating func round(to count: Int) {
    guard count < digits.count else { return }
    if count < 0 {
      digits = []
      point = 1
      return
    }
    let next = digits[count]
    let isTie = next == 5 && count + 1 == digits.count
    let isOdd = count > 0 && digits[count - 1] % 2 == 1
    digits.removeLast(digits.count - count)
    if next > 5 || (next == 5 && (!isTie || isOdd)) {
      var index = count - 1
      while index >= 0, digits[index] == 9 {
        digits[index] = 0
        index -= 1
      }
      if index >= 0 {
        digits[index] += 1
      } else {
        digits.insert(1, at: 0)
        point += 1
      }
    }
    trim()
  }

  private func digit(_ index: Int) -> Unicode.Scalar {
    digits.indices.contains(index) ? Unicode.Scalar(digits[index] + 0x30) : "0"
  }

  /// Formats without an exponent: `-12.50`. `places` is the number of fractional digits, or nil for all of them.
  func fixed(places: Int? = nil) -> ByteString {
    var rounded = self
    if let places { rounded.round(to: point + places) }
    var text = isNegative ? "-" : ""
    if rounded.point <= 0 || rounded.digits.isEmpty { text += "0" }
    for index in 0..<max(0, rounded.digits.isEmpty ? 0 : rounded.point) {
      text.append(rounded.digit(index))
    }
    let count = places ?? max(0, rounded.digits.count - rounded.point)
    if count > 0 {
      text += "."
      for position in 0..<count {
        text.append(rounded.digits.isEmpty ? "0" : rounded.digit(rounded.point + position))
      }
    }
    return text
  }

  /// Formats with an exponent of at least two digits: `1.25e+03`.
  func scientific(places: Int? = nil) -> ByteString {
    var rounded = self
    if let places { rounded.round(to: places + 1) }
    var text = isNegative ? "-" : ""
    text.append(rounded.digit(0))
    let count = places ?? max(0, rounded.digits.count - 1)
    if count > 0 {
      text += "."
      for position in 1...count { text.append(rounded.digit(position)) }
    }
    let exponent = rounded.digits.isEmpty ? 0 : rounded.point - 1
    return text + (exponent < 0 ? "e-" : "e+") + (abs(exponent) < 10 ? "0" : "")
      + "\(abs(exponent))"
  }
}
