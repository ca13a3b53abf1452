package import KeelsonPrimitives
internal import Synchronization

/// What all of a member's requests to kubelets, pods and extension API servers share.
package final class ReverseProxy: Sendable {
  package let options: ProxyOptions
  package let credentials: ProxyCredentials
  let resolver: AddressResolver
  private let counts = Mutex<[Scope: Int]>([:])

  /// - Parameter members: returns the etcd and peer addresses that the members advertise.
  /// - Parameter audit: records a new certificate, and returns whether it may be used.
  package init(
    _ options: ProxyOptions, members: @escaping @Sendable () -> [(host: ByteString, port: Int)],
    audit: @escaping @Sendable (Bytes) -> Bool
  ) {
    self.options = options
    credentials = ProxyCredentials(options, audit: audit)
    resolver = AddressResolver(options.rules, members: members)
  }

  /// A set of requests that has a limit.
  enum Scope: Hashable {
    case all
    case service(ByteString)
    case user(ByteString, service: ByteString?)

    var limit: Int {
      switch self {
      case .all: ProxyLimits.proxiedStreams
      case .service: ProxyLimits.streamsOfOneExtension
      case .user: ProxyLimits.proxiedStreamsOfOneUser
      }
    }
  }

  /// Adds to the number of requests in each scope, unless that would exceed a limit.
  func count(_ change: Int, in scopes: [Scope]) -> Bool {
    counts.withLock { counts in
      guard scopes.allSatisfy({ counts[$0, default: 0] + change <= $0.limit }) else { return false }
      for scope in scopes {
        let count = counts[scope, default: 0] + change
        counts[scope] = count == 0 ? nil : count
      }
      return true
    }
  }
}
