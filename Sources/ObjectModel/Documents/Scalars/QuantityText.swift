internal import KeelsonPrimitives

/// A parsed quantity string: a sign, digits with an optional decimal point, and a suffix or an exponent.
///
/// Source: https://pkg.go.dev/k8s.io/apimachinery/pkg/api/resource#Quantity.
struct QuantityText {
  /// All digits as one integer, ignoring the decimal point.
  private var number: Int128 = 0
  /// The number of digits after the decimal point.
  private var decimals = 0
  /// The suffix or exponent multiplies by 10^`exponent` × 2^`power`.
  private var exponent = 0
  private var power = 0
  private var isNegative = false
  private(set) var format = Quantity.Format.decimal

  /// Whether there are more digits than `number` can hold.
  private var isTooLong = false
  /// Whether the integer part is nonzero.
  private var isOneOrMore = false
  /// Whether the string has no sign, decimal point or leading zero.
  private var isPlain = false

  init?(_ text: ByteString) {
    guard text.withUTF8({ unsafe read($0) }) else { return nil }
  }

  // MARK: Parsing

  private mutating func read(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    guard let first = unsafe bytes.first else { return false }
    isNegative = first == UInt8(ascii: "-")
    let start = isNegative || first == UInt8(ascii: "+") ? 1 : 0
    var offset = unsafe takeDigits(bytes, from: start)
    var count = offset - start
    isOneOrMore = number != 0
    isPlain = start == 0 && first != UInt8(ascii: "0")
    if offset < bytes.count, unsafe bytes[offset] == UInt8(ascii: ".") {
      isPlain = false
      let end = unsafe takeDigits(bytes, from: offset + 1)
      decimals = end - offset - 1
      count += decimals
      offset = end
    }
    isTooLong = count > 38
    return unsafe count > 0 && readSuffix(bytes, from: offset)
  }

  /// Accumulates digits into `number`, and returns the offset after the last one.
  @inline(__always)
  private mutating func takeDigits(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Int {
    var offset = start
    var number = number
    while offset < bytes.count {
      let digit = unsafe bytes[offset] &- 0x30
      if digit > 9 { break }
      number = number &* 10 &+ Int128(digit)
      offset &+= 1
    }
    self.number = number
    return offset
  }

  private mutating func readSuffix(
    _ bytes: UnsafeBufferPointer<UInt8>, from start: Int
  ) -> Bool {
    let count = bytes.count - start
    if count == 0 { return true }
    let letter = unsafe bytes[start]
    if count == 1, let steps = Self.steps(letter, isBinary: false) {
      exponent = 3 * steps
      return true
    }
    if count == 2, unsafe bytes[start + 1] == UInt8(ascii: "i"),
      let steps = Self.steps(letter, isBinary: true)
    {
      format = .binary
      power = 10 * steps
      return true
    }
    guard letter | 0x20 == UInt8(ascii: "e"),
      let number = unsafe Int32(ByteString(decoding: bytes[(start + 1)...]))
    else { return false }
    format = .exponent
    exponent = Int(number)
    return true
  }

  // MARK: Suffixes

  /// The decimal SI suffixes, in steps of 1000.
  private static let suffixes = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"]

  /// Returns the power of 1000 that a suffix letter means, or of 1024 if `isBinary`. Returns nil for an unknown letter.
  @inline(__always)
  private static func steps(_ letter: UInt8, isBinary: Bool) -> Int? {
    switch letter {
    case UInt8(ascii: "n") where !isBinary: -3
    case UInt8(ascii: "u") where !isBinary: -2
    case UInt8(ascii: "m") where !isBinary: -1
    case isBinary ? UInt8(ascii: "K") : UInt8(ascii: "k"): 1
    case UInt8(ascii: "M"): 2
    case UInt8(ascii: "G"): 3
    case UInt8(ascii: "T"): 4
    case UInt8(ascii: "P"): 5
    case UInt8(ascii: "E"): 6
    default: nil
    }
  }

  /// Returns the suffix for a power of 1000, or of 1024 if `isBinary`.
  static func suffix(_ steps: Int, isBinary: Bool) -> ByteString {
    if !isBinary || steps == 0 { return suffixes[steps + 3] }
    return steps == 1 ? "Ki" : suffixes[steps + 3] + "i"
  }

  // MARK: Value

  /// The value in billionths, rounded away from zero; nil on overflow.
  var billionths: Int128? {
    if isTooLong { return nil }
    if number == 0 { return 0 }
    guard let amount = magnitude else { return nil }
    return isNegative ? -amount : amount
  }

  private var magnitude: Int128? {
    let zeros = exponent - decimals + 9
    // Fast path for values that cannot overflow.
    if number <= Int128(Int64.max &>> Int64(power)), (0...18).contains(zeros) {
      return Int128(Int64(truncatingIfNeeded: number) &<< Int64(power)) * Self.ten(to: zeros)
    }
    var (amount, overflows) = number.multipliedReportingOverflow(by: 1 << Int128(power))
    if zeros < 0 {
      if overflows { return nil }
      // With at most 38 digits, the value is below one billionth and rounds up to it.
      guard zeros >= -38 else { return 1 }
      let (quotient, rest) = amount.quotientAndRemainder(dividingBy: Self.ten(to: -zeros))
      amount = rest == 0 ? quotient : quotient + 1
    } else if !overflows {
      guard zeros <= 38 else { return nil }
      (amount, overflows) = amount.multipliedReportingOverflow(by: Self.ten(to: zeros))
    }
    if power > 0 { return overflows ? Quantity.billionthsMax : min(amount, Quantity.billionthsMax) }
    return overflows ? nil : amount
  }

  /// Returns the value in billionths, rounded away from zero, for any number of digits. The result is inexact only if its
  /// magnitude exceeds `Quantity.billionthsMax`. Returns nil if the exponent does not fit in 16 bits.
  /// - Parameter text: the string that was parsed.
  func saturatedBillionths(of text: ByteString) -> Int128? {
    guard Int16(exactly: exponent) != nil else { return nil }
    // Signs and the decimal point precede the digits in ASCII, and suffixes follow them.
    let digits = text.utf8.prefix { $0 <= 0x39 }.filter { $0 >= 0x30 }.drop { $0 == 0x30 }
    // 20 digits leave room for a binary suffix: 10^20 × 2^60 has 127 bits.
    let leading = digits.prefix(power == 0 ? 38 : 20)
    var isInexact = digits.dropFirst(leading.count).contains { $0 != 0x30 }
    var zeros = exponent - decimals + 9 + digits.count - leading.count
    var result = leading.reduce(Int128(0)) { $0 * 10 + Int128($1 & 15) } << Int128(power)
    while zeros < 0, result > 0 {
      isInexact = isInexact || result % 10 != 0
      result /= 10
      zeros += 1
    }
    while zeros > 0, result > 0, result <= Quantity.billionthsMax {
      result *= 10
      zeros -= 1
    }
    if isInexact { result += 1 }
    return isNegative ? -result : result
  }

  /// Returns 10^`power`, where `power` is at most 38.
  private static func ten(to power: Int) -> Int128 {
    var number: Int64 = 1
    for _ in 0..<min(power, 18) { number &*= 10 }
    return power <= 18 ? Int128(number) : Int128(number) * ten(to: power - 18)
  }

  /// See `Quantity.scale(of:)`.
  var scale: Int? {
    guard !isTooLong, decimals < 18 else { return nil }
    if power > 0 {
      let digitsMax = 14 - 3 * power / 10
      return decimals == 0 && digitsMax > 0 && number < Self.ten(to: digitsMax) ? 0 : nil
    }
    return number < Self.ten(to: 18) && exponent - decimals >= -9 ? exponent - decimals : nil
  }

  /// Whether kube-apiserver serializes the original string unchanged. It does so for canonical strings, and for some
  /// others such as `+5` and `1.250`.
  var isPreserved: Bool {
    guard isOneOrMore, !isTooLong, number < 1_000_000_000_000_000_000 else { return false }
    let digits = Int64(truncatingIfNeeded: number)
    if power == 0 {
      return digits % 1000 != 0 && (exponent - decimals) % 3 == 0 && exponent - decimals >= -9
    }
    if isPlain { return digits % 1024 != 0 && digits <= Int64.max >> Int64(power) }
    return decimals == 0 && digits % 8 != 0 && power < 50
      && number < Self.ten(to: 14 - 3 * power / 10)
  }
}
