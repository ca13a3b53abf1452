/// What the campaign has done to a cluster. It decides which faults stay within the assumptions of docs/internals/replication.md, and
/// which members must serve. Machines are identified by their index in `TestCluster.nodes`.
struct ClusterModel {
  enum Role {
    case spare, learner
    /// Also a member that the leader is going to promote by itself.
    case voter
    /// No longer a member, but it still has its data and may still run.
    case removed
  }

  enum Process { case running, paused, down }

  /// A disk that is not intact becomes so when its member is seen to have caught up.
  enum Disk { case intact, empty, rolledBack, damaged }

  /// A machine whose syncs are delayed. The delay outlasts its processes.
  struct SlowDisk {
    var index: Int
    var delay: Duration
  }

  struct Machine {
    var peerURL: String
    var role = Role.spare
    var process = Process.down
    var disk = Disk.empty
    /// The member ID, or 0 until the member has been listed.
    var id: UInt64 = 0
    /// The step that added the member.
    var addedAt = 0
    /// Whether it starts with the flags that bootstrapped the cluster.
    var isFounder = false
    var runsPreviousRelease = false
    var hasImage = false
    /// For an image without a timeline: the members of its time that still have their instance.
    var imageWitnesses: Set<Int>?
    /// Whether the current process has served, and so has finished its recovery.
    var hasServed = false
    var exitsSinceDamage = 0
    var maxRequestBytes = 0
  }

  let founderCount: Int
  var machines: [Machine]
  /// Pairs of machines that cannot reach each other.
  var brokenLinks: Set<Set<Int>> = []
  var slowDisk: SlowDisk?

  init(peerURLs: [String], founderCount: Int) {
    self.founderCount = founderCount
    machines = peerURLs.enumerated().map { index, url in
      index < founderCount
        ? Machine(peerURL: url, role: .voter, isFounder: true) : Machine(peerURL: url)
    }
  }

  subscript(index: Int) -> Machine {
    get { machines[index] }
    set { machines[index] = newValue }
  }

  func indices(where condition: (Machine) -> Bool) -> [Int] {
    machines.indices.filter { condition(machines[$0]) }
  }

  /// Voters and learners, oldest first.
  var members: [Int] {
    indices { $0.role == .voter || $0.role == .learner }
      .sorted { (self[$0].addedAt, $0) < (self[$1].addedAt, $1) }
  }

  var voters: [Int] { members.filter { self[$0].role == .voter } }
  var running: [Int] { members.filter { self[$0].process == .running } }
  var hasPreviousRelease: Bool { members.contains { self[$0].runsPreviousRelease } }

  func areConnected(_ first: Int, _ second: Int) -> Bool { !brokenLinks.contains([first, second]) }

  /// Whether a member's disk keeps it from being part of a majority: its syncs take too long for an election or a start. The
  /// previous release does nothing else while it syncs, so any delay can leave it ever further behind.
  func isStalled(_ index: Int) -> Bool {
    guard let slowDisk, slowDisk.index == index else { return false }
    return slowDisk.delay > .milliseconds(300) || self[index].runsPreviousRelease
  }

  /// The members that must serve: they run, can sync, reach each other, and include a majority of the voters with intact disks.
  ///
  /// It is nil too if another running member reaches only some of them, because that member could be the leader.
  var quorum: [Int]? {
    func neighbours(_ index: Int) -> [Int] { running.filter { areConnected(index, $0) } }
    let groups = running.map(neighbours).filter { group in
      group.allSatisfy { neighbours($0) == group }
    }
    return groups.map { group in group.filter { !isStalled($0) } }.first(where: hasMajorityWithData)
  }

  private func hasMajorityWithData(_ group: [Int]) -> Bool {
    2 * group.count { self[$0].role == .voter && self[$0].disk == .intact } > voters.count
  }

  /// The members that the cluster would recognise on their saved image. An image without a timeline needs a member of its time
  /// that has kept its disk.
  var restorable: [Int] {
    members.filter {
      self[$0].hasImage && self[$0].imageWitnesses?.isDisjoint(with: members) != true
    }
  }

  /// Records that a machine has lost its data, and perhaps its instance.
  mutating func loseDisk(of index: Int, as state: Disk) {
    self[index].disk = state
    for other in machines.indices { self[other].imageWitnesses?.remove(index) }
  }

  /// The model as it would be after a change.
  func after(_ change: (inout ClusterModel) -> Void) -> ClusterModel {
    var model = self
    change(&model)
    return model
  }

  private var foundersWithoutData: [Int] {
    members.filter { self[$0].isFounder && self[$0].disk != .intact }
  }

  /// Whether founders without data could bootstrap the cluster again. Only a member with data that reaches them stops that.
  var foundersCouldBootstrap: Bool { 2 * foundersWithoutData.count > founderCount }

  /// Whether these members may lose their data together, and restart at once.
  func toleratesLoss(of victims: [Int]) -> Bool {
    let model = after { model in
      for index in victims { (model[index].disk, model[index].process) = (.empty, .running) }
    }
    guard model.hasMajorityWithData(model.members) else { return false }
    guard model.foundersCouldBootstrap else { return true }
    // If all founders are empty, they do not wait for any other member.
    let founders = model.foundersWithoutData
    return founders.count < founderCount
      && model.running.contains { index in
        model[index].disk == .intact && model[index].hasServed && !isStalled(index)
          && founders.allSatisfy { areConnected(index, $0) }
      }
  }
}
