internal import KeelsonPrimitives

/// The objects of the last folder that the cluster has applied, as far as this member can tell.
///
/// The apply set does not say, because it also has members that have left the folder.
struct LastGoodFolder {
  /// Nil if other members may have applied a folder that this one has not seen.
  var keys: Set<Bytes>?
  /// The digest that a majority last had, and whether this member has tried to apply that folder.
  private var majority: (digest: ByteString, wasTried: Bool)?
  private var lastContact = ContinuousClock.now

  /// An election is shorter. In a longer partition, a folder can come and go.
  private static let silenceMax = Duration.seconds(5)

  var hasTriedMajority: Bool { majority?.wasTried == true }

  mutating func observe(majority digest: ByteString?) {
    if .now > lastContact + Self.silenceMax { keys = nil }
    guard let digest, digest != majority?.digest else { return }
    if !hasTriedMajority { keys = nil }
    majority = (digest, wasTried: false)
  }

  mutating func noteAttempt(toApply digest: ByteString) {
    observe(majority: digest)
    majority?.wasTried = true
  }

  mutating func noteContact() { lastContact = .now }
}
