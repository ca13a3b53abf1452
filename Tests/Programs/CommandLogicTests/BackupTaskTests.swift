import KeelsonArchive
import KeelsonEncryption
import KeelsonEnvironment
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonSnapshotFile
import Testing

@testable import KeelsonBackupTasks

@Suite("Tasks on backups")
struct BackupTaskTests {
  private static let secret = "/registry/secrets/shop/db"

  private func check(_ history: History, with keys: EncryptionKeys) -> KeyCheck {
    let check = KeyCheck(keys)
    history.records.forEach(check.add)
    return check
  }

  @Test("a restore needs the keys of the newest values, and says when none were tested")
  func keys() throws {
    var history = History()
    try history.write(Self.secret, EncryptionKeys.named("a").secret(at: Self.secret))
    #expect(
      check(history, with: try .named("ba")).summary == "the encryption keys read all values\n")
    #expect(check(history, with: try .named("b")).problem?.contains(Self.secret) == true)
    #expect(check(history, with: .none).summary?.contains("no keys were tested") == true)

    try history.write(Self.secret, nil)
    #expect(check(history, with: try .named("b")).isReadable)

    try history.write("/other/secrets/a/b", EncryptionKeys.named("a").secret(at: Self.secret))
    #expect(check(history, with: try .named("b")).summary?.contains("--etcd-prefix") == true)
  }

  @Test("a restore takes its member from the machine's settings, unless flags describe another")
  func member() async throws {
    let voters = "a=http://a:1,b=http://b:1"
    let variables = [
      "KEELSON_DATA_DIR": "/missing", "KEELSON_NAME": "b", "KEELSON_INITIAL_CLUSTER": voters,
      "KEELSON_WAL_DIR": "/log",
    ]
    var member = RestoredMember(in: "/missing", settings: .init(of: "/missing", variables))
    func chosen() throws -> RestoreOptions {
      var options = try member.restoreOptions()
      try member.chooseMembers(&options, .init(voters: VoterList(voters)))
      return options
    }
    #expect(try chosen().name == "b")
    #expect(try chosen().initialMembers.count == 2)
    #expect(try chosen().logDirectory == "/log")

    member.initialCluster = "a=http://a:1,c=http://c:1"
    #expect(await refusal(chosen).contains("lacks this machine's member"))

    member.initialCluster = nil
    member.name = "copy"
    #expect(try chosen().initialMembers.count < 2)
  }

  @Test("verify finds a missing key, and prune spares the only base of the newest state")
  func archive() async throws {
    let directory = try TemporaryDirectory()
    let archive = Archive(
      FileTarget(path: directory.path, mustExist: true), keys: try ArchiveKeys(path: nil))
    var history = History()
    let ids = try ["a", "b"].map { key in
      try history.write(Self.secret, EncryptionKeys.named(key).secret(at: Self.secret))
      var state = SnapshotState()
      state.consistentIndex = LogIndex(UInt64(history.records.count))
      return try archive.writeFullBackup(
        of: TimelineID(rawValue: 7), at: history.revision,
        time: WallTime(nanoseconds: history.revision.rawValue << 50), origin: .init(), state: state
      ) { try history.records.forEach($0) }.id
    }
    var verdicts: [Substring] = []
    func verify() throws {
      try archive.verify(timeline: nil, backup: nil, with: .named("b")) {
        verdicts.append($0.prefix { $0 != " " })
      }
    }
    #expect(await refusal(verify).hasPrefix("1 problem in"))

    let newest = await refusal { try BackupPruning(.backup(ids[1]), in: archive, timeline: nil) }
    #expect(newest.contains("the newest state cannot be restored without"))
    try BackupPruning(.backup(ids[0]), in: archive, timeline: nil).run()
    try verify()
    #expect(verdicts == ["FAILED", "ok", "ok"])
    withExtendedLifetime(directory) {}
  }
}
