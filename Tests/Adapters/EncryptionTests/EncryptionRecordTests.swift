import KeelsonAuthentication
import KeelsonAuthorization
import KeelsonEncryption
import KeelsonKMSPluginMock
import KeelsonPrimitives
import KeelsonProcessHarness
import Testing

@Suite("The cluster's record of encryption")
struct EncryptionRecordTests {
  private typealias File = EncryptionFile

  private let key1 = File.provider("secretbox", "k1")

  @Test("a member fits if it reads all that the cluster writes")
  func reading() throws {
    let record = try EncryptionRecord(
      EncryptionRecord(.of(["events": [File.identity], "'*.*'": [key1]]))
        .encoded)
    func problem(_ keys: EncryptionKeys) -> ByteString {
      failure { try record.checkReading(with: keys) }?.description ?? ""
    }
    #expect(
      problem(
        try .of([
          "'*.*'": [File.identity, String(File.provider("secretbox", "k2", "k1"))]
        ])) == "")
    #expect(
      problem(.none).hasSuffix(
        "with the key secretbox:v1:k1, and --encryption-provider-config is not set"))
    #expect(problem(try .of(["'*.*'": [key1]])).contains("writes events in clear text"))
    #expect(
      problem(
        try .of([
          "'*.*'": [
            String(File.provider("secretbox", "k1", salt: 1)), File.identity,
          ]
        ])
      )
      .contains("another secret"))
    #expect(problem(try .of(["secrets": [key1]])).contains("writes *.* with"))
    #expect(
      problem(
        try .of([
          "pods": [File.identity],
          "'*.*'": [key1, File.identity],
        ])
      ).contains(
        "writes pods with"))
  }

  @Test("another KMS under the same name does not fit, and an outage is no verdict")
  func otherKMS() async throws {
    let folder = try TemporaryDirectory()
    let plugins = [
      try await KMSPluginMock(path: folder.path + "/a"),
      try await KMSPluginMock(path: folder.path + "/b", key: Bytes(repeating: 9, count: 32)),
    ]
    func keys(_ index: Int) throws -> EncryptionKeys {
      let keys = try EncryptionKeys.of(["secrets": [String(plugins[index].provider)]])
      keys.refresh()
      return keys
    }
    let record = try EncryptionRecord(keys(0))
    #expect(failure { try record.checkReading(with: keys(0)) } == nil)
    #expect(failure { try record.checkReading(with: keys(1)) }?.kind == .kmsRejected)
    plugins[0].state.health = .down
    #expect(failure { try record.checkReading(with: keys(0)) }?.kind == .kmsUnavailable)
    // A record that is made during the outage still says that Secrets are encrypted.
    let partial = try EncryptionRecord(keys(0))
    #expect(failure { try partial.checkReading(with: keys(1)) } == nil)
    #expect(failure { try partial.checkReading(with: .none) }?.kind == .configuration)
  }

  @Test(
    "a client writes no clear text while one member encrypts, and no value that no member reads")
  func writing() throws {
    let secrets = try #require(ResourcePattern(key: secretKey))
    let (stale, right) = (
      try EncryptionKeys.of(["secrets": [File.identity, key1]]),
      try EncryptionKeys.of(["secrets": [key1]])
    )
    var record = EncryptionRecord(stale)
    record.members = ["a": stale.writers]
    #expect(failure { try record.checkWriting(secrets, with: .none) } == nil)
    record.members["b"] = right.writers
    #expect(
      failure { try record.checkWriting(secrets, with: .none) }?.description.contains(
        "would write clear text") == true)
    #expect(
      failure { try record.checkWriting(secrets, encrypted: right.encrypt(object, at: secretKey)) }
        == nil)
    #expect(
      failure {
        try record.checkWriting(secrets, encrypted: Bytes("k8s:enc:secretbox:v1:k10:x".utf8))
      } != nil)
  }

  @Test("format 1 opens, and so does a CA in rotation")
  func formats() throws {
    let stored =
      #"{"format":1,"members":{"a":[{"id":"","key":"clear text","resource":"secrets"}]},"probes":[{"id":"17419078","key":"secretbox:v1:k1","resource":"secrets","value":"azhzOmVuYzpzZWNyZXRib3g6djE6azE6AAECAwQFBgcICQoLDA0ODxAREhMUFRYXbDEPoaomZBYyGtO9YvhJxgsAfsDU+uyOodD/"}]}"#
    let record = try EncryptionRecord(Bytes(stored.utf8))
    try record.checkWriting(
      try #require(ResourcePattern(key: secretKey)), with: .of(["secrets": [key1]]))
    #expect(record.encoded == Bytes(stored.utf8))
    #expect(
      failure { try EncryptionRecord(Bytes(#"{"format":2}"#.utf8)) }?.description.contains(
        "newer release") == true)
    let authority = Bytes(
      #"{"certificate":"A","key":"B","successor":{"certificate":"C","key":"D","stage":"signsClients"},"token":"t"}"#
        .utf8)
    #expect(
      StoredCA(authority)?.successor
        == .init(certificate: [0x43], privateKey: [0x44], stage: .signsClients))
    #expect(StoredCA(authority)?.encoded == authority)
  }
}
