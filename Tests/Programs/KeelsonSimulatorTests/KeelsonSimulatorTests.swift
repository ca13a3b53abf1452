import Foundation
import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonStorage
import KeelsonTestSupport
import Synchronization
import Testing

@testable import keelson_simulator

@Suite("The simulator")
struct KeelsonSimulatorTests {
  #if DEBUG
    private static let isOptimized = false
  #else
    private static let isOptimized = true
  #endif

  /// Simulates one cluster, in which no check may fail.
  @discardableResult
  private static func simulate(seed: UInt64, seconds: Int = 10) throws -> Report {
    let cluster = SimulatedCluster(seed: seed)
    let report = cluster.run(seconds: seconds)
    try #require(
      cluster.violation == nil, "replay with: keelson-simulator --seed \(seed) --seconds \(seconds)"
    )
    return report
  }

  @Test("finds no violation in consecutive seeds")
  func seeds() throws {
    var total = Report()
    let seeds = TestSettings.seeds(8, long: 40)
    for seed in seeds {
      // An invariant ends the process, so the command has to be printed beforehand.
      if TestSettings.seed != nil {
        let replay = TestSettings.replay(seed: seed, filter: "KeelsonSimulatorTests/seeds")
        FileHandle.standardError.write(Data("simulating seed \(seed); \(replay)\n".utf8))
      }
      total.add(try Self.simulate(seed: seed))
    }
    // The few seeds of a replay may be quiet ones.
    if TestSettings.seed == nil || TestSettings.isLong {
      #expect(total.operations > 1_000 && total.faults > 50 && total.comparisons > 10_000)
    }
  }

  /// Seeds that together take every rare path. `keelson-simulator --seed N --seconds 10` lists the paths of one.
  private static let rarePathSeeds: [UInt64] = [2, 4, 9, 10, 13, 18, 24, 26, 27, 39, 47]

  @Test(
    "takes every rare path", .release, .long,
    .enabled(
      if: KeelsonSimulatorTests.isOptimized, "too slow in a debug build: run `make test-long`"))
  func rarePaths() throws {
    var total = Report()
    for seed in Self.rarePathSeeds { total.add(try Self.simulate(seed: seed)) }
    // A change of the protocol changes what each seed does. Further seeds then make up for the listed ones.
    for seed in 1...150 as ClosedRange<UInt64> where !total.missingMarks.isEmpty {
      let missing = total.missingMarks.count
      total.add(try Self.simulate(seed: seed))
      if total.missingMarks.count < missing { print("note: add \(seed) to rarePathSeeds") }
    }
    #expect(total.missingMarks.isEmpty, "never: \(total.missingMarks.map(\.rawValue))")
  }

  /// Seeds that once found a bug:
  /// - 32: the founder of a single-member cluster sent another member its first entry, which lacks the initial members.
  /// - 18944: a member that had just lost its leader forwarded its reads to no member.
  /// - 2212900249: a member received a snapshot from which it had been removed.
  /// - 2212319368: a watch read a large deletion that a hash had just completed, before the checks knew of it.
  /// - 2223010104: a member learned of its removal and left, and then the leader of two had forgotten that the removal
  ///   was committed.
  /// - 13543: the checks expected a member to keep up although its engine is slower than the clients.
  /// - 20270270: a founder restarted during the first election, took itself for unconfirmed, and no majority was left.
  /// - 20270290: the checks expected a distant member to catch up while the leader kept checkpointing leases.
  /// - 20270105985: the checks looked for the disk of a voter that had no machine yet.
  /// - 20270108198: the checks took a disk for sound although a recycled log file had a bad sector.
  /// - 20270109640: a removed member that had applied only the first entries was taken for another history.
  /// - 20270204640: a disk was destroyed although a crash could still bring back the removal of another voter.
  /// - 20270219703: a voter was removed although too few of the others had started, which a server refuses.
  /// - 1799821487: the checks missed a slow engine, because they looked just when no entry waited for it.
  /// - 1799823055: the operator waited for a leader before it moved a member, which the election needed.
  @Test(
    "finds no violation in the seeds that once found one", .release,
    arguments: [
      (32, 20), (18_944, 10), (2_212_900_249, 10), (2_212_319_368, 10), (2_223_010_104, 10),
      (13_543, 10), (20_270_270, 10), (20_270_290, 10), (20_270_105_985, 10),
      (20_270_108_198, 10), (20_270_109_640, 10), (20_270_204_640, 10), (20_270_219_703, 10),
      (1_799_821_487, 10), (1_799_823_055, 10),
    ] as [(UInt64, Int)])
  func found(seed: UInt64, seconds: Int) throws {
    try Self.simulate(seed: seed, seconds: seconds)
  }

  @Test("lets a member whose disk was rolled back start over, and regain its vote")
  func setBack() throws {
    let cluster = SimulatedCluster(seed: 5)
    cluster.heal()
    cluster.run(until: cluster.now + .seconds(3))
    let leader = try #require(cluster.members.first { $0.replica?.role == .leader })
    let victim = try #require(cluster.members.first { $0.id != leader.id })
    for _ in 0..<2 {
      cluster.crash(victim, losingPower: true, downMilliseconds: 1)
      cluster.run(until: cluster.now + .seconds(1))
    }
    cluster.crash(victim, losingPower: true, downMilliseconds: 1)
    let instance = try victim.directory.instance()
    #expect(victim.setBack())
    cluster.membership.weakened = [(victim.id, cluster.now)]
    cluster.run(until: cluster.now + .seconds(5))
    #expect(cluster.violation == nil && victim.health == .sound && victim.isUp)
    #expect(try victim.directory.instance() != instance)
    #expect(cluster.report.marks[.regainedVote] == 1)
  }

  @Test(
    "finds that a distant member stays a learner if promotion depends on its distance in entries",
    .release)
  func distantLearner() throws {
    for seed in 10...1_000 as ClosedRange<UInt64> where Scenario(seed: seed).hasDistantMembers {
      let cluster = SimulatedCluster(seed: seed, joinBug: .promotionByDistance)
      _ = cluster.run(seconds: 10)
      guard let violation = cluster.violation else { continue }
      #expect(violation.property == .progress)
      try Self.simulate(seed: seed)
      return
    }
    Issue.record("no seed finds the bug")
  }

  @Test(
    "finds every bug in the replacement of a leader, with a drill that passes without it",
    arguments: SuccessionBug.allCases)
  func succession(bug: SuccessionBug) throws {
    for seed in 1...400 as ClosedRange<UInt64> where Scenario(seed: seed).isDrill {
      let cluster = SimulatedCluster(seed: seed, successionBug: bug)
      _ = cluster.run(seconds: 10)
      guard let violation = cluster.violation else { continue }
      #expect(violation.property == .progress)
      try Self.simulate(seed: seed)
      return
    }
    Issue.record("no seed finds the bug")
  }

  @Test("behaves the same for the same seed")
  func determinism() {
    let reports = (0..<2).map { _ in SimulatedCluster(seed: 3).run(seconds: 5) }
    #expect(reports[0].steps == reports[1].steps && reports[0].operations > 0)
    #expect(reports[0].operations == reports[1].operations)
    #expect(reports[0].events == reports[1].events)
    #expect(reports[0].comparisons == reports[1].comparisons)
  }

  /// A seed that finds the bug. When a change of the protocol makes it miss, the test searches on from there and prints
  /// the new one.
  private static func seed(for bug: PlantedBug) -> UInt64 {
    switch bug {
    case .oldLeaseClock, .earlyMark: 2
    case .clientLimitForPeers: 3
    case .deniedForward, .earlyCut: 4
    case .replacedWrite: 5
    case .engineAhead: 6
    case .forgetfulVoter: 8
    case .newDiskVoter, .uncheckedAppend, .earlyMembership: 13
    case .trustedHeader: 21
    case .blindBootstrap: 36
    case .hastyDeparture: 66
    case .unconfirmedRead: 114
    case .forgottenVote: 118
    case .refusedNewcomer: 139
    case .saltlessLog: 151
    case .oldTermCommit: 260
    case .unnotedRemainder: 261
    case .unalignedPieces: 338
    default: 1
    }
  }

  /// A debug build is too slow for the bugs that few seeds find.
  private static let plantedBugs = SimulatorPlants.all.filter {
    KeelsonSimulatorTests.isOptimized || KeelsonSimulatorTests.seed(for: $0) == 1
  }

  /// The seeds that some case of `plants` runs without a bug.
  private static let controlSeeds = Mutex<Set<UInt64>>([])

  @Test(
    "finds every planted bug, with a seed that passes without it", .release, arguments: plantedBugs)
  func plants(bug: PlantedBug) async throws {
    let first = Self.seed(for: bug)
    // An invariant of the product may end the process before a check of the simulator fails.
    let result = try await #require(processExitsWith: .failure, observing: [\.standardErrorContent])
    {
      [name = bug.rawValue as String, first = first as UInt64] in
      let options = try Options([
        "--plant", name, "--seed", "\(first)", "--seeds", "600", "--seconds", "20",
      ])
      exit(KeelsonSimulator.run(options))
    }
    let errors = String(decoding: result.standardErrorContent, as: UTF8.self)
    let runs = errors.split(separator: "\n").count { $0.hasPrefix("running: ") }
    try #require(runs > 0, "\(errors)")
    let seed = first + UInt64(runs - 1)
    let isViolation = result.exitStatus == .exitCode(1) && errors.contains("\nseed \(seed): ")
    try #require(isViolation || errors.contains("invariant violated: "), "\(errors.suffix(2_000))")
    if seed != first { print("note: set seed(for: .\(bug)) to \(seed)") }
    if Self.controlSeeds.withLock({ $0.insert(seed).inserted }) {
      try Self.simulate(seed: seed, seconds: 20)
    }
  }

  @Test("prints the one command that runs a seed again")
  func replay() throws {
    let options = try Options(["--plant", "early-cut", "--seconds", "7", "--seeds", "3"])
    let words = options.replay(12).split(separator: " ").dropFirst().map(String.init)
    let again = try Options(words)
    #expect(again.seed == 12 && again.seeds == 1 && again.seconds == 7)
    #expect(again.plantedBug == .earlyCut)
  }

  @Test(
    "rejects unknown arguments",
    arguments: [
      ["--seed"], ["--seed", "x"], ["--plant", "none"], ["--seeds", "0"], ["extra", "1"],
    ])
  func usage(arguments: [String]) {
    #expect(throws: UsageError.self) { try Options(arguments) }
  }
}
