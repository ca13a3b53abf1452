internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonAuthorization
package import KeelsonCertificates
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

/// The TLS contexts of the proxy. The member's own client certificates are issued on first use, and
/// their keys stay in memory. Those from flags are read again when their files change.
package final class ProxyCredentials: Sendable {
  private struct Inputs: Equatable {
    var authorities: Bytes?
    var identity: CertifiedKey?
  }

  private struct State {
    var bundle: CABundle?
    /// The member's own certificates by common name, and the period in which each is used.
    var issued: [ByteString: (pair: CertifiedKey, period: Range<Int64>)] = [:]
    var trusts: [Backend.TLS: (inputs: Inputs, trust: ServerTrust, checkedAt: Int64)] = [:]
  }

  private static let validSeconds: Int64 = 30 * 86_400
  /// At this number of TLS contexts, the cache is cleared.
  private static let trustsMax = 256

  private let options: ProxyOptions
  private let audit: @Sendable (Bytes) -> Bool
  private let state = Mutex(State())

  init(_ options: ProxyOptions, audit: @escaping @Sendable (Bytes) -> Bool) {
    (self.options, self.audit) = (options, audit)
  }

  package func use(_ bundle: CABundle) { state.withLock { $0 = State(bundle: bundle) } }

  /// May read files, once a second.
  func trust(for tls: Backend.TLS, at now: Int64 = Int64(time(nil))) throws -> ServerTrust {
    try state.withLock { state in
      let last = state.trusts[tls]
      if let last, last.checkedAt == now { return last.trust }
      do {
        let inputs = try inputs(for: tls, at: now, &state)
        let trust =
          try (last?.inputs == inputs ? last?.trust : nil)
          ?? ServerTrust(
            authorities: inputs.authorities ?? [],
            identity: inputs.identity.map { ($0.certificate, $0.privateKey) },
            verifies: inputs.authorities != nil)
        if state.trusts.count >= Self.trustsMax { state.trusts = [:] }
        state.trusts[tls] = (inputs, trust, now)
        return trust
      } catch {
        // A certificate and its key are not replaced at the same instant.
        guard let last else { throw error }
        return last.trust
      }
    }
  }

  private func inputs(for tls: Backend.TLS, at now: Int64, _ state: inout State) throws -> Inputs {
    switch tls {
    case .anonymous: Inputs()
    case .kubelet(let verifies):
      try Inputs(
        authorities: verifies ? options.kubeletCAFile.map(CABundle.certificates) : nil,
        identity: options.kubeletFiles.map(Self.read) ?? own(KubeletClient.name, at: now, &state))
    case .frontProxy(let bundle):
      try Inputs(
        authorities: bundle,
        identity: options.extensionFiles.map(Self.read)
          ?? own(FrontProxy.clientName, at: now, &state))
    }
  }

  private static func read(_ files: (certificate: String, key: String)) throws -> CertifiedKey {
    try CertifiedKey(
      certificate: CABundle.chain(in: files.certificate, keyFile: files.key),
      privateKey: BinaryFile.contents(of: files.key))
  }

  private func own(_ name: ByteString, at now: Int64, _ state: inout State) throws -> CertifiedKey {
    if let last = state.issued[name], last.period.contains(now) { return last.pair }
    guard let bundle = state.bundle else { throw TransportError(.tls, "the member has no CA yet") }

    // During a rotation, only the CA of the serving certificates is known to every node.
    let isFrontProxy = name == FrontProxy.clientName
    let signer =
      isFrontProxy ? try FrontProxy.authority(from: bundle.serverSigner) : bundle.serverSigner
    let seconds = min(
      Self.validSeconds, try CertificateIssuer.secondsLeft(of: signer.certificate) - 60)
    var pair = try CertificateIssuer.issue(
      CertificateDescription(commonName: String(name), usage: [.client], validSeconds: seconds),
      by: signer)
    guard audit(pair.certificate) else {
      throw TransportError(.tls, "the audit log cannot be written")
    }

    if !isFrontProxy { pair.certificate += bundle.chain }
    state.issued[name] = (pair, now..<now + max(1, seconds / 2))
    return pair
  }
}
