internal import NIOCore
internal import NIOSSL

/// Returns whether an error only means that the client closed without a TLS close_notify. The channel then closes by
/// itself.
package func isClientGone(_ error: any Error) -> Bool { error as? NIOSSLError == .uncleanShutdown }

extension Channel {
  /// Closes the socket without the TLS shutdown, which would wait for seconds if the client does not read. Thread-safe.
  package func closeAtOnce() {
    guard eventLoop.inEventLoop else { return eventLoop.execute { self.closeAtOnce() } }
    // Close from the TLS handler's context, which bypasses that handler.
    if let tls = try? pipeline.syncOperations.context(handlerType: NIOSSLHandler.self) {
      tls.close(promise: nil)
    } else {
      close(promise: nil)
    }
  }
}
