internal import NIOCore
internal import NIOSSL

/// The address and credentials for connecting to a local Kubernetes API.
struct KubernetesConnector: Sendable {
  private let port: Int
  /// The bearer token; nil if a client certificate is used.
  private var token: String?
  private let tls: NIOSSLContext

  /// Connects as a member's administrator, by token. Returns nil if the member has not written its kubeconfig yet.
  /// - Parameter folder: the member's data directory.
  init?(data folder: String, port: Int) throws {
    let mark = "token: "
    let line = SystemFile.read(folder + "/kube/admin.kubeconfig").split(separator: "\n")
      .first { $0.contains(mark) }
    guard let token = line?.split(separator: " ").last else { return nil }
    try self.init(authority: folder + "/kube/ca.crt", port: port)
    self.token = String(token)
  }

  /// Connects with an optional client certificate. Returns nil if the server has not written its CA file yet.
  /// - Parameter authority: the CA file for verifying the server.
  /// - Parameter client: the paths of the certificate and its key.
  init?(
    authority: String, client: (certificate: String, key: String)? = nil, port: Int
  ) throws {
    guard !SystemFile.read(authority).isEmpty else { return nil }
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.trustRoots = .file(authority)
    configuration.certificateVerification = .noHostnameVerification
    if let client {
      configuration.certificateChain = try NIOSSLCertificate.fromPEMFile(client.certificate)
        .map { .certificate($0) }
      configuration.privateKey = .privateKey(try NIOSSLPrivateKey(file: client.key, format: .pem))
    }
    tls = try NIOSSLContext(configuration: configuration)
    self.port = port
  }

  /// Waits until the server is ready.
  /// - Parameter connector: returns the address and credentials, or nil until the server has written them.
  /// - Returns: the address and credentials, and the monotonic time in seconds at which the server was ready.
  static func whenReady(
    on loop: any EventLoop, _ connector: () throws -> KubernetesConnector?
  ) async throws -> (connector: KubernetesConnector, time: Double) {
    let begin = ProcessClock.now
    while ProcessClock.now - begin < 60 {
      if let connector = try connector(), let connection = try? await connector.connect(on: loop) {
        defer { connection.close() }
        // Poll on one connection, because repeated handshakes would cost the server more than its startup.
        while let response = try? await connection.call(KubernetesRequest("GET", "/readyz")),
          ProcessClock.now - begin < 60
        {
          if response.status == 200 { return (connector, ProcessClock.now) }
          try await Task.sleep(for: .milliseconds(5))
        }
      }
      try await Task.sleep(for: .milliseconds(2))
    }
    throw BenchError("the Kubernetes API is not ready after a minute")
  }

  func connect(on loop: any EventLoop) async throws -> KubernetesConnection {
    try await KubernetesConnection.connect(port: port, tls: tls, token: token, on: loop)
  }

  func connect(_ count: Int, on loop: any EventLoop) async throws -> [KubernetesConnection] {
    var connections: [KubernetesConnection] = []
    do { for _ in 0..<count { connections.append(try await connect(on: loop)) } } catch {
      for connection in connections { connection.close() }
      throw error
    }
    return connections
  }
}
