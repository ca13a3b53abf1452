import Foundation
import KeelsonDocuments
import KeelsonEncryption
import KeelsonKMSPluginMock
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("Encrypted values")
struct EncryptionKeysTests {
  private typealias File = EncryptionFile

  @Test(
    "a kube-apiserver's values decrypt, and those that it refuses do not",
    .enabled(
      if: TestSettings.dataFolder("apiserver") != nil, Comment(rawValue: TestSettings.dataReason)))
  func vectors() async throws {
    let path = try #require(TestSettings.dataFolder("apiserver")) + "/../encryption-vectors.jsonl"
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").map {
      try Value(json: Bytes($0.utf8))
    }
    func bytes(_ line: Value, _ name: ByteString) throws -> Bytes {
      try #require(Base64.decoded(line.string(name)))
    }
    let folder = try TemporaryDirectory()
    let plugin = try await KMSPluginMock(
      path: folder.path + "/kms",
      key: try bytes(try #require(lines.first { $0["kek"] != nil }), "kek"))
    let text = try #require(lines[0]["config"]).jsonText.replacing(
      "/run/kms.sock", with: ByteString(plugin.path))
    let keys = try EncryptionKeys(Bytes(text.utf8), path: "file")
    var counts: [ByteString: Int] = [:]
    for line in lines where line["stored"] != nil {
      let (stored, key) = (try bytes(line, "stored"), Bytes(line.string("key").utf8))
      let result = try? keys.decrypt(stored, at: key)
      counts[line.string("type"), default: 0] += 1
      switch line.string("type") {
      case "value":
        #expect(
          result?.value == (try bytes(line, "plaintext")) && result?.isStale == false,
          "\(line.string("key"))")
      case "read": #expect((result != nil) == (line["status"] == 200), "\(line.string("note"))")
      default: #expect(result?.isStale == line["newRevision"]?.boolValue, "\(line.string("note"))")
      }
    }
    #expect(counts == ["value": 14, "read": 6, "update-without-change": 3])
    #expect(plugin.state.calls["Decrypt"] ?? 0 > 0)
  }

  @Test(
    "values of every length return, and damaged ones do not",
    arguments: ["aescbc", "aesgcm", "secretbox"])
  func roundTrip(provider: ByteString) throws {
    let keys = try EncryptionKeys.of(["secrets": [String(File.provider(String(provider), "k1"))]])
    for count in Array(0...40) + [65_536] {
      let plaintext = object + Bytes(repeating: 1, count: count)
      let stored = try keys.encrypt(plaintext, at: secretKey)
      #expect(
        stored.starts(with: "k8s:enc:\(provider):v1:k1:".utf8)
          && !stored.contains(Bytes("swordfish".utf8)))
      #expect(try stored != keys.encrypt(plaintext, at: secretKey))
      #expect(try keys.decrypt(stored, at: secretKey).value == plaintext)
    }
    let stored = try keys.encrypt(object, at: secretKey)
    for index in stored.indices {
      var flipped = stored
      flipped[index] ^= 0x40
      #expect(
        failure { try keys.decrypt(Bytes(stored[..<index]), at: secretKey) }?.kind == .configuration
      )
      if provider != "aescbc" {
        #expect(failure { try keys.decrypt(flipped, at: secretKey) }?.kind == .configuration)
      }
    }
  }

  @Test("a wrong aescbc key never yields garbage, even if the padding is valid")
  func sameName() throws {
    let right = File.provider("aescbc", "k1")
    let (writer, reader) = (
      try EncryptionKeys.of(["secrets": [String(right)]]),
      try EncryptionKeys.of([
        "secrets": [String(File.provider("aescbc", "k1", salt: 1)), String(right)]
      ])
    )
    let plaintext = object + Bytes(repeating: 1, count: 100)
    var wrong = 0
    for _ in 0..<5_000
    where try reader.decrypt(writer.encrypt(plaintext, at: secretKey), at: secretKey).value
      != plaintext
    { wrong += 1 }
    // Without the check of the format there would be about 20. With it, one has a chance of 1 in 3,000.
    #expect(wrong <= 1)
  }

  @Test("aescbc decrypts a version of an apply set wherever it was cut")
  func chunks() throws {
    let keys = try EncryptionKeys.of(["secrets": [String(File.provider("aescbc", "k1"))]])
    let key = Bytes("/keelson/kubernetes/applysets/registry/secrets/default/s/1.0".utf8)
    let text = Bytes(String(repeating: "\"/registry/a\"\n{\"é\":1}\n", count: 20).utf8)
    let chunks = (1...40).flatMap { [Bytes(text.suffix($0)), Bytes(text.dropLast($0))] }
    for chunk in chunks {
      #expect(try keys.decrypt(keys.encrypt(chunk, at: key), at: key).value == chunk)
    }
    for garbage in [Bytes("short text".utf8), [1] + text] {
      let value = try keys.encrypt(garbage, at: key)
      #expect(throws: EncryptionError.self) { try keys.decrypt(value, at: key) }
    }
  }

  @Test(
    "the first rule that matches a key's resource counts",
    arguments: [
      ("/registry/secrets/a/b", "k1"), ("/registry/services/specs/a/b", "k2"),
      ("/registry/minions/n", "k2"), ("/registry/events/a/b", nil),
      ("/registry/deployments/a/b", "k3"), ("/registry/example.com/widgets/a/b", "k1"),
      ("/registry/example.com/gadgets/b", "k3"),
      ("/registry/roles/a/b", "k4"),
      ("/registry/apiextensions.k8s.io/customresourcedefinitions/x", "k4"),
      ("/registry/other.example/widgets/b", "k4"), ("/registry/ranges/serviceips", nil),
      ("/registry/masterleases/10.0.0.1", nil),
      ("/keelson/kubernetes/authority", "k1"), ("/keelson/kubernetes/token-keys", "k1"),
      ("/keelson/kubernetes/revocations", nil), ("/app/key", nil),
    ] as [(ByteString, ByteString?)])
  func rules(key: ByteString, name: ByteString?) throws {
    let keys = try EncryptionKeys.of([
      "events": [String(File.identity)],
      "secrets, widgets.example.com": [String(File.provider("aesgcm", "k1"))],
      "'*.'": [String(File.provider("aesgcm", "k2"))],
      "'*.apps', '*.example.com'": [String(File.provider("aesgcm", "k3"))],
      "'*.*'": [String(File.provider("aesgcm", "k4"))],
    ])
    let stored = try keys.encrypt(object, at: Bytes(key.utf8))
    #expect(EncryptionKeys.keyName(of: stored) == name.map { "aesgcm:v1:" + $0 } ?? "clear text")
    #expect(try keys.decrypt(stored, at: Bytes(key.utf8)).value == object)
  }

  @Test("clear text needs the identity provider, and is then stale")
  func clearText() throws {
    let provider = File.provider("secretbox", "k1")
    #expect(
      failure {
        try EncryptionKeys.of(["secrets": [String(provider)]]).decrypt(object, at: secretKey)
      }?
      .description.contains("no identity") == true)
    #expect(
      try EncryptionKeys.of(["secrets": [String(provider), String(File.identity)]]).decrypt(
        object, at: secretKey
      )
      .isStale)
  }

  @Test(
    "a mistake is reported with its position, and without a secret",
    arguments: [
      (
        "secrets", "aescbc: {keys: [{name: k, secret: c2hvcnQ=}]}",
        "6:39: a secret of aescbc has 16 or 24 or 32 bytes"
      ),
      (
        "secrets", "secretbox: {keys: [{name: k, secret: c2hvcnRzaG9ydHNob3J0cw==}]}",
        "has 32 bytes"
      ),
      ("secrets", "aesgcm: {keys: []}", "at least one"),
      ("secrets", "aesctr: {}", "has no field aesctr"), ("secrets", "identity:", "exactly one"),
      ("secrets", "{identity: {}, kms: {}}", "exactly one"),
      ("secrets", "kms: {name: k, endpoint: 'unix:///s'}", "version 1 is not supported"),
      ("secrets", "kms: {apiVersion: v2, name: 'a:b', endpoint: 'unix:///s'}", "no colon"),
      ("secrets", "kms: {apiVersion: v2, name: k, endpoint: 'tcp://s'}", "unix:///PATH"),
      ("secrets", "kms: {apiVersion: v2, name: k, endpoint: 'unix:///s', timeout: 0s}", "positive"),
      (
        "secrets", "kms: {apiVersion: v2, name: k, endpoint: 'unix:///s', cachesize: 1}",
        "has no field cachesize"
      ),
      ("Secrets", "identity: {}", "capital"), ("'*'", "identity: {}", "use '*.'"),
      ("'secrets.*'", "identity: {}", "across groups"),
      ("secrets, '*.'", "identity: {}", "overlaps"),
      ("secrets, secrets", "identity: {}", "overlaps"),
      ("events.events.k8s.io", "identity: {}", "use 'events'"),
      ("serviceipallocations", "identity: {}", "no REST API"),
    ])
  func mistakes(resources: ByteString, provider: ByteString, message: ByteString) throws {
    let text = try #require(
      failure { try EncryptionKeys.of([String(resources): [String(provider)]]) }
    ).description
    #expect(
      text.hasPrefix("file:") && text.contains(message) && !text.contains("c2hvcn"), "\(text)")
  }

  @Test(
    "files come as distributions write them",
    arguments: [
      #"{"kind":"EncryptionConfiguration","apiVersion":"apiserver.config.k8s.io/v1","resources":[{"resources":["secrets"],"providers":[{"aescbc":{"keys":[{"name":"k","secret":"SECRET"}]}}]}]}"#,
      "\u{FEFF}apiVersion: v1\r\nkind: EncryptionConfig\r\nresources:\r\n- resources: [secrets]\r\n  providers:\r\n  - aescbc:\r\n      keys:\r\n      - name: k\r\n        secret: |\r\n          SECRET\r\n---\r\n",
    ])
  func files(text: ByteString) throws {
    let keys = try EncryptionKeys(
      Bytes(text.replacing("SECRET", with: "c2hvcnRzaG9ydHNob3J0cw==").utf8), path: "file")
    #expect(try EncryptionKeys.keyName(of: keys.encrypt(object, at: secretKey)) == "aescbc:v1:k")
  }

  @Test("old keys are told from new ones, also by names with colons, or with the same name")
  func oldKeys() throws {
    let (first, second) = ("key-2026-12-27T13:05:01", "key-2026-12-27T13:40:02")
    for (old, new, name) in [
      (
        File.provider("aescbc", String(first)), File.provider("aescbc", String(second)),
        "aescbc:v1:" + first
      ),
      (
        File.provider("aesgcm", "k1"), File.provider("aesgcm", "k1", salt: 1),
        "aesgcm:v1:k1 (fingerprint "
      ),
    ] {
      let (before, after) = (
        try EncryptionKeys.of(["secrets": [String(old), String(new)]]),
        try EncryptionKeys.of(["secrets": [String(new), String(old)]])
      )
      let found = try #require(
        after.oldKeyName(of: try before.encrypt(object, at: secretKey), at: secretKey))
      #expect(
        found.hasPrefix(name) && after.oldKeyNames == [found] && before.writers != after.writers)
      #expect(
        EncryptionRecord(before).oldKeyNames(in: after) == [found]
          && EncryptionRecord(after).oldKeyNames(in: after).isEmpty)
      #expect(try after.oldKeyName(of: after.encrypt(object, at: secretKey), at: secretKey) == nil)
      #expect(
        try EncryptionKeys.of(["secrets": [String(new)]]).oldKeyName(
          of: before.encrypt(object, at: secretKey), at: secretKey) != nil)
    }
  }

  @Test("a rule that an earlier wildcard hides is a mistake")
  func masked() {
    #expect(
      failure {
        try EncryptionKeys.of(["'*.'": [String(File.identity)], "secrets": [String(File.identity)]])
      }?
      .description.contains("masked") == true)
  }
}
