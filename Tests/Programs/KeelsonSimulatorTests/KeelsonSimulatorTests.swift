import Environment
import Foundation
import Primitives
import Storage
import Testing

@testable import keelson_simulator

@Suite("The simulator")
struct KeelsonSimulatorTests {
  /// Clusters of 10 simulated seconds each. Where nothing is optimised, fewer must do.
  private static let seconds = 10
  private static let fixedSeeds: ClosedRange<UInt64> = {
    #if DEBUG
      1...2
    #else
      1...56
    #endif
  }()
  private static let randomSeeds = (fixedSeeds.count + 3) / 4

  @Test("finds nothing in a fixed set of clusters, which take every rare path, nor in random ones")
  func seeds() {
    var total = Report()
    let first = UInt64(Date().timeIntervalSince1970)
    for seed in Array(Self.fixedSeeds) + (0..<Self.randomSeeds).map({ first + UInt64($0) }) {
      let cluster = SimulatedCluster(seed: seed)
      total.add(cluster.run(seconds: Self.seconds))
      if let violation = cluster.violation {
        Issue.record(
          "\(violation); replay with: keelson-simulator --seed \(seed) --seconds \(Self.seconds)")
        return
      }
    }
    #expect(total.operations > 1_000 && total.faults > 50 && total.comparisons > 10_000)
    #if !DEBUG
      #expect(total.missingMarks.isEmpty, "never: \(total.missingMarks.map(\.rawValue))")
    #endif
  }

  /// The founder of a cluster that began with one member gave another one its first entry, which does not say who began
  /// the cluster: 32. A member that had just lost its leader asked nobody about reads: 18944. A member got a state from
  /// which it had been removed: 2212900249. A watch read a deletion of many keys that a hash had just completed, and the
  /// checks did not know it yet: 2212319368. A member heard of its removal and left, and then the leader of two had forgotten
  /// that the removal was committed: 2223010104. The checks wanted a member to keep up whose engine is slower than the
  /// clients: 13543.
  @Test(
    "finds nothing where it once found something",
    arguments: [
      (32, 20), (18_944, 10), (2_212_900_249, 10), (2_212_319_368, 10), (2_223_010_104, 10),
      (13_543, 10),
    ] as [(UInt64, Int)])
  func found(seed: UInt64, seconds: Int) {
    let cluster = SimulatedCluster(seed: seed)
    _ = cluster.run(seconds: seconds)
    #expect(cluster.violation == nil)
  }

  @Test("has a member whose disk was set back begin anew, and get its vote again")
  func setBack() throws {
    let cluster = SimulatedCluster(seed: 5)
    cluster.heal()
    cluster.run(until: cluster.now + .seconds(3))
    let leader = try #require(cluster.leader)
    let victim = try #require(cluster.members.first { $0.id != leader.id })
    for _ in 0..<2 {
      cluster.crash(victim, losingPower: true, downMilliseconds: 1)
      cluster.run(until: cluster.now + .seconds(1))
    }
    cluster.crash(victim, losingPower: true, downMilliseconds: 1)
    let instance = try victim.directory.instance()
    #expect(victim.setBack())
    cluster.membership.weakened = (victim.id, cluster.now)
    cluster.run(until: cluster.now + .seconds(5))
    #expect(cluster.violation == nil && victim.health == .sound && victim.isUp)
    #expect(try victim.directory.instance() != instance)
    #expect(cluster.report.marks[.regainedVote] == 1)
  }

  @Test("does the same for the same seed")
  func determinism() {
    let reports = (0..<2).map { _ in SimulatedCluster(seed: 3).run(seconds: 5) }
    #expect(reports[0].steps == reports[1].steps)
    #expect(reports[0].operations == reports[1].operations)
    #expect(reports[0].events == reports[1].events)
    #expect(reports[0].comparisons == reports[1].comparisons)
  }

  /// Where nothing is optimised, only those that are found within a few clusters.
  private static let bounded: [PlantedBug] = {
    #if DEBUG
      SimulatorPlants.all.filter {
        ![
          .oldTermCommit, .unconfirmedRead, .forgottenVote, .hastyDeparture, .newDiskVoter,
          .unnotedRemainder,
        ].contains($0)
      }
    #else
      SimulatorPlants.all
    #endif
  }()

  /// Where the search for a fault begins, and how many clusters it may take. It begins a little before the first
  /// one that finds the fault at present, so that it ends soon.
  private static func search(for bug: PlantedBug) -> (first: UInt64, seeds: UInt64) {
    switch bug {
    case .oldTermCommit: (3, 600)
    case .forgottenVote: (97, 400)
    case .unconfirmedRead: (154, 400)
    case .hastyDeparture: (37, 400)
    case .newDiskVoter: (3, 400)
    case .unnotedRemainder: (66, 400)
    case .saltlessLog: (21, 400)
    default: (1, 40)
    }
  }

  @Test("finds every fault that is planted", arguments: bounded)
  func plants(bug: PlantedBug) async {
    // A check, or one of the program's invariants, ends the process.
    await #expect(processExitsWith: .failure) { [bug = bug.rawValue as String] in
      let (first, seeds) = PlantedBug(rawValue: bug).map { Self.search(for: $0) } ?? (1, 1)
      let options = try Options([
        "--plant", bug, "--seed", "\(first)", "--seeds", "\(seeds)", "--seconds", "20",
      ])
      let status = KeelsonSimulator.run(options)
      exit(status == 1 ? 1 : 0)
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
    "refuses what it does not know",
    arguments: [
      ["--seed"], ["--seed", "x"], ["--plant", "none"], ["--seeds", "0"], ["extra", "1"],
    ])
  func usage(arguments: [String]) {
    #expect(throws: UsageError.self) { try Options(arguments) }
  }
}
