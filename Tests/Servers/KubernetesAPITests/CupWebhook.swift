import Foundation
import KeelsonCertificates
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization

@testable import KeelsonDocuments

/// A webhook that converts cups. Their size is a string in v1, and an amount in v2.
final class CupWebhook: HTTPHandler {
  enum Mood: Equatable {
    case working, refusing, confused
    /// Rejects every request that includes the cup c0.
    case picky
    /// Holds requests until the next call of `become`, which may also keep it waiting.
    case waiting
    /// Serves this many more requests, and then rejects them.
    case tiring(Int)
  }

  private struct State {
    var mood = Mood.working
    var waiting: [@Sendable () -> Void] = []
    /// How many objects came with each request.
    var counts: [Int] = []
  }

  private let server = HTTPServer(eventLoops: 1)
  private let folder: TemporaryDirectory
  private let authority: CertifiedKey
  private let state = Mutex(State())

  init() throws {
    folder = try TemporaryDirectory()
    authority = try CertificateIssuer.makeCA(commonName: "cups", validSeconds: 3_600)
    let pair = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: "cups", alternativeNames: ["127.0.0.1"], usage: [.server], validSeconds: 600),
      by: authority)
    try CertificateDirectory(folder.path + "/tls").replace(pair, "cups.crt", "cups.key")
  }

  /// Starts the webhook, and creates the CRD.
  func start(for api: TestServer) async throws {
    var configuration = ServerConfiguration()
    configuration.http = self
    configuration.tls = .server(
      certificateFile: folder.path + "/tls/cups.crt",
      privateKeyFile: folder.path + "/tls/cups.key")
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    func version(_ name: String, _ field: String, isStored: Bool) -> String {
      """
      {"name": "\(name)", "served": true, "storage": \(isStored), "schema": {"openAPIV3Schema":
        {"type": "object", "properties": {"spec": {"type": "object", "properties": {\(field)}}}}}}
      """
    }
    let definition = """
      {"metadata": {"name": "cups.shop.example"}, "spec": {"group": "shop.example",
        "scope": "Cluster", "names": {"plural": "cups", "kind": "Cup"},
        "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
          "clientConfig": {"url": "https://\(endpoint)/cups",
            "caBundle": "\(Data(authority.certificate).base64EncodedString())"}}},
        "versions": [\(version("v1", #""size": {"type": "string"}"#, isStored: false)),
          \(version("v2", #""amount": {"type": "integer"}"#, isStored: true))]}}
      """
    let path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    let reply = try await api.sendRequest("POST", path, definition)
    guard reply.status == 201, !reply.head.contains("warning") else {
      throw HarnessError(reply.head + reply.text)
    }
  }

  func stop() async { await server.shutdown(graceSeconds: 0) }

  /// Changes how the webhook responds, also to waiting requests.
  func become(_ mood: Mood) {
    let waiting = state.withLock { state in
      state.mood = mood
      defer { state.waiting = [] }
      return state.waiting
    }
    for reply in waiting { reply() }
  }

  /// The counts of objects in the requests since the last call.
  func takeCounts() -> [Int] {
    state.withLock { state in
      defer { state.counts = [] }
      return state.counts
    }
  }

  var hasWaiting: Bool { state.withLock { !$0.waiting.isEmpty } }

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    let review = (try? Value(json: request.body)) ?? .null
    let objects = review["request"]?["objects"]?.elements ?? []
    let reply: @Sendable () -> Void = {
      let mood = self.state.withLock { state in
        if case .tiring(let rest) = state.mood {
          state.mood = rest == 0 ? .refusing : .tiring(rest - 1)
        }
        return state.mood
      }
      responder.execute {
        responder.respond(
          status: 200, headers: [], body: Self.reply(review, objects, mood))
      }
    }
    let isWaiting = state.withLock { state in
      state.counts.append(objects.count)
      if state.mood == .waiting { state.waiting.append(reply) }
      return state.mood == .waiting
    }
    if !isWaiting { reply() }
  }

  private static func reply(_ review: Value, _ objects: [Value], _ mood: Mood) -> Bytes {
    if mood == .confused { return Bytes("<html>".utf8) }
    let version = review["request"]?["desiredAPIVersion"]?.string ?? ""
    let isRefused =
      mood == .refusing
      || mood == .picky && objects.contains { $0["metadata"]?["name"]?.string == "c0" }
    let status =
      isRefused ? #""status": "Failure", "message": "no cups""# : #""status": "Success""#
    let converted = Value.array(objects.map { Self.converted($0, to: String(version)) })
    return Bytes(
      """
      {"apiVersion": "apiextensions.k8s.io/v1", "kind": "ConversionReview", "response": {
        "uid": "\(review["request"]?["uid"]?.string ?? "")", "result": {\(status)},
        "convertedObjects": \(String(decoding: converted.json, as: UTF8.self))}}
      """.utf8)
  }

  private static func converted(_ cup: Value, to version: String) -> Value {
    guard var converted = cup.object else { return cup }
    converted["apiVersion"] = .string(ByteString(version))
    let spec = cup["spec"]
    let amount =
      spec?["amount"]?.integerValue
      ?? spec?["size"]?.string?.split(separator: " ").first.flatMap { Int64($0) }
    if let amount {
      converted["spec"] =
        version.hasSuffix("2")
        ? .object(["amount": .integer(amount)]) : .object(["size": .string("\(amount) ml")])
    }
    return .object(converted)
  }
}
