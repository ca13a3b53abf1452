internal import KeelsonHTTPTransport
internal import NIOCore

/// What happens to a client's connection.
package enum ConnectionEvent: Hashable, Sendable {
  case opened
  case closed(reason: String)
}

/// Reports that a connection was opened, and why it was closed. The first reason counts, because later ones follow
/// from it.
///
/// `@unchecked Sendable`: confined to the connection's event loop.
final class ConnectionLog: @unchecked Sendable {
  private let acceptor: ConnectionAcceptor
  /// A closed channel no longer knows its client.
  private let client: SocketAddress?
  private var reason: String?

  init(_ channel: any Channel, _ acceptor: ConnectionAcceptor) {
    self.acceptor = acceptor
    client = channel.remoteAddress
  }

  var address: String {
    guard var host = client?.ipAddress, let port = client?.port else {
      return client?.pathname ?? ""
    }
    // A dual-stack listener sees IPv4-mapped IPv6 addresses (RFC 4291, section 2.5.5.2).
    if host.hasPrefix("::ffff:"), host.contains(".") { host.removeFirst(7) }
    return Endpoint.tcp(host: host, port: port).description
  }

  func opened() { acceptor.configuration.onConnectionEvent?(address, .opened) }

  func closed() {
    let event = ConnectionEvent.closed(reason: reason ?? "the server closed it")
    acceptor.configuration.onConnectionEvent?(address, event)
  }

  func closing(because reason: String) {
    if self.reason == nil { self.reason = reason }
  }

  func closingByClient() { closing(because: "the client closed it") }

  func closingOnRequest() { closing(because: "the server asked the client to leave") }

  func closing(after error: any Error) {
    if isClientGone(error) { closingByClient() } else { closing(because: "\(error)") }
  }

  /// Records that the client has exceeded a limit. That is a problem, because its other requests fail too.
  func closing(atLimit reason: String) {
    self.reason = reason
    guard acceptor.limitNotices.isDue("\(client?.ipAddress ?? ""): \(reason)") else { return }
    acceptor.configuration.onConnectionProblem?("\(address): \(reason)")
  }
}
