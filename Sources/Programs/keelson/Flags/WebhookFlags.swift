internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonURLs
internal import KeelsonAdmission
internal import KeelsonKubernetesWebhooks

/// Parses the flags and the kubeconfigs of the token, authorization and admission webhooks.
struct WebhookFlags {
  private let flag: String
  private let path: String

  static func token(_ values: FlagValues) throws(FlagError) -> ReviewWebhookOptions? {
    try options("authentication-token-webhook", lifetimes: ("cache-ttl", "cache-ttl"), values)
  }

  static func authorization(_ values: FlagValues) throws(FlagError) -> ReviewWebhookOptions? {
    try options(
      "authorization-webhook", lifetimes: ("cache-authorized-ttl", "cache-unauthorized-ttl"), values
    )
  }

  /// Reads how to reach a webhook from a kubeconfig that the file of `flag` names.
  static func connection(in path: String, flag: String) throws(FlagError) -> ReviewWebhookOptions {
    try WebhookFlags(flag: flag, path: path).read()
  }

  private static func options(
    _ prefix: String, lifetimes: (allowed: String, other: String), _ values: FlagValues
  ) throws(FlagError) -> ReviewWebhookOptions? {
    let file = WebhookFlags(
      flag: prefix + "-config-file", path: values.text(prefix + "-config-file"))
    if file.path.isEmpty { return nil }
    var options = try file.read()
    options.version = ByteString(values.text(prefix + "-version"))
    guard ["v1", "v1beta1"].contains(options.version) else {
      throw FlagError(
        description: "--\(prefix)-version is \"\(options.version)\"; v1 or v1beta1 is expected")
    }
    options.allowedLifetime = .nanoseconds(values.nanoseconds("\(prefix)-\(lifetimes.allowed)"))
    options.otherLifetime = .nanoseconds(values.nanoseconds("\(prefix)-\(lifetimes.other)"))
    return options
  }

  /// Reads the credentials for admission webhooks.
  static func credentials(in configuration: AdmissionConfiguration) throws(FlagError)
    -> AdmissionCredentials
  {
    func read(_ plugin: AdmissionPluginName) throws(FlagError) -> WebhookCredentials? {
      guard let path = configuration.webhookKubeconfigs[plugin] else { return nil }
      return try WebhookFlags(flag: "admission-control-config-file", path: String(path)).users()
    }

    var credentials = AdmissionCredentials()
    credentials.mutating = try read(.mutatingAdmissionWebhook)
    credentials.validating = try read(.validatingAdmissionWebhook)
    return credentials
  }

  private func document() throws(FlagError) -> Value {
    var reader = DocumentReader(try ConfigurationFile.bytes(of: path, flag: flag))
    do { return try reader.next()?.value ?? .emptyObject } catch {
      throw failure("\(error.position): \(error.message)")
    }
  }

  private func users() throws(FlagError) -> WebhookCredentials {
    let root = try document()
    var users: [ByteString: WebhookCredentials.User] = [:]
    for entry in root.list("users") {
      let fields = entry["user"] ?? .emptyObject
      try refuseUnsupportedFields(in: fields)
      let user = try user(fields)
      // A key that does not fit is reported now, and not by each call.
      do throws(TransportError) {
        _ = try user.chain.map { chain throws(TransportError) in
          try ServerTrust(authorities: chain, identity: (chain, user.key))
        }
      } catch { throw failure("user \(entry.string("name")): \(error.message)") }
      users[entry.string("name")] = user
    }

    let context = root.list("contexts").first { $0["name"] == root["current-context"] }
    return WebhookCredentials(users: users, currentUser: context?[path: "context", "user"]?.string)
  }

  private func refuseUnsupportedFields(in entry: Value) throws(FlagError) {
    for field in ["exec", "auth-provider", "username", "as", "proxy-url"]
    where entry[ByteString(field)]?.isNull == false {
      throw failure("\(field) is not supported")
    }
  }

  private func user(_ entry: Value) throws(FlagError) -> WebhookCredentials.User {
    let written = try data("tokenFile", in: entry) ?? Bytes(entry.string("token").utf8)
    let token = written.filter { $0 > UInt8(ascii: " ") }
    return WebhookCredentials.User(
      token: token.isEmpty ? nil : ByteString(decoding: token),
      chain: try data("client-certificate", in: entry), key: try data("client-key", in: entry) ?? []
    )
  }

  private func read() throws(FlagError) -> ReviewWebhookOptions {
    let root = try document()
    func entry(_ kind: String, _ name: String) -> Value {
      root.list("\(kind)s").first { $0.string("name") == ByteString(name) }?[ByteString(kind)]
        ?? .emptyObject
    }
    let context = entry("context", String(root.string("current-context")))
    let (cluster, user) = (
      entry("cluster", String(context.string("cluster"))),
      entry("user", String(context.string("user")))
    )
    try refuseUnsupportedFields(in: user)
    try refuseUnsupportedFields(in: cluster)
    guard let server = HTTPAddress(String(cluster.string("server"))) else {
      throw failure("the server of the current context is no http or https URL")
    }

    var request = HTTP1Request("POST", server.path.isEmpty ? "/" : server.path)
    (request.host, request.serverName) = (
      server.authority, cluster["tls-server-name"]?.string.map(String.init)
    )
    do { request.proxy = try server.proxy(in: Subprocess.environment) } catch {
      throw failure(error.message)
    }
    guard server.isSecure else {
      return ReviewWebhookOptions(request, to: server.endpoint, trust: nil)
    }

    let credentials = try self.user(user)
    if let token = credentials.token { request.headers.append("authorization", "Bearer " + token) }
    let authorities = try data("certificate-authority", in: cluster) ?? []
    do throws(TransportError) {
      let trust = try ServerTrust(
        authorities: authorities, identity: credentials.chain.map { ($0, credentials.key) },
        verifies: cluster["insecure-skip-tls-verify"] != true)
      return ReviewWebhookOptions(request, to: server.endpoint, trust: trust)
    } catch { throw failure(error.message) }
  }

  /// Returns `FIELD-data`, or else the file that `FIELD` names, relative to the kubeconfig.
  private func data(_ field: String, in entry: Value) throws(FlagError) -> Bytes? {
    let (inline, file) = (entry.string("\(field)-data"), entry.string(ByteString(field)))
    if inline.isEmpty, file.isEmpty { return nil }
    let bytes =
      inline.isEmpty
      ? try ConfigurationFile.bytes(
        of: ConfigurationFile.path(String(file), besides: path), flag: flag)
      : Base64.decoded(Base64.unbroken(inline))
    // An empty CA must not select the system's CAs.
    guard let bytes, !bytes.isEmpty else { throw failure("\(field) is empty, or not base64") }
    return bytes
  }

  private func failure(_ reason: String) -> FlagError {
    FlagError(description: "--\(flag) \(path): \(reason)")
  }
}
