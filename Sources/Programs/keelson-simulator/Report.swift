/// Coverage points on rare code paths. A set of runs that never reaches a point has not tested that path.
enum Mark: String, CaseIterable {
  case restored = "a member was restored from a snapshot"
  case forced = "a member was forced into a new cluster"
  case distantMembers = "a cluster had slow links"
  case leaderCrash = "a leader crashed"
  case promptSuccessor = "a leader was replaced in the first round of pre-votes"
  case falseReport = "a running leader was reported down"
  case tornTail = "a torn write was truncated from the log"
  case failedDisk = "a disk failed under a member"
  case fullDisk = "a disk was full"
  case slowDisk = "a disk was slow"
  case crashAheadOfLog = "a member crashed with applied entries that its log lacked"
  case slowLeaderHandedOver = "a leader with a slow disk handed over"
  case damagedLog = "bits of a log rotted, and the member noticed"
  case damagedEngine = "an engine was damaged"
  case repairedMember = "a damaged member got a snapshot from its peers"
  case regainedVote = "a damaged member regained its vote"
  case unreadableSector = "a sector of a log could not be read at a start"
  case wipedMember = "a machine lost its disk and rejoined"
  case newDisk = "a machine got a new disk under its old name"
  case newDiskAmongFew = "a machine started on a new disk while others were away"
  case newDisksOfMinority = "several machines got new disks at once"
  case newcomerStoppedBootstrap =
    "a member that joined later reached an initial member with a new disk"
  case oldImage = "a disk was rolled back to an older image"
  case noticedOldImage = "a member detected the loss of acknowledged entries"
  case powerCut = "power was lost everywhere, and one disk with it"
  case slowEngine = "a member waited for its engine before it applied more"
  case pause = "a member was paused"
  case clockJump = "a clock jumped"
  case tickBurst = "a member's timer ran ahead"
  case partition = "the network was split"
  case oneWayCut = "a link was cut in one direction only"
  case overtaking = "leaders came back with entries that were never committed"
  case leaderTransfer = "leadership was transferred"
  case memberAdded = "a member was added as a learner"
  case lateSecondVoter = "a second voter started when the first had ceased to lead"
  case learnerStayed = "a learner was added that stays one"
  case memberPromoted = "a learner was promoted"
  case memberRemoved = "a member was removed"
  case unheardChange = "followers learned late that a membership change was committed"
  case acceptedNewcomer = "a member without a leader accepted one that is not in its member list"
  case acceptedNewAddress =
    "a member without a leader learned another one's address from its greeting"
  case entryAboveClientLimit = "a member received an entry that it would refuse from a client"
  case removedMember = "a member found itself removed"
  case installedState = "a member installed a snapshot"
  case interruptedTransfer = "a snapshot transfer was interrupted"
  case damagedChunk = "a snapshot chunk was corrupted in transit"
  case crashWhileInstalling = "a member crashed while installing a snapshot"
  case leaderChanged = "a proposal's leader was deposed"
  case unknownOutcome = "a client never learned the outcome of its request"
  case guardRefused = "a conditional write failed"
  case forwardedWrite = "a follower forwarded a write to the leader"
  case lostForward = "a forwarded write or its rejection was lost"
  case followerRead = "a follower served a linearizable read"
  case leaseExpired = "a lease expired or was revoked"
  case watchMoved = "a watch resumed at another member"
  case watchHistory = "a watch read history"
  case watchCompacted = "a watch missed events that were compacted"
  case crashWhileCreating = "a crash interrupted the creation of a data directory"
  case crashWhileOpening = "a crash interrupted a member's start"
  case killedWhileStarting = "a member was killed between two writes of its start"
  case crashWhileBeginningAnew = "a crash interrupted a damaged member's reinitialization"
  case finishedBeginning = "a start finished a member's reinitialization"
  case finishedExchange = "a start finished the installation of a snapshot"
  case twoStates = "a snapshot arrived while another waited to be installed"
}

struct Report {
  var simulatedSeconds = 0.0
  var seeds = 0
  var operations = 0
  var refusals = 0
  var events = 0
  var steps = 0
  var comparisons = 0
  var faults = 0
  var crashes = 0
  var slowWrites = 0
  var transfers = 0
  var elections = 0
  var lost = 0
  var duplicated = 0
  var late = 0
  var marks: [Mark: Int] = [:]
  /// The number of injections of each kind of planned fault.
  var injected: [FaultPlan.Fault: Int] = [:]

  mutating func add(_ other: Report) {
    simulatedSeconds += other.simulatedSeconds
    for path in Self.counts { self[keyPath: path] += other[keyPath: path] }
    for (fault, count) in other.injected { injected[fault, default: 0] += count }
    for mark in Mark.allCases { marks[mark, default: 0] += other.marks[mark] ?? 0 }
  }

  /// The coverage points that no run reached.
  var missingMarks: [Mark] {
    Mark.allCases.filter { marks[$0] ?? 0 == 0 }
  }

  private static var counts: [WritableKeyPath<Report, Int>] {
    [
      \.seeds, \.operations, \.refusals, \.events, \.steps, \.comparisons, \.faults, \.crashes,
      \.slowWrites, \.transfers, \.elections, \.lost, \.duplicated, \.late,
    ]
  }

  private var injections: String {
    FaultPlan.Fault.allCases.map { "  \(injected[$0] ?? 0) times injected: \($0.rawValue)" }
      .joined(separator: "\n")
  }

  /// The totals, formatted for the terminal.
  var summary: String {
    let minutes = Int(simulatedSeconds / 60)
    return """
      seeds                \(seeds)
      simulated time       \(minutes / 60) h \(minutes % 60) min \(Int(simulatedSeconds) % 60) s
      operations checked   \(operations) (\(refusals) of them refused), \(events) watch events, \
      \(comparisons) comparisons of logs and states
      faults injected      \(faults) by plan, \(crashes) crashes, \(slowWrites) slow writes, \
      \(lost) messages lost, \(duplicated) duplicated, \(late) late
      elections            \(elections)
      snapshots sent       \(transfers)
      \(injections)
      """
  }
}
