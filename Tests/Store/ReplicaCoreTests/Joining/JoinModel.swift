import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft

@testable import KeelsonReplicaCore

/// Up to five machines that run the real `JoinStateMachine` and `PeerDirectory` over an abstract log.
///
/// After each event the members exchange messages until nothing changes. The timing of messages
/// and the protocol of Raft are left to the simulator.
struct JoinModel: Hashable {
  enum Installation: CaseIterable {
    /// etcd's flags alone.
    case flags
    /// `--bootstrap-record` on another disk than the data.
    case record
    /// The record is lost with the data.
    case recordOnDataDisk
  }

  /// The value is the ID of the cluster that the founders make of the snapshot.
  enum Snapshot: UInt64 {
    case usual = 2
    case other = 3
  }

  struct Disk: Hashable {
    var identity: JoinStateMachine.Identity
    var instance: MemberInstance
    var state: JoinStateMachine.State
    var content = JoinStateMachine.Content.nothing
    /// The newest member list. A joining member has only `contacts`.
    var list: ClusterState
    var contacts: [ClusterMember] = []
    /// The engine flushes only when it is created or replaced.
    var flushedList: ClusterState?
    var timeline: TimelineID?
    var isDamaged = false
    /// The snapshot that it was restored from, until a cluster has run on it.
    var snapshot: Snapshot?
    /// Whether a start, and not the restore, has chosen its members.
    var isFromFlags = false
    /// Whether the member was in contact with one that has data, whatever it made of that.
    var wasWarned = false
  }

  struct Process: Hashable {
    var joining: JoinStateMachine
    var directory: PeerDirectory
  }

  struct Machine: Hashable {
    var settings: JoinSettings
    var disk: Disk?
    var process: Process?
    /// Whether its supervisor starts it, and restarts it after a failure.
    var isEnabled = false
    /// Whether it has exited with 0 as a removed member.
    var hasRetired = false
    var hasRecord = false
    /// The peer URLs of the voters in its record.
    var recordedURLs: [String] = []
    /// Whether the file `forced` exists.
    var isForceSpent = false
    var isCutOff = false
    var advice: JoinAdvice.Remedy?
    /// The number of IDs that were drawn for this machine.
    var draws: UInt64 = 0
    /// Whether it has agreed to a bootstrap in this round of messages.
    var hasJustAgreed = false

    var isForceArmed: Bool { settings.forcesNewCluster && !isForceSpent }
  }

  /// An acknowledged write. Writes with the same holders behave alike, so one stands for all.
  struct Write: Hashable {
    var timeline: TimelineID
    var holders: Set<Int>
  }

  struct Violation: Error, Equatable {
    enum Invariant {
      case oneHistory, lastCopy, majorityServes, memberJoins, restoreTakesEffect, soundAdvice
    }
    var invariant: Invariant
    var detail: String

    init(_ invariant: Invariant, _ detail: String) {
      (self.invariant, self.detail) = (invariant, detail)
    }
  }

  static let machinesMax = 5
  static let proposedCluster = ClusterID(rawValue: 1)
  static let loneCluster = ClusterID(rawValue: 4)

  let founders: Int
  let installation: Installation
  let bug: JoinBug?
  var machines: [Machine]
  var writes: Set<Write> = []
  /// The committed member list of each history.
  var histories: [TimelineID: ClusterState] = [:]
  /// The machines that each leader replicates to, starting with itself.
  var groups: [[Int]] = []
  /// The number of founders that events have singled out. The others are interchangeable.
  var named = 0
  /// The machines that a restore names: the founders, or those that have taken their place.
  var site: [Int]
  var isAged = false
  /// Whether records have format 2. Those of format 1 only prevent a bootstrap.
  var recordsVoters = false

  init(founders: Int, _ installation: Installation, bug: JoinBug? = nil) {
    (self.founders, self.installation, self.bug) = (founders, installation, bug)
    site = Array(0..<founders)
    machines = (0..<founders).map { index in
      var settings = Self.settings(of: index, among: (0..<founders).map(Self.urls))
      settings.proposedCluster = Self.proposedCluster
      settings.needsAllMembers = installation != .flags
      return Machine(settings: settings)
    }
  }

  static func urls(_ index: Int) -> [String] { ["\(index)"] }
  static func index(_ urls: [String]) -> Int { Int(urls[0])! }

  static func settings(of index: Int, among members: [[String]]) -> JoinSettings {
    var settings = JoinSettings()
    (settings.peerURLs, settings.initialMembers) = (urls(index), members)
    settings.delay = .seconds(1)
    return settings
  }

  /// Returns a number that no other draw returns.
  mutating func draw(_ index: Int) -> UInt64 {
    machines[index].draws += 1
    return machines[index].draws * 10 + UInt64(index)
  }

  func reaches(_ one: Int, _ other: Int) -> Bool {
    one != other && machines[other].process != nil
      && machines[one].isCutOff == machines[other].isCutOff
  }

  subscript(disk index: Int) -> Disk {
    get { machines[index].disk! }
    set { machines[index].disk = newValue }
  }

  // MARK: Disks

  mutating func createFounderDisk(_ index: Int, from snapshot: Snapshot? = nil) {
    let settings = machines[index].settings
    let initial = snapshot == nil ? settings.initialMembers.map(Self.index) : site
    let own = MemberID(UInt64(index + 1))
    let members = initial.map {
      ClusterMember(
        id: MemberID(UInt64($0 + 1)), name: "", peerURLs: Self.urls($0), clientURLs: [],
        isLearner: false)
    }
    let cluster = snapshot.map { ClusterID(rawValue: $0.rawValue) } ?? settings.proposedCluster
    let list = ClusterState(cluster: cluster, members: members, level: .newest)
    let others = members.map(\.id).filter { $0 != own }
    self[disk: index] = Disk(
      identity: .init(cluster: cluster, member: own),
      instance: MemberInstance(rawValue: draw(index)),
      state: others.isEmpty ? .member : .proposing(to: others),
      content: snapshot == nil ? .nothing : .restoredData, list: list, flushedList: list,
      snapshot: snapshot)
  }

  /// Creates what a restore without member flags writes: a cluster of one.
  mutating func createLoneDisk(_ index: Int, from snapshot: Snapshot) {
    let member = ClusterMember(
      id: MemberID(9), name: "", peerURLs: Self.urls(index), clientURLs: [], isLearner: false)
    let list = ClusterState(cluster: Self.loneCluster, members: [member], level: .newest)
    self[disk: index] = Disk(
      identity: .init(cluster: list.cluster, member: member.id),
      instance: MemberInstance(rawValue: draw(index)), state: .member, content: .restoredData,
      list: list, flushedList: list, snapshot: snapshot)
  }

  mutating func createJoiningDisk(_ index: Int, as member: MemberID, in list: ClusterState) {
    self[disk: index] = Disk(
      identity: .init(cluster: list.cluster, member: member),
      instance: MemberInstance(rawValue: draw(index)), state: .waiting,
      list: ClusterState(cluster: list.cluster, members: []), contacts: list.members)
  }

  // MARK: Writes

  func holdsAll(_ one: Int, of other: Int) -> Bool {
    writes.allSatisfy { $0.holders.contains(one) || !$0.holders.contains(other) }
  }

  /// Replaces a machine's writes by those of another, or by none. Returns whether one is lost.
  @discardableResult
  mutating func replaceWrites(of index: Int, by source: Int? = nil) -> Bool {
    let changed = writes.map { write in
      var write = write
      write.holders.remove(index)
      if source.map(write.holders.contains) == true { write.holders.insert(index) }
      return write
    }
    writes = Set(changed.filter { !$0.holders.isEmpty })
    return changed.contains { $0.holders.isEmpty }
  }
}
