public import KeelsonPrimitives

/// An upper bound of a cost or a size. Its arithmetic saturates at `unbounded`.
public struct Estimate: Comparable, Hashable, Sendable, ExpressibleByIntegerLiteral {
  public let value: UInt64

  static let unbounded = Estimate(UInt64.max)

  /// Negative numbers count as zero.
  public init(_ number: some BinaryInteger) { value = UInt64(clamping: number) }

  public init(integerLiteral value: UInt64) { self.value = value }

  public static func < (left: Estimate, right: Estimate) -> Bool { left.value < right.value }

  public static func + (left: Estimate, right: Estimate) -> Estimate {
    let (sum, overflows) = left.value.addingReportingOverflow(right.value)
    return overflows ? .unbounded : Estimate(sum)
  }

  public static func += (left: inout Estimate, right: Estimate) { left = left + right }

  public static func * (left: Estimate, right: Estimate) -> Estimate {
    let (product, overflows) = left.value.multipliedReportingOverflow(by: right.value)
    return overflows ? .unbounded : Estimate(product)
  }

  /// Multiplies in floating point and rounds up, which reproduces kube-apiserver's rounding errors.
  func scaled(by factor: Double) -> Estimate {
    UInt64(exactly: (Double(value) * factor).rounded(.up)).map { Estimate($0) } ?? .unbounded
  }

  /// Formats the ratio to a limit as kube-apiserver does, with more digits if it is close to 1.
  public func factor(over limit: Estimate) -> ByteString {
    let factor = Double(value) / Double(limit.value)
    if !(factor <= 100) { return "more than 100x" }
    return Decimal(exact: factor).fixed(places: factor < 1.5 ? 6 : 1) + "x"
  }

  /// The cost of reading a string of this size once.
  var traversal: Estimate { scaled(by: 0.1) }
}
