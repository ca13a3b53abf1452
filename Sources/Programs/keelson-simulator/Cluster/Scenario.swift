import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation

/// How a cluster came to be, and how far apart its members are. Any 20 consecutive seeds include
/// each origin, distant members, and drills.
struct Scenario: Equatable {
  enum Origin {
    case bootstrapped
    /// All initial members were restored from one snapshot.
    case restored
    /// One member of three was forced into a new cluster, which the operator grows again.
    case forced
  }

  var origin = Origin.bootstrapped
  /// The additional delay of messages to every third machine.
  var linkDelay = Duration.zero
  /// Whether single faults with a certain outcome take the place of the random ones.
  var isDrill = false

  var hasDistantMembers: Bool { linkDelay > .zero }
  var clients: Int { hasDistantMembers ? 18 : 6 }
  /// How many entries may be on their way to a member that keeps up.
  var entriesInFlight: UInt64 { hasDistantMembers ? 300 : 0 }

  func delay(to member: MemberID) -> Duration {
    member.rawValue.isMultiple(of: 3) ? linkDelay : .zero
  }
}

extension Scenario {
  init(seed: UInt64) {
    let entropy = SeededEntropy(seed: ~seed)
    let delay = Duration.milliseconds([20, 80, 150, 150][Int(entropy.next(below: 4))])
    switch seed % 20 {
    case 4: self.init(origin: .restored)
    case 6: self.init(origin: .forced)
    case 8: self.init(linkDelay: delay)
    case 10: self.init(origin: entropy.next(below: 2) == 0 ? .restored : .forced, linkDelay: delay)
    case 14: self.init(isDrill: true)
    default: self.init()
    }
  }
}
