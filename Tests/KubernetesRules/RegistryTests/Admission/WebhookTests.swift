import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonRequests

@Suite("Admission webhooks")
struct WebhookTests {
  /// Responds as a test specifies, and records the calls.
  final class Webhooks: Sendable {
    private let state = Mutex<(requested: [ByteString], bodies: [ByteString])>(([], []))
    private let responses: [ByteString: ByteString]

    /// - Parameter responses: the fields of the responses, by webhook name. All other webhooks allow the request.
    init(_ responses: [ByteString: ByteString] = [:]) { self.responses = responses }

    /// Returns the webhooks that were called since the previous call of this method.
    func takeRequested() -> [ByteString] {
      state.withLock { state in
        defer { state.requested = [] }
        return state.requested
      }
    }

    var bodies: [ByteString] { state.withLock { $0.bodies } }

    var lastBody: ByteString { state.withLock { $0.bodies.last ?? "" } }

    func received(_ call: WebhookCall) -> WebhookResponse {
      let name = ByteString(call.webhook.name.prefix { $0 != "." })
      state.withLock { state in
        state.requested.append(name)
        state.bodies.append(text(call.body))
      }
      return WebhookTests.received(call, responses[name] ?? #""allowed": true"#)
    }
  }

  /// Returns a response with the call's UID.
  static func received(_ call: WebhookCall, _ members: ByteString) -> WebhookResponse {
    .response(
      status: 200, isText: false,
      body: Bytes(
        """
        {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
         "response": {"uid": "\(call.uid)", \(members)}}
        """.utf8))
  }

  static func patch(_ steps: ByteString) -> ByteString {
    #""allowed": true, "patchType": "JSONPatch", "patch": "\#(Base64.encoded(Bytes(steps.utf8)))""#
  }

  static let maps =
    #""apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]"#

  /// Returns a webhook for a configuration.
  /// - Parameter more: additional fields, each followed by a comma.
  static func webhook(
    _ name: ByteString, _ more: ByteString = "", operations: ByteString = #""*""#,
    rule: ByteString = maps,
    versions: ByteString = #""v1""#
  ) -> ByteString {
    """
    {"name": "\(name).shop.example", "sideEffects": "None",
     "admissionReviewVersions": [\(versions)], "clientConfig": {"url": "https://127.0.0.1:9/"},
     \(more) "rules": [{"operations": [\(operations)], \(rule)}]}
    """
  }

  static func configuration(
    _ name: ByteString, _ webhooks: [ByteString], changes: Bool = false
  ) -> Value {
    json(
      """
      {"apiVersion": "admissionregistration.k8s.io/v1",
       "kind": "\(changes ? "Mutating" : "Validating")WebhookConfiguration",
       "metadata": {"name": "\(name)"}, "webhooks": [\(webhooks.joined(separator: ", "))]}
      """)
  }

  static func server(
    _ configurations: [Value], _ webhooks: Webhooks = Webhooks()
  ) throws -> ObjectServer {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    server.webhook = { webhooks.received($0) }
    for configuration in configurations {
      let outcome = server.post(configuration)
      try #require(outcome.refusal == nil, "\(outcome.refusal?.message ?? "")")
    }
    return server
  }

  static func map(_ name: ByteString, _ metadata: ByteString = "") -> Value {
    json(
      """
      {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {\(metadata) "name": "\(name)"},
       "data": {"a": "1"}}
      """)
  }

  static let path = "/api/v1/namespaces/default/configmaps"

  // MARK: Matching

  @Test("rules, selectors and match conditions decide which webhooks are called")
  func selection() throws {
    let webhooks = Webhooks()
    let shop = #""matchLabels": {"kubernetes.io/metadata.name": "kube-public"}"#
    let all = [
      Self.webhook("all"), Self.webhook("updates", operations: #""UPDATE", "DELETE""#),
      Self.webhook("cluster", rule: Self.maps + #", "scope": "Cluster""#),
      Self.webhook("public", "\"namespaceSelector\": {\(shop)},"),
      Self.webhook("labelled", #""objectSelector": {"matchLabels": {"a": "b"}},"#),
      Self.webhook(
        "named", #""matchConditions": [{"name": "n", "expression": "request.name == 'n'"}],"#),
      Self.webhook(
        "parts", rule: #""apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*/status"]"#),
    ]
    var server = try Self.server([Self.configuration("w", all)], webhooks)
    func requested(_ object: Value) -> [ByteString] {
      #expect(server.post(object).status == 201)
      return webhooks.takeRequested()
    }
    #expect(requested(Self.map("m")) == ["all"])
    #expect(requested(Self.map("n", #""labels": {"a": "b"},"#)) == ["all", "labelled", "named"])
    #expect(requested(Self.map("m", #""namespace": "kube-public","#)) == ["all", "public"])
    _ = server.handle(.init(method: "DELETE", path: Self.path + "/m"))
    #expect(webhooks.takeRequested() == ["all", "updates"])
  }

  @Test(
    "an object in another version is presented in the rule's version, unless the match must be exact"
  )
  func equivalents() throws {
    let webhooks = Webhooks()
    let rule = #""apiGroups": ["autoscaling"], "apiVersions": ["v1"], "resources": ["*"]"#
    let all = [
      Self.webhook("other", rule: rule),
      Self.webhook("exact", #""matchPolicy": "Exact","#, rule: rule),
    ]
    var server = try Self.server([Self.configuration("w", all)], webhooks)
    let scaler = json(
      """
      {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "h"},
       "spec": {"maxReplicas": 3, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment",
         "name": "d"}, "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target":
           {"type": "Utilization", "averageUtilization": 70}}}]}}
      """)
    #expect(server.post(scaler).status == 201)
    #expect(webhooks.takeRequested() == ["other"])
    let request = json(webhooks.lastBody)["request"]
    #expect(request?[path: "object", "spec", "targetCPUUtilizationPercentage"] == 70)
    #expect(request?[path: "kind", "version"] == "v1")
    #expect(request?[path: "requestKind", "version"] == "v2")
  }

  @Test("mutating webhooks run first, one by one, and no webhook sees webhook configurations")
  func order() throws {
    let webhooks = Webhooks(["c": Self.patch(#"[{"op": "remove", "path": "/data"}]"#)])
    let everything = #""apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"]"#
    var server = try Self.server(
      [
        Self.configuration("z", [Self.webhook("e", rule: everything)]),
        Self.configuration("y", [Self.webhook("c"), Self.webhook("b")], changes: true),
        Self.configuration("x", [Self.webhook("d")], changes: true),
      ], webhooks)
    #expect(webhooks.takeRequested() == [])
    #expect(server.post(Self.map("m")).received["data"] == nil)
    #expect(webhooks.takeRequested() == ["d", "c", "b", "e"])
    // Built-in validation runs between mutating and validating webhooks.
    #expect(server.post(Self.map("no name")).status == 422)
    #expect(webhooks.takeRequested() == ["d", "c", "b"])
  }

  // MARK: Reviews

  @Test("a review describes the request as kube-apiserver does")
  func review() throws {
    let webhooks = Webhooks()
    var server = try Self.server(
      [Self.configuration("w", [Self.webhook("a", versions: #""v2", "v1beta1", "v1""#)])], webhooks)
    #expect(
      server.handle(
        .init(
          method: "POST", path: Self.path + "?fieldManager=me&fieldValidation=Strict",
          body: Self.map("m").json)
      ).status == 201)
    let body = webhooks.lastBody
    let kind = #"{"group":"","version":"v1","kind":"ConfigMap"}"#
    let resource = #"{"group":"","version":"v1","resource":"configmaps"}"#
    let start =
      #"{"kind":"AdmissionReview","apiVersion":"admission.k8s.io/v1beta1","request":{"uid":""#
    #expect(body.hasPrefix(start))
    let middle: ByteString =
      #"","kind":\#(kind),"resource":\#(resource),"requestKind":\#(kind),"requestResource":"#
      + #"\#(resource),"name":"m","namespace":"default","operation":"CREATE","userInfo":"#
      + #"{"username":"admin","groups":["system:masters","system:authenticated"]},"object":"#
      + #"{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"m","namespace":"default","uid":"#
    #expect(body.dropFirst(start.count + 36).hasPrefix(middle), "\(body)")
    #expect(
      body.hasSuffix(
        #","data":{"a":"1"}},"oldObject":null,"dryRun":false,"options":{"kind":"CreateOptions","#
          + #""apiVersion":"meta.k8s.io/v1","fieldManager":"me","fieldValidation":"Strict"}}}"#),
      "\(body)")
  }

  @Test(
    "a mutating webhook does not see the fields that the server adds to a new object afterwards")
  func newObject() throws {
    let webhooks = Webhooks()
    var server = try Self.server(
      [Self.configuration("w", [Self.webhook("a")], changes: true)], webhooks)
    let object = json(
      #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": "m-"}}"#)
    let made = server.post(object).received
    #expect(made.string("metadata", "name").hasPrefix("m-"))
    #expect(!made.string("metadata", "uid").isEmpty)
    let request = json(webhooks.lastBody)["request"]
    #expect(request?["name"] == nil)
    let fields = request?[path: "object", "metadata"]?.object?.members.map(\.name)
    #expect(fields == ["generateName", "managedFields", "namespace"])
  }

  @Test("a deletion shows the object as it was, and the options")
  func deletion() throws {
    let webhooks = Webhooks(["a": Self.patch(#"[{"op": "remove", "path": "/data"}]"#)])
    var server = try Self.server(
      [
        Self.configuration("w", [Self.webhook("b")]),
        Self.configuration("w", [Self.webhook("a", operations: #""DELETE""#)], changes: true),
      ], webhooks)
    #expect(server.post(Self.map("m")).status == 201)
    let body = Bytes(#"{"gracePeriodSeconds": 5, "propagationPolicy": "Foreground"}"#.utf8)
    let refused = server.handle(.init(method: "DELETE", path: Self.path + "/m", body: body))
    #expect(
      refused.refusal?.message
        == "Internal error occurred: admission webhook \"a.shop.example\" attempted to modify the "
        + "object, which is not supported for this operation")
    let request = json(webhooks.lastBody)["request"]
    #expect(request?["object"] == .null)
    #expect(request?[path: "oldObject", "data", "a"] == "1")
    #expect(
      request?["options"]
        == json(
          """
          {"kind": "DeleteOptions", "apiVersion": "meta.k8s.io/v1", "gracePeriodSeconds": 5,
           "propagationPolicy": "Foreground"}
          """))
  }
}
