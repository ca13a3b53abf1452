internal import Certificates
internal import EtcdProtocol
internal import HTTPTransport
internal import Primitives
internal import SwiftProtobuf

/// The TLS and authentication setup of a benchmarked server.
struct ServerSecurity: Sendable {
  enum Kind: String, Sendable, CaseIterable {
    /// TLS without client authentication.
    case tls
    /// TLS with a client certificate.
    case certificate
    /// A JWT in each call, without TLS.
    case jwt
  }

  let kind: Kind
  /// The server flags, which are the same for Keelson and etcd.
  let flags: [String]
  let tls: TLSConfiguration?

  /// Creates the keys and certificates in a directory.
  init(_ kind: Kind, folder: String) throws {
    self.kind = kind
    func path(_ name: String) -> String { "\(folder)/\(name)" }
    if kind == .jwt {
      // HMAC is the cheapest algorithm to verify for both servers.
      guard SystemFile.write("a secret of the benchmark that is long enough", to: path("secret"))
      else { throw BenchError("cannot write to \(folder)") }
      flags = [
        "--auth-token", "jwt,sign-method=HS256,priv-key=\(path("secret")),ttl=2h",
        "--bcrypt-cost", "4",
      ]
      tls = nil
      return
    }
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
    let own = ["--cert-file", path("server.crt"), "--key-file", path("server.key")]
    let isProven = kind == .certificate
    flags = own + (isProven ? ["--trusted-ca-file", path("ca.crt"), "--client-cert-auth"] : [])
    tls = .client(
      authorityFile: path("ca.crt"), certificateFile: isProven ? path("root.crt") : nil,
      privateKeyFile: isProven ? path("root.key") : nil)
  }

  /// Enables authentication, with root as the user of all calls.
  func prepare(_ server: RunningServer) async throws {
    if kind == .tls { return }
    func call(_ method: String, _ request: some Message) async throws -> Bytes {
      try await server.call("/etcdserverpb.Auth/" + method, try request.serializedBytes())
    }
    _ = try await call(
      "UserAdd",
      Etcdserverpb_AuthUserAddRequest.with {
        $0.name = "root"
        if kind == .jwt { $0.password = "root" } else { $0.options.noPassword = true }
      })
    _ = try await call("RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = "root" })
    _ = try await call(
      "UserGrantRole",
      Etcdserverpb_AuthUserGrantRoleRequest.with {
        $0.user = "root"
        $0.role = "root"
      })
    _ = try await call("AuthEnable", Etcdserverpb_AuthEnableRequest())
    guard kind == .jwt else { return }
    let response = try await call(
      "Authenticate",
      Etcdserverpb_AuthenticateRequest.with {
        $0.name = "root"
        $0.password = "root"
      })
    let token = try Etcdserverpb_AuthenticateResponse(serializedBytes: response).token
    server.headers = [("token", ByteString(token))]
  }
}
