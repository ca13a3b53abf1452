/// The feature gates of etcd 3.6 and 3.7 (`--feature-gates`). Those of Kubernetes are accepted at their defaults.
struct FeatureGates: Sendable {
  /// The enabled feature gates.
  private(set) var open: Set<String> = []
  /// The gates that were set but have no effect, with the reason.
  private(set) var notices: [(gate: String, reason: String)] = []

  /// The gate that makes a member compare its hash with its peers' before it serves clients.
  static let comparesHistory = "InitialCorruptCheck"

  /// Why each of the other gates has no effect.
  private static let reasons = [
    "AllBeta": "no beta gate has an effect",
    "CompactHashCheck": "hashes are compared every --compact-hash-check-time; 0 disables the check",
    "FastLeaseKeepAlive": "renewals never wait for entries to be applied",
    "LeaseCheckpoint": "the remaining TTL of leases is always replicated",
    "LeaseCheckpointPersist": "the remaining TTL of leases is always persisted",
    "PriorityRequest": "short requests never wait for long ones",
    "SetMemberLocalAddr": "the system chooses the address that members connect from",
    "StopGRPCServiceOnDefrag": "defragmentation does not block requests",
    "TxnModeWriteWithSharedBuffer": "transactions copy no buffer",
  ]

  /// Parses entries of the form `NAME=true` or `NAME=false`.
  init(_ entries: [String]) throws(FlagError) {
    var given: [String: Bool] = [:]
    for entry in entries {
      let sides = entry.split(separator: "=", maxSplits: 1).map(String.init)
      guard sides.count == 2, let isOpen = FlagValues.boolean(sides[1]) else {
        throw FlagError(
          description: "--feature-gates: \"\(entry)\" is not NAME=true or NAME=false")
      }
      guard
        [Self.comparesHistory, "AllAlpha"].contains(sides[0]) || Self.reasons[sides[0]] != nil
      else {
        guard APIServerFeatureGates.contains(sides[0]) else {
          throw FlagError(description: "--feature-gates: unrecognized feature gate: \(sides[0])")
        }
        try APIServerFeatureGates.requireDefaults([entry])
        continue
      }
      given[sides[0]] = isOpen
      if let reason = Self.reasons[sides[0]] { notices.append((sides[0], reason)) }
    }
    // InitialCorruptCheck is an alpha gate, so AllAlpha enables it unless it is set explicitly.
    if given[Self.comparesHistory] ?? given["AllAlpha"] ?? false { open = [Self.comparesHistory] }
  }
}
