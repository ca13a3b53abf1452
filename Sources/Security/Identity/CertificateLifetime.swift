public import KeelsonPrimitives

/// The validity period of an X.509 certificate (RFC 5280, section 4.1.2.5). A connection can outlive the certificate
/// that it was opened with.
public struct CertificateLifetime: Hashable, Sendable {
  /// notBefore, in Unix time.
  public let begin: Int64
  /// notAfter, in Unix time, inclusive.
  public let end: Int64

  private static let sequence: UInt8 = 0x30
  private static let explicitVersion: UInt8 = 0xA0
  /// The DER tag of UTCTime: `YYMMDDhhmmssZ`, for the years from 1950 to 2049.
  private static let shortTime: UInt8 = 0x17
  /// The DER tag of GeneralizedTime: `YYYYMMDDhhmmssZ`.
  private static let longTime: UInt8 = 0x18

  /// Reads a certificate in DER; nil if that fails.
  ///
  /// Cost: one pass over the preceding fields, without allocations.
  public init?(_ certificate: Bytes) {
    var outer = DERReader(certificate)
    guard var contents = outer.enter(Self.sequence), var fields = contents.enter(Self.sequence)
    else { return nil }
    if fields.nextTag == Self.explicitVersion { guard fields.skip() else { return nil } }
    // Skip the serial number, the signature algorithm and the issuer.
    for _ in 0..<3 { guard fields.skip() else { return nil } }
    guard var times = fields.enter(Self.sequence),
      let begin = Self.time(&times, in: certificate), let end = Self.time(&times, in: certificate)
    else { return nil }
    (self.begin, self.end) = (begin, end)
  }

  private static func time(_ times: inout DERReader, in certificate: Bytes) -> Int64? {
    if let offset = times.read(shortTime) { return seconds(certificate[offset], yearDigits: 2) }
    return times.read(longTime).flatMap { seconds(certificate[$0], yearDigits: 4) }
  }

  private static func seconds(_ text: ArraySlice<UInt8>, yearDigits: Int) -> Int64? {
    guard text.count == yearDigits + 11, text.last == UInt8(ascii: "Z"),
      text.dropLast().allSatisfy(isDigit)
    else { return nil }
    func number(_ offset: Int, _ count: Int) -> Int {
      text.dropFirst(offset).prefix(count).reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
    }
    var year = number(0, yearDigits)
    if yearDigits == 2 { year += year < 50 ? 2_000 : 1_900 }
    func part(_ offset: Int) -> Int { number(yearDigits + 2 * offset, 2) }
    return CivilTime.seconds(
      year: year, month: part(0), day: part(1), hour: part(2), minute: part(3), second: part(4))
  }
}
