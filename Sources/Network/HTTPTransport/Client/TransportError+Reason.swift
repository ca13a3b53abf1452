internal import Glibc
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOSSL

extension TransportError {
  /// Nothing listens at the address.
  package static let refused = TransportError(.connect, "connection refused")

  /// Converts an error of SwiftNIO or BoringSSL to a readable connection error.
  package init(of error: any Error) {
    switch error {
    case let known as TransportError: self = known
    case let noResponse as HTTP1ClientConnection.NoResponse: self.init(of: noResponse.reason)
    case let failure as NIOConnectionError:
      guard let first = failure.connectionErrors.first else {
        self.init(.connect, "the name \(failure.host) cannot be resolved")
        return
      }
      self.init(of: first.error)
    case let failure as IOError where failure.errnoCode == ECONNREFUSED: self = .refused
    case let failure as IOError:
      let reason = unsafe String(cString: strerror(failure.errnoCode)).lowercased()
      self.init(.connect, reason)
    case is NIOSSLExtraError: self = .otherName
    case is HTTPParserError: self.init(.closed, "the response is not HTTP, or is truncated")
    case is NIOSSLError, is BoringSSLError:
      let isRefused = "\(error)".contains("CERTIFICATE_VERIFY_FAILED")
      self.init(
        .tls,
        isRefused
          ? "the certificate is not signed by a trusted CA, or is not valid now"
          : "the TLS handshake failed: \(TLSFailure.words(of: "\(error)"))")
    case ChannelError.connectTimeout: self.init(.connect, "the connection attempt timed out")
    default: self.init(.connect, "\(error)")
    }
  }
}
