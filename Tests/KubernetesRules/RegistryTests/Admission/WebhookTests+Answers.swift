import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Webhook responses, and their effects.
extension WebhookTests {
  @Test("a container that a webhook adds gets the same defaults and mounts as all others")
  func patch() throws {
    let webhooks = Webhooks([
      "a": Self.patch(
        #"""
        [{"op": "add", "path": "/spec/containers/-", "value": {"name": "side", "image": "i"}},
         {"op": "add", "path": "/metadata/labels", "value": {"by": "a"}}]
        """#)
    ])
    var server = try Self.server(
      [
        Self.configuration(
          "w",
          [
            Self.webhook(
              "a", rule: #""apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]"#)
          ], changes: true)
      ], webhooks)
    let outcome = server.post(
      json(
        """
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
         "spec": {"containers": [{"name": "c", "image": "i"}]}}
        """))
    #expect(outcome.status == 201, "\(outcome.refusal?.message ?? "")")
    #expect(outcome.received[path: "metadata", "labels", "by"] == "a")
    let side = outcome.received.list("spec", "containers").last
    #expect(side?["terminationMessagePath"] == "/dev/termination-log")
    #expect(side?.list("volumeMounts").count == 1)
  }

  @Test("a pod gets the service account and the runtime class that a webhook sets")
  func classes() throws {
    let webhooks = Webhooks([
      "a": Self.patch(
        #"""
        [{"op": "replace", "path": "/spec/serviceAccountName", "value": "robot"},
         {"op": "add", "path": "/spec/runtimeClassName", "value": "fast"}]
        """#)
    ])
    let rule = #""apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]"#
    var server = try Self.server(
      [Self.configuration("w", [Self.webhook("a", rule: rule)], changes: true)], webhooks)
    server.create("v1", "ServiceAccount", "robot", in: "default")
    let runtime = json(
      """
      {"apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": {"name": "fast"},
       "handler": "fast", "scheduling": {"nodeSelector": {"is": "fast"}}}
      """)
    #expect(server.post(runtime).status == 201)
    let outcome = server.post(
      json(
        """
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
         "spec": {"containers": [{"name": "c", "image": "i"}]}}
        """))
    #expect(outcome.refusal?.message == nil)
    #expect(outcome.received[path: "spec", "serviceAccount"] == "robot")
    #expect(outcome.received[path: "spec", "nodeSelector", "is"] == "fast")
  }

  @Test("a webhook's mutation cannot escalate beyond the requester's permissions")
  func escalation() throws {
    let webhooks = Webhooks([
      "a": Self.patch(
        #"[{"op": "replace", "path": "/rules/0/resources/0", "value": "secrets"}]"#)
    ])
    let group = "rbac.authorization.k8s.io"
    let rule = #""apiGroups": ["\#(group)"], "apiVersions": ["v1"], "resources": ["roles"]"#
    var server = try Self.server(
      [Self.configuration("w", [Self.webhook("a", rule: rule)], changes: true)], webhooks)
    let rules = "rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]"
    for text in [
      "{kind: ClusterRole, metadata: {name: pods}, \(rules)}",
      "{kind: ClusterRoleBinding, metadata: {name: pods}, roleRef: {kind: ClusterRole, name: pods}, subjects: [{kind: User, name: ann}]}",
    ] { try server.roles.apply(text) }
    server.requester = UserInfo("ann", groups: [])
    server.isGuarded = true
    let role = try yaml("{apiVersion: \(group)/v1, kind: Role, metadata: {name: r}, \(rules)}")
    let refusal = server.post(role).refusal?.message
    #expect(refusal?.contains("not currently held") == true, "\(refusal ?? "")")
  }

  @Test("a webhook that requests reinvocation is called again after later mutations, once")
  func reinvocation() throws {
    let webhooks = Webhooks([
      "b": Self.patch(#"[{"op": "add", "path": "/data/b", "value": "2"}]"#),
      "c": Self.patch(#"[{"op": "add", "path": "/data/c", "value": "3"}]"#),
    ])
    let again = #""reinvocationPolicy": "IfNeeded","#
    let all = [
      Self.webhook("a", again), Self.webhook("b"), Self.webhook("c", again), Self.webhook("d"),
    ]
    var server = try Self.server([Self.configuration("w", all, changes: true)], webhooks)
    #expect(server.post(Self.map("m")).received["data"] == .object(["a": "1", "b": "2", "c": "3"]))
    #expect(webhooks.takeRequested() == ["a", "b", "c", "d", "a"])
  }

  @Test("the scale of a deployment can be changed as an object of its own")
  func scale() throws {
    let webhooks = Webhooks([
      "a": Self.patch(#"[{"op": "replace", "path": "/spec/replicas", "value": 2}]"#)
    ])
    let rule = #""apiGroups": ["apps"], "apiVersions": ["v1"], "resources": ["deployments/scale"]"#
    var server = try Self.server(
      [Self.configuration("w", [Self.webhook("a", rule: rule)], changes: true)], webhooks)
    let deployment = json(
      """
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d"}, "spec":
        {"replicas": 9, "selector": {"matchLabels": {"a": "b"}}, "template":
          {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}
      """)
    #expect(server.post(deployment).received[path: "spec", "replicas"] == 9)
    let scaled = server.handle(
      .init(
        method: "PATCH", path: "/apis/apps/v1/namespaces/default/deployments/d/scale",
        body: Bytes(#"{"spec": {"replicas": 7}}"#.utf8),
        contentType: "application/merge-patch+json"))
    #expect(scaled.received[path: "spec", "replicas"] == 2)
    let stored = server.get("apps/v1", "Deployment", "d", in: "default")
    #expect(stored?[path: "spec", "replicas"] == 2)
  }

  @Test("a denial has the webhook's message, code and warnings")
  func denial() throws {
    let webhooks = Webhooks([
      "a": #""allowed": false, "warnings": ["be careful"]"#,
      "b": #""allowed": false, "status": {"reason": "Conflict", "code": 409}"#,
      "c": #""allowed": false, "status": {"message": "no", "code": 200}"#,
      "d": #""allowed": true, "warnings": ["it is late"]"#,
    ])
    func denied(_ name: ByteString) throws -> ObjectServer.Outcome {
      var server = try Self.server([Self.configuration("w", [Self.webhook(name)])], webhooks)
      return server.post(Self.map("m"))
    }
    let first = try denied("a").refusal
    #expect(
      first?.message
        == "admission webhook \"a.shop.example\" denied the request without explanation")
    #expect(first?.code == 400 && first?.warnings == ["be careful"])
    let second = try denied("b").refusal
    #expect(second?.message == "admission webhook \"b.shop.example\" denied the request: Conflict")
    #expect(second?.code == 409 && second?.reason == "Conflict")
    let third = try denied("c").refusal
    #expect(third?.message == "admission webhook \"c.shop.example\" denied the request: no")
    #expect(third?.code == 400)
    #expect(try denied("d").warnings == ["it is late"])
  }

  /// Invalid responses, with their error messages.
  private static let broken: [(received: WebhookResponse, errorMessage: ByteString)] = [
    (
      .none("Post \"x\": context deadline exceeded"),
      "failed to call webhook: Post \"x\": context deadline exceeded"
    ),
    (
      .unusable("unable to load root certificates"),
      "could not get REST client: unable to load root certificates"
    ),
    (
      .response(status: 404, isText: true, body: []),
      "failed to call webhook: the server could not find the requested resource"
    ),
    (
      .response(status: 500, isText: true, body: Bytes("oh\n".utf8)),
      "failed to call webhook: an error on the server (\"oh\") has prevented the request from "
        + "succeeding"
    ),
    (
      .response(status: 200, isText: false, body: Bytes("{}".utf8)),
      "received invalid webhook response: webhook response was absent"
    ),
  ]

  @Test("an invalid response fails the request, or is ignored", arguments: 0..<5)
  func failures(_ index: Int) throws {
    let (received, errorMessage) = Self.broken[index]
    for policy in ["Fail", "Ignore"] {
      var server = try Self.server([
        Self.configuration("w", [Self.webhook("a", "\"failurePolicy\": \"\(policy)\",")])
      ])
      server.webhook = { _ in received }
      let refusal = server.post(Self.map("m")).refusal
      #expect(
        refusal?.message
          == (policy == "Ignore"
            ? nil
            : "Internal error occurred: failed calling webhook \"a.shop.example\": \(errorMessage)")
      )
    }
  }

  @Test(
    "a response must match the request, and be well formed",
    arguments: [
      (#""uid": "x", "allowed": true"#, true, "expected response.uid="),
      (#""allowed": true, "patch": "W10=""#, true, "webhook returned response.patch but not"),
      (
        #""allowed": true, "patchType": "JSONPatch""#, true,
        "webhook returned response.patchType but"
      ),
      (
        #""allowed": true, "patch": "W10=""#, false,
        "validating webhook may not return response.patch"
      ),
    ])
  func form(_ members: ByteString, changes: Bool, errorMessage: ByteString) throws {
    var server = try Self.server([
      Self.configuration("w", [Self.webhook("a")], changes: changes)
    ])
    server.webhook = { call in
      let uid = members.hasPrefix(#""uid""#) ? "" : "\"uid\": \"\(call.uid)\","
      return .response(
        status: 200, isText: false,
        body: Bytes(
          """
          {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
           "response": {\(uid) \(members)}}
          """.utf8))
    }
    let message = server.post(Self.map("m")).refusal?.message ?? ""
    #expect(message.contains("received invalid webhook response: \(errorMessage)"), "\(message)")
  }

  @Test("a patch that does not apply reports where, and no webhook can name an object")
  func misfits() throws {
    func message(_ steps: ByteString) throws -> ByteString? {
      let webhooks = Webhooks(["a": Self.patch(steps)])
      var server = try Self.server(
        [Self.configuration("w", [Self.webhook("a")], changes: true)], webhooks)
      return server.post(Self.map("m")).refusal?.message
    }
    #expect(
      try message(#"[{"op": "add", "path": "/metadata/labels/a", "value": "b"}]"#)
        == "Internal error occurred: add operation does not apply: doc is missing path: "
        + "\"/metadata/labels/a\"")
    #expect(
      try message(#"[{"op": "replace", "path": "/metadata/name", "value": "n"}]"#)
        == "Internal error occurred: policies and webhooks may not name an object, such as \"n\"")
  }

  @Test("a webhook with side effects is not called for a dry run")
  func dryRun() throws {
    let webhooks = Webhooks()
    // Only older releases can have stored such a configuration.
    let configuration = Self.configuration("w", [Self.webhook("a")])
    let old = json(configuration.jsonText.replacing("\"None\"", with: "\"Some\""))
    var server = ObjectServer()
    server.webhook = { webhooks.received($0) }
    try server.put(old)
    let outcome = server.handle(
      .init(method: "POST", path: Self.path + "?dryRun=All", body: Self.map("m").json))
    #expect(
      outcome.refusal?.message == "admission webhook \"a.shop.example\" does not support dry run")
    #expect(server.post(Self.map("m")).status == 201)
  }

  @Test("controllers identify themselves, and the server's own removals call no webhook")
  func controllers() throws {
    var server = try Self.server([Self.configuration("w", [Self.webhook("a")])])
    server.webhook = { Self.received($0, #""allowed": true"#) }
    #expect(server.post(Self.map("m")).status == 201)
    let type = Samples.type("configmaps")
    let record = try #require(server.records[type.key(namespace: "default", name: "m")])
    func deletion(by program: ByteString) throws -> WriteRequest {
      var pass = ControllerPass(
        stamp: RequestStamp(seconds: 1_800_000_000, random: 1), kinds: .kubernetes,
        storedKinds: StoredKinds(), program: program, scan: StoreScan(), observedRevision: nil)
      pass.delete(record, type, .background)
      return try #require(pass.writes.first?.write)
    }
    #expect(try deletion(by: ControllerPass.server).isInternal)
    var write = try deletion(by: "kube-controller-manager")
    #expect(!write.isInternal)
    write.policies = server.policies
    let call = try #require(try write.plan(record).calls.first)
    #expect(
      json(text(call.body))[path: "request", "userInfo", "username"]
        == "system:kube-controller-manager")
  }

  @Test("a response is reused until the object changes")
  func changes() throws {
    var server = try Self.server([Self.configuration("w", [Self.webhook("a")])])
    server.webhook = { Self.received($0, #""allowed": true"#) }
    #expect(server.post(Self.map("m")).status == 201)
    var write = try WriteRequest(
      .patch, type: Samples.type("configmaps"), version: "v1", namespace: "default", name: "m",
      patch: ObjectPatch(.merge, json(#"{"data": {"b": "2"}}"#)), kinds: .kubernetes,
      at: RequestStamp(seconds: 1_800_000_000, random: 1))
    write.policies = server.policies
    var record = try #require(server.records[write.key])
    let calls = try write.plan(record).calls
    #expect(calls.count == 1)
    write.add(
      .admission(calls.map { WebhookReply(Self.received($0, #""allowed": true"#), to: $0) }))
    #expect(try write.plan(record).calls.isEmpty)
    record.modRevision = Revision(9_999)
    let others = try write.plan(record).calls
    #expect(others.count == 1 && others.first?.uid != calls.first?.uid)
  }
}

extension WritePlan {
  fileprivate var calls: [WebhookCall] {
    if case .admission(let calls)? = pendingCalls { calls } else { [] }
  }
}
