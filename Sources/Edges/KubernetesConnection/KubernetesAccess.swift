internal import Descriptors
internal import Documents
package import HTTPTransport
package import Primitives
internal import Processes
package import URLs

/// How to reach an API server, and as which user.
package struct KubernetesAccess: Sendable {
  package struct Credentials: Sendable {
    /// The value of the `Authorization` header.
    package var authorization: String?
    package var identity: (chain: Bytes, key: Bytes)?

    var isEmpty: Bool { authorization == nil && identity == nil }
  }

  package var server: HTTPAddress
  package var serverName: String?
  /// The server's CAs in PEM; empty for those of the system.
  package var authorities: Bytes = []
  package var verifiesServer = true
  package var proxy: HTTPProxy?
  package var credentials = Credentials()
  var plugin: CredentialPlugin?
  /// A file with a bearer token, which is read again because it rotates.
  var tokenFile: String?
  package var impersonation: Headers = []
  package var namespace: String?
}

extension KubernetesAccess {
  /// Uses a pod's service account, whose `token` and `ca.crt` are in `folder`.
  package init(serviceAccount folder: String) throws(ConnectionError) {
    let environment = Subprocess.environment
    guard let host = environment["KUBERNETES_SERVICE_HOST"],
      let port = environment["KUBERNETES_SERVICE_PORT"],
      let server = HTTPAddress("https://\(host.contains(":") ? "[\(host)]" : host):\(port)")
    else { throw ConnectionError(.other, "KUBERNETES_SERVICE_HOST or _PORT is not set") }

    self.init(server: server, authorities: try KubeconfigFile.contents(of: folder + "/ca.crt"))
    tokenFile = folder + "/token"
    namespace = Descriptor.contents(of: folder + "/namespace").map {
      String(ByteString(decoding: $0).trimmed)
    }
  }

  static func authorization(fromFile path: String) throws(ConnectionError) -> String {
    let token = try KubeconfigFile.contents(of: path).filter { $0 > UInt8(ascii: " ") }
    return "Bearer " + String(decoding: token, as: UTF8.self)
  }
}

/// Source: https://kubernetes.io/docs/reference/config-api/kubeconfig.v1.
extension KubernetesAccess {
  /// Reads a context of a kubeconfig, or its current one.
  package init(kubeconfig path: String, context name: String?) throws(ConnectionError) {
    let file = try KubeconfigFile(path)
    guard let name = name ?? file.root.setting("current-context") else {
      throw file.failure("there is no current-context: use --context")
    }
    let context = try file.entry("context", named: name)
    let cluster = try file.entry("cluster", named: String(context.string("cluster")))
    guard let server = HTTPAddress(String(cluster.string("server"))) else {
      throw file.failure("the server of the context \"\(name)\" is no http or https URL")
    }

    self.init(server: server)
    namespace = context.setting("namespace")
    try read(cluster: cluster, in: file)
    if let user = context.setting("user") {
      try read(user: file.entry("user", named: user), of: cluster, in: file)
    }
  }

  private mutating func read(cluster: Value, in file: KubeconfigFile) throws(ConnectionError) {
    if server.path.hasSuffix("/") { server.path.removeLast() }
    if let name = cluster.setting("tls-server-name"), name != server.host { serverName = name }
    authorities = try file.data("certificate-authority", in: cluster) ?? []
    verifiesServer = cluster["insecure-skip-tls-verify"]?.boolValue != true
    guard verifiesServer || authorities.isEmpty else {
      throw file.failure("insecure-skip-tls-verify and a certificate-authority exclude each other")
    }

    if let url = cluster.setting("proxy-url") {
      proxy = HTTPAddress(url)?.asProxy
      if proxy == nil { throw file.failure("proxy-url must be http://HOST:PORT") }
    } else {
      let environment = Subprocess.environment.filter { !$0.value.isEmpty }
      do { proxy = try server.proxy(in: environment) } catch {
        throw ConnectionError(.other, "\(error)")
      }
    }
  }

  private mutating func read(user: Value, of cluster: Value, in file: KubeconfigFile)
    throws(ConnectionError)
  {
    readImpersonation(of: user)
    // Like kubectl, never send credentials in clear text.
    guard server.isSecure else { return }
    guard user["auth-provider"]?.object == nil else {
      throw file.failure("auth-provider is not supported: use an exec plugin")
    }

    if let path = user.setting("tokenFile") {
      tokenFile = file.resolved(path)
      credentials.authorization = try Self.authorization(fromFile: file.resolved(path))
    } else if let token = user.setting("token") {
      credentials.authorization = "Bearer " + token
    } else if let name = user.setting("username") {
      let pair = "\(name):\(user.string("password"))"
      credentials.authorization = "Basic " + Base64.encoded(Bytes(pair.utf8))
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
      command: command.contains("/") ? file.resolved(command) : command, exec: exec,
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

private struct KubeconfigFile {
  private static let bytesMax = 16 << 20

  let path: String
  let root: Value

  init(_ path: String) throws(ConnectionError) {
    guard let text = Descriptor.contents(of: path, bytesMax: Self.bytesMax) else {
      throw .ofSystem(path)
    }
    var reader = DocumentReader(text)
    do throws(SyntaxError) { root = try reader.next()?.value ?? .emptyObject } catch {
      throw ConnectionError(.other, "\(path):\(error.position): \(error.message)")
    }
    self.path = path
  }

  func failure(_ reason: String) -> ConnectionError {
    ConnectionError(.other, "\(path): \(reason)")
  }

  /// Returns the cluster, context or user of a name.
  func entry(_ kind: String, named name: String) throws(ConnectionError) -> Value {
    let found = root.list("\(kind)s").filter { $0.string("name") == ByteString(name) }
    guard found.count == 1 else {
      throw failure("there is \(found.isEmpty ? "no" : "more than one") \(kind) \"\(name)\"")
    }
    return found[0][ByteString(kind)] ?? .emptyObject
  }

  /// Resolves a path against the kubeconfig's folder.
  func resolved(_ other: String) -> String {
    guard !other.hasPrefix("/"), let slash = path.lastIndex(of: "/") else { return other }
    return String(path[...slash]) + other
  }

  static func contents(of path: String) throws(ConnectionError) -> Bytes {
    guard let bytes = Descriptor.contents(of: path) else { throw .ofSystem(path) }
    // An empty CA file must not select the system's CAs.
    if bytes.isEmpty { throw ConnectionError(.other, "\(path) is empty") }
    return bytes
  }

  /// Returns `FIELD-data`, or else the contents of the file that `FIELD` names.
  func data(_ field: String, in entry: Value) throws(ConnectionError) -> Bytes? {
    if let text = entry.setting("\(field)-data") {
      guard let bytes = Base64.decoded(Base64.unbroken(ByteString(text))) else {
        throw failure("\(field)-data is not base64")
      }
      return bytes
    }
    guard let path = entry.setting(ByteString(field)) else { return nil }
    return try Self.contents(of: resolved(path))
  }
}

extension Value {
  /// Returns a string field of a kubeconfig, in which an empty one counts as absent.
  func setting(_ name: ByteString) -> String? { string(name).isEmpty ? nil : String(string(name)) }
}
