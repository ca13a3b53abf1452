import Foundation
import HTTPTransport
import ProcessHarness

@testable import APIMachinery
@testable import Documents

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
    let kind = object["kind"]?.text ?? ""
    let version = object["apiVersion"]?.text ?? ""
    guard let type = ResourceTable.kubernetes.type(apiVersion: version, kind: kind) else {
      throw HarnessError("there is no \(kind)")
    }
    let namespace = object[path: "metadata", "namespace"]?.text
    let place = namespace.map { "/namespaces/\($0)/" } ?? "/"
    let answer = try await server.text(
      "POST", (version.contains("/") ? "/apis/" : "/api/") + version + place + type.plural,
      String(decoding: object.json, as: UTF8.self))
    if answer.contains(#""kind":"Status""#) { throw HarnessError(answer) }
  }

  /// Returns each method's decision for each request; nil where the method cannot express the request.
  func decisions(
    about asker: TestUser, _ questions: [AccessRequest]
  ) async throws -> [[Method: Bool]] {
    var decisions: [[Method: Bool]] = questions.map { _ in [:] }
    var places: [(question: Int, method: Method)] = []
    var requests: [PlainRequest] = []
    for (place, question) in questions.enumerated() {
      if let request = question.request(as: asker) {
        places.append((place, .api))
        requests.append(request)
      }
      for method in [Method.review, .webhook] {
        places.append((place, method))
        requests.append(question.review(of: asker, forWebhook: method == .webhook))
      }
    }
    let answers = try await KeepAliveConnection.answers(to: requests, port: server.port)
    for (place, answer) in zip(places, answers) {
      if place.method != .api {
        decisions[place.question][place.method] = answer.body.contains(#""allowed":true"#)
        // Each response has the API version of its request.
        let isFormer = answer.body.contains(#""apiVersion":"authorization.k8s.io/v1beta1""#)
        if answer.status != 201 || isFormer != (place.method == .webhook) {
          throw HarnessError("\(answer)")
        }
      } else if answer.status != 405 {
        // An authorized request for a missing object gets a status other than 403.
        decisions[place.question][.api] = answer.status != 403
      }
    }
    let client = try await etcd.connect(asker.isAnonymous ? nil : asker.name, asker.groups)
    for (place, question) in questions.enumerated() {
      guard let type = question.type(in: kinds) else { continue }
      decisions[place][.keys] = try await question.isAllowed(client, type)
    }
    await client.connection.close()
    return decisions
  }

  /// Fills the keys that checks of create requests use, so that those create nothing. Call this only after the API
  /// checks.
  func occupy(_ questions: [AccessRequest]) async throws {
    for question in Set(questions) where question.verb == "create" && question.name.isEmpty {
      guard let type = question.type(in: kinds),
        !type.isNamespaced || !question.namespace.isEmpty
      else { continue }
      let key = type.key(
        namespace: type.isNamespaced ? question.namespace : nil, name: AccessRequest.nobody)
      try await server.put(String(decoding: key, as: UTF8.self), "x")
    }
  }
}
