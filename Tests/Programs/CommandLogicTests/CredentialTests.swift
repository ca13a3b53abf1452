import KeelsonAuthentication
import KeelsonCertificates
import KeelsonCommandRuntime
import KeelsonDocuments
import KeelsonEncryption
import KeelsonHTTPTransport
import KeelsonObjectSources
import KeelsonPrimitives
import KeelsonRevocation
import KeelsonSerialization
import Testing

@testable import KeelsonCredentials

@Suite("The rotation of the CA")
struct RotationTests {
  private final class Cluster: RotatedCluster {
    var records: [Bytes: (value: Bytes, revision: Revision)] = [:]
    /// The stage of each stored step, and nil for the last.
    var steps: [StoredCA.RotationStage?] = []
    /// The number of steps after which the members stop confirming.
    var confirmedSteps = Int.max

    var authority: StoredCA? { records[StoredCA.key].flatMap { StoredCA($0.value) } }

    init() throws {
      let pair = try CertificateIssuer.makeCA(commonName: "old", validSeconds: 3_600)
      let stored = StoredCA(certificate: pair.certificate, privateKey: pair.privateKey, token: "t")
      records[StoredCA.key] = (stored.encoded, Revision(1))
    }

    func content<Content>(at key: Bytes, _ read: (Bytes) -> Content?) -> (
      value: Content, revision: Revision
    )? {
      records[key].flatMap { record in read(record.value).map { ($0, record.revision) } }
    }

    func forEach(below prefix: Bytes, _ body: (StoredRecord) -> Void) {
      for (key, record) in records where key.starts(with: prefix) {
        body(StoredRecord(key: key, value: record.value, modRevision: record.revision))
      }
    }

    func replace(_ key: Bytes, changedAt revision: Revision, with value: Bytes) -> Bool {
      guard records[key]?.revision == revision else { return false }
      records[key] = (value, revision.next)
      steps.append(authority?.successor?.stage)
      return true
    }

    func confirm(_ revision: Revision) throws -> [String] {
      guard steps.count <= confirmedSteps else { throw Failure(.error, "not confirmed") }
      return []
    }

    @discardableResult
    func rotate(to goal: Rotation<Cluster>.Goal) async throws -> Bool {
      try await Rotation(of: self, to: goal, now: WallClock.seconds).run().hasWritten
    }
  }

  @Test("takes no step before the last is confirmed, and resumes after any", arguments: 0...2)
  func resumption(confirmedSteps: Int) async throws {
    let cluster = try Cluster()
    func rotate() async throws {
      try await cluster.rotate(to: .overlap(restarts: false))
      try await cluster.rotate(to: .retirement(checksPods: true))
    }
    cluster.confirmedSteps = confirmedSteps
    for _ in 0..<2 {
      #expect(await refusal(rotate) == "not confirmed")
      #expect(cluster.steps.count == confirmedSteps + 1)
    }

    let successor = try #require(cluster.authority?.successor)
    cluster.confirmedSteps = .max
    try await rotate()
    #expect(cluster.steps == [.trusted, .signsClients, .signsAll, nil])
    #expect(cluster.authority?.certificate == successor.certificate)
  }

  @Test("keeps its new CA unless it is restarted, and cannot finish before its start")
  func restart() async throws {
    let cluster = try Cluster()
    let early = await refusal { try await cluster.rotate(to: .retirement(checksPods: false)) }
    #expect(early.contains("no rotation is in progress"))

    try await cluster.rotate(to: .overlap(restarts: false))
    let first = cluster.authority?.successor
    #expect(try await !cluster.rotate(to: .overlap(restarts: false)))
    try await cluster.rotate(to: .overlap(restarts: true))
    #expect(cluster.authority?.successor?.certificate != first?.certificate)
  }

  @Test("does not cut off pods that lack the new CA, unless told to")
  func pods() async throws {
    let cluster = try Cluster()
    let objects = [
      "namespaces/shop": "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}",
      "configmaps/shop/kube-root-ca.crt": "{apiVersion: v1, kind: ConfigMap, data: {ca.crt: old}}",
    ]
    for (path, text) in objects {
      cluster.records[Bytes("/registry/\(path)".utf8)] = (try yaml(text).json, Revision(1))
    }

    try await cluster.rotate(to: .overlap(restarts: false))
    let message = await refusal { try await cluster.rotate(to: .retirement(checksPods: true)) }
    #expect(message.contains("would lose the API: shop."))
    #expect(try await cluster.rotate(to: .retirement(checksPods: false)))
  }
}

@Suite("The end of credentials")
struct CredentialTests {
  @Test(
    "a new token key is no success while the old tokens may work",
    arguments: [
      ("current", 0, "All members use the new key. Older tokens are no longer valid."),
      ("silent", nil, "The new key is stored, but not confirmed by m."),
      ("silent", 0, "failed: the new key is stored, but not confirmed by m."),
      ("trusts files", nil, "stay valid on m."),
      ("trusts files", 0, "failed: the new key is stored, but --service-account-key-file"),
      ("signs with a file", nil, "failed: the new key is stored, but the key of"),
      ("serves only etcd", nil, "failed: the new key is stored, but no member serves"),
    ] as [(String, Int?, String)])
  func tokenKey(state: String, keep: Int?, expected: String) {
    let member = MemberCredentials(
      member: MemberID(1), revision: Revision(2), caRevision: state == "serves only etcd" ? -1 : 2,
      hasTokenKeyFiles: state == "trusts files", signsTokensWithFile: state == "signs with a file",
      acceptsUserTokens: false)
    let outcome: String
    do {
      outcome = try TokenKeyRotation(keeping: keep).verdict(
        on: [("m", state == "silent" ? nil : member)], olderKeys: keep ?? 1)
    } catch { outcome = "failed: " + error.message }
    #expect(outcome.contains(expected), "\(outcome)")
    #expect(outcome.hasPrefix("failed") == expected.hasPrefix("failed"))
  }

  @Test("older token keys are dropped only on request")
  func olderKeys() async throws {
    #expect(
      try TokenKeyRotation(keeping: 1).keys(with: [3], [[2], [1]]).privateKeys == [[3], [2]])
    let full = Array(repeating: Bytes([1]), count: StoredTokenKeys.countMax)
    let message = await refusal { try TokenKeyRotation(keeping: nil).keys(with: [2], full) }
    #expect(message.contains("use --keep"))
  }

  @Test("a revocation fails if access remains, or a member has not confirmed it")
  func revocation() async throws {
    let revocation = UserRevocation(of: "ann", allowsUnknown: false)
    var report = RevocationReport(try yaml("{revision: 2, namespaces: [shop]}"))
    #expect(try revocation.summary(of: report).contains("In shop, that includes"))

    report.remaining = ["a Secret"]
    #expect(await refusal { try revocation.summary(of: report) }.hasSuffix("access:\n  a Secret"))
    report.remaining = []
    report.unconfirmed = ["m2"]
    #expect(await refusal { try revocation.summary(of: report) }.contains("not confirmed by m2"))
  }

  @Test("an old encryption key is needed as long as a backup's history has it")
  func oldKeys() throws {
    let key = "/registry/secrets/shop/db"
    var history = History()
    try history.write(key, EncryptionKeys.named("b").secret(at: key))
    try history.write(key, EncryptionKeys.named("a").secret(at: key))

    var usage = KeyUsage(try .named("abc"))
    #expect(String(usage.report).contains("No backup was checked"))
    try usage.add(history.snapshot(), as: "old.db")
    #expect(String(usage.report).contains("key98: still needed by\n  1 backup, the last: old.db"))
    #expect(String(usage.report).contains("key99: no longer needed\n"))
  }
}

@Suite("The role of a new user")
struct UserRoleTests {
  /// It has only objects: the checks must not write or sign.
  private struct Enrollment: UserEnrollment {
    let history: History
    let servers = ["https://127.0.0.1:1"]
    var proxy: HTTPProxy? { nil }

    func source() throws -> any ObjectSource { try history.source() }
    func issue(_ request: UserRequest) throws -> CertifiedKey { throw Failure(.error, "signing") }
    func create(binding: Value, isDryRun: Bool) { #expect(isDryRun) }
    func kubeconfig(for user: String, _ pair: CertifiedKey, at server: String) -> Kubeconfig {
      Kubeconfig(server: "", caCertificate: [], user: "", certificate: [], privateKey: [])
    }
  }

  @Test(
    "is checked before a certificate is signed",
    arguments: [
      ("shop", "reader", true, "signing"), ("shop", "deployer", false, "signing"),
      ("shop", "deployer", true, "ann can become cluster-admin"),
      ("safe", "deployer", true, "signing"),
      ("shop", "other", true, #"there is no ClusterRole "other""#),
      ("gone", "reader", true, #"there is no namespace "gone""#),
      ("safe", "reader", true, "exists with another role"),
    ])
  func checks(namespace: String, role: String, hasNodes: Bool, expected: String) async throws {
    var history = History()
    try history.put("namespaces/shop", "Namespace")
    try history.put(
      "namespaces/safe", "Namespace",
      "metadata: {labels: {pod-security.kubernetes.io/enforce: baseline}}")
    for (name, verb) in [("reader", "get"), ("deployer", "create")] {
      try history.put(
        "clusterroles/\(name)", "ClusterRole",
        "rules: [{apiGroups: [''], resources: [pods], verbs: [\(verb)]}]")
    }
    try history.put("rolebindings/safe/ann-reader", "RoleBinding", "roleRef: {name: deployer}")
    if hasNodes {
      try history.put(
        "minions/n1", "Node", "metadata: {labels: {node-role.kubernetes.io/control-plane: ''}}")
    }

    var creation = UserCreation(UserRequest(name: "ann", groups: [], seconds: nil))
    creation.namespace = namespace
    creation.clusterRole = role
    let message = await refusal {
      try await creation.run(writingTo: "-") { _ in Enrollment(history: history) }
    }
    #expect(message.contains(expected), "\(message)")
  }
}
