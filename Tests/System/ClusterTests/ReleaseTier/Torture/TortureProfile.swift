import KeelsonProcessHarness

/// A fault, a repair or an operator's action.
enum TortureStep: CaseIterable {
  case kill, killAll, restart, pause, interruptStart, revive
  case partition, breakLink, heal
  case add, promote, update, remove, moveLeader
  case wipe, damage, saveImage, rollBack
  case slowDisk, speedUpDisk
  case maintain, putLarge, upgrade
}

/// The shape of one round. Each round stresses some kinds of steps and omits others (swarm testing, Groce et al. 2012): with equal
/// weights, a long sequence such as the replacement of a member would rarely finish before another fault undoes it.
struct TortureProfile {
  enum Origin { case bootstrapped, restored, forced }

  let origin: Origin
  /// The delay of peer traffic to every third machine.
  let linkDelayMilliseconds: Int
  let founderCount: Int
  /// The number of voters around which additions and removals keep the cluster.
  let voterCount: Int
  let stepCount: Int
  /// Whether the round starts with the previous release.
  let upgrades: Bool
  /// Whether the feature level rises as soon as all members are upgraded, amid the faults.
  let finalizes: Bool
  private let processes, network, membership, disks, maintenance, largePuts, repairs, slowDisks: Int

  init(seed: UInt64, using random: inout SeededGenerator) {
    func draw(_ values: Int...) -> Int { values.randomElement(using: &random)! }
    let founders = draw(1, 3, 3, 3, 3, 3, 3, 5)
    voterCount = draw(2, 3, 3, 5, 5, 5, 5, 5)
    stepCount = draw(15, 20, 30)
    upgrades = draw(0, 1) == 1 && TortureSettings.previous != nil
    finalizes = upgrades && seed % 3 != 0
    // The previous release has known defects after a restore, and with distant learners.
    origin = upgrades ? .bootstrapped : [.restored, .bootstrapped, .forced][Int(seed % 3)]
    linkDelayMilliseconds = upgrades ? 0 : [150, 0, 0, 80, 20][Int(seed % 5)]
    founderCount = origin == .forced ? 1 : founders
    processes = draw(0, 1, 1, 2)
    network = draw(0, 0, 1, 2)
    membership = draw(1, 2, 3)
    disks = draw(0, 1, 2, 4)
    maintenance = draw(0, 1, 2)
    largePuts = draw(0, 0, 0, 1)
    // Without repairs, a member stays absent until the quorum is lost or the round ends.
    repairs = draw(0, 1, 3)
    slowDisks = draw(0, 1, 2, 4)
  }

  /// Draws a step, which may turn out to be impossible in this state.
  func drawStep(in model: ClusterModel, using random: inout SeededGenerator) -> TortureStep {
    TortureStep.allCases.flatMap { repeatElement($0, count: weight(of: $0, in: model)) }
      .randomElement(using: &random)!
  }

  private func weight(of step: TortureStep, in model: ClusterModel) -> Int {
    let missing = voterCount - model.members.count
    return switch step {
    case .kill: 4 * processes + 2
    case .killAll: processes
    case .restart, .pause: 2 * processes
    case .interruptStart: 3 * processes
    case .partition: 4 * network
    case .breakLink: network
    case .revive, .heal, .speedUpDisk: model.quorum == nil ? 40 : 4 * repairs
    case .add: membership * (missing > 0 ? 12 : missing == 0 ? 5 : 0)
    case .promote: 16 * membership
    case .update: membership
    case .remove: membership * (missing < 0 ? 12 : missing == 0 ? 1 : 0)
    case .moveLeader: 3
    // From five voters on, two disks may be lost together.
    case .wipe: disks * (model.voters.count < 5 ? 2 : 10)
    case .damage, .rollBack: 2 * disks
    case .saveImage: disks
    case .slowDisk: 4 * slowDisks
    case .maintain: 3 * maintenance
    case .putLarge: 4 * largePuts
    case .upgrade: 12
    }
  }

  /// Flags that may differ between members, each with its default first. A member draws them at every start.
  static let skewedFlags: KeyValuePairs<String, [String]> = [
    "strict-reconfig-check": ["true", "false"],
    "max-learners": ["1", "2"],
    "max-txn-ops": ["128", "8", "1024"],
    "max-concurrent-streams": ["16384", "4"],
    "grpc-keepalive-min-time": ["5s", "1m"],
    "quota-backend-bytes": ["0", "1073741824"],
    "memory-budget": ["0", "67108864"],
    "snapshot-count": ["10000", "50"],
    "snapshot-catchup-entries": ["5000", "10"],
    "compact-hash-check-time": ["1m", "1s"],
    "corrupt-check-time": ["0s", "3s"],
    "feature-gates": ["InitialCorruptCheck=false", "InitialCorruptCheck=true"],
  ]

  /// The delays of a slow disk's syncs.
  static let syncDelays: [Duration] = [
    .milliseconds(50), .milliseconds(300), .seconds(3), SlowDisks.forever, SlowDisks.forever,
  ]

  /// The values of `--max-request-bytes`.
  static let requestLimits = [1_572_864, 262_144, 8_388_608]
}
