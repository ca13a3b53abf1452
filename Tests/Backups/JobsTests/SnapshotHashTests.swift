import Glibc
import KeelsonArchive
import KeelsonDescriptors
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSnapshotFile
import Testing

@Suite("Snapshots of a member that serves")
struct SnapshotHashTests {
  let directory = TemporaryDirectory()

  private func start() throws -> Member {
    try Member.start(configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
  }

  @Test("a symlink under a predictable name is not followed")
  func foreignLink() throws {
    let foreign = directory.path + "/foreign"
    directory.write("theirs", to: "foreign")
    #expect(symlink(foreign, directory.path + "/.file.db.part") == 0)
    let file = try BackupFile("file.db", in: directory.path)
    try file.write(Bytes("ours".utf8))
    try file.finish()
    try file.publish(as: "file.db")
    var information = stat()
    #expect(stat(foreign, &information) == 0 && information.st_size == 6)
    #expect(lstat(directory.path + "/file.db", &information) == 0)
    #expect(information.st_mode == S_IFREG | 0o600 && information.st_size == 4)
  }

  @Test("a snapshot's hash is the store's, whatever was compacted and deleted")
  func hashes() async throws {
    let member = try start()
    defer { member.stop() }
    @discardableResult
    func compare(_ time: String) throws -> Revision {
      var bytes: Bytes = []
      try member.makeSnapshot().write { bytes += $0 }
      let found = try SnapshotHash(of: SnapshotReader(BytesAccess(bytes)))
      #expect(found.hash == (try member.store.hashKV().hash), "\(time)")
      return found.revision
    }
    try compare("empty")
    try await member.fill()
    try compare("with history")
    _ = await member.execute(.store(.compact(Revision(30))))
    try compare("compacted")
    let early = try member.store.hashKV(at: Revision(40))
    var bytes: Bytes = []
    try member.makeSnapshot().write { bytes += $0 }
    let found = try SnapshotHash(of: SnapshotReader(BytesAccess(bytes)), at: Revision(40))
    #expect(found.hash == early.hash)
    for (revision, reason) in [(29, "compacted"), (1_000_000, "future")] {
      #expect {
        try SnapshotHash(
          of: SnapshotReader(BytesAccess(bytes)), at: Revision(Int64(revision)))
      } throws: {
        "\($0)".contains(reason)
      }
    }
    _ = await member.execute(.store(.deleteRange(DeleteRangeOperation(KeyRange([0], end: [0])))))
    try compare("all deleted")
    _ = await member.execute(.store(.compact(member.store.currentRevision)))
    #expect(try compare("all compacted") == member.store.currentRevision)
  }
}

extension Member {
  func execute(_ command: Command) async -> Result<CommandResult, ProposalError> {
    await withCheckedContinuation { continuation in
      propose(command) { result, _ in continuation.resume(returning: result) }
    }
  }

  func put(_ key: String, _ value: String) async -> Result<CommandResult, ProposalError> {
    await execute(.store(.put(PutOperation(key: Bytes(key.utf8), value: Bytes(value.utf8)))))
  }

  /// Writes some history, deletions among it.
  func fill() async throws {
    for number in 0..<80 {
      _ = try await put("key\(number % 13)", String(repeating: "\(number)", count: number)).get()
      if number % 7 == 0 {
        let keys = KeyRange(Bytes("key\(number % 13)".utf8))
        _ = try await execute(.store(.deleteRange(DeleteRangeOperation(keys)))).get()
      }
    }
  }
}
