import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonRequests

/// A test CRD. A cup's size is one string in v1, and two fields in v2.
enum Cups {
  static let definition = json(
    #"""
    {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
     "metadata": {"name": "cups.shop.example"},
     "spec": {"group": "shop.example", "scope": "Namespaced", "names": {"plural": "cups", "kind": "Cup"},
      "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v2", "v1"],
        "clientConfig": {"url": "https://127.0.0.1:9/convert"}}},
      "versions": [
       {"name": "v1", "served": true, "storage": false, "subresources": {"status": {}, "scale":
         {"specReplicasPath": ".spec.count", "statusReplicasPath": ".status.count"}},
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {"type": "object",
          "properties": {"size": {"type": "string"}, "count": {"type": "integer"}}}}}}},
       {"name": "v2", "served": true, "storage": true, "subresources": {"status": {}, "scale":
         {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}},
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {"type": "object",
          "properties": {"amount": {"type": "integer"}, "unit": {"type": "string", "default": "ml"},
          "replicas": {"type": "integer"}}}}}}}]}}
    """#)

  static let path = "/apis/shop.example/v1/namespaces/default/cups"

  static func cup(_ version: ByteString, _ spec: ByteString, _ metadata: ByteString = "") -> Value {
    json(
      #"{"apiVersion": "shop.example/\#(version)", "kind": "Cup", "#
        + #""metadata": {\#(metadata) "name": "c", "namespace": "default"}, "spec": \#(spec)}"#)
  }

  /// Converts a cup as the webhook does.
  static func converted(_ cup: Value, to apiVersion: ByteString) -> Value {
    let spec = cup["spec"] ?? .emptyObject
    var new = Value.Object()
    if apiVersion.hasSuffix("v2") {
      let parts = spec.string("size").split(separator: " ").map(ByteString.init)
      new["amount"] = parts.first.flatMap { Int64($0) }.map(Value.integer)
      new["unit"] = parts.last.map(Value.string)
      new["replicas"] = spec["count"]
    } else {
      new["size"] = .string("\(spec.number("amount")) \(spec.string("unit"))")
      new["count"] = spec["replicas"]
    }
    return cup.with("apiVersion", .string(apiVersion)).with("spec", .object(new))
  }

  /// Returns a webhook response with these objects.
  static func received(
    _ call: ConversionCall, _ objects: [Value], _ result: ByteString = #"{"status": "Success"}"#
  ) -> WebhookResponse {
    let list = text(Value.array(objects).json)
    return .response(
      status: 200, isText: false,
      body: Bytes(
        """
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "ConversionReview", "response": {
          "uid": "\(call.uid)", "result": \(result), "convertedObjects": \(list)}}
        """.utf8))
  }

  /// Converts the objects, using only the content of the request.
  static func convert(_ call: ConversionCall) -> WebhookResponse {
    let request = json(text(call.body))["request"]
    let version = request?.string("desiredAPIVersion") ?? ""
    return received(call, (request?.list("objects") ?? []).map { converted($0, to: version) })
  }

  /// Returns a server with the CRD installed.
  static func server() -> ObjectServer {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    let outcome = server.post(definition)
    precondition(outcome.refusal == nil, "\(String(describing: outcome.refusal))")
    server.conversion = { convert($0) }
    return server
  }
}

@Suite("Conversion webhooks")
struct ConversionTests {
  static let kinds = {
    var kinds = ResourceTable.kubernetes
    kinds.define(Cups.definition)
    return kinds
  }()
  static let type = {
    guard let type = kinds.type(named: "cups") else { fatalError("there are no cups") }
    return type
  }()

  /// Returns a request to convert stored objects to v1.
  private static func call(_ objects: [Value]) throws -> ConversionCall {
    let conversion = try #require(RecordConversion(type, version: "v1", in: kinds))
    let batch = try conversion.batch(
      objects.map(\.json), at: RequestStamp(seconds: 0, random: 0x1234_5678 << 96))
    return try #require(batch.call)
  }

  private static func stored(_ name: ByteString = "c") -> Value {
    Cups.cup("v2", #"{"amount": 3}"#, #""uid": "u", "labels": {"a": "<b>"},"#)
      .withMetadata { $0["name"] = .string(name) }
  }

  // MARK: Reviews

  @Test("a webhook is sent the objects with the defaults of their version")
  func review() throws {
    let call = try Self.call([Self.stored(), Self.stored("d")])
    let object =
      #"{"apiVersion":"shop.example/v2","kind":"Cup","metadata":{"labels":{"a":"\u003cb\u003e"},"#
      + #""name":"NAME","namespace":"default","uid":"u"},"spec":{"amount":3,"unit":"ml"}}"#
    #expect(
      text(call.body)
        == #"{"kind":"ConversionReview","apiVersion":"apiextensions.k8s.io/v1","request":{"uid":"#
        + #""\#(call.uid)","desiredAPIVersion":"shop.example/v1","objects":["#
        + ["c", "d"].map { object.replacing("NAME", with: $0) }.joined(separator: ",") + "]}}")
    #expect(call.uid.utf8.count == 36)
    #expect(call.address.authority == "127.0.0.1:9")
  }

  @Test("an object that is stored in the requested version needs no webhook")
  func sameVersion() throws {
    let conversion = try #require(RecordConversion(Self.type, version: "v2", in: Self.kinds))
    let stamp = RequestStamp(seconds: 0, random: 1)
    let batch = try conversion.batch(
      [Self.stored().json, Cups.cup("v1", "{}").json, Bytes("?".utf8)], at: stamp)
    #expect(batch.call?.objects.map { $0.string("apiVersion") } == ["shop.example/v1"])
    // Older objects lack the defaults that the CRD has now.
    #expect(batch.replacements.map { $0 != nil } == [true, false, false])
    let filled = try Value(json: try #require(batch.replacements[0]))
    #expect(filled[path: "spec", "unit"] == "ml")
    #expect(RecordConversion(Samples.type("gadgets"), version: "v1", in: Self.kinds) == nil)
  }

  // MARK: Responses

  @Test("a webhook may change fields, labels and annotations, and everything else is preserved")
  func metadata() throws {
    let call = try Self.call([Self.stored().withMetadata { $0["finalizers"] = .array(["a/b"]) }])
    let received = Cups.converted(Self.stored(), to: "shop.example/v1").withMetadata {
      $0["labels"] = .emptyObject
      $0["annotations"] = .object(["k": "v"])
      $0["generation"] = 7
    }
    .with("more", "than the schema has").with(path: ["spec", "count"], .null)
    let reply = ConversionReply(Cups.received(call, [received]), to: call)
    let object = try #require(try reply.objects.get().first)
    #expect(
      object
        == json(
          #"""
          {"apiVersion": "shop.example/v1", "kind": "Cup", "spec": {"size": "3 "},
           "metadata": {"name": "c", "namespace": "default", "uid": "u", "finalizers": ["a/b"],
             "annotations": {"k": "v"}}}
          """#))
    #expect(reply.failure == nil)
  }

  private struct Nonsense: Sendable {
    /// The webhook's response, with CALL in place of the request's UID.
    var review: ByteString
    var failure: ConversionReply.Failure
    var message: ByteString

    init(_ review: ByteString, _ failure: ConversionReply.Failure, _ message: ByteString) {
      (self.review, self.failure, self.message) = (review, failure, message)
    }

    /// Creates a response with one object.
    init(_ version: ByteString, _ metadata: ByteString, _ message: ByteString) {
      self.init(
        ConversionTests.start + #", "response": {"uid": "CALL", "result": {"status": "Success"}, "#
          + #""convertedObjects": [{"apiVersion": "shop.example/\#(version)", "kind": "Cup", "#
          + #""metadata": {\#(metadata)}}]}"#,
        .object, "returned invalid \(message)")
    }
  }

  private static let start =
    #""apiVersion": "apiextensions.k8s.io/v1", "kind": "ConversionReview""#
  private static let identity = #""name": "c", "namespace": "default", "uid": "u""#

  /// Invalid responses, and their error messages.
  private static let nonsense = [
    Nonsense(start, .response, "failed: no response provided"),
    Nonsense(
      #""apiVersion": "v1", "kind": "Status""#, .response,
      "failed: expected webhook response of apiextensions.k8s.io/v1, Kind=ConversionReview, got /v1, "
        + "Kind=Status"),
    Nonsense(
      start + #", "response": {"uid": "x"}"#, .response,
      "failed: expected response.uid=\"CALL\", got \"x\""),
    Nonsense(
      start + #", "response": {"uid": "CALL"}"#, .response,
      "failed: response.result.status was '', not 'Success'"),
    Nonsense(
      start + #", "response": {"uid": "CALL", "result": {"status": "Failure", "message": "no"}}"#,
      .response, "failed: no"),
    Nonsense(
      start + #", "response": {"uid": "CALL", "result": {"status": "Success"}}"#, .count,
      "returned 0 objects, expected 1"),
    Nonsense(
      "v2", identity,
      "object at index 0: invalid groupVersion (expected shop.example/v1, received shop.example/v2)"
    ),
    Nonsense(
      "v1", #""name": "d", "namespace": "default", "uid": "u""#,
      "object: must have the same name: c != d"),
    Nonsense(
      "v1", #""name": "c", "namespace": "default""#, "object: must have the same UID: u != "),
    Nonsense(
      "v1", identity + #", "labels": {"a": 1}"#,
      "metadata: metadata.labels[a] must be a string, but is int64 in converted object"),
    Nonsense(
      "v1", identity + #", "annotations": []"#,
      "metadata: invalid metadata.annotations of type []interface {} in converted object"),
  ]

  @Test(
    "invalid responses are rejected with kube-apiserver's messages", arguments: nonsense.indices)
  func failures(_ index: Int) throws {
    let nonsense = Self.nonsense[index]
    let call = try Self.call([Self.stored()])
    func known(_ text: ByteString) -> ByteString { text.replacing("CALL", with: call.uid) }
    let reply = ConversionReply(
      .response(status: 200, isText: false, body: Bytes("{\(known(nonsense.review))}".utf8)),
      to: call)
    #expect(reply.failure == nonsense.failure)
    let message = "conversion webhook for shop.example/v2, Kind=Cup \(known(nonsense.message))"
    #expect(throws: APIError.unknown(message)) { try reply.objects.get() }
  }

  @Test("a missing response, or an invalid label, is reported in the same way")
  func silence() throws {
    let call = try Self.call([Self.stored()])
    let title = "conversion webhook for shop.example/v2, Kind=Cup "
    let silent = ConversionReply(.none("Post: connection refused"), to: call)
    #expect(silent.failure == .call)
    #expect(throws: APIError.unknown(title + "failed: Post: connection refused")) {
      try silent.objects.get()
    }
    let labelled = Cups.converted(Self.stored(), to: "shop.example/v1")
      .withMetadata { $0["labels"] = .object(["a": "-"]) }
    let reply = ConversionReply(Cups.received(call, [labelled]), to: call)
    guard case .failure(let error) = reply.objects else {
      Issue.record("the label was taken")
      return
    }
    let start = title + "returned invalid metadata: metadata.labels: Invalid value: \"-\": a valid"
    #expect(error.message.hasPrefix(start), "\(error.message)")
  }
}
