/// How the members of a cluster are connected.
enum PeerLink: String, CaseIterable, Sendable {
  case plain
  case tls = "TLS"
  /// Each member is behind a `DelayingRelay`.
  case delayed = "5 ms each way"

  static let delayMilliseconds: Int64 = 5
  /// How far above a member's peer port its relay listens.
  static let relayOffset = 100

  /// Returns the URL on which a member listens for its peers.
  func listenURL(port: Int) -> String { "\(self == .tls ? "https" : "http")://127.0.0.1:\(port)" }

  /// Returns the URL at which the others reach a member that listens on `port`.
  func advertisedURL(port: Int) -> String {
    listenURL(port: self == .delayed ? port + Self.relayOffset : port)
  }
}
