import KeelsonEnvironment
import KeelsonSimulation

/// The kinds and frequency of faults in one run. Each seed draws its own mix, so some runs are dominated by one kind.
struct FaultPlan {
  enum Fault: String, CaseIterable {
    case crash
    case powerLoss = "power loss during a disk operation"
    case diskError = "disk error"
    case fullDisk = "full disk"
    case slowDisk = "slow disk"
    case hungDisk = "disk that hangs"
    case pause
    case clockJump = "clock jump"
    case tickBurst = "timer that runs ahead"
    case isolation = "member cut off"
    case reset = "connections reset or refused"
    case split = "network split"
    case weather = "worse or better network"
    case healing = "network healed"
    case transfer = "leadership transfer"
    case duel = "two candidates, and voters that crash"
    case overtaking = "old leader comes back"
    case massCrash = "power lost everywhere"
    case rot = "bit rot in a log"
    case engineDamage = "damaged engine"
    case unreadableSector = "unreadable sector of a log"
    case wipe = "machine lost"
    case newDisk = "new disk under the old name"
    case newDisks = "new disks for a minority"
    case oldImage = "disk goes back to an older image"
    case powerCut = "power lost everywhere, and one disk"
    case replaceMember = "member replaced"
    case absence = "member down while the members change"
    case move = "member moved to another address"
    case resize = "another number of members"
  }

  private var bag: [Fault] = []
  /// The longest time between two faults.
  let maxIntervalMilliseconds: Int
  /// Whether leaders are crashed or isolated right after their election.
  let strikesNewLeaders: Bool

  init(_ entropy: SeededEntropy) {
    for fault in Fault.allCases {
      // Disable about a third of the fault kinds, and give the others a weight of up to 6.
      let weight = [0, 0, 1, 1, 2, 6][Int(entropy.next(below: 6))]
      bag += Array(repeating: fault, count: weight)
    }
    // Always include healing, or partitions would never end.
    bag += Array(repeating: .healing, count: max(2, bag.count / 5))
    maxIntervalMilliseconds = [150, 600, 600, 1_500][Int(entropy.next(below: 4))]
    strikesNewLeaders = entropy.next(below: 3) == 0
  }

  func next(_ entropy: SeededEntropy) -> Fault { bag[Int(entropy.next(below: UInt64(bag.count)))] }
}
