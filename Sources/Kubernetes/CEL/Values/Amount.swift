/// An amount as the Kubernetes API writes it: `500m`, `2Gi`, `1e3`.
///
/// Source: https://pkg.go.dev/k8s.io/apimachinery/pkg/api/resource#Quantity. What lies below a billionth is rounded up,
/// and more than 2⁶³ − 1 counts as that.
public struct Amount: Hashable, Sendable {
  /// In billionths.
  private let billionths: Int128
  private let isCapped: Bool

  private static let most = Int128(Int64.max) * 1_000_000_000
  private static let decimals = [
    "n": -9, "u": -6, "m": -3, "": 0, "k": 3, "M": 6, "G": 9, "T": 12, "P": 15, "E": 18,
  ]
  private static let binaries = ["Ki": 10, "Mi": 20, "Gi": 30, "Ti": 40, "Pi": 50, "Ei": 60]

  private init(capping billionths: Int128) {
    isCapped = billionths.magnitude > Self.most.magnitude
    self.billionths = min(max(billionths, -Self.most), Self.most)
  }

  /// Reads an amount; nil if the text is none.
  public init?(_ text: String) {
    var rest = Array(text.utf8)[...]
    let isNegative = rest.first == UInt8(ascii: "-")
    if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
    let whole = rest.prefix(while: isDigit)
    rest = rest.dropFirst(whole.count)
    var fraction: ArraySlice<UInt8> = []
    if rest.first == UInt8(ascii: ".") {
      fraction = rest.dropFirst().prefix(while: isDigit)
      rest = rest.dropFirst(1 + fraction.count)
    }
    guard whole.count + fraction.count > 0,
      let (exponent, power) = Self.scale(String(decoding: rest, as: UTF8.self))
    else { return nil }
    let magnitude = Self.scaled(
      whole + fraction, exponent: exponent - fraction.count + 9, power: power)
    self.init(capping: isNegative ? -magnitude : magnitude)
  }

  private static func scale(_ suffix: String) -> (exponent: Int, power: Int)? {
    if let exponent = decimals[suffix] { return (exponent, 0) }
    if let power = binaries[suffix] { return (0, power) }
    guard let mark = suffix.utf8.first, mark | 0x20 == UInt8(ascii: "e"),
      let exponent = Int16(suffix.dropFirst())
    else { return nil }
    return (Int(exponent), 0)
  }

  /// Digits × 10^exponent × 2^power, rounded up; one more than `most` for all that is larger.
  private static func scaled(_ digits: ArraySlice<UInt8>, exponent: Int, power: Int) -> Int128 {
    let digits = digits.drop { $0 == 0x30 }
    // So many digits leave room for the power: 10^20 × 2^60 has 127 bits.
    let kept = digits.prefix(power == 0 ? 38 : 20)
    var isRounded = digits.dropFirst(kept.count).contains { $0 != 0x30 }
    var exponent = exponent + digits.count - kept.count
    var number = kept.reduce(Int128(0)) { $0 * 10 + Int128($1 & 15) } << Int128(power)
    while exponent < 0, number > 0 {
      isRounded = isRounded || number % 10 != 0
      number /= 10
      exponent += 1
    }
    while exponent > 0, number > 0 {
      if number > most { return most + 1 }
      number *= 10
      exponent -= 1
    }
    return number + (isRounded ? 1 : 0)
  }

  /// Negative, zero or positive.
  func compare(to other: Amount) -> Int {
    billionths < other.billionths ? -1 : billionths > other.billionths ? 1 : 0
  }

  var sign: Int64 { Int64(billionths.signum()) }

  /// The number; nil if it has a fraction, or is too large.
  var whole: Int64? {
    isCapped || billionths % 1_000_000_000 != 0 ? nil : Int64(billionths / 1_000_000_000)
  }

  var approximate: Double { Double(billionths) / 1e9 }

  func adding(_ other: Amount) -> Amount { Amount(capping: billionths + other.billionths) }

  func adding(_ number: Int64) -> Amount {
    Amount(capping: billionths + Int128(number) * 1_000_000_000)
  }

  func subtracting(_ other: Amount) -> Amount { Amount(capping: billionths - other.billionths) }

  func subtracting(_ number: Int64) -> Amount {
    Amount(capping: billionths - Int128(number) * 1_000_000_000)
  }
}
