/// A server binary for the etcd API, and its flags.
struct ServerProgram: Sendable {
  /// The name in the report.
  let name: String
  let path: String
  var security: ServerSecurity?
  var link = PeerLink.plain
  /// Flags in addition to those that Keelson and etcd share.
  var flags: [String] = []

  /// Returns the flags of a member with its data in `folder`. Keelson and etcd accept the same ones.
  /// - Parameter cluster: the value of `--initial-cluster`; nil for a single member.
  func arguments(name: String? = nil, folder: String, port: Int, cluster: String? = nil) -> [String]
  {
    let name = name ?? self.name
    let client = "\(security == nil ? "http" : "https")://127.0.0.1:\(port)"
    let members = cluster.map { ["--initial-cluster", $0] } ?? []
    return [
      "--name", name, "--data-dir", folder,
      "--listen-client-urls", client, "--advertise-client-urls", client,
      "--listen-peer-urls", link.listenURL(port: port + 1),
      "--initial-advertise-peer-urls", link.advertisedURL(port: port + 1),
      "--quota-backend-bytes", "\(16 * 1024 * 1024 * 1024)",
    ] + members + (security?.flags ?? []) + flags
  }
}
