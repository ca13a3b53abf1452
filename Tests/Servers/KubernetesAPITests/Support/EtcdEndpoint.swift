import Foundation
import KeelsonCertificates
import KeelsonEtcdAPI
import KeelsonEtcdProtocol
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonIdentity
import KeelsonKubernetesAPI
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTelemetry
import SwiftProtobuf

/// The etcd API of a test's member, with client certificates and RBAC on the keys of objects.
final class EtcdEndpoint {
  private let server = HTTPServer(eventLoops: 1)
  private let folder: TemporaryDirectory
  private let authority: CertifiedKey
  private let port: Int
  private static let seconds: Int64 = 3_600

  /// - Parameter audit: the log that records the calls; nil for none.
  init(_ test: TestServer, audit: AuditLog? = nil) async throws {
    folder = try TemporaryDirectory()
    authority = try CertificateIssuer.makeCA(
      commonName: "test", validSeconds: 2 * Self.seconds)
    try Data(authority.certificate).write(to: URL(filePath: folder.path + "/ca.pem"))
    var identity = CertificateDescription(
      commonName: "server", usage: [.server], validSeconds: Self.seconds)
    identity.alternativeNames = ["127.0.0.1"]
    try Self.write(try CertificateIssuer.issue(identity, by: authority), folder.path + "/server")
    var authentication = AuthenticatorConfiguration()
    authentication.usesCertificates = true
    authentication.hashCost = 4
    var api = APIConfiguration()
    api.audit = audit
    let services = EtcdServices(
      member: test.member, configuration: api,
      authenticator: try Authenticator(authentication), rules: test.keyAuthorizer,
      metrics: MetricRegistry(), transport: TransportMetrics())
    var configuration = ServerConfiguration()
    configuration.calls = services.calls
    configuration.tls = .server(
      certificateFile: folder.path + "/server.pem", privateKeyFile: folder.path + "/server.key",
      clientCAFile: folder.path + "/ca.pem", clientCertificates: .request)
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    guard case .tcp(_, let port) = endpoint else { throw HarnessError("\(endpoint) has no port") }
    self.port = port
  }

  private static func write(_ pair: CertifiedKey, _ path: String) throws {
    try Data(pair.certificate).write(to: URL(filePath: path + ".pem"))
    try Data(pair.privateKey).write(to: URL(filePath: path + ".key"))
  }

  /// Connects as a user in the given groups; a nil name connects without a certificate.
  func connect(_ name: String?, _ groups: [String] = []) async throws -> WireClient {
    var tls = TLSConfiguration.client(authorityFile: folder.path + "/ca.pem")
    if let name {
      var identity = CertificateDescription(
        commonName: name, usage: [.client], validSeconds: Self.seconds)
      identity.organizations = groups
      let path = folder.path + "/" + UUID().uuidString
      try Self.write(try CertificateIssuer.issue(identity, by: authority), path)
      (tls.certificateFile, tls.privateKeyFile) = (path + ".pem", path + ".key")
    }
    return try await WireClient(port: port, tls: tls)
  }

  func stop() async { await server.shutdown(graceSeconds: 1) }
}

extension WireClient {
  /// Whether a call is permitted; other failures are thrown.
  func may(_ method: String, _ request: any Message) async throws -> Bool {
    do throws(CallStatus) {
      _ = try await connection.unary(
        method.hasPrefix("/") ? method : "/etcdserverpb." + method,
        message: (try? request.serializedBytes()) ?? [])
      return true
    } catch {
      // A call without credentials has no user.
      if error.code == .permissionDenied || error.message.hasSuffix("user name is empty") {
        return false
      }
      throw error
    }
  }

  /// Whether a watch is permitted.
  func mayWatch(_ key: String, _ end: String = "") async throws -> Bool {
    let watches = try await watches()
    defer { watches.stream.cancel() }
    try await watches.create {
      $0.key = Data(key.utf8)
      $0.rangeEnd = Data(end.utf8)
    }
    return try await !watches.next().canceled
  }
}
