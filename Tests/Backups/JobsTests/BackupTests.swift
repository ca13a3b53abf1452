import Glibc
import KeelsonArchive
import KeelsonDescriptors
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSnapshotFile
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonJobs

@Suite("Backups of a member that serves")
struct BackupTests {
  let directory = TemporaryDirectory()

  private func settings(
    folder: String = "backups", every seconds: Int64 = 1,
    keeping retention: BackupRetention
  ) -> BackupSettings {
    BackupSettings(
      folder: directory.path + "/" + folder, intervalSeconds: seconds, retention: retention,
      memberName: "m1", dataDirectory: directory.path + "/data")
  }

  private func start() throws -> Member {
    try Member.start(configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
  }

  /// Runs backups of a member with some history until a condition holds.
  private func run(
    _ settings: BackupSettings, of member: Member, until isDone: (BackupStatus.State) -> Bool
  ) async throws -> (BackupStatus.State, [MemberNotice]) {
    let notices = Notices()
    let job = BackupJob(settings, of: member) { notices.add($0) }
    try job.start()
    job.noteServerReady()
    do {
      try await waitUntil("the backups: \(job.record.current), \(notices.all)") {
        isDone(job.record.current)
      }
    } catch {
      job.stop()
      throw error
    }
    job.stop()
    let state = job.record.current
    #expect(isDone(state), "\(state), \(notices.all)")
    return (state, notices.all)
  }

  @Test(
    "are complete files of the newest revision, and excess ones are deleted after a successful one")
  func retention() async throws {
    let member = try start()
    defer { member.stop() }
    try await member.fill()
    let folder = "backups"
    let (state, notices) = try await run(settings(keeping: .files(2)), of: member) {
      $0.successes >= 3
    }
    #expect(state.failures == 0, "\(notices)")
    #expect(state.lastRevision == member.store.currentRevision.rawValue)
    let names = directory.names(in: folder)
    #expect(names.count == 2, "\(names)")
    for name in names {
      let file = try FileAccess(path: directory.path + "/backups/" + name)
      let hash = try SnapshotHash(of: SnapshotReader(file))
      #expect(hash.hash == (try member.store.hashKV().hash))
      #expect(file.byteCount == state.lastBytes)
    }
  }

  @Test("keep their schedule after a restart")
  func restart() async throws {
    let member = try start()
    defer { member.stop() }
    let settings = settings(every: 3_600, keeping: .all)
    let (first, _) = try await run(settings, of: member) { $0.successes == 1 }
    let (second, _) = try await run(settings, of: member) { $0.lastTime > 0 }
    #expect(second.successes == 0)
    #expect(second.lastTime == first.lastTime && second.lastRevision == first.lastRevision)
    #expect(second.lastBytes == first.lastBytes)
    #expect(directory.names(in: "backups").count == 1)
  }

  @Test("that fail are reported and counted, cost no older file, and are retried")
  func failures() async throws {
    let member = try start()
    defer { member.stop() }
    directory.write("in the way", to: "taken")
    let (_, notices) = try await run(settings(folder: "taken", keeping: .all), of: member) {
      $0.failures >= 2
    }
    let error = try #require(notices.first?.details.last?.value)
    #expect(error.contains("taken") && error.contains("Not a directory"), "\(error)")
  }

  @Test("remove only their own files, and partial files that an exited process left")
  func foreignFiles() async throws {
    let member = try start()
    defer { member.stop() }
    _ = mkdir(directory.path + "/backups", 0o700)
    let timeline = try #require(member.timeline)
    let others = [
      ".keelson-m1-b-20260101T000000Z-r5.db.1x.part",
      ".keelson-m2-20260101T000000Z-r5.db.part", "keelson-m1-20260101T000000Z-r1.db",
      "keelson-m1-20260101T000000Z-t0123456789abcdef-r1.db",
      "keelson-m2-20260101T000000Z-t\(timeline)-r1.db", "notes.txt",
    ]
    let own = [
      "keelson-m1-20260101T000000Z-t\(timeline)-r1.db", ".keelson-m1-20260101T000000Z-r5.db.part",
      ".keelson-m1-20260101T000000Z-r5.db.1x.part",
    ]
    for name in others + own { directory.write("x", to: "backups/" + name) }
    _ = try await run(settings(keeping: .seconds(60)), of: member) { $0.successes >= 1 }
    let names = directory.names(in: "backups")
    #expect(names.filter(others.contains) == others)
    #expect(!names.contains(where: own.contains), "\(names)")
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

  @Test("a file that does not match the store is detected")
  func check() async throws {
    let member = try start()
    defer { member.stop() }
    try await member.fill()
    var bytes: Bytes = []
    try member.makeSnapshot().write { bytes += $0 }
    let hash = try member.store.hashKV()
    let path = directory.path + "/file.db"
    func write(_ bytes: Bytes) throws {
      let file = try BackupFile("file.db", in: directory.path)
      try file.write(bytes)
      try file.finish()
      try file.publish(as: "file.db")
    }
    try write(bytes)
    try BackupCheck.check(path, against: hash)
    var flipped = bytes
    flipped[bytes.count / 2] ^= 1
    try write(flipped)
    #expect { try BackupCheck.check(path, against: hash) } throws: { "\($0)".contains("SHA-256") }
    try write(Bytes(bytes.prefix(bytes.count / 2)))
    #expect(throws: BackupFailure.self) { try BackupCheck.check(path, against: hash) }
    try write(bytes)
    _ = await member.put("later", "x")
    let later = try member.store.hashKV()
    #expect { try BackupCheck.check(path, against: later) } throws: {
      "\($0)".contains("is not what the store holds")
    }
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

private final class Notices: Sendable {
  private let list = Mutex<[MemberNotice]>([])
  var all: [MemberNotice] { list.withLock { $0 } }
  func add(_ notice: MemberNotice) { list.withLock { $0.append(notice) } }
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
