internal import Dispatch
internal import KeelsonCertificates
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// Tracks the open connections with client certificates, so that they can be closed when a certificate becomes invalid.
final class ClientCertificateConnections: Sendable {
  private struct Entry: Sendable {
    var channel: any Channel
    /// The chain from the leaf to the CA, in DER.
    var chain: [Bytes]
  }

  private let entries = Mutex<[ObjectIdentifier: Entry]>([:])
  /// Runs the checks off the event loops: each takes about a millisecond, and there may be thousands.
  private let queue = DispatchQueue(label: "keelson.certificates")

  /// Tracks a connection until it closes.
  func add(_ channel: any Channel, _ chain: [Bytes]) {
    entries.withLock { $0[ObjectIdentifier(channel)] = Entry(channel: channel, chain: chain) }
    channel.closeFuture.whenComplete { _ in self.remove(channel) }
  }

  func remove(_ channel: any Channel) {
    _ = entries.withLock { $0.removeValue(forKey: ObjectIdentifier(channel)) }
  }

  /// Returns the verified chain of a connection, if it is tracked.
  func chain(of channel: any Channel) -> [Bytes]? {
    entries.withLock { $0[ObjectIdentifier(channel)]?.chain }
  }

  /// Closes and reports each connection for whose chain `reason` returns an error.
  func end(
    _ report: (@Sendable (String) -> Void)?,
    _ reason: @escaping @Sendable (_ chain: [Bytes]) -> CertificateError?
  ) {
    let present = entries.withLock { Array($0.values) }
    queue.async {
      for entry in present {
        guard let reason = reason(entry.chain) else { continue }
        report?("an open connection is ended: \(reason)")
        entry.channel.close(promise: nil)
      }
    }
  }
}
