import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonTestSupport
import Testing

@Suite("A replica on a bad disk")
struct SimulationTests {
  /// Fewer in unoptimised builds, so that the test still finishes in seconds.
  #if DEBUG
    private static let seeds = TestSettings.seeds(40, long: 500)
  #else
    private static let seeds = TestSettings.seeds(200, long: 1_000)
  #endif

  /// Runs one simulation of actions, faults, crashes and stops, as the seed determines.
  private func live(seed: UInt64, rounds: Int = 4, acts: Int = 25) -> World {
    let world = World(seed: seed)
    for _ in 0..<rounds {
      world.start()
      // Some rounds lose power in the middle of a disk operation, also during start-up.
      switch world.below(4) {
      case 0, 1:
        let call = 1 + world.below(60)
        world.disk.inject(DiskFault(call: call, duration: .permanent, kind: .powerLoss))
      case 2 where world.below(3) == 0:
        let kind: DiskFault.Kind = [.inputOutput, .noSpace, .readOnly][world.below(3)]
        world.disk.inject(DiskFault(call: 1 + world.below(60), duration: .once, kind: kind))
      default: break
      }
      for _ in 0..<acts where world.replica != nil && world.fatalLine == nil { world.act() }
      // After a failed write or sync the outcome shows only at a restart. The process exits at once.
      if world.fatalLine == nil, world.below(3) == 0 { world.stop() } else { world.crash() }
    }
    world.start()
    world.step(.requests([], world.now))
    world.compare()
    return world
  }

  @Test("loses no acknowledged write under any power loss or disk fault")
  func crashes() throws {
    var responses = 0
    for seed in Self.seeds {
      let world = live(seed: seed)
      responses += world.responses
      let replay = TestSettings.replay(
        seed: seed, filter: "ReplicaCoreTests.SimulationTests/crashes")
      try #require(world.failures.isEmpty, "\(world.failures.prefix(5)); \(replay)")
    }
    // A few seeds of a replay may lie below the average.
    if TestSettings.seed == nil || TestSettings.isLong {
      #expect(responses > 70 * Self.seeds.count)
    }
  }

  @Test("is checked by simulations that detect a log truncated too early")
  func sensitivity() {
    var failures = 0
    for seed in 1...30 as ClosedRange<UInt64> {
      let world = World(seed: seed)
      world.flushesAreReportedEarly = true
      for _ in 0..<4 where world.failures.isEmpty {
        world.start()
        for _ in 0..<60 where world.replica != nil && world.fatalLine == nil { world.act() }
        world.crash()
      }
      failures += world.failures.isEmpty ? 0 : 1
    }
    #expect(failures > 10)
  }

  @Test("behaves the same for the same seed")
  func determinism() {
    for seed in 1...TestSettings.size(10, long: 40) as ClosedRange<UInt64> {
      #expect(live(seed: seed).trace == live(seed: seed).trace, "seed \(seed)")
    }
  }

  @Test("keeps acknowledged writes when a disk fills up, and resumes when there is space again")
  func fullDisk() {
    for seed in 1...TestSettings.size(25, long: 100) as ClosedRange<UInt64> {
      let world = World(seed: seed)
      world.flushesComplete = false
      world.start()
      world.disk.setCapacity(30_000 + world.below(40_000))
      for _ in 0..<400 where world.fatalLine == nil { world.act() }
      #expect(world.fatalLine != nil, "seed \(seed): the disk never filled up")
      #expect(world.fatalLine?.contains("no space left") == true, "\(world.fatalLine ?? "")")
      world.crash()
      world.disk.setCapacity(.max)
      world.start()
      for _ in 0..<20 { world.act() }
      #expect(world.failures.isEmpty, "\(world.failures.prefix(3))")
      #expect(world.fatalLine == nil)
    }
  }

  @Test("never retries a failed sync: it reports it once and accepts nothing more")
  func failedSync() {
    let world = World(seed: 9)
    world.start()
    world.act()
    world.disk.inject(DiskFault(call: 1, duration: .permanent, kind: .inputOutput))
    for _ in 0..<200 where world.fatalLine == nil { world.act() }
    #expect(world.fatalLine != nil)
    var effects: [ReplicaEffect] = []
    world.disk.inject(nil)
    let command = Command.store(.put(PutOperation(key: [1], value: [2])))
    let proposal = Proposal(
      id: RequestID(rawValue: 1 << 40), command: command, payload: command.encoded())
    world.replica?.step(.requests([.propose(proposal)], world.now), into: &effects)
    guard case .respond(proposal.id, .failure(.stopped)) = effects.first else {
      Issue.record("\(effects)")
      return
    }
    #expect(effects.count == 1)
  }

  @Test("truncates the log once the engine has flushed, and restarts from the rest")
  func logCut() {
    let world = World(seed: 4)
    world.configuration.snapshotCount = 10
    for _ in 0..<6 {
      world.start()
      for _ in 0..<60 {
        world.act()
        world.completeFlush()
      }
      #expect((world.replica?.flushedIndex ?? .zero) > LogIndex(50))
      world.crash()
    }
    world.start()
    #expect(world.failures.isEmpty, "\(world.failures.prefix(3))")
  }
}
