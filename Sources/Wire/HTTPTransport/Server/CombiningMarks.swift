/// Keeps long runs of combining marks in request heads away from `String`, which sorts each run in
/// quadratic time whenever it compares or hashes. No real text has more than 30 (UAX #15, section 13).
enum CombiningMarks {
  /// Returns whether a text has too long a run, as it is or after percent-decoding.
  static func exceedLimit(in text: some Collection<UInt8>) -> Bool {
    // A mark takes at least two bytes.
    guard text.count > 2 * TransportLimits.combiningMarks,
      text.contains(where: { $0 >= 0x80 || $0 == UInt8(ascii: "%") })
    else { return false }

    var run = 0
    for scalar in PercentEncoding.decode(String(decoding: text, as: UTF8.self)).unicodeScalars {
      run = isMark(scalar) ? run + 1 : 0
      if run > TransportLimits.combiningMarks { return true }
    }
    return false
  }

  /// Some marks have no combining class, but decompose into marks that have one.
  private static func isMark(_ scalar: Unicode.Scalar) -> Bool {
    if scalar.isASCII { return false }
    return scalar.properties.isGraphemeExtend
      || scalar.properties.canonicalCombiningClass != .notReordered
  }
}
