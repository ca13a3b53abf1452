import Foundation
import KeelsonCertificates
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Pod certificates and trust bundles")
struct PodCertificateTests {
  /// Requests without a subject, for an Ed25519 key and for an RSA key of 1,024 bits.
  private static let request =
    "MH8wMwIBADAAMCowBQYDK2VwAyEAB+4WymJFg4UkSkVjbmkRFj8imOK71QjX3r7tE460EC2gADAFBgMrZXADQQBiCbP8qMF4bR/6epc0ax12v+fu3gSHC9zZc0Hsi3lFU7/SvYM70eRD+tAFB1QoAAZZrb6fo0994/pc0ntU0hYJ"
  private static let weakRequest =
    "MIIBPzCBqQIBADAAMIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDHbqAh+ndAz8yB5N/vyJMV0jmRsXpNtBq+XBbTqFb6VvnKT1qdGQN7j6EAp4dTU9o7xPf8Sy+A6D+GqU7g+OzJpNKyj2Atg62MBoZXzef6rSVOonRr6R2uQIBtE2uQiQ4DD01Y3gIo72BlX62Oe89L2/Ep7XR+/o+JlmbHbp2AhwIDAQABoAAwDQYJKoZIhvcNAQELBQADgYEANtKoxR1gkaPCtliCj8AR28Byk5vx+h26FdErIG/y9rpiMB4dvbaloMwBCSusSgbBLcM8NSKhtCxR//Pm1xr/iqh9rmrvYse4QK0ulNsu2SWFnB72tHQMXpgB8SdOSufN0vGFPmkyuvxTuRc8gCUu9erX1beYBnVdJhjvLN658VQ="
  private static let path =
    "/apis/certificates.k8s.io/v1/namespaces/default/podcertificaterequests/r"
  private static let kubelet = UserInfo("system:node:n1", groups: [UserInfo.nodes])

  private var server = ObjectServer()
  private let authority: CertifiedKey
  private let object: Value

  /// Stores a pod on the node n1, and prepares the request that its kubelet would make.
  init() throws {
    server.time = Int64(Date.now.timeIntervalSince1970)
    authority = try CertificateIssuer.makeCA(commonName: "signer", validSeconds: 1_000_000)
    for text in [
      "{apiVersion: v1, kind: Node, metadata: {name: n1, uid: node}}",
      "{apiVersion: v1, kind: ServiceAccount, metadata: {name: web, namespace: default, uid: account}}",
      """
      {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default, uid: pod}, spec: {nodeName: n1, serviceAccountName: web,
        volumes: [{name: a, projected: {sources: [{podCertificate: {signerName: example.test/web}}]}}]}}
      """,
    ] { try server.put(yaml(text)) }
    object = try yaml(
      """
      {apiVersion: certificates.k8s.io/v1, kind: PodCertificateRequest, metadata: {name: r, namespace: default},
       spec: {signerName: example.test/web, podName: p, podUID: pod, serviceAccountName: web, serviceAccountUID: account,
         nodeName: n1, nodeUID: node, stubPKCS10Request: \(Self.request)}}
      """)
  }

  private mutating func allow(_ user: ByteString, to verb: ByteString, signer: ByteString) throws {
    try allow(user, to: verb, "signers", named: signer)
  }

  private mutating func allow(
    _ user: ByteString, to verb: ByteString, _ resource: ByteString, named name: ByteString
  ) throws {
    let role = try yaml(
      "{metadata: {name: signer}, rules: [{apiGroups: [certificates.k8s.io], resources: ['\(resource)'], verbs: [\(verb)], resourceNames: ['\(name)']}]}"
    )
    let binding = try yaml(
      "{metadata: {name: signer}, roleRef: {kind: ClusterRole, name: signer}, subjects: [{kind: User, name: '\(user)'}]}"
    )
    server.roles.update(Bytes("/registry/clusterroles/signer".utf8), object: role)
    server.roles.update(Bytes("/registry/clusterrolebindings/signer".utf8), object: binding)
  }

  private mutating func patchStatus(_ status: Value) -> ByteString? {
    server.handle(
      .init(
        method: "PATCH", path: Self.path + "/status", body: Value.object(["status": status]).json,
        contentType: "application/merge-patch+json")
    ).refusal?.message
  }

  private static func outcome(_ type: ByteString) -> Value {
    json(
      #"{"conditions": [{"type": "\#(type)", "status": "True", "reason": "A", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}"#
    )
  }

  @Test(
    "a kubelet can request only what a pod on its node mounts",
    arguments: [
      ("nodeName", "n2", "not the requesting node"), ("nodeUID", "old", "Node UID"),
      ("podUID", "old", "Pod UID"),
      ("podName", "q", "not found"), ("serviceAccountName", "default", "differs from running pod"),
      ("serviceAccountUID", "old", "ServiceAccount UID"),
      ("signerName", "example.test/other", "mounts no certificate"),
      ("stubPKCS10Request", weakRequest, "3072 or 4096"),
      ("stubPKCS10Request", "YQ==", "valid PKCS#10"),
    ])
  mutating func request(field: ByteString, value: ByteString, message: ByteString) throws {
    (server.requester, server.isGuarded) = (Self.kubelet, true)
    let refusal = server.post(object.with(path: ["spec", field], .string(value))).refusal
    #expect(refusal?.message.contains(message) == true, "\(refusal?.message ?? "")")
    #expect(server.post(object).received[path: "spec", "maxExpirationSeconds"] == 86_400)
  }

  @Test("a role lets a kubelet request a signer that the pod does not mount")
  mutating func unmountedSigner() throws {
    server.requester = Self.kubelet
    server.isGuarded = true
    let request = object.with(path: ["spec", "signerName"], "example.test/other")
    let verb = "request-serviceaccounts-podcertificate-signer"
    for (verb, resource, account, status) in [
      ("request-podcertificate-signer", "example.test/other", "web", 403),
      (verb, "example.test/other", "web", 403), (verb, "example.test:other", "default", 403),
      (verb, "example.test:other", "web", 201),
    ] {
      try allow(Self.kubelet.name, to: verb, resource, named: account)
      #expect(server.post(request).status == status, "\(verb) \(resource) \(account)")
    }
  }

  @Test("only its signer can issue a certificate, once, for the requested key and lifetime")
  mutating func issue() throws {
    try #require(server.post(object).refusal == nil)
    func issued(_ request: ByteString, seconds: Int64, at now: Int64) throws -> Value {
      let pem = try CertificateIssuer.issue(
        CertificateRequest(der: Base64.decoded(request) ?? []), keyUsages: ["digitalSignature"],
        validSeconds: seconds,
        beginning: now, at: now, by: authority)
      let times = try #require(CertificateIssuer.validity(of: pem))
      return Self.outcome("Issued").with("certificateChain", .string(ByteString(decoding: pem)))
        .with("notBefore", .string(Timestamp.text(times.lowerBound)))
        .with("notAfter", .string(Timestamp.text(times.upperBound)))
        .with("beginRefreshAt", .string(Timestamp.text(times.lowerBound + 1_200)))
    }
    let now = server.time
    let status = try issued(Self.request, seconds: 7_200, at: now)
    for (wrong, message) in [
      (
        try issued(Self.weakRequest, seconds: 7_200, at: now),
        "not issued to the requested public key"
      ),
      (try issued(Self.request, seconds: 100_000, at: now), "<= spec.maxExpirationSeconds"),
      (try issued(Self.request, seconds: 7_200, at: now + 1_000), "within 5 minutes"),
      (status.with("beginRefreshAt", status["notAfter"]), "10 minutes before"),
      (
        status.with("conditions", Self.outcome("Denied")["conditions"]),
        "must be empty when denying"
      ),
      (status.with("conditions", nil), "unless transitioning"),
    ] {
      let refusal = patchStatus(wrong)
      #expect(refusal?.contains(message) == true, "\(refusal ?? message)")
    }

    (server.requester, server.isGuarded) = (UserInfo("ann", groups: []), true)
    #expect(patchStatus(status)?.contains(#"not permitted to "sign""#) == true)
    try allow("ann", to: "sign", signer: "example.test/*")
    #expect(patchStatus(status) == nil)
    #expect(patchStatus(Self.outcome("Failed"))?.contains("immutable after") == true)
  }

  @Test("the Node authorizer lets a kubelet read only its own requests")
  func authorization() throws {
    var nodes = NodeIndex()
    nodes.update(
      ResourceType.podCertificateRequests.key(namespace: "default", name: "r"), object.json)
    func allows(
      _ verb: ByteString, _ name: ByteString, _ subresource: ByteString = "",
      to user: UserInfo = Self.kubelet
    ) -> Bool {
      NodeAuthorizer(server.roles, nodes).allows(
        AuthorizationAttributes(
          verb, "podcertificaterequests", subresource: subresource, apiGroup: "certificates.k8s.io",
          name: name,
          namespace: "default"), to: user)
    }
    #expect(allows("create", ""))
    #expect(allows("get", "r"))
    #expect(!allows("get", "r", to: UserInfo("system:node:n2", groups: [UserInfo.nodes])))
    #expect(!allows("list", ""))
    #expect(!allows("update", "r", "status"))
  }

  @Test("a bundle with a signer needs the permission to attest")
  mutating func attest() throws {
    let bundle = try yaml(
      "{apiVersion: certificates.k8s.io/v1, kind: ClusterTrustBundle, metadata: {name: 'example.test:web:a'}, spec: {signerName: example.test/web}}"
    ).with(path: ["spec", "trustBundle"], .string(ByteString(decoding: authority.certificate)))
    (server.requester, server.isGuarded) = (UserInfo("ann", groups: []), true)
    #expect(server.post(bundle).status == 403)
    try allow("ann", to: "attest", signer: "example.test/web")
    #expect(server.post(bundle).status == 201)
  }
}
