internal import KeelsonCertificates
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A kubeconfig file for one cluster and one user. Certificates and the key are PEM.
public struct Kubeconfig: Hashable, Sendable {
  /// A URL such as `https://127.0.0.1:6443`.
  public var server: ByteString
  public var caCertificate: Bytes
  public var user: ByteString
  public var certificate: Bytes
  public var privateKey: Bytes
  public var token: ByteString?
  /// The name to expect in the serving certificate, if it lacks the host of `server`.
  public var serverName: ByteString?
  /// The name of the cluster, the context and the user. If nil, they are `keelson`, `keelson` and `user`.
  package var name: ByteString?
  package var proxyURL: ByteString?
  /// The context's default namespace.
  package var namespace: ByteString?

  private static let defaultName: ByteString = "keelson"

  public init(
    server: ByteString, caCertificate: Bytes, user: ByteString, certificate: Bytes,
    privateKey: Bytes,
    token: ByteString? = nil
  ) {
    self.server = server
    self.caCertificate = caCertificate
    self.user = user
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  public var text: ByteString {
    // JSON quoting makes any user name valid YAML.
    let user = Value.string(name ?? user).jsonText
    let name = name.map { Value.string($0).jsonText } ?? Self.defaultName
    let token = token.map { "\n    token: \($0)" } ?? ""
    func field(_ key: ByteString, _ value: ByteString?) -> ByteString {
      value.map { "\n    \(key): \(Value.string($0).jsonText)" } ?? ""
    }
    let route = field("tls-server-name", serverName) + field("proxy-url", proxyURL)
    // Without CAs, clients use those of their system.
    let authorities =
      caCertificate.isEmpty
      ? "" : "\n    certificate-authority-data: \(Base64.encoded(caCertificate))"
    // Java's fabric8 client takes every PKCS #8 key for RSA.
    let privateKey = traditionalForm(ofKey: privateKey)
    return """
      apiVersion: v1
      kind: Config
      clusters:
      - name: \(name)
        cluster:
          server: \(server)\(route)\(authorities)
      users:
      - name: \(user)
        user:
          client-certificate-data: \(Base64.encoded(certificate))
          client-key-data: \(Base64.encoded(privateKey))\(token)
      contexts:
      - name: \(name)
        context:
          cluster: \(name)
          user: \(user)\(field("namespace", namespace))
      current-context: \(name)

      """
  }
}

/// Users add to a kubeconfig with `kubectl config`, so its writer looks only at its own entries.
extension Kubeconfig {
  /// Reads the entries that `text` would have for a user and a name.
  package init?(_ file: Bytes, user: ByteString, name: ByteString?) {
    let root = Self.parsed(file)
    func entry(_ kind: ByteString, _ name: ByteString) -> Value? {
      root.list(kind + "s").first { $0.string("name") == name }?[kind]
    }
    guard let cluster = entry("cluster", name ?? Self.defaultName),
      let credentials = entry("user", name ?? user),
      let authorities = Base64.decoded(cluster.string("certificate-authority-data")),
      let certificate = Base64.decoded(credentials.string("client-certificate-data")),
      let key = Base64.decoded(credentials.string("client-key-data"))
    else { return nil }
    self.init(
      server: cluster.string("server"), caCertificate: authorities, user: user,
      certificate: certificate, privateKey: key, token: credentials["token"]?.string)
    (self.name, serverName) = (name, cluster["tls-server-name"]?.string)
  }

  /// Returns `text`, with what the user has added to an earlier version of the file.
  package func text(updating file: Bytes) -> ByteString {
    let (old, new) = (renamed(Self.parsed(file)), Self.parsed(Bytes(text.utf8)))
    var merged = old.with("apiVersion", new["apiVersion"]).with("kind", new["kind"])
    for kind: ByteString in ["cluster", "user", "context"] {
      let (own, existing) = (new.list(kind + "s")[0], old.list(kind + "s"))
      let former = existing.first { $0["name"] == own["name"] }
      let kept = kind == "context" ? former ?? own : own
      merged = merged.with(
        kind + "s", .array([kept] + existing.filter { $0["name"] != own["name"] }))
    }
    if !merged.list("contexts").contains(where: { $0["name"] == merged["current-context"] }) {
      merged = merged.with("current-context", new["current-context"])
    }
    return merged == new ? text : merged.yaml
  }

  /// Follows a change of `name`. The token shows which entries were this writer's.
  private func renamed(_ root: Value) -> Value {
    let users = root.list("users")
    guard let token, !users.contains(where: { $0.string("name") == name ?? user }),
      let formerUser = users.first(where: { $0.string("user", "token") == token })?.string("name")
    else { return root }
    let cluster = (
      from: formerUser == user ? Self.defaultName : formerUser, to: name ?? Self.defaultName
    )
    let account = (from: formerUser, to: name ?? user)

    func rename(_ value: Value, _ field: ByteString, _ names: (from: ByteString, to: ByteString))
      -> Value
    {
      value.string(field) == names.from ? value.with(field, .string(names.to)) : value
    }
    let contexts = root.list("contexts").map { entry in
      let context = entry["context"].map { rename(rename($0, "cluster", cluster), "user", account) }
      return rename(entry, "name", cluster).with("context", context)
    }
    return rename(root, "current-context", cluster).with("contexts", .array(contexts))
      .with("clusters", .array(root.list("clusters").map { rename($0, "name", cluster) }))
      .with("users", .array(users.map { rename($0, "name", account) }))
  }

  /// A file that cannot be parsed counts as empty.
  private static func parsed(_ file: Bytes) -> Value {
    var reader = DocumentReader(file)
    guard let root = try? reader.next()?.value, root.object != nil else { return .emptyObject }
    return root
  }
}
