import Foundation
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// Checks a user's authorization on a server through every available method.
struct AccessChecks {
  /// The methods, with the letters that the tables use.
  enum Method: Character, CaseIterable, Sendable {
    /// A request to the Kubernetes API.
    case api = "A"
    /// A SubjectAccessReview.
    case review = "R"
    /// A SubjectAccessReview as another API server's webhook authorizer sends it.
    case webhook = "W"
    /// etcd's API, with the objects' keys.
    case keys = "K"
  }

  let server: TestServer
  let etcd: EtcdEndpoint
  let kinds: ResourceTable

  /// - Parameter kinds: the kinds that are stored.
  init(_ server: TestServer, _ kinds: ResourceTable) async throws {
    self.server = server
    self.kinds = kinds
    etcd = try await EtcdEndpoint(server)
  }

  /// Creates an object through the API.
  static func make(_ server: TestServer, _ object: Value) async throws {
    let kind = object["kind"]?.string ?? ""
    let version = object["apiVersion"]?.string ?? ""
    guard let type = ResourceTable.kubernetes.type(apiVersion: version, kind: kind) else {
      throw HarnessError("there is no \(kind)")
    }
    let namespace = object[path: "metadata", "namespace"]?.string
    let place = namespace.map { "/namespaces/\($0)/" } ?? "/"
    let reply = try await server.text(
      "POST", (version.contains("/") ? "/apis/" : "/api/") + "\(version)\(place)\(type.plural)",
      String(decoding: object.json, as: UTF8.self))
    if reply.contains(#""kind":"Status""#) { throw HarnessError(reply) }
  }

  /// Returns each method's decision for each request; nil where the method cannot express the request.
  func decisions(
    about requester: TestUser, _ queries: [AccessRequest]
  ) async throws -> [[Method: Bool]] {
    var decisions: [[Method: Bool]] = queries.map { _ in [:] }
    var places: [(query: Int, method: Method)] = []
    var requests: [PlainRequest] = []
    for (place, query) in queries.enumerated() {
      if let request = query.request(as: requester) {
        places.append((place, .api))
        requests.append(request)
      }
      for method in [Method.review, .webhook] {
        places.append((place, method))
        requests.append(query.review(of: requester, forWebhook: method == .webhook))
      }
    }
    let connection = try await HTTPConnection(port: server.port)
    for (place, request) in zip(places, requests) {
      let reply = try await request.send(over: connection)
      if place.method != .api {
        decisions[place.query][place.method] = reply.body.contains(#""allowed":true"#)
        // Each response has the API version of its request.
        let isFormer = reply.body.contains(#""apiVersion":"authorization.k8s.io/v1beta1""#)
        if reply.status != 201 || isFormer != (place.method == .webhook) {
          throw HarnessError("\(reply)")
        }
      } else if reply.status != 405 {
        // An authorized request for a missing object gets a status other than 403.
        decisions[place.query][.api] = reply.status != 403
      }
    }
    let client = try await etcd.connect(
      requester.isAnonymous ? nil : requester.name, requester.groups)
    for (place, query) in queries.enumerated() {
      guard let type = query.type(in: kinds) else { continue }
      decisions[place][.keys] = try await query.isAllowed(client, type)
    }
    await client.connection.close()
    return decisions
  }

  /// Fills the keys that checks of create requests use, so that those create nothing. Call this only after the API
  /// checks.
  func occupy(_ queries: [AccessRequest]) async throws {
    for query in Set(queries) where query.verb == "create" && query.name.isEmpty {
      guard let type = query.type(in: kinds),
        !type.isNamespaced || !query.namespace.isEmpty
      else { continue }
      let key = type.key(
        namespace: type.isNamespaced ? ByteString(query.namespace) : nil,
        name: ByteString(AccessRequest.nobody))
      try await server.put(String(decoding: key, as: UTF8.self), "x")
    }
  }
}
