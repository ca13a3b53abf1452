import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonAudit
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests

@Suite("An audit event")
struct AuditRecordTests {
  private static func record(
    _ method: ByteString, _ path: ByteString, rule: ByteString = "level: Request",
    userAgent: ByteString = "test"
  ) throws -> AuditRecord {
    let policy = try AuditPolicy(
      Bytes("{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{\(rule)}]}".utf8))
    return try #require(
      AuditRecord(
        "id", RequestAttributes(method: method, path: path, QueryParameters("")),
        target: path + "?a=1&b", by: UserInfo("ann", uid: "7", groups: ["devs"]),
        from: ["192.0.2.1"], userAgent: userAgent, at: 1_767_323_045_000_001, policy))
  }

  private static func line(_ record: AuditRecord, _ stage: AuditStage = .responseComplete)
    -> ByteString
  {
    var lines: Bytes = []
    record.append(stage, at: 1_767_323_046_500_000, to: &lines)
    return text(lines)
  }

  @Test("records who did what, from where, why it was allowed, and the result")
  func whole() throws {
    var record = try Self.record("POST", "/apis/apps/v1/namespaces/shop/deployments")
    record.setRequestObject(
      json(#"{"metadata":{"name":"web","managedFields":[]},"spec":{"replicas":2}}"#))
    record.setDecision(true, because: #"RBAC: allowed by RoleBinding "ann/shop""#)
    record.impersonated = UserInfo("bob", groups: [])
    record.setStatusCode(201)
    #expect(
      Self.line(record) == #"""
        {"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Request","auditID":"id","stage":"ResponseComplete",\#
        "requestURI":"/apis/apps/v1/namespaces/shop/deployments?a=1\u0026b","verb":"create",\#
        "user":{"username":"ann","uid":"7","groups":["devs","system:authenticated"]},\#
        "impersonatedUser":{"username":"bob","groups":["system:authenticated"]},\#
        "sourceIPs":["192.0.2.1"],"userAgent":"test",\#
        "objectRef":{"resource":"deployments","namespace":"shop","name":"web","apiGroup":"apps","apiVersion":"v1"},\#
        "responseStatus":{"metadata":{},"code":201},\#
        "requestObject":{"metadata":{"managedFields":[],"name":"web"},"spec":{"replicas":2}},\#
        "requestReceivedTimestamp":"2026-01-02T03:04:05.000001Z","stageTimestamp":"2026-01-02T03:04:06.500000Z",\#
        "annotations":{"authorization.k8s.io/decision":"allow",\#
        "authorization.k8s.io/reason":"RBAC: allowed by RoleBinding \"ann/shop\""}}

        """#)
  }

  @Test(
    "never contains secrets, whatever the policy says",
    arguments: [
      "/api/v1/namespaces/a/secrets", "/api/v1/namespaces/a/secrets/s",
      "/api/v1/namespaces/a/configmaps", "/api/v1/namespaces/a/serviceaccounts/s/token",
      "/apis/authentication.k8s.io/v1/tokenreviews", "/apis/keelson.dev/v1/apply",
      "/apis/keelson.dev/v1/history", "/apis/keelson.dev/v1/recover", "/apis/keelson.dev/v1/search",
    ])
  func secrets(path: ByteString) throws {
    var record = try Self.record("POST", path)
    record.setRequestObject(json(#"{"metadata":{"name":"s"},"data":{"k":"hidden"}}"#))
    record.setRequestBody(json(#"{"data":{"k":"hidden"}}"#))
    record.setError(.badRequest("hidden is no base64"))
    record.setStatusCode(400)
    let line = Self.line(record)
    #expect(line.contains(#""level":"Metadata""#) && line.contains(#""name":"s""#))
    #expect(!line.contains("hidden"))
  }

  @Test("has the detail that the rule's level requires")
  func levels() throws {
    let object = json(#"{"metadata":{"managedFields":[{"manager":"m"}],"name":"p"}}"#)
    for (rule, expected) in [
      ("level: Metadata", nil), ("level: Request, omitManagedFields: true", false),
      ("level: Request", true),
    ] as [(ByteString, Bool?)] {
      var record = try Self.record("POST", "/api/v1/namespaces/a/pods", rule: rule)
      record.setRequestObject(object)
      let line = Self.line(record)
      #expect(line.contains("requestObject") == (expected != nil))
      #expect(line.contains("managedFields") == (expected ?? false))
    }
    #expect(
      try !Self.record("GET", "/api", rule: "level: Metadata, omitStages: [RequestReceived]")
        .logs(.requestReceived))
  }

  @Test("omits what is too long, and reports that")
  func long() throws {
    var record = try Self.record(
      "POST", "/api/v1/namespaces/a/pods", userAgent: ByteString(repeating: "u", count: 2_000))
    record.setRequestBody(.string(ByteString(repeating: "x", count: ObjectLimits.auditedBodyBytes)))
    let line = Self.line(record)
    #expect(line.utf8.count < 3_000)
    #expect(line.contains(#""audit.k8s.io/truncated":"true""#) && line.contains("u...TRUNCATED"))
  }

  @Test(
    "records a client that disconnected before the response, and a rejection before authorization")
  func ends() throws {
    #expect(
      Self.line(try Self.record("GET", "/api")).contains(
        #""status":"Success","message":"Connection closed early","code":200}"#))
    var refused = try Self.record("GET", "/api")
    refused.setError(APIError(403, "Forbidden", "no"))
    refused.setStatusCode(403)
    #expect(Self.line(refused).contains(#""authorization.k8s.io/decision":"forbid""#))
    #expect(Self.line(refused).contains(#""message":"no","reason":"Forbidden","code":403}"#))
  }

  @Test(
    "lists the source addresses of a request, the connection's last",
    arguments: [
      ("", "", "192.0.2.1:70", ["192.0.2.1"]), ("", "", "[2001:db8::1]:70", ["2001:db8::1"]),
      ("192.0.2.7, 192.0.2.8", "192.0.2.7", "192.0.2.8:70", ["192.0.2.7", "192.0.2.8"]),
      ("nobody", "192.0.2.9", "192.0.2.8:70", ["192.0.2.9", "192.0.2.8"]),
      ("", "", "/run/socket", []),
    ])
  func source(forwarded: ByteString, real: ByteString, peer: ByteString, expected: [ByteString]) {
    let found = RequestSource.addresses(forwardedFor: forwarded, realAddress: real, peer: peer)
    #expect(found == expected)
  }

  // MARK: Policies and webhooks

  @Test("has the audit annotations of policies, webhooks and Pod Security")
  func annotations() throws {
    var server = ObjectServer()
    let group = "admissionregistration.k8s.io/v1"
    let rule = "{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [pods]}"
    for text in [
      """
      apiVersion: \(group)
      kind: ValidatingAdmissionPolicy
      metadata: {name: p}
      spec:
        matchConstraints: {resourceRules: [\(rule)]}
        validations: [{expression: 'true'}, {expression: 'false', message: bad}]
        auditAnnotations: [{key: k, valueExpression: string(object.metadata.name)}]
      """,
      """
      apiVersion: \(group)
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: b}
      spec: {policyName: p, validationActions: [Audit]}
      """,
      """
      apiVersion: \(group)
      kind: ValidatingWebhookConfiguration
      metadata: {name: w}
      webhooks: [{name: w.example.org, rules: [\(rule)], sideEffects: None,
        admissionReviewVersions: [v1], clientConfig: {url: 'https://example.org'}}]
      """,
      "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {pod-security.kubernetes.io/audit: baseline}}}",
      "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop}}",
    ] {
      let outcome = server.post(try yaml(text))
      #expect(outcome.refusal == nil, "\(outcome.refusal?.message ?? "")")
    }
    server.webhook = { call in
      let received = """
        {"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"\(call.uid)",
        "allowed":true,"auditAnnotations":{"seen":"yes"}}}
        """
      return .response(status: 200, isText: false, body: Bytes(received.utf8))
    }
    let annotations = AuditAnnotations()
    server.auditAnnotations = annotations
    let pod = server.post(
      try yaml(
        "{apiVersion: v1, kind: Pod, metadata: {name: x, namespace: shop}, spec: {hostPID: true, containers: [{name: c, image: i}]}}"
      ))
    #expect(pod.refusal == nil, "\(pod.refusal?.message ?? "")")
    let all = Dictionary(uniqueKeysWithValues: annotations.all.map { ($0.name, $0.text) })
    #expect(all.count == 5, "\(all)")
    #expect(all["pod-security.kubernetes.io/enforce-policy"] == "privileged:latest")
    #expect(all["p/k"] == "x" && all["w.example.org/seen"] == "yes")
    #expect(all["pod-security.kubernetes.io/audit-violations"]?.contains("hostPID=true") ?? false)
    #expect(
      all["validation.policy.admission.k8s.io/validation_failure"]
        == #"[{"binding":"b","expressionIndex":1,"message":"bad","policy":"p","validationActions":["Audit"]}]"#
    )
  }
}
