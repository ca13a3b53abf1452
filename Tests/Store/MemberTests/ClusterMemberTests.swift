import KeelsonEngine
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("A cluster of members")
struct ClusterMemberTests {
  @Test("replicates writes sent to any member, and responds at that member")
  func replication() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    for name in ["a", "b", "c"] {
      for number in 0..<20 {
        let result = await cluster[name].put("\(name)\(number)", "value")
        #expect(result.isSuccess, "\(name): \(result)")
        // The member that got the request has applied it.
        #expect(try cluster[name].value("\(name)\(number)") == "value")
      }
    }
    for name in ["a", "b", "c"] {
      #expect(await cluster[name].readIndex().isSuccess)
      for other in ["a", "b", "c"] { #expect(try cluster[name].value("\(other)19") == "value") }
    }
    #expect(Set(cluster.members.values.map(\.cluster)).count == 1)
    try await eventually("published attributes") {
      cluster["a"].members.allSatisfy { !$0.clientURLs.isEmpty } ? true : nil
    }
  }

  @Test("confirms many concurrent reads at every member, each after the write that precedes it")
  func reads() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    _ = try await cluster.leader()
    let members = ["a", "b", "c"].map { cluster[$0] }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for lane in 0..<9 {
        group.addTask {
          for number in 0..<60 {
            let key = "key\(lane)"
            #expect(await members[lane % 3].put(key, "\(number)").isSuccess)
            let reader = members[(lane + number) % 3]
            #expect(await reader.readIndex().isSuccess)
            let seen = try reader.value(key)
            #expect(seen == "\(number)")
          }
        }
      }
      try await group.waitForAll()
    }
  }

  @Test("continues without its leader, and the leader returns as a follower")
  func leaderLoss() async throws {
    // A read at the old leader has to time out.
    let cluster = try TestCluster(["a", "b", "c"]) { $0.patience = .milliseconds(700) }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let name = cluster.name(leader)
    #expect(await leader.put("before", "1").isSuccess)
    cluster.network.isolate(leader.id)
    let follower = try #require(cluster.members.values.first { $0.id != leader.id })
    try await follower.putEventually("during", "2")
    // The old leader cannot know what others wrote, so it fails the read instead of returning stale data.
    #expect(await leader.readIndex().error != nil)
    cluster.network.isolate(leader.id, false)
    try await cluster.converge()
    #expect(await cluster[name].readIndex().isSuccess)
    #expect(try cluster[name].value("during") == "2")
  }

  @Test("keeps what was acknowledged when all members stop and start")
  func restart() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster["b"].putEventually("key", "value")
    for name in ["a", "b", "c"] { cluster.stop(name) }
    for name in ["a", "b", "c"] { try cluster.start(name) }
    #expect(await cluster["c"].readIndex().isSuccess)
    #expect(try cluster["c"].value("key") == "value")
    try await cluster["c"].putEventually("key", "again")
  }

  @Test(
    "sends a snapshot to a follower that the log cannot catch up, while it has readers and watches")
  func laggingFollower() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) {
      $0.snapshotCount = 20
      $0.catchUpEntries = 5
      $0.catchUpBytes = 0
      $0.logSegmentBytes = 4_096
    }
    defer { cluster.stopAll() }
    let lagging = try #require(try await cluster.followers().first)
    try await lagging.putEventually("seen", "0")
    let stream = lagging.watches.openStream {}
    defer { stream.close() }
    _ = stream.create(WatchRequest(KeyRange(Bytes("k".utf8), end: Bytes("l".utf8))))
    // As long as the leader considers the follower alive, it retains the entries that the follower lacks.
    var written = 0
    let sent = cluster.network.statesSent
    try await eventually("a state that is sent") {
      cluster.network.isolate(lagging.id)
      let leader = cluster.members.values.first { $0.id == $0.status.leader && $0.id != lagging.id }
      var left = 100
      while let leader, left > 0 {
        try await leader.putEventually("k\(written)", "value")
        written += 1
        if lagging.status.leader == .none { left -= 1 }
      }
      cluster.network.isolate(lagging.id, false)
      try await cluster.converge()
      return cluster.network.statesSent > sent ? true : nil
    }
    #expect(try lagging.value("k\(written - 1)") == "value")
    #expect(try lagging.value("seen") == "0")
    lagging.store.checkInvariants()
    var events = 0
    try await eventually("every event") {
      events += stream.drain()
      return events >= written ? true : nil
    }
    #expect(events == written)
    // The member continues like any follower, also after a restart.
    #expect(await lagging.put("after", "1").isSuccess)
    let name = cluster.name(lagging)
    cluster.stop(name)
    try cluster.start(name)
    #expect(await cluster[name].readIndex().isSuccess)
    #expect(try cluster[name].value("after") == "1")
  }

  @Test("catches up a member that was down from the log, also from that of a new leader")
  func returningMember() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) {
      $0.snapshotCount = 20
      $0.catchUpEntries = 5
      $0.catchUpBytes = 256 * 1_024
      $0.logSegmentBytes = 4_096
    }
    defer { cluster.stopAll() }
    let away = cluster.name(try #require(try await cluster.followers().first))
    try await cluster[away].putEventually("before", "value")
    let sent = cluster.network.statesSent
    cluster.stop(away)
    for number in 0..<200 {
      try await cluster.leader().putEventually("k\(number)", "value")
      if number == 100 {
        let leader = cluster.name(try await cluster.leader())
        cluster.stop(leader)
        try cluster.start(leader)
      }
    }
    try cluster.start(away)
    try await cluster.converge()
    #expect(try cluster[away].value("k199") == "value")
    #expect(cluster.network.statesSent == sent)
  }

  @Test("retains its log for a member that is sent a snapshot, until that has caught up")
  func holdsLog() async throws {
    let cluster = try TestCluster(["a"]) {
      $0.snapshotCount = 20
      $0.catchUpEntries = 5
      $0.catchUpBytes = 0
      $0.logSegmentBytes = 4_096
      // However slow the machine is, the new member counts as alive meanwhile.
      $0.electionTimeoutMilliseconds = 20_000
    }
    defer { cluster.stopAll() }
    for number in 0..<60 { try await cluster["a"].putEventually("before\(number)", "value") }
    cluster.network.holdStates(true)
    #expect(await cluster["a"].add(["http://b:2380"], isLearner: true).isSuccess)
    try cluster.join("b", by: "a") { $0.electionTimeoutMilliseconds = 20_000 }
    try await eventually("a state that is begun") {
      cluster.network.statesBegun > 0 ? true : nil
    }
    for number in 0..<300 { try await cluster["a"].putEventually("k\(number)", "value") }
    cluster.network.holdStates(false)
    try await eventually("all writes at the new member") {
      try cluster["b"].value("k299") == "value" ? true : nil
    }
    #expect(cluster.network.statesSent == 1)
  }

  @Test("serves leases at every member by the leader's clock")
  func leases() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    for (number, name) in ["a", "b", "c"].enumerated() {
      let lease = LeaseID(Int64(number + 1))
      let granted = await cluster[name].applyCommand(.store(.grantLease(lease, seconds: 600)))
      #expect(granted.isSuccess)
      #expect(try await cluster[name].renew(lease).get() == 600)
      #expect(try await cluster[name].timeToLive(lease).get().grantedSeconds == 600)
    }
    #expect(await cluster["a"].renew(LeaseID(99)).error == .store(.leaseNotFound))
    let leases = await withCheckedContinuation { continuation in
      cluster["b"].leases { continuation.resume(returning: $0) }
    }
    #expect(try leases.get().count == 3)
  }

  @Test("transfers its leadership, on demand and when the leader stops")
  func transfer() async throws {
    // A transfer fails after this time.
    let cluster = try TestCluster(["a", "b", "c"]) { $0.electionTimeoutMilliseconds = 4_000 }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let successor = try #require(try await cluster.followers().first)
    let moved = await withCheckedContinuation { continuation in
      leader.moveLeader(to: successor.id) { continuation.resume(returning: $0) }
    }
    #expect(moved.isSuccess, "\(moved)")
    let next = try await cluster.leader()
    #expect(next.id == successor.id)
    let term = next.term
    cluster.stop(cluster.name(next))
    let last = try await cluster.leader()
    #expect(last.id != successor.id)
    #expect(last.term == Term(term.rawValue + 1))
  }

  @Test(
    "gives a member that has lost its data a snapshot, and then its vote", arguments: [true, false])
  func wipedMember(joins: Bool) async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await eventually("started members") {
      cluster["a"].members.allSatisfy { !$0.clientURLs.isEmpty } ? true : nil
    }
    try await cluster["a"].putEventually("key", "value")
    cluster.stop("c")
    // The member either queried the others first, or has only its original flags.
    var configuration = try #require(cluster.configurations["c"])
    configuration.dataDirectory += "-new"
    if joins {
      configuration.joining = ClusterState(
        cluster: cluster["a"].cluster, members: cluster["a"].members)
    }
    cluster.configurations["c"] = configuration
    try cluster.start("c")
    let id = cluster["c"].id
    try await eventually("the state") {
      try cluster["c"].value("key") == "value" && cluster["c"].isReady ? true : nil
    }
    try await eventually("its vote") {
      cluster["a"].members.first { $0.id == id }?.isLearner == false ? true : nil
    }
    let notices = cluster.notices.all.filter { $0.contains("has lost data") }
    #expect(notices.count { $0.hasPrefix("c: this member") } == 1, "\(notices)")
    #expect(notices.count { $0.contains(": another member") } == 1, "\(notices)")
  }

  @Test("refuses to start a member that has lost its data if the others have no majority")
  func wipedPair() async throws {
    let cluster = try TestCluster(["a", "b"])
    defer { cluster.stopAll() }
    try await eventually("started members") {
      cluster["a"].members.allSatisfy { !$0.clientURLs.isEmpty } ? true : nil
    }
    cluster.stop("b")
    var configuration = cluster.configuration("b")
    configuration.dataDirectory += "-new"
    configuration.joining = ClusterState(
      cluster: cluster["a"].cluster, members: cluster["a"].members)
    cluster.configurations["b"] = configuration
    #expect(throws: MemberError.self) { try cluster.start("b") }
  }

  @Test("restarts with one member if the others are lost for good")
  func newCluster() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster["a"].putEventually("key", "value")
    try await cluster.converge()
    cluster.stopAll()
    cluster.configurations["b"]?.forcesNewCluster = true
    try cluster.start("b")
    #expect(cluster["b"].members.map(\.name) == ["b"])
    #expect(try cluster["b"].value("key") == "value")
    #expect(await cluster["b"].put("key", "again").isSuccess)
    cluster.stop("b")
    cluster.configurations["b"]?.forcesNewCluster = false
    try cluster.start("b")
    #expect(cluster["b"].members.map(\.name) == ["b"])
    #expect(try cluster["b"].value("key") == "again")
  }

  @Test("raises the alarm for a member whose history differs from that of the others")
  func corruptMember() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.historyCheckSeconds = 1 }
    defer { cluster.stopAll() }
    for number in 0..<20 { try await cluster["a"].putEventually("k\(number)", "value") }
    try await cluster.converge()
    let damaged = try #require(try await cluster.followers().first)
    let lost = SubRevision(main: Revision(11), sub: 0)
    try damaged.lose(lost)
    let compacted = await cluster["a"].applyCommand(.store(.compact(Revision(15))))
    #expect(compacted.isSuccess)
    try await eventually("an alarm") {
      cluster["a"].alarms == [Alarm(member: damaged.id, kind: .corrupt)] ? true : nil
    }
    #expect(await cluster["a"].put("more", "value").error == .corrupt)
    try await eventually("doubt") { damaged.isQuarantined ? true : nil }
    #expect(cluster.members.values.allSatisfy { $0.id == damaged.id || !$0.isQuarantined })
    // After the alarm is disarmed, the member is detected again, because it still differs.
    let alarm = Command.alarm(.deactivate, damaged.id, .corrupt)
    #expect(await cluster["a"].applyCommand(alarm).isSuccess)
    try await eventually("the alarm again") {
      cluster["a"].alarms == [Alarm(member: damaged.id, kind: .corrupt)] ? true : nil
    }
    try await eventually("doubt again") { damaged.isQuarantined ? true : nil }
    // With the missing record restored, the member agrees again.
    let intact = try #require(cluster.members.values.first { $0.id != damaged.id })
    try intact.store.writeToEngine()
    let record = try #require(try intact.store.engine.value(.records, StoreLayout.recordKey(lost)))
    var batch = EngineBatch()
    batch.put(.records, key: StoreLayout.recordKey(lost), value: record)
    try damaged.store.engine.apply(batch)
    // A comparison that began before the repair must end first, or it would raise the alarm again.
    try await Task.sleep(for: .seconds(2))
    #expect(await cluster["a"].applyCommand(alarm).isSuccess)
    try await eventually("trust") { damaged.isQuarantined ? nil : true }
    try await cluster["a"].putEventually("more", "value")
  }

  @Test("compares its history before it serves, if so configured", arguments: [false, true])
  func start(isDamaged: Bool) async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    for number in 0..<20 { try await cluster["a"].putEventually("k\(number)", "value") }
    try await cluster.converge()
    if isDamaged { try cluster["c"].lose(SubRevision(main: Revision(11), sub: 0)) }
    cluster.stop("c")
    cluster.configurations["c"]?.comparesHistoryAtStart = true
    cluster.configurations["c"]?.patience = .seconds(60)
    try cluster.start("c")
    if isDamaged {
      let id = cluster["c"].id
      try await eventually("an alarm") {
        cluster["a"].alarms == [Alarm(member: id, kind: .corrupt)] ? true : nil
      }
      #expect(cluster["c"].isQuarantined)
    } else {
      try await eventually("trust") { cluster["c"].isQuarantined ? nil : true }
      #expect(cluster["a"].alarms.isEmpty)
    }
  }

  @Test("compares histories without any compaction, if so configured")
  func sweep() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.historySweepSeconds = 1 }
    defer { cluster.stopAll() }
    for number in 0..<20 { try await cluster["a"].putEventually("k\(number)", "value") }
    try await cluster.converge()
    let damaged = try #require(try await cluster.followers().first)
    try damaged.lose(SubRevision(main: Revision(11), sub: 0))
    try await eventually("an alarm") {
      cluster["a"].alarms == [Alarm(member: damaged.id, kind: .corrupt)] ? true : nil
    }
    try await eventually("doubt") { damaged.isQuarantined ? true : nil }
  }
}
