internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonCiphers
internal import KeelsonCommandRuntime
package import KeelsonCredentials
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonSourceClients
internal import KeelsonURLs

/// The steps of `kube init-cluster`, which prepare a cluster for `kubeadm join`.
package struct NodeSetup {
  private let server: String?
  private let podRange: String?
  private let startsUnits: Bool

  /// Checks what needs no connection. Where an argument is nil, the value of an earlier run stays.
  package init(server: String?, podRange: String?, startsUnits: Bool) throws {
    self.server = server
    self.podRange = podRange
    self.startsUnits = startsUnits

    let ranges = podRange?.split(separator: ",", omittingEmptySubsequences: false) ?? []
    if let podRange, ranges.contains(where: { IPRange(ByteString($0)) == nil }) {
      throw Failure.badArguments("--pod-network-cidr is \"\(podRange)\"; a CIDR is expected")
    }
    if startsUnits { try SetupFolder.requireInstalled() }
    try SetupFolder.checkVersions()
  }

  package func run(in store: KeelsonStore, _ signing: SigningFiles, writingTo out: String)
    async throws
  {
    let issuer = try await signing.issuer(in: store)
    let url = try await serverURL(in: store)
    // Kubelets verify their clients with this bundle too, so it omits the roots above the members' CA.
    let authorities =
      (try signing.serverCA.map(CABundle.certificates) ?? [])
      + issuer.authorities.clientCAs

    let folder = try SetupFolder(out)
    try await folder.checkServer(url, authorities)
    try folder.write("ca.crt", String(decoding: authorities, as: UTF8.self), replacing: true)
    let users =
      [("admin", StoredCA.administrator, [UserInfo.administrators])]
      + SetupFolder.components.map { ($0, "system:\($0)", []) }
    for (name, user, groups) in users {
      let file = "\(name).kubeconfig"
      if try await folder.hasUsableKubeconfig(
        file, url: url, authorities, by: issuer.authorities.clientSigner)
      {
        continue
      }
      let pair = try await issuer.issue(String(user), groups: groups.map(String.init))
      let content = Kubeconfig(
        server: ByteString(url), caCertificate: authorities, user: user,
        certificate: pair.certificate,
        privateKey: pair.privateKey)
      try folder.write(file, String(content.text), replacing: true)
    }

    let cluster = JoinableCluster(try folder.access("admin.kubeconfig"))
    let network = try await cluster.network(pods: podRange)
    let objects = JoinObjects(url: url, authorities: authorities, network: network)
    try await cluster.create(objects)
    let token = try await cluster.token()
    try await cluster.checkJoining(with: token.text)

    // If kubeadm's add-on phases find a node's ca.crt, they insist on a kube-apiserver's keys too.
    let unused = "certificatesDir: \(folder.path)/unused\n"
    try folder.write("kubeadm.yaml", objects.clusterConfiguration + unused, replacing: false)
    let enable = ["systemctl", "enable", "--now"] + (try folder.writeUnits(network))
    if startsUnits {
      _ = try Subprocess.output(of: enable, bytesMax: 1 << 20)
    } else {
      Output.writeError(
        "Start the components, unless they run:\n  \(ShellWord.line(enable))\n")
    }

    let pins = CABundle.publicKeyPins(of: authorities).map { "sha256:" + $0.hexadecimal }
    Output.writeError("On each node, run this before \(token.expiration):\n")
    Output.write(
      "kubeadm join \(ShellWord.quoted("\(objects.endpoint)")) --token \(token.text) --discovery-token-ca-cert-hash \(pins.joined(separator: ","))\n"
    )
  }

  private func serverURL(in store: KeelsonStore) async throws(Failure) -> String {
    func object(_ resource: String, _ namespace: String, _ name: String) async throws(Failure)
      -> Value?
    {
      let key = ResourceType.builtIn(ByteString(resource)).key(
        namespace: ByteString(namespace), name: ByteString(name))
      return try await store.content(at: key) { StoredValue($0).object }?.value
    }

    if let server {
      guard let address = HTTPAddress(server), address.isSecure, ["", "/"].contains(address.path)
      else {
        throw .badArguments("--server is \"\(server)\"; https://HOST:PORT is expected")
      }
      return "https://\(address.endpoint)"
    }
    if let published = try await object("configmaps", "kube-public", "cluster-info") {
      var reader = DocumentReader(Bytes(published.string("data", "kubeconfig").utf8))
      let cluster = (try? reader.next())?.value.list("clusters").first
      if let last = cluster?[path: "cluster", "server"]?.string { return String(last) }
    }
    guard let advertised = try await store.advertisedServer() else {
      throw .badArguments(
        "no member serves the Kubernetes API on an address that nodes can reach: start the"
          + " members with --listen-kube-urls=https://0.0.0.0:6443, or give a load balancer in --server"
      )
    }
    return advertised
  }
}
