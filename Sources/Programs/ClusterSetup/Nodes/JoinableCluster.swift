internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// The requests of `kube init-cluster`. They go to the address that nodes use, which tests it.
struct JoinableCluster {
  private let access: KubernetesAccess
  private let administrator: APIClient

  private static let secrets = "/api/v1/namespaces/kube-system/secrets"
  private static let clusterInfo = "/api/v1/namespaces/kube-public/configmaps/cluster-info"
  private static let configuration = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
  private static let tokenLabel = "keelson.dev/join-token"
  private static let tokenSeconds: Int64 = 86_400
  /// A token that expires sooner is not printed again.
  private static let tokenSecondsMin: Int64 = 3_600

  init(_ access: KubernetesAccess) {
    self.access = access
    administrator = APIClient(access, timeoutSeconds: 30)
  }

  func network(pods: String?) async throws -> JoinObjects.Network {
    let ranges = try await send("GET", "/apis/networking.k8s.io/v1/servicecidrs/kubernetes")
      .list("spec", "cidrs").compactMap(\.string)
    guard var dns = ranges.first.flatMap({ IPRange($0) })?.network else {
      throw Failure(.error, "the ServiceCIDR kubernetes has no range")
    }
    // kubeadm's add-on gives CoreDNS the tenth address.
    dns.bits &+= 10
    let pods = if let pods { pods } else { try await podRange() }
    return .init(
      pods: pods, services: String(ranges.joined(separator: ",")), dnsAddress: String(dns.text))
  }

  /// The controller managers of all machines must allocate from the range of the first run.
  private func podRange() async throws -> String {
    let stored = try await administrator.send("GET", Self.configuration)
    if stored.status != 404 { try Self.check(stored, Self.configuration) }
    var reader = DocumentReader(Bytes(stored.body.string("data", "ClusterConfiguration").utf8))
    let text = (try? reader.next())?.value.string("networking", "podSubnet") ?? ""
    if text.isEmpty { return "10.244.0.0/16" }
    guard text.split(separator: ",").allSatisfy({ IPRange(ByteString($0)) != nil }) else {
      throw Failure(.error, "podSubnet in kubeadm-config is not a CIDR: give --pod-network-cidr")
    }
    return String(text)
  }

  /// Creates the objects that are missing, and updates `cluster-info`.
  func create(_ objects: JoinObjects) async throws {
    for (collection, object) in objects.all {
      let path = "\(collection)/\(object.string("metadata", "name"))"
      let title = path.split(separator: "/").suffix(2).joined(separator: "/")
      let stored = try await administrator.send("GET", path)
      let isSame = (object["data"]?.object?.members ?? []).allSatisfy {
        stored.body["data"]?[$0.name] == $0.value
      }

      if stored.status != 200 {
        _ = try await send("POST", collection, object)
        Output.writeError("created \(title)\n")
      } else if !isSame, path == Self.clusterInfo {
        _ = try await send("PUT", path, object)
        Output.writeError("replaced \(title)\n")
      } else if !isSame {
        Output.writeError("kept \(title), which has other settings\n")
      }
    }
  }

  /// Returns the bootstrap token of an earlier run, or a new one.
  func token() async throws -> (text: String, expiration: String) {
    func field(_ name: String, of secret: Value) -> String {
      String(decoding: Base64.decoded(secret.string("data", ByteString(name))) ?? [], as: UTF8.self)
    }
    let earlier = try await send("GET", "\(Self.secrets)?labelSelector=\(Self.tokenLabel)").list(
      "items"
    ).first {
      Timestamp.seconds(ByteString(field("expiration", of: $0))) ?? 0 > WallClock.seconds
        + Self.tokenSecondsMin
    }
    let secret =
      if let earlier { earlier } else { try await send("POST", Self.secrets, Self.newToken()) }
    return (
      field("token-id", of: secret) + "." + field("token-secret", of: secret),
      field("expiration", of: secret)
    )
  }

  private static func newToken() -> Value {
    func random(_ count: Int) -> String {
      (0..<count).map { _ in String(Int.random(in: 0..<36), radix: 36) }.joined()
    }
    let id = random(6)
    let data: Value.Object = [
      "token-id": .string(ByteString(id)), "token-secret": .string(ByteString(random(16))),
      "expiration": .string(Timestamp.text(WallClock.seconds + tokenSeconds)),
      "usage-bootstrap-authentication": "true", "usage-bootstrap-signing": "true",
      "auth-extra-groups": .string(ByteString(JoinObjects.joiningGroup)),
    ]
    return Value.object(["type": "bootstrap.kubernetes.io/token", "stringData": .object(data)])
      .withMetadata {
        $0["name"] = .string("bootstrap-token-\(id)")
        $0["labels"] = .object([ByteString(tokenLabel): "true"])
      }
  }

  /// Makes the first requests of a joining node, and names the flags that the member lacks.
  func checkJoining(with token: String) async throws {
    var missing: [String] = []
    for (flag, authorization, path) in [
      ("--anonymous-auth", nil, Self.clusterInfo),
      ("--enable-bootstrap-token-auth", "Bearer \(token)", Self.configuration),
    ] {
      var node = access
      (node.credentials.authorization, node.credentials.identity) = (authorization, nil)
      let response = try await APIClient(node, timeoutSeconds: 30).send("GET", path)
      if [401, 403].contains(response.status) {
        missing.append(flag)
      } else {
        try Self.check(response, path)
      }
    }
    if missing.isEmpty { return }
    throw Failure(
      .error,
      "nodes cannot join yet: restart the members with \(missing.joined(separator: " and ")), and run this again"
    )
  }

  private func send(_ method: String, _ path: String, _ body: Value? = nil) async throws
    -> Value
  {
    let response = try await administrator.send(method, path, body: body?.json ?? [])
    try Self.check(response, path)
    return response.body
  }

  private static func check(_ response: (status: Int, body: Value), _ path: String) throws {
    if response.status >= 300 {
      throw Failure(.error, "\(path): \(response.body.string("message"))")
    }
  }
}
