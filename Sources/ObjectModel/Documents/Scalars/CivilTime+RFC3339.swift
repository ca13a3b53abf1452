internal import KeelsonPrimitives

extension CivilTime {
  /// Writes `2006-01-02T15:04:05Z` (20 bytes), or `2006-01-02T15:04:05.000000Z` (27 bytes), and returns the length.
  /// Only the years 0 to 9999 are written correctly.
  @inline(__always)
  func write(microseconds: Int?, to output: UnsafeMutablePointer<UInt8>) -> Int {
    func write(_ number: Int, at index: Int, _ next: Unicode.Scalar) {
      let number = UInt8(truncatingIfNeeded: number)
      unsafe output[index] = number / 10 + 0x30
      unsafe output[index + 1] = number % 10 + 0x30
      unsafe output[index + 2] = UInt8(ascii: next)
    }
    write(year / 100, at: 0, "0")
    write(year % 100, at: 2, "-")
    write(month, at: 5, "-")
    write(day, at: 8, "T")
    write(hour, at: 11, ":")
    write(minute, at: 14, ":")
    write(second, at: 17, microseconds == nil ? "Z" : ".")
    guard let microseconds else { return 20 }
    write(microseconds / 10_000, at: 20, "0")
    write(microseconds / 100 % 100, at: 22, "0")
    write(microseconds % 100, at: 24, "Z")
    return 27
  }
}
