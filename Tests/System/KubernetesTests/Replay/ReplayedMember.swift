import Foundation
import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import NIOSSL

import KeelsonDocuments

/// A member, accessed through both the etcd API and the Kubernetes API.
struct ReplayedMember: Sendable {
  /// Direct access to the store, bypassing the Kubernetes API.
  let store: DirectStore
  /// The port of the Kubernetes API.
  let port: Int
  private let context: NIOSSLContext
  /// A TLS context with the administrator's certificate.
  private let certifiedContext: NIOSSLContext

  init(_ cluster: KubernetesCluster) async throws {
    store = try await DirectStore(cluster)
    port = cluster.kubePorts[0]
    let folder = cluster.folder.path + "/m0/kube"
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.trustRoots = .file(folder + "/ca.crt")
    context = try NIOSSLContext(configuration: configuration)
    let kubeconfig = try String(contentsOfFile: folder + "/admin.kubeconfig", encoding: .utf8)
    func data(_ field: String) throws -> Bytes {
      let line = kubeconfig.split(separator: "\n").first { $0.contains("client-\(field)-data:") }
      let text = line?.split(separator: " ").last.map { $0.filter { $0 != "\"" } } ?? ""
      guard let bytes = Base64.decoded(ByteString(text)) else {
        throw HarnessError("there is no \(field)")
      }
      return bytes
    }
    configuration.certificateChain = try NIOSSLCertificate.fromPEMBytes(data("certificate"))
      .map { .certificate($0) }
    configuration.privateKey = .privateKey(
      try NIOSSLPrivateKey(bytes: data("key"), format: .pem))
    certifiedContext = try NIOSSLContext(configuration: configuration)
  }

  /// The token file with the users of the recordings.
  static let users = """
    admin-token,admin,admin,"system:masters"
    dev-token,dev,dev,"devs"
    viewer-token,viewer,viewer,"viewers"

    """

  private static let tokens = ["": "admin-token", "dev": "dev-token", "viewer": "viewer-token"]

  /// The user that has the administrator's certificate and no token.
  static let certified = "certified"

  /// Sends a request.
  /// - Parameter user: the requesting user; empty for the administrator. An unknown name is anonymous.
  func call(
    _ method: String, _ path: String, headers: HTTPHeaders = [:], body: Bytes = [],
    as user: String = ""
  ) async throws -> HTTPConnection {
    var headers = headers
    if let token = Self.tokens[user], !headers.contains(name: "Authorization") {
      headers.add(name: "Authorization", value: "Bearer " + token)
    }
    let connection = try await HTTPConnection(
      port: port, tls: user == Self.certified ? certifiedContext : context)
    connection.send(method, path, headers: headers, body: body)
    return connection
  }

  /// Waits for the last writes of a new member: each aggregated ClusterRole has the rules of all roles that it selects.
  func waitForAggregatedRoles() async throws {
    try await waitUntil("the ClusterRoles to be aggregated") {
      let path = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
      let roles = try await response(to: "GET", path).object.list("items")
      return ["view", "edit", "admin"].allSatisfy { (name: ByteString) in
        let own =
          roles.first { $0.string("metadata", "name") == name }?.list("rules") ?? []
        let label = "rbac.authorization.k8s.io/aggregate-to-" + name
        let selected = roles.filter { $0.string("metadata", "labels", label) == "true" }
        return !own.isEmpty && selected.flatMap { $0.list("rules") }.allSatisfy { own.contains($0) }
      }
    }
  }

  /// Waits until the leader has written an APIService for each served version, which uses revisions.
  func waitForAPIServices() async throws {
    let registration = "apiregistration.k8s.io/v1"
    let groups = try await response(to: "GET", "/apis").object.list("groups")
    let served = groups.flatMap { $0.list("versions") }.map { String($0.string("groupVersion")) }
    try await waitUntil("the APIServices") {
      let list = try await response(to: "GET", "/apis/\(registration)/apiservices").object
      let stored = list.list("items").map {
        "\($0.string("spec", "group"))/\($0.string("spec", "version"))"
      }
      return Set(served).isSubset(of: stored + [registration])
    }
  }

  /// Sends a document, and waits for the response.
  func response(
    to method: String, _ path: String, _ body: Value? = nil,
    contentType: String = "application/json"
  ) async throws -> APIResponse {
    let headers: HTTPHeaders = body == nil ? [:] : ["Content-Type": contentType]
    let response = try await call(method, path, headers: headers, body: body?.json ?? [])
      .wait(seconds: 30)
    return APIResponse(response)
  }
}
