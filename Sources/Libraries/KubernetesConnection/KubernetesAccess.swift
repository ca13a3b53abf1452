internal import KeelsonDescriptors
internal import KeelsonDocuments
package import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
package import KeelsonURLs

/// How to reach an API server, and as which user.
package struct KubernetesAccess: Sendable {
  package struct Credentials: Sendable {
    /// The value of the `Authorization` header.
    package var authorization: String?
    package var identity: (chain: Bytes, key: Bytes)?

    var isEmpty: Bool { authorization == nil && identity == nil }
  }

  /// The kubeconfigs that were searched, and the context that was chosen in them.
  package struct Origin: Sendable {
    package var paths: [String] = []
    package var context: String?
  }

  package var server: HTTPAddress
  package var serverName: String?
  /// The server's CAs in PEM; empty for those of the system.
  package var authorities: Bytes = []
  package var verifiesServer = true
  package var proxy: HTTPProxy?
  /// The kubeconfig's `proxy-url`, which may have a password.
  package var proxyURL: String?
  package var credentials = Credentials()
  var plugin: CredentialPlugin?
  /// A file with a bearer token, which is read again because it rotates.
  var tokenFile: String?
  package var impersonation: Headers = []
  package var namespace: String?
  /// The cluster's name in the kubeconfig.
  package var clusterName: String?
  package var origin = Origin()
}

extension KubernetesAccess {
  package static let serviceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"

  /// Uses a pod's service account, whose `token` and `ca.crt` are in `folder`.
  package init(serviceAccount folder: String) throws(ConnectionError) {
    let environment = Subprocess.environment
    guard let host = environment["KUBERNETES_SERVICE_HOST"],
      let port = environment["KUBERNETES_SERVICE_PORT"],
      let server = HTTPAddress("https://\(host.contains(":") ? "[\(host)]" : host):\(port)")
    else { throw ConnectionError(.other, "KUBERNETES_SERVICE_HOST or _PORT is not set") }

    self.init(server: server, authorities: try KubeconfigFiles.contents(of: folder + "/ca.crt"))
    tokenFile = folder + "/token"
    namespace = Descriptor.contents(of: folder + "/namespace").map {
      String(ByteString(decoding: $0).trimmed)
    }
  }

  static func authorization(fromFile path: String) throws(ConnectionError) -> String {
    let token = try KubeconfigFiles.contents(of: path).filter { $0 > UInt8(ascii: " ") }
    return "Bearer " + String(decoding: token, as: UTF8.self)
  }
}

/// Source: https://kubernetes.io/docs/reference/config-api/kubeconfig.v1.
extension KubernetesAccess {
  /// Reads a context of a kubeconfig, or its current one.
  package init(kubeconfig path: String, context name: String?) throws(ConnectionError) {
    var selection = KubeconfigSelection()
    (selection.path, selection.context) = (path, name)
    try self.init(selection)
  }

  /// Reads the current context from the contents of a kubeconfig.
  package init(kubeconfig text: Bytes, at path: String) throws(ConnectionError) {
    try self.init(KubeconfigSelection(), in: KubeconfigFiles(text, at: path))
  }

  /// Finds the server and the user as kubectl does.
  package init(_ selection: KubeconfigSelection) throws(ConnectionError) {
    let file = try KubeconfigFiles(selection.path)
    guard file.isEmpty, selection.clusterFields["server"] == nil else {
      try self.init(selection, in: file)
      return
    }

    let environment = Subprocess.environment.filter { !$0.value.isEmpty }
    guard selection.context == nil, environment["KUBERNETES_SERVICE_HOST"] != nil else {
      throw ConnectionError(
        .file, "\(file.name): no such file or directory; set KUBECONFIG, or give --kubeconfig")
    }
    try self.init(serviceAccount: Self.serviceAccountFolder)
    origin = Origin(paths: file.paths)
    namespace = selection.namespace ?? environment["POD_NAMESPACE"] ?? namespace
    readImpersonation(of: selection.userFields)
    if let token = selection.userFields.setting("token") {
      tokenFile = nil
      credentials.authorization = "Bearer " + token
    }
  }

  private init(_ selection: KubeconfigSelection, in file: KubeconfigFiles) throws(ConnectionError) {
    let hasServer = selection.clusterFields["server"] != nil
    let contextName = selection.context ?? file.currentContext
    guard contextName != nil || hasServer else {
      throw file.failure("there is no current-context: use --context")
    }
    func entry(_ kind: String, _ name: String?) throws(ConnectionError) -> Value {
      guard let name else { return .emptyObject }
      return try file.entry(kind, named: name)
    }
    // A context may name an entry that does not exist, as long as that entry is not needed.
    func name(of kind: String, in context: Value, isNeeded: Bool) -> String? {
      context.setting(ByteString(kind)).flatMap {
        isNeeded || file.names(of: kind).contains($0) ? $0 : nil
      }
    }

    let context = try entry("context", contextName)
    let clusterEntry =
      selection.clusterName ?? name(of: "cluster", in: context, isNeeded: !hasServer)
    let cluster = selection.cluster(try entry("cluster", clusterEntry))
    guard let server = Self.address(of: String(cluster.string("server"))) else {
      throw file.failure(
        "the server of the context \"\(contextName ?? "")\" is no http or https URL")
    }

    self.init(server: server)
    origin = Origin(paths: file.paths, context: contextName)
    namespace = selection.namespace ?? context.setting("namespace")
    clusterName = hasServer ? nil : clusterEntry
    try read(cluster: cluster, in: file)

    let flags = selection.userFields
    let needsUser = server.isSecure && flags["token"] == nil && flags["client-certificate"] == nil
    let userEntry = selection.userName ?? name(of: "user", in: context, isNeeded: needsUser)
    try read(user: selection.user(try entry("user", userEntry)), of: cluster, in: file)
  }

  /// Parses a cluster's `server`. kubectl ignores a query, and uses plain HTTP without a scheme.
  private static func address(of server: String) -> HTTPAddress? {
    let url = String(server.prefix { $0 != "?" && $0 != "#" })
    guard let separator = url.firstRange(of: "://") else { return HTTPAddress("http://" + url) }
    return HTTPAddress(url[..<separator.lowerBound].lowercased() + url[separator.lowerBound...])
  }

  private mutating func read(cluster: Value, in file: KubeconfigFiles) throws(ConnectionError) {
    if server.path.hasSuffix("/") { server.path.removeLast() }
    serverName = cluster.setting("tls-server-name")
    authorities = try file.data("certificate-authority", in: cluster) ?? []
    verifiesServer = cluster["insecure-skip-tls-verify"]?.boolValue != true
    guard verifiesServer || authorities.isEmpty else {
      throw file.failure("insecure-skip-tls-verify and a certificate-authority exclude each other")
    }

    proxyURL = cluster.setting("proxy-url")
    if let proxyURL {
      proxy = HTTPProxy(url: proxyURL)
      if proxy == nil { throw file.failure("proxy-url must be \(HTTPProxy.urlSyntax)") }
    } else {
      let environment = Subprocess.environment.filter { !$0.value.isEmpty }
      do { proxy = try server.proxy(in: environment) } catch {
        throw ConnectionError(.other, "\(error)")
      }
    }
  }

  private mutating func read(user: Value, of cluster: Value, in file: KubeconfigFiles)
    throws(ConnectionError)
  {
    readImpersonation(of: user)
    // Like kubectl, never send credentials in clear text.
    guard server.isSecure else { return }

    let token = user.setting("token")
    // A token in the kubeconfig stands in for a file that cannot be read.
    let path = user.setting("tokenFile").flatMap {
      token == nil || (try? Self.authorization(fromFile: $0)) != nil ? $0 : nil
    }
    if let path {
      tokenFile = path
      credentials.authorization = try Self.authorization(fromFile: path)
    } else if let token {
      credentials.authorization = "Bearer " + token
    } else if let name = user.setting("username") {
      let pair = "\(name):\(user.string("password"))"
      credentials.authorization = "Basic " + Base64.encoded(Bytes(pair.utf8))
    } else if let provider = user["auth-provider"], provider.object != nil {
      credentials.authorization = "Bearer " + (try AuthProvider.token(of: provider, in: file))
    }
    if let chain = try file.data("client-certificate", in: user) {
      guard let key = try file.data("client-key", in: user) else {
        throw file.failure("a client-certificate needs a client-key")
      }
      credentials.identity = (chain, key)
    }

    guard credentials.isEmpty, let exec = user["exec"], exec.object != nil else { return }
    guard let command = exec.setting("command"), exec.setting("apiVersion") != nil else {
      throw file.failure("exec needs a command and an apiVersion")
    }
    plugin = CredentialPlugin(
      command: command, exec: exec,
      cluster: cluster, authorities: authorities)
  }

  private mutating func readImpersonation(of user: Value) {
    if let name = user.setting("as") { impersonation.append("impersonate-user", ByteString(name)) }
    if let uid = user.setting("as-uid") { impersonation.append("impersonate-uid", ByteString(uid)) }
    for group in user.list("as-groups") {
      impersonation.append("impersonate-group", group.string ?? "")
    }
    for extra in user["as-user-extra"]?.object?.members ?? [] {
      for value in extra.value.elements ?? [] {
        impersonation.append(
          "impersonate-extra-\(percentEncoded(String(extra.name)))", value.string ?? "")
      }
    }
  }
}
