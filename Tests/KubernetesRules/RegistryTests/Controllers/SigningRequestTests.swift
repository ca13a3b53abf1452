import KeelsonCertificates
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonRegistry

@Suite("Certificate signing requests")
struct SigningRequestTests {
  /// Jane's request, for the group devs.
  static let jane = """
    -----BEGIN CERTIFICATE REQUEST-----
    MIHYMIGAAgEAMB4xDTALBgNVBAoMBGRldnMxDTALBgNVBAMMBGphbmUwWTATBgcq
    hkjOPQIBBggqhkjOPQMBBwNCAAQmuAz8l51nnNflP/7/MDBC1QSE+SP9dHiYCP9P
    3m6nETDw4kMZYs3LNkWwrjraFNlTO7OROKmxFcdn0eOW3mTjoAAwCgYIKoZIzj0E
    AwIDRwAwRAIgBZrA3nKH4npyVHF62/eDjzT1SYSyVFpJxvPkVQQruYICIDpepZZ8
    IpBipN2F0cMt+wIomvldF9pXTx3rTYC72ee8
    -----END CERTIFICATE REQUEST-----
    """
  /// Eve's request, for the group system:masters.
  static let eve = """
    -----BEGIN CERTIFICATE REQUEST-----
    MIHxMIGZAgEAMDcxDjAMBgNVBAoMBXN0YWZmMRcwFQYDVQQKDA5zeXN0ZW06bWFz
    dGVyczEMMAoGA1UEAwwDZXZlMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXg6B
    D7cTxO3BVVRMbuDKss708cngHexMqpDGPhOC4cX0eEkfrMuW5jRcTWEA0lBXaUsn
    UnLZRFY2KrzExRcZ1aAAMAoGCCqGSM49BAMCA0cAMEQCIALBvIayTyW21opadY93
    K3u9SfeRfifEi4hd29fQAwktAiBnYc5+l9ZYB0cpfs+C6UKtw+rINUSLpEpP/hI5
    MIDTJw==
    -----END CERTIFICATE REQUEST-----
    """

  private static func request(
    _ text: ByteString, usages: ByteString = "client auth",
    signer: ByteString = BuiltInSigner.user.rawValue,
    more: ByteString = ""
  ) -> ByteString {
    """
    {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: r},
     spec: {signerName: \(signer), usages: [\(usages)], \(more)
       request: \(Base64.encoded(Bytes(text.utf8)))}}
    """
  }

  private static func condition(_ type: ByteString) -> Value {
    .object(["type": .string(type), "status": "True", "reason": "r"])
  }

  // MARK: Validation

  /// Puts a CSR to a subresource, and returns the outcome.
  private static func put(
    _ part: ByteString, _ status: Value, on server: inout ObjectServer
  ) throws -> ByteString? {
    let old = try #require(
      server.get("certificates.k8s.io/v1", "CertificateSigningRequest", "r", in: nil))
    let outcome = server.handle(
      .init(
        method: "PUT", path: "/apis/certificates.k8s.io/v1/certificatesigningrequests/r/\(part)",
        body: old.with("status", status).json))
    return outcome.refusal?.message
  }

  @Test("are rejected if the request is malformed, or would create an administrator")
  func creation() throws {
    var server = ObjectServer()
    func refusal(_ text: ByteString, signer: ByteString = BuiltInSigner.user.rawValue) throws
      -> ByteString
    {
      server.post(try yaml(Self.request(text, signer: signer))).refusal?.message ?? ""
    }
    #expect(
      try refusal(Self.eve)
        == "certificatesigningrequests.certificates.k8s.io \"r\" is forbidden: use of "
        + "kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed")
    let broken = Self.jane.replacing("MBGphbmUw", with: "MBGphbmYw")
    #expect(try refusal(broken).contains("spec.request: Invalid value: "))
    // Other signers decide for themselves which identities they issue.
    #expect(try refusal(Self.eve, signer: "example.com/s") == "")
  }

  @Test("are refused unless the text is exactly one PEM block")
  func oneBlock() throws {
    func refusal(_ text: ByteString) throws -> ByteString? {
      var server = ObjectServer()
      return server.post(try yaml(Self.request(text, signer: "example.com/s"))).refusal?.message
    }
    let (jane, eve) = (Self.jane, Self.eve)
    for text in [
      "\u{feff}\(eve)\n\(jane)", "\(eve)\n\(jane)", "text\n\(jane)", "\n\(jane)", "\(jane)\ntext",
      eve.replacing("CERTIFICATE", with: "NEW CERTIFICATE") + "\n" + jane,
      jane.replacing("-----\nMIHY", with: "-----\nKey: value\n\nMIHY"),
      jane.replacing("ee8\n", with: "ee8AAAA\n"),
    ] {
      #expect(try refusal(text)?.contains("spec.request: Invalid value: ") == true, "\(text)")
    }
    #expect(try refusal(jane.replacing("\n", with: "\r\n") + " \n\n") == nil)
  }

  @Test("have the common name and the alternative names that kubectl shows")
  func sameNames() throws {
    // CN=first, CN=last, and the name hidden.example in Microsoft's attribute for extensions.
    let text = """
      -----BEGIN CERTIFICATE REQUEST-----
      MIIBBzCBrgIBADAfMQ4wDAYDVQQDDAVmaXJzdDENMAsGA1UEAwwEbGFzdDBZMBMG
      ByqGSM49AgEGCCqGSM49AwEHA0IABO6EuDBxXdVZzEHjpsPp+ypn9ETMUxZd4jRV
      QtzTUvd7d2EFdvt3wem/QVUauUzwlVUF1ST7JuM9Wxw/81yvbTSgLTArBgorBgEE
      AYI3AgEOMR0wGzAZBgNVHREEEjAQgg5oaWRkZW4uZXhhbXBsZTAKBggqhkjOPQQD
      AgNIADBFAiAgE0ArjfJDJxn6QbwTuQ3IumyCeX1m6mRB8o1iruTtjQIhAOohH4II
      n0ulC8+7MUA3SvziD70Rfrvm+Pvt1oNQUyFQ
      -----END CERTIFICATE REQUEST-----
      """
    let request = try CertificateRequest(pem: Bytes(text.utf8))
    #expect(request.commonName == "last")
    #expect(
      BuiltInSigner.user.errorMessage(about: request, usages: ["client auth"])?.contains(
        "common name")
        == true)
    #expect(request.alternativeNames.isEmpty)
  }

  @Test("take only certificates that Go can read as their result")
  func certificates() throws {
    let made = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)
    let (certificate, key) = (text(made.certificate), text(made.privateKey))
    for (sent, errorMessage) in [
      ("text\n\(certificate)text\n\(certificate)", nil),
      ("\u{feff}" + certificate, "at least one CERTIFICATE"),
      (certificate + key, "only CERTIFICATE PEM blocks"),
      (certificate.replacing("-----\nM", with: "-----\nKey: value\n\nM"), "no PEM block headers"),
      (certificate + Self.jane.replacing(" REQUEST", with: ""), "malformed"),
    ] as [(ByteString, ByteString?)] {
      var server = ObjectServer()
      _ = server.post(try yaml(Self.request(Self.jane)))
      let status = Value.object([
        "certificate": .string(ByteString(Base64.encoded(Bytes(sent.utf8))))
      ])
      let refusal = try Self.put("status", status, on: &server)
      #expect(errorMessage.map { refusal?.contains($0) == true } ?? (refusal == nil), "\(sent)")
    }
  }

  @Test("are approved only through their subresource, by authorized users")
  func decisions() throws {
    var server = ObjectServer()
    _ = server.post(try yaml(Self.request(Self.jane)))
    func status(_ conditions: Value...) -> Value { .object(["conditions": .array(conditions)]) }
    let approved = Self.condition("Approved")
    #expect(
      try Self.put("status", status(approved), on: &server)?.contains(
        "status.conditions: Forbidden: updates may not add a condition of type \"Approved\"")
        ?? false)
    #expect(
      try Self.put("approval", status(approved, Self.condition("Denied")), on: &server)?.contains(
        "Approved and Denied conditions are mutually exclusive") ?? false)
    #expect(
      try Self.put("approval", status(approved.with("status", "False")), on: &server)?.contains(
        "status.conditions[0].status: Unsupported value: \"False\"") ?? false)
    #expect(try Self.put("approval", status(approved), on: &server) == nil)
    #expect(
      try Self.put("approval", status(), on: &server)?.contains("may not remove a condition")
        ?? false)
    #expect(
      try Self.put(
        "status", status(approved.with("reason", "x"), Self.condition("Failed")), on: &server)
        == nil)
    let stored = try #require(
      server.get("certificates.k8s.io/v1", "CertificateSigningRequest", "r", in: nil))
    let conditions = stored.list("status", "conditions")
    #expect(conditions.map { $0["reason"] } == ["r", "r"], "a decision stays as it was")
    #expect(conditions.allSatisfy { $0["lastUpdateTime"] != nil })
    #expect(
      try Self.put(
        "status", stored["status"]?.with("certificate", "eA==") ?? .null, on: &server)?.contains(
          "status.certificate: Invalid value") ?? false)
  }

  @Test("have their status written only by signers")
  func signers() throws {
    var server = ObjectServer()
    _ = server.post(try yaml(Self.request(Self.jane)))
    server.requester = UserInfo("ann", groups: [])
    server.isGuarded = true
    let failed = Value.object(["conditions": .array([Self.condition("Failed")])])
    #expect(
      try Self.put("status", failed, on: &server)?.contains(
        "user not permitted to sign requests with signerName") ?? false)
    let approved = Value.object(["conditions": .array([Self.condition("Approved")])])
    #expect(
      try Self.put("approval", approved, on: &server)?.contains("user not permitted to approve")
        ?? false)
  }

  // MARK: Signing and cleanup

  /// Returns a cluster that signs with its own CA.
  private static func cluster() throws -> ControlledCluster {
    let authority = try CertificateIssuer.makeCA(
      commonName: "ca", validSeconds: 10 * 365 * 86_400)
    var description = ControlledCluster.description
    description.rootCertificates = text(authority.certificate)
    description.signer = authority
    var cluster = try ControlledCluster()
    cluster.controllers = ObjectControllers(description)
    try cluster.settle()
    return cluster
  }

  /// Approves or denies a request as `kubectl certificate` does.
  private static func decide(
    _ type: ByteString, _ request: Value, in cluster: inout ControlledCluster
  ) throws {
    let now = try #require(try cluster.get(request))
    let body = now.with("status", .object(["conditions": .array([condition(type)])]))
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .update, type: SigningRequest.type, version: "v1", namespace: nil, name: "r",
        subresource: "approval", body: body.with("apiVersion", "certificates.k8s.io/v1"),
        kinds: .kubernetes, at: cluster.stamp))
  }

  @Test("are signed once approved, for the requested duration")
  func signing() throws {
    var cluster = try Self.cluster()
    let request = try cluster.create(Self.request(Self.jane, more: "expirationSeconds: 7200,"))
    try cluster.settle(seconds: 100)
    #expect(try cluster.get(request)?[path: "status", "certificate"] == nil)
    try Self.decide("Approved", request, in: &cluster)
    let begin = cluster.time
    _ = try cluster.step()
    let signed = SigningRequest(try #require(try cluster.get(request)))
    #expect(CertificateIssuer.end(of: signed.certificate) == begin + 7_200)
    #expect(signed.has("Approved") && !signed.has("Failed"))
    try cluster.settle(seconds: 100)
    #expect(
      SigningRequest(try #require(try cluster.get(request))).certificate == signed.certificate)
    #expect(cluster.refusals == [])
    // An hour later the request is no longer needed.
    try cluster.settle(seconds: 3_400)
    #expect(try cluster.get(request) != nil)
    try cluster.settle(seconds: 200)
    #expect(try cluster.get(request) == nil)
  }

  @Test(
    "of kubelets are signed too: client certificates, and serving certificates with their hosts")
  func kubelets() throws {
    for (signer, sent, usages) in [
      (BuiltInSigner.kubelet, KnownSignerTests.Request.plain, "digital signature, client auth"),
      (.kubeletServer, .hosts, "digital signature, server auth"),
    ] {
      var cluster = try Self.cluster()
      let request = try cluster.create(
        Self.request(sent.pem, usages: usages, signer: signer.rawValue))
      try Self.decide("Approved", request, in: &cluster)
      try cluster.settle()
      let signed = SigningRequest(try #require(try cluster.get(request)))
      let hosts = signer == .kubelet ? [] : ["n1", "10.0.0.1", "fd00::1"]
      #expect(try CertificateIssuer.isCertificate(signed.certificate, for: hosts.map(String.init)))
      #expect(try !CertificateIssuer.isCertificate(signed.certificate, for: ["n2"]))
    }
  }

  @Test(
    "fail if they request something that clients do not need",
    arguments: [
      ("server auth, client auth", "invalid usage for client certificate: server auth"),
      ("digital signature", "missing required usage for client certificate: client auth"),
    ])
  func usages(usages: ByteString, errorMessage: ByteString) throws {
    var cluster = try Self.cluster()
    let request = try cluster.create(Self.request(Self.jane, usages: usages))
    try Self.decide("Approved", request, in: &cluster)
    try cluster.settle()
    let failed = SigningRequest(try #require(try cluster.get(request)))
    #expect(failed.certificate.isEmpty && failed.has("Approved"))
    let condition = failed.conditions.first { $0["type"] == "Failed" }
    #expect(condition?.string("message") == errorMessage && condition?["lastUpdateTime"] != nil)
    try cluster.settle(seconds: 3_700)
    #expect(try cluster.get(request) == nil)
  }

  @Test(
    "that were stored through the etcd API are checked by the signer",
    arguments: [eve, "\u{feff}\(jane)\n\(jane)"])
  func otherAPI(request sent: ByteString) throws {
    var cluster = try Self.cluster()
    let request = try cluster.create(Self.request(Self.jane))
    try Self.decide("Approved", request, in: &cluster)
    let key = Bytes("/registry/certificatesigningrequests/r".utf8)
    let stored = try #require(try cluster.get(request))
    let spec = stored["spec"]?.with(
      "request", .string(ByteString(Base64.encoded(Bytes(sent.utf8)))))
    cluster.store.put(key, stored.with("spec", spec).json)
    try cluster.settle()
    let failed = SigningRequest(try #require(try cluster.get(request)))
    #expect(failed.has("Failed") && failed.certificate.isEmpty)
  }

  @Test("that are denied, pending or for other signers are not signed, and are cleaned up in time")
  func others() throws {
    for (signer, decision, seconds) in [
      (BuiltInSigner.user.rawValue, "Denied", 3_600), (BuiltInSigner.user.rawValue, nil, 86_400),
      ("example.com/s", "Approved", nil),
    ] as [(ByteString, ByteString?, Int64?)] {
      var cluster = try Self.cluster()
      let request = try cluster.create(Self.request(Self.jane, signer: signer))
      if let decision { try Self.decide(decision, request, in: &cluster) }
      try cluster.settle(seconds: (seconds ?? 90_000) - 60)
      let found = try cluster.get(request)
      #expect(found != nil && found?[path: "status", "certificate"] == nil)
      try cluster.settle(seconds: 120)
      #expect(try (cluster.get(request) == nil) == (seconds != nil))
    }
  }
}
