import Glibc
import KeelsonCertificates
import Testing

@Suite("libcrypto in a program that exits")
struct ProcessExitTests {
  @Test("stays usable to the end, since event loops outlive the exit handlers")
  func afterExitHandlers() async {
    await #expect(processExitsWith: .success) {
      // Handlers run in reverse order, so this one follows any that libcrypto registers.
      atexit { _exit(Self.canIssueCertificate() ? 0 : 1) }
      guard Self.canIssueCertificate() else { _exit(2) }
      exit(3)
    }
  }

  private static func canIssueCertificate() -> Bool {
    (try? CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)) != nil
  }
}
