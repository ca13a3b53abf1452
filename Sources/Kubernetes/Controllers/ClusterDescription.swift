/// What controllers have to know of a cluster, and cannot find in its store.
public struct ClusterDescription: Hashable, Sendable {
  /// The certificates by which clients know the API's servers, in PEM; empty: none are published.
  public var rootCertificates = ""
  /// The private key of the first of them, in PEM; empty: no certificates are signed.
  public var caKey = ""
  /// The certificates by which other programs know servers that send them the requests of users, in PEM; empty: none are
  /// published.
  public var proxyCertificates = ""
  /// The address of the service `kubernetes`: by convention the first of the services' range.
  public var serviceAddress = "10.0.0.1"
  /// The addresses at which the members serve the API; empty: the service leads nowhere yet.
  public var serverAddresses: [String] = []
  /// The port at which they do.
  public var serverPort: Int64 = 6443

  /// Describes a cluster that nobody reaches yet.
  public init() {}
}
