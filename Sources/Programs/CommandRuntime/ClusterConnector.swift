package import KeelsonClient

/// The connection flags of a command, for code that talks to single members.
package protocol ClusterConnector: Sendable {
  var endpoints: [String] { get }

  /// Creates a client for the given endpoints, or for all of them.
  func client(of endpoints: [String]?, observer: (any ClientObserver)?) throws(Failure)
    -> StoreClient

  /// Creates a client without credentials for one endpoint.
  func probe(of endpoint: String) throws(Failure) -> StoreClient
}
