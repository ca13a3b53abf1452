import KeelsonIdentity
import KeelsonPrimitives
import Testing

@Suite("the lifetime of a certificate")
struct CertificateLifetimeTests {
  @Test("is read in both of its encodings")
  func reading() {
    // 2036-11-19 21:18:54, and 2126-10-30 00:28:21.
    let ann = CertificateLifetime(TestKeys.certificateOfAnn)
    #expect(ann?.end == 2_110_742_334 && ann.map { $0.begin < $0.end } == true)
    #expect(CertificateLifetime(CertificateNamesTests.certificate)?.end == 4_948_993_701)
  }

  @Test("is unknown for a truncated certificate, and corruption causes no crash")
  func damage() {
    let certificate = TestKeys.certificateOfAnn
    #expect(CertificateLifetime(Bytes(certificate.prefix(100))) == nil)
    for place in certificate.indices {
      var damaged = certificate
      damaged[place] ^= 0xFF
      _ = CertificateLifetime(damaged)
    }
  }
}
