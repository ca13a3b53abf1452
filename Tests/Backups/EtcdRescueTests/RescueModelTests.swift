import KeelsonPrimitives
import KeelsonSnapshotFile
import KeelsonTestSupport
import Testing

@testable import KeelsonEtcdRescue

@Suite("The model of a rescue")
struct RescueModelTests {
  /// The files of an etcd that was killed, and its true state.
  private struct Scene {
    var etcd = ModelEtcd()
    var database: Bytes?
    var log: Bytes
    let older: Bytes

    /// - Parameter isYoung: whether the log has its beginning, and the compaction is early.
    init(using random: inout SplitMix64, isYoung: Bool = false) throws {
      func work(_ etcd: inout ModelEtcd, _ steps: Range<Int>) {
        for _ in 0..<Int.random(in: steps, using: &random) {
          etcd.step(using: &random)
        }
      }
      work(&etcd, 30..<150)
      older = try etcd.database()
      work(&etcd, 30..<150)
      etcd.compact(Int64.random(in: 1..<(isYoung ? 3 : etcd.revision), using: &random))
      database = try etcd.database()
      let applied = etcd.requests.count
      work(&etcd, 0..<20)
      let isWhole = isYoung || Int.random(in: 0..<4, using: &random) == 0
      log = etcd.log(from: isWhole ? 1 : Int.random(in: 1...applied, using: &random))
    }

    mutating func damageDatabase(using random: inout SplitMix64) {
      guard var bytes = database, Int.random(in: 0..<6, using: &random) > 0 else {
        database = nil
        return
      }
      for _ in 0...Int.random(in: 0..<3, using: &random) {
        let start = Int.random(in: 0..<bytes.count / 4_096, using: &random) * 4_096
        bytes.replaceSubrange(start..<start + 4_096, with: repeatElement(0, count: 4_096))
      }
      database = bytes
    }

    mutating func damageLog(using random: inout SplitMix64) {
      let start = Int.random(in: 0..<log.count - 4_096, using: &random)
      if Bool.random(using: &random) {
        log.removeSubrange(start...)
      } else {
        log.replaceSubrange(
          start / 512 * 512..<start / 512 * 512 + 1_024, with: repeatElement(0, count: 1_024))
      }
    }
  }

  private func contents(of rescue: Rescue) throws -> [Bytes: Bytes] {
    var file: Bytes = []
    try rescue.writer().write { file += $0 }
    var found: [Bytes: Bytes] = [:]
    try SnapshotReader(BytesAccess(file)).forEachRecord { record in
      let pair = try #require(StoredPair(record))
      found[pair.key] = pair.value
      return true
    }
    return found
  }

  @Test("undamaged files give the whole state", arguments: TestSettings.seeds(30, long: 200))
  func undamaged(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let scene = try Scene(using: &random)
    let member = try DirectorySalvage(database: scene.database, log: [scene.log])
    let rescue = try Rescue([member], snapshot: nil, Rescue.Wishes())
    #expect(rescue.report.isComplete, "\(rescue.report)")
    #expect(try contents(of: rescue) == scene.etcd.live.mapValues(\.value))
  }

  @Test(
    "a damaged database costs nothing that the log has before its first hole",
    arguments: TestSettings.seeds(60, long: 500))
  func beginning(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var scene = try Scene(using: &random, isYoung: true)
    scene.damageDatabase(using: &random)
    let hole = Int.random(in: 1_024..<scene.log.count - 5_120, using: &random) / 512 * 512
    scene.log.replaceSubrange(hole..<hole + 512, with: repeatElement(0, count: 512))

    let results = try [nil, scene.database].map { database in
      let member = try DirectorySalvage(database: database, log: [scene.log])
      return try Rescue([member], snapshot: nil, Rescue.Wishes())
    }
    let whole = try #require(results[0].report.lost.map(\.after).min())
    for lost in results[1].report.lost {
      #expect(lost.after >= whole)
    }

    let found = try results.map(contents)
    let named = Set(results[1].report.doubtful.filter(\.isIncluded).map(\.key))
    for (key, version) in scene.etcd.live where version.modified <= whole && !named.contains(key) {
      #expect(found[1][key] == version.value || found[0][key] != version.value)
    }
  }

  @Test(
    "a stale last page hides no write of the log", arguments: TestSettings.seeds(60, long: 500))
  func staleEnd(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var etcd = ModelEtcd()
    while etcd.revision < 60 {
      etcd.step(using: &random)
    }
    etcd.compact(50)
    let (first, start) = (etcd.requests.count + 1, etcd.revision)
    let lacking = Int64.random(in: 1..<8, using: &random)
    let end = start + lacking + Int64.random(in: 0..<30, using: &random)
    while etcd.revision < end {
      etcd.step(using: &random)
    }

    let member = try DirectorySalvage(
      database: etcd.database(lacking: lacking), log: [etcd.log(from: first)])
    let rescue = try Rescue([member], snapshot: nil, Rescue.Wishes())
    let found = try contents(of: rescue)
    let named = Set(rescue.report.doubtful.map(\.key))
    for key in Set(found.keys).union(etcd.live.keys).subtracting(named) {
      let isRight = found[key] == etcd.live[key]?.value
      #expect(
        isRight,
        "\(String(decoding: key, as: UTF8.self)) of \(etcd.decisive[key] ?? []): \(rescue.report)")
    }
  }

  @Test("a stale index applies no request twice", arguments: TestSettings.seeds(30, long: 200))
  func staleIndex(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let etcd = try Scene(using: &random).etcd
    let index = etcd.requests.count - Int.random(in: 1..<40, using: &random)
    let log = etcd.log(from: Int.random(in: 1...index, using: &random))

    let member = try DirectorySalvage(database: etcd.database(index: index), log: [log])
    let rescue = try Rescue([member], snapshot: nil, Rescue.Wishes())
    let found = try contents(of: rescue)
    let named = Set(rescue.report.doubtful.map(\.key))
    for key in Set(found.keys).union(etcd.live.keys).subtracting(named) {
      let isRight = found[key] == etcd.live[key]?.value
      #expect(
        isRight,
        "\(String(decoding: key, as: UTF8.self)) of \(etcd.decisive[key] ?? []): \(rescue.report)")
    }
  }

  @Test("the revision is the time, and a billion higher than the last if the clock is behind")
  func revision() throws {
    var random = SplitMix64(seed: 1)
    let scene = try Scene(using: &random)
    let member = try DirectorySalvage(database: scene.database, log: [scene.log])
    let now: Int64 = 1_800_000_000_000_000

    for (clock, base) in [(now, now), (60_000_000, scene.etcd.revision + 1_000_000_000)] {
      let rescue = try Rescue([member], snapshot: nil, Rescue.Wishes(), microseconds: clock)
      #expect((base...base + 100).contains(rescue.report.revision.rawValue))
    }
  }

  @Test(
    "each key that is missing, stale or revived is named, or was written in a revision that is called lost",
    arguments: TestSettings.seeds(200, long: 2_000))
  func damaged(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var scene = try Scene(using: &random, isYoung: Int.random(in: 0..<4, using: &random) == 0)
    let kind = Int.random(in: 0..<3, using: &random)
    if kind != 0 {
      scene.damageDatabase(using: &random)
    }
    if kind != 1 {
      scene.damageLog(using: &random)
    }
    let older =
      Bool.random(using: &random) ? BoltSalvage(BytesAccess(scene.older), named: "older") : nil

    let member = try DirectorySalvage(database: scene.database, log: [scene.log])
    let rescue: Rescue
    do { rescue = try Rescue([member], snapshot: older, Rescue.Wishes()) } catch RescueError
      .nothingFound
    {
      #expect(kind == 2)
      return
    }

    let found = try contents(of: rescue)
    let named = Set(rescue.report.doubtful.map(\.key))
    for key in Set(found.keys).union(scene.etcd.live.keys).subtracting(named)
    where found[key] != scene.etcd.live[key]?.value {
      let revisions = scene.etcd.decisive[key] ?? []
      let isReported = rescue.report.lost.contains { lost in
        revisions.contains { lost.after < $0 && $0 <= lost.through ?? .max }
      }
      #expect(
        isReported,
        "\(String(decoding: key, as: UTF8.self)) of \(revisions): \(rescue.report.lost)")
    }
  }
}
