import Environment
import Simulation

/// Which faults a cluster suffers, and how often: each seed draws its own mixture, so that some meet nothing but
/// one kind all the time.
struct FaultPlan {
  /// What can be done to a cluster.
  enum Fault: String, CaseIterable {
    case crash
    case powerLoss = "power lost during a call of the disk"
    case diskError = "error of the disk"
    case fullDisk = "full disk"
    case slowDisk = "slow disk"
    case pause
    case clockJump = "jump of a clock"
    case tickBurst = "timer that runs ahead"
    case isolation = "member cut off"
    case split = "network split"
    case weather = "worse or better network"
    case healing = "network healed"
    case transfer = "leadership handed on"
    case duel = "two candidates, and voters that crash"
    case overtaking = "old leader comes back"
    case massCrash = "power lost everywhere"
    case rot = "bits of a log rot"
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
  let mostMilliseconds: Int
  /// Whether leaders are struck right after their election.
  let strikesNewLeaders: Bool

  init(_ entropy: SeededEntropy) {
    for fault in Fault.allCases {
      // A third of the kinds is left out, and some come thick.
      let weight = [0, 0, 1, 1, 2, 6][Int(entropy.next(below: 6))]
      bag += Array(repeating: fault, count: weight)
    }
    // Without it nothing would ever be whole again.
    bag += Array(repeating: .healing, count: max(2, bag.count / 5))
    mostMilliseconds = [150, 600, 600, 1_500][Int(entropy.next(below: 4))]
    strikesNewLeaders = entropy.next(below: 3) == 0
  }

  func next(_ entropy: SeededEntropy) -> Fault { bag[Int(entropy.next(below: UInt64(bag.count)))] }
}
