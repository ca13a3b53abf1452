import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft

@testable import KeelsonReplicaCore

/// A cluster of three that has changed as the manual says. No machine's flags are updated
/// for a change of another.
extension JoinModel {
  /// The value is a position in `site`, where the newest machine is last.
  enum Change {
    case replace(Int)
    case move(Int)
  }

  /// Bootstraps the cluster, grows it, and then changes it.
  mutating func age(by history: [Change], recordsVoters: Bool) throws(Violation) {
    self.recordsVoters = recordsVoters
    try perform(Event(kind: .start, machines: site))
    while site.count < 3 { try grow() }

    for change in history {
      switch change {
      case .replace(let position):
        let old = site.remove(at: position)
        try perform(Event(kind: .remove, machines: [old]))
        try perform(Event(kind: .wipe, machines: [old]))
        try grow()
      case .move(let position): try move(site.remove(at: position))
      }
    }
    named = founders
    isAged = true
  }

  /// Whether the machines of the site are one cluster, and its only voters.
  var isWhole: Bool {
    groups.map { $0.sorted() } == [site]
      && site.allSatisfy { self[disk: $0].list.voters.count == site.count }
  }

  /// The failures of an aged cluster, and the steps of the recipes.
  ///
  /// A restore names the current voters. `RestoreExplorationTests` covers how it finds them.
  var disasters: [Event] {
    var events = [Event.Kind.start, .stop, .wipe, .restore].map { Event(kind: $0, machines: site) }
    for index in site {
      let machine = machines[index]
      var kinds: [Event.Kind] = [.force, .restoreOne, machine.isCutOff ? .heal : .partition]
      kinds.append(machine.isEnabled ? .stop : .start)
      if machine.disk != nil { kinds.append(.wipe) }
      if machine.disk?.timeline != nil { kinds.append(.damage) }
      if machine.advice != nil { kinds.append(.followAdvice) }
      events += kinds.map { Event(kind: $0, machines: $0 == .heal ? [] : [index]) }
    }
    return events
  }

  private mutating func grow() throws(Violation) {
    site.append(machines.count)
    try perform(Event(kind: .add, machines: [machines.count]))
  }

  /// An address is an index, so the disk, the flags and the record go to a new machine.
  private mutating func move(_ old: Int) throws(Violation) {
    let new = machines.count
    commit(in: groups[0]) { list in
      var members = list.members
      for position in members.indices where members[position].peerURLs == Self.urls(old) {
        members[position].peerURLs = Self.urls(new)
      }
      list = ClusterState(
        cluster: list.cluster, members: members, level: list.level, removed: list.removed)
    }

    var machine = machines[old]
    machine.process = nil
    machine.settings.peerURLs = Self.urls(new)
    machine.settings.initialMembers.replace([Self.urls(old)], with: [Self.urls(new)])
    // The ID is derived from the URLs in the flags.
    machine.settings.proposedCluster = ClusterID(rawValue: draw(old))
    machines.append(machine)
    site.append(new)
    replaceWrites(of: new, by: old)
    try perform(Event(kind: .wipe, machines: [old]))
  }
}
