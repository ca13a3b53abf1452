package import KeelsonPrimitives
internal import KeelsonRaft

extension FeatureLevel {
  /// The lowest level at which this release serves clients. It writes no older format.
  package static let oldestServed = kubernetes1dot37
}

/// Raising a store of an earlier release to `FeatureLevel.oldestServed` (ADR 47).
extension Replica {
  /// Whether the store's level is too low to serve. The member still votes and applies entries.
  package var needsMigration: Bool { cluster.level < .oldestServed }

  /// On a leader, publishes the oldest served level for every member, which raises the cluster's.
  ///
  /// These are the entries with which every release finalizes an upgrade, so all members change
  /// their level at the same index. If only some are committed, the next leader repeats them all.
  func proposeMigration(into effects: inout [ReplicaEffect]) {
    guard isServing, needsMigration, !hasMigrationProposal, node.acceptsProposals else { return }
    hasMigrationProposal = true
    let commands = cluster.members.map {
      Command.memberAttributes(
        $0.id, name: $0.name, clientURLs: $0.clientURLs, level: .oldestServed)
    }
    _ = propose(commands, into: &effects)
  }
}
