import KeelsonAuthentication
import KeelsonAuthorization
import KeelsonCertificates
import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonProxy

@Suite("A member's certificates for kubelets and extensions")
struct ProxyCredentialsTests {
  private func makeCA() throws -> CertifiedKey {
    try CertificateIssuer.makeCA(commonName: "cluster", validSeconds: StoredCA.validSeconds)
  }

  @Test("all members derive the same front-proxy CA, which the cluster's CA has not signed")
  func derivation() throws {
    let parent = try makeCA()
    let derived = try FrontProxy.authority(from: parent)
    #expect(try FrontProxy.authority(from: parent) == derived)
    #expect(try FrontProxy.authority(from: makeCA()).privateKey != derived.privateKey)
    #expect(!CertificateIssuer.hasSigned(parent.certificate, derived.certificate))
  }

  @Test("they are renewed before they expire, and when the CA changes")
  func renewal() throws {
    let issued = Mutex<[[UInt8]]>([])
    let credentials = ProxyCredentials(ProxyOptions()) { certificate in
      issued.withLock { $0.append(certificate) }
      return true
    }
    let (old, new) = (try makeCA(), try makeCA())
    credentials.use(CABundle(old))
    for day: Int64 in [0, 1, 14, 16] {
      _ = try credentials.trust(for: .kubelet(verifies: true), at: day * 86_400)
    }
    credentials.use(CABundle(new))
    _ = try credentials.trust(for: .kubelet(verifies: true), at: 16 * 86_400)

    let isFromOld = issued.withLock { $0 }.map { CertificateIssuer.hasSigned(old.certificate, $0) }
    #expect(isFromOld == [true, true, false])
  }
}
