internal import KeelsonCertificates
internal import KeelsonHTTPTransport

/// The certificates of a benchmarked server and of its client `root`, and the flags that require them.
struct ServerSecurity: Sendable {
  /// The server flags, which are the same for Keelson and etcd.
  let flags: [String]
  /// The flags with which members use the server's certificate among each other.
  let peerFlags: [String]
  let tls: TLSConfiguration

  /// Creates the keys and certificates in a directory.
  init(folder: String) throws {
    func path(_ name: String) -> String { "\(folder)/\(name)" }
    let files = CertificateDirectory(folder)
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 172_800)
    try files.write(authority, "ca.crt", "ca.key")
    for (name, host) in [("server", "127.0.0.1"), ("root", "localhost")] {
      // The group system:masters makes root an administrator of the Kubernetes API.
      let description = CertificateDescription(
        commonName: name, organization: name == "root" ? "system:masters" : "",
        alternativeNames: [host], usage: [.server, .client], validSeconds: 86_400)
      try files.write(
        try CertificateIssuer.issue(description, by: authority), "\(name).crt", "\(name).key")
    }
    flags = [
      "--cert-file", path("server.crt"), "--key-file", path("server.key"),
      "--trusted-ca-file", path("ca.crt"), "--client-cert-auth",
    ]
    peerFlags = flags.map { $0.hasPrefix("--") ? "--peer-" + $0.dropFirst(2) : $0 }
    tls = .client(
      authorityFile: path("ca.crt"), certificateFile: path("root.crt"),
      privateKeyFile: path("root.key"))
  }
}
