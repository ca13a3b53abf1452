internal import KeelsonCertificates
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOSSL
internal import Synchronization

/// A listener's TLS context, which is reloaded when its files change.
final class ReloadingServerTLS: Sendable {
  private struct Reading {
    var context: NIOSSLContext
    var verifier: PeerCertificateVerifier?

    init(_ options: KeelsonHTTPTransport.TLSConfiguration) throws(TransportError) {
      context = try TLSFiles.serverContext(options)
      verifier = try TLSFiles.verifier(options)
    }
  }

  private struct State {
    var reading: Reading
    var generation: Int
    /// The `tlsGeneration` of the files that failed to load, so that the error is logged only once.
    var failedGeneration: Int?
  }

  private let options: KeelsonHTTPTransport.TLSConfiguration
  private let generation: (@Sendable () -> Int)?
  private let onProblem: (@Sendable (String) -> Void)?
  private let state: Mutex<State>
  /// Intermediate certificates cached from full handshakes. A resumed session has only the leaf, which cannot be
  /// verified without them.
  private let intermediates = Mutex<[Bytes]>([])
  private let connections = ClientCertificateConnections()
  private let notices = NoticeThrottle()

  init(_ configuration: ServerConfiguration, _ options: KeelsonHTTPTransport.TLSConfiguration)
    throws(TransportError)
  {
    self.options = options
    generation = configuration.tlsGeneration
    onProblem = configuration.onTLSProblem
    // Read `tlsGeneration` before the files, so that a concurrent change is detected next time.
    let first = generation?() ?? 0
    state = Mutex(State(reading: try Reading(options), generation: first))
  }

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
          promise.succeed(.certificateVerified(VerificationMetadata(nil)))
        } catch {
          if options.verification == .report {
            // `client(of:on:at:)` repeats the verification, and reports the error.
            return promise.succeed(.certificateVerified(VerificationMetadata(nil)))
          }
          report("\(error)", on: channel)
          promise.succeed(.failed)
        }
      })
  }

  /// Returns the client's identity after the handshake, or nil if it must be rejected.
  ///
  /// A resumed session presents no certificate, so the original one is verified again, against the current time, CAs,
  /// CRLs and allowed names.
  func client(
    of handler: NIOSSLServerHandler, on channel: any Channel, at address: String
  ) -> PeerIdentity? {
    if let chain = connections.chain(of: channel) {
      return PeerIdentity(remoteAddress: address, isSecure: true, certificates: chain)
    }
    let chain = (try? handler.peerCertificate?.toDERBytes()).map { [$0] } ?? []
    func client(_ certificates: [Bytes], refusal: String? = nil) -> PeerIdentity {
      PeerIdentity(
        remoteAddress: address, isSecure: true, certificates: certificates, refusal: refusal,
        refusedCertificate: refusal == nil ? nil : chain.first)
    }
    guard !chain.isEmpty || options.verification == .require, let verifier = current().verifier
    else { return client(chain) }
    do throws(CertificateError) {
      // A client without a certificate must not be identified as one of the cached intermediates.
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

  /// Logs a handshake error if it means that the client has rejected the server's certificate.
  func report(_ error: any Error, on channel: any Channel) {
    if let reason = TLSFailure.ofServer(error, options) { report(reason, on: channel) }
  }

  private func report(_ reason: String, on channel: any Channel) {
    let notice = (channel.remoteAddress?.ipAddress).map { "\($0): \(reason)" } ?? reason
    if notices.isDue(notice) { onProblem?(notice) }
  }

  /// Registers an admitted connection, and throws if a reload since its verification has invalidated its certificate.
  private func admit(
    _ channel: any Channel, _ chain: [Bytes], by verifier: PeerCertificateVerifier
  ) throws(CertificateError) {
    // Register before checking for a reload. A reload does these in the opposite order, so one side sees the other.
    connections.add(channel, chain)
    let present = state.withLock { $0.reading.verifier }
    if let present, present !== verifier, let reason = present.revocationError(of: chain) {
      connections.remove(channel)
      throw reason
    }
  }

  /// Polls the TLS files for changes until the listener closes. Otherwise only new connections would trigger a reload.
  func followFiles(of listener: any Channel) {
    guard generation != nil, state.withLock({ $0.reading.verifier }) != nil else { return }
    let pause = TimeAmount.seconds(Int64(TransportLimits.certificateCheckSeconds))
    let task = listener.eventLoop.scheduleRepeatedTask(initialDelay: pause, delay: pause) { _ in
      _ = self.current()
    }
    listener.closeFuture.whenComplete { _ in task.cancel() }
  }

  /// Caches the intermediate certificates of an admitted client.
  private func note(_ shown: ArraySlice<Bytes>) {
    if shown.isEmpty { return }
    intermediates.withLock { known in
      for certificate in shown where !known.contains(certificate) {
        if known.count == TransportLimits.intermediateCertificates { known.removeFirst() }
        known.append(certificate)
      }
    }
  }

  /// Returns the current TLS context, reloading the files if they have changed. If that fails, the previous context
  /// stays in use.
  ///
  /// After a reload, connections whose certificates have become invalid are closed.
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
      connections.end(onProblem) { verifier.revocationError(of: $0) }
    }
    return reading
  }
}
