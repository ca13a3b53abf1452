internal import Certificates
internal import NIOCore
internal import NIOSSL
internal import Primitives
internal import Synchronization

/// A listener's TLS, made anew when the files have changed.
final class ReloadingServerTLS: Sendable {
  /// What one reading of the files gave.
  private struct Reading {
    var context: NIOSSLContext
    var verifier: PeerCertificateVerifier?

    init(_ options: TLSConfiguration) throws(TransportError) {
      context = try TLSFiles.serverContext(options)
      verifier = try TLSFiles.verifier(options)
    }
  }

  private struct State {
    var reading: Reading
    var generation: Int
    /// The generation whose files could not be read, so that they are complained about once.
    var failedGeneration: Int?
  }

  private let options: TLSConfiguration
  private let generation: (@Sendable () -> Int)?
  private let onProblem: (@Sendable (String) -> Void)?
  private let state: Mutex<State>
  /// Certificates between clients and their authority, as handshakes have shown them. A session that goes on shows the
  /// client's own alone, which could not be checked without these.
  private let intermediates = Mutex<[Bytes]>([])
  private let connections = ClientCertificateConnections()
  private let notices = RareNotices()

  init(_ configuration: ServerConfiguration, _ options: TLSConfiguration) throws(TransportError) {
    self.options = options
    generation = configuration.tlsGeneration
    onProblem = configuration.onTLSProblem
    // Before the files are read: what changes meanwhile is seen next time.
    let first = generation?() ?? 0
    state = Mutex(State(reading: try Reading(options), generation: first))
  }

  /// The handler of a new connection.
  func makeHandler(for channel: any Channel) -> NIOSSLServerHandler {
    let reading = current()
    guard let verifier = reading.verifier else {
      return NIOSSLServerHandler(context: reading.context)
    }
    return NIOSSLServerHandler(
      context: reading.context,
      customVerificationCallbackWithMetadata: { [self] presented, promise in
        do {
          let chain = try verifier.verify(presented.map { try $0.toDERBytes() })
          note(chain.dropFirst().dropLast())
          try admit(channel, chain, by: verifier)
          let certificates = try chain.map { try NIOSSLCertificate(bytes: $0, format: .der) }
          promise.succeed(
            .certificateVerified(VerificationMetadata(ValidatedCertificateChain(certificates))))
        } catch {
          if options.verification == .report {
            // `client` finds out the same, and says so.
            return promise.succeed(.certificateVerified(VerificationMetadata(nil)))
          }
          report("\(error)", on: channel)
          promise.succeed(.failed)
        }
      })
  }

  /// Who the client is after the handshake; nil if it must not be served.
  ///
  /// A session that goes on where an earlier one ended shows no certificate: what the earlier one showed is checked
  /// anew, by the time, the authorities, the lists and the names of now.
  func client(
    of handler: NIOSSLServerHandler, on channel: any Channel, at address: String
  ) -> PeerIdentity? {
    let chain = TLSFiles.chain(of: handler)
    func client(_ certificates: [Bytes], refusal: String? = nil) -> PeerIdentity {
      PeerIdentity(
        remoteAddress: address, isSecure: true, certificates: certificates, refusal: refusal)
    }
    guard handler.peerValidatedCertificateChain == nil, let verifier = current().verifier,
      !chain.isEmpty || options.verification == .require
    else { return client(chain) }
    do throws(CertificateError) {
      // Without a certificate of its own, a client must not pass for one that stands above others.
      let whole = try verifier.verify(chain.isEmpty ? [] : chain + intermediates.withLock { $0 })
      try admit(channel, whole, by: verifier)
      return client(whole)
    } catch {
      guard options.verification == .report else {
        report("\(error)", on: channel)
        return nil
      }
      return client([], refusal: "\(error)")
    }
  }

  /// Tells why a client does not take the server's certificate, if it is for that that its handshake failed.
  func report(_ error: any Error, on channel: any Channel) {
    if let reason = TLSFailure.ofServer(error, options) { report(reason, on: channel) }
  }

  private func report(_ reason: String, on channel: any Channel) {
    let notice = (channel.remoteAddress?.ipAddress).map { "\($0): \(reason)" } ?? reason
    if notices.isDue(notice) { onProblem?(notice) }
  }

  /// Notes a connection that is let in, and throws if what the files say has changed since it was checked.
  private func admit(
    _ channel: any Channel, _ chain: [Bytes], by verifier: PeerCertificateVerifier
  ) throws(CertificateError) {
    // First noted, then compared: whoever reads the files anew does it the other way round, so one of the two sees it.
    connections.add(channel, chain)
    let present = state.withLock { $0.reading.verifier }
    if let present, present !== verifier, let reason = present.withdrawal(of: chain) {
      throw reason
    }
  }

  /// Looks from time to time whether the files have changed, until a listener closes: without new connections nothing
  /// else would.
  func followFiles(of listener: any Channel) {
    guard generation != nil, state.withLock({ $0.reading.verifier }) != nil else { return }
    let pause = TimeAmount.seconds(Int64(TransportLimits.certificateCheckSeconds))
    let task = listener.eventLoop.scheduleRepeatedTask(initialDelay: pause, delay: pause) { _ in
      _ = self.current()
    }
    listener.closeFuture.whenComplete { _ in task.cancel() }
  }

  /// Remembers what stands between a client that was let in and its authority.
  private func note(_ shown: ArraySlice<Bytes>) {
    if shown.isEmpty { return }
    intermediates.withLock { known in
      for certificate in shown where !known.contains(certificate) {
        if known.count == TransportLimits.intermediateCertificates { known.removeFirst() }
        known.append(certificate)
      }
    }
  }

  /// What the files say now. Files that cannot be read leave the last reading in place.
  ///
  /// When they say something new, the connections end whose certificates no longer count.
  private func current() -> Reading {
    guard let generation else { return state.withLock { $0.reading } }
    let wanted = generation()
    let (reading, isNew) = state.withLock { state -> (Reading, Bool) in
      if state.generation == wanted { return (state.reading, false) }
      do throws(TransportError) {
        state.reading = try Reading(options)
        state.generation = wanted
        state.failedGeneration = nil
        return (state.reading, true)
      } catch {
        if state.failedGeneration != wanted {
          onProblem?("the renewed files are left aside: \(error)")
        }
        state.failedGeneration = wanted
        return (state.reading, false)
      }
    }
    if isNew, let verifier = reading.verifier {
      connections.end(onProblem) { verifier.withdrawal(of: $0) }
    }
    return reading
  }
}
