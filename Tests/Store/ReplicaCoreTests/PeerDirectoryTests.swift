import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonReplicaCore

@Suite("The admission of peers")
struct PeerDirectoryTests {
  private static let timeline = TimelineID(rawValue: 70)
  private static let otherTimeline = TimelineID(rawValue: 71)

  /// The directory of one member. The instance of member N is `base + N`.
  private static func directory(
    of id: UInt64, among ids: [UInt64] = [1, 2, 3], removed: [UInt64] = [], base: UInt64 = 100,
    isRecorded: Bool = true, timeline: TimelineID? = timeline, advertising urls: [String] = []
  ) -> PeerDirectory {
    PeerDirectory(
      member: MemberID(id), instance: MemberInstance(rawValue: base + id), advertisedURLs: urls,
      cluster: cluster(ids, removed: removed, base: isRecorded ? base : nil), timeline: timeline)
  }

  private static func cluster(_ ids: [UInt64], removed: [UInt64] = [], base: UInt64?)
    -> ClusterState
  {
    let members = ids.map { id in
      var member = ClusterMember(
        id: MemberID(id), name: "m\(id)", peerURLs: ["m\(id)"], clientURLs: [], isLearner: false)
      member.instance = base.map { MemberInstance(rawValue: $0 + id) } ?? .unknown
      return member
    }
    return ClusterState(
      cluster: ClusterID(rawValue: 1), members: members, level: .newest,
      removed: removed.map { MemberID($0) })
  }

  private static func blank(_ id: UInt64) -> PeerDirectory {
    directory(of: id, base: 200, isRecorded: false, timeline: nil)
  }

  @Test("a member without a leader accepts one that was added meanwhile, and reaches it")
  func newcomer() {
    var stale = Self.directory(of: 3)
    let newcomer = Self.directory(of: 4, among: [2, 3, 4], removed: [1]).introduction
    #expect(stale.admit(newcomer, hasLeader: true) == .unknownMember)
    #expect(stale.routes.count == 3)
    #expect(stale.admit(newcomer, hasLeader: false) == .accepted)
    #expect(stale.routes.last?.peerURLs == ["m4"])
    // The newcomer is its leader now.
    #expect(stale.admit(newcomer, hasLeader: true) == .accepted)
    #expect(
      stale.certificateURLs(of: PeerIntroduction(member: MemberID(4)), hasLeader: true) == ["m4"])
    stale.update(Self.cluster([1, 2, 3], removed: [4], base: 100), timeline: Self.timeline)
    #expect(stale.verdict(on: newcomer) == .removed && stale.routes.count == 3)
  }

  @Test("a member on an old disk image accepts a newcomer whose instance a listed member knows")
  func vouching() {
    var old = Self.directory(of: 1)
    let (listed, newcomer) = (
      Self.directory(of: 2, among: [1, 2, 4], base: 200).introduction,
      Self.directory(of: 4, among: [1, 2, 4], base: 200).introduction
    )
    #expect(old.admit(newcomer, hasLeader: false) == .unknownMember)
    #expect(old.admit(listed, hasLeader: false) == .accepted)
    #expect(old.admit(newcomer, hasLeader: false) == .accepted)
  }

  @Test("the public timeline proves neither membership nor a new address")
  func impostor() {
    var member = Self.directory(of: 3)
    var impostor = PeerIntroduction(
      member: MemberID(4), instance: MemberInstance(rawValue: 9), timeline: Self.timeline,
      peerURLs: ["elsewhere"], recordedInstances: [.unknown, MemberInstance(rawValue: 9)])
    #expect(member.admit(impostor, hasLeader: false) == .unknownMember)
    impostor.member = MemberID(2)
    #expect(member.certificateURLs(of: impostor, hasLeader: false) == ["m2"])
  }

  @Test("a member that has moved is reached at the URL in its flags too")
  func moved() {
    var stale = Self.directory(of: 3)
    let moved = Self.directory(of: 2, advertising: ["new"]).introduction
    #expect(stale.certificateURLs(of: moved, hasLeader: false) == ["m2", "new"])
    #expect(stale.certificateURLs(of: moved, hasLeader: true) == ["m2"])
    #expect(stale.admit(moved, hasLeader: true) == .accepted)
    #expect(stale.routes.map(\.peerURLs) == [["m1"], ["m2", "new"], ["m3"]])
  }

  @Test("a new member accepts any member with data")
  func newMember() {
    var founder = Self.blank(1)
    for peer in [
      Self.directory(of: 2).introduction, Self.directory(of: 4, among: [1, 2, 4]).introduction,
      Self.directory(of: 2, timeline: nil).introduction, PeerIntroduction(member: MemberID(5)),
    ] {
      #expect(founder.admit(peer, hasLeader: false) == .accepted)
    }
  }

  @Test(
    "members of different bootstraps refuse each other, also if one was written before timelines",
    arguments: [timeline, nil])
  func histories(survivorTimeline: TimelineID?) {
    var survivor = Self.directory(of: 3, timeline: survivorTimeline)
    var other = Self.directory(of: 1, base: 200, timeline: Self.otherTimeline)
    #expect(survivor.admit(other.introduction, hasLeader: false) == .otherHistory)
    #expect(other.admit(survivor.introduction, hasLeader: true) == .otherHistory)
    #expect(survivor.conflicts == [MemberID(1)] && other.conflicts == [MemberID(3)])
    #expect(survivor.admit(Self.directory(of: 1).introduction, hasLeader: false) == .accepted)
    #expect(survivor.conflicts.isEmpty)
  }

  @Test("a removal counts only in its own history", arguments: [timeline, nil], [100, 200])
  func removals(survivorTimeline: TimelineID?, base: UInt64) {
    let survivor = Self.directory(of: 3, timeline: survivorTimeline).introduction
    let other = Self.directory(
      of: 1, among: [1], removed: [2, 3], base: base, timeline: Self.otherTimeline)
    #expect(other.verdict(on: survivor) == .otherHistory)
  }

  @Test("a new member keeps to its member list if clients have certificates of the same CA")
  func sharedCA() {
    var founder = Self.blank(1)
    founder.sharesCAWithClients = true
    let newcomer = Self.directory(of: 4, among: [1, 2, 4]).introduction
    #expect(founder.admit(newcomer, hasLeader: false) == .unknownMember)
    let moved = Self.directory(of: 2, advertising: ["new"]).introduction
    #expect(founder.certificateURLs(of: moved, hasLeader: false) == ["m2"])
  }

  @Test("a member without a history cannot lead one that has data", arguments: [timeline, nil])
  func unverified(survivorTimeline: TimelineID?) {
    var survivor = Self.directory(of: 3, timeline: survivorTimeline)
    let verdict = survivor.admit(Self.blank(1).introduction, hasLeader: false)
    func allows(_ content: Message.Content) -> Bool {
      verdict.allows(Message(from: MemberID(1), to: MemberID(3), term: Term(9), content: content))
    }
    #expect(!allows(.append(AppendRequest(previous: .zero, entries: [], commit: .zero))))
    #expect(!allows(.superseded(MemberInstance(rawValue: 103), at: .zero)))
    #expect(allows(.lostState(MemberInstance(rawValue: 201))))
  }

  @Test("a peer that names no history is accepted only by its instance")
  func withoutHistory() {
    func verdict(instance: UInt64, timeline: TimelineID?) -> PeerVerdict {
      Self.directory(of: 3, timeline: timeline).verdict(
        on: PeerIntroduction(member: MemberID(1), instance: MemberInstance(rawValue: instance)))
    }
    #expect(verdict(instance: 101, timeline: Self.timeline) == .accepted)
    #expect(verdict(instance: 201, timeline: nil) == .unverified)
    #expect(verdict(instance: 201, timeline: Self.timeline) == .unverified)
  }

  @Test("the introductions that a member remembers are bounded")
  func bound() {
    var founder = Self.blank(1)
    for id in 10..<1_000 as Range<UInt64> {
      let peer = PeerIntroduction(member: MemberID(id), peerURLs: (0..<100).map { "u\($0)" })
      _ = founder.admit(peer, hasLeader: false)
    }
    #expect(founder.routes.count == 3 + ReplicaLimits.introducedPeers)
    #expect(founder.routes.last?.peerURLs.count == ReplicaLimits.introducedURLs)
  }
}
