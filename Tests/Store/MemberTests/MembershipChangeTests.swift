import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("A cluster whose members change")
struct MembershipChangeTests {
  @Test("grows from one member to three and shrinks again, under writes")
  func membership() async throws {
    let cluster = try TestCluster(["a"])
    defer { cluster.stopAll() }
    for number in 0..<50 { try await cluster["a"].putEventually("k\(number)", "before") }
    for name in ["b", "c"] {
      let added = try await eventually("an added member") {
        try? await cluster["a"].add(["http://\(name):2380"], isLearner: name == "c").get()
      }
      try cluster.join(name, by: "a")
      #expect(cluster[name].id == added.id)
      try await eventually("\(name) knows what there is") {
        try cluster[name].value("k49") == "before" && cluster[name].isReady ? true : nil
      }
      #expect(await cluster[name].put(name, "own").isSuccess)
    }
    #expect(cluster["c"].status.isLearner)
    try await eventually("a promoted learner") {
      let learner = cluster["c"].id
      return await cluster["b"].promote(learner).isSuccess ? true : nil
    }
    try await eventually("three voters") {
      cluster.members.values.allSatisfy { $0.members.count { !$0.isLearner } == 3 } ? true : nil
    }
    // The first member, which bootstrapped alone, can be removed like any other.
    let first = cluster["a"].id
    try await eventually("a removal") {
      await cluster["b"].remove(first).isSuccess ? true : nil
    }
    try await eventually("word of it") { cluster.removals.all == ["a"] ? true : nil }
    cluster.stop("a")
    #expect(throws: MemberError.removed) { try cluster.start("a") }
    try await cluster["b"].putEventually("after", "value")
    #expect(await cluster["c"].readIndex().isSuccess)
    #expect(try cluster["c"].value("after") == "value")
    #expect(try cluster["c"].value("k0") == "before")
  }

  @Test(
    "accepts a second voter that starts after the first has lost leadership",
    arguments: [false, true])
  func lateSecondVoter(isFirstRestarted: Bool) async throws {
    let cluster = try TestCluster(["a"])
    defer { cluster.stopAll() }
    try await cluster["a"].putEventually("before", "value")
    try await eventually("an added member") {
      try? await cluster["a"].add(["http://b:2380"], isLearner: false).get()
    }
    try await eventually("no leader") { cluster["a"].hasLeader ? nil : true }
    if isFirstRestarted {
      cluster.stop("a")
      try cluster.start("a")
    }
    try cluster.join("b", by: "a")
    try await cluster["b"].putEventually("after", "value")
    #expect(try cluster["b"].value("before") == "value")
    #expect(cluster["b"].members.allSatisfy { !$0.isLearner })
  }

  @Test("replaces a lost member by adding another first, if the safety checks are off")
  func additionBeforeRemoval() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.checksReconfiguration = false }
    defer { cluster.stopAll() }
    _ = try await cluster.leader()
    cluster.stop("c")
    try await cluster["a"].putEventually("before", "value")
    let added = try await eventually("an added member") {
      try? await cluster["a"].add(["http://d:2380"], isLearner: false).get()
    }
    #expect(added.isLearner)
    try cluster.join("d", by: "a")
    try await eventually("its vote") {
      cluster["d"].isReady && !cluster["d"].status.isLearner ? true : nil
    }
    try await cluster["d"].putEventually("after", "value")
    #expect(try cluster["d"].value("before") == "value")
  }

  @Test("removes at one member what another has just added, and the other way round")
  func changesInTurn() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.electionTimeoutMilliseconds = 2_000 }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let follower = try #require(try await cluster.followers().first)
    for (adding, removing) in repeatElement([(leader, follower), (follower, leader)], count: 5)
      .joined()
    {
      for _ in 0..<2 {
        let added = try await adding.add(["http://d:2380"], isLearner: true).get()
        _ = try await removing.remove(added.id).get()
      }
    }
  }

  @Test("refuses at a follower the URL of a member that the leader has just added")
  func sameURLTwice() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) {
      $0.electionTimeoutMilliseconds = 2_000
      $0.maxLearners = 2
    }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let follower = try #require(try await cluster.followers().first)
    for number in 0..<20 {
      let urls = ["http://d\(number):2380"]
      let added = try await leader.add(urls, isLearner: true).get()
      let again = await follower.add(urls, isLearner: true)
      #expect(throws: ProposalError.peerURLExists) { try again.get() }
      _ = try await leader.remove(added.id).get()
    }
  }

  @Test("treats a rejection as the acknowledgement that a removed leader waits for")
  func refusedNotice() async throws {
    let cluster = try TestCluster(["a", "b"])
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let other = try #require(try await cluster.followers().first)
    // The other member learns that the removal is committed, and then ignores the leader.
    cluster.network.lose { message in
      if case .removalNotice = message.content { other.members.count == 2 } else { false }
    }
    _ = try await leader.remove(leader.id).get()
    try await eventually("an end") { cluster.removals.all.isEmpty ? nil : true }
    #expect(cluster.notices.all.filter { $0.contains("--force-new-cluster") } == [])
    try await other.putEventually("key", "value")
  }

  @Test("rejects unsafe membership changes")
  func strictness() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster["a"].putEventually("key", "value")
    try await eventually("started members") {
      cluster["a"].members.allSatisfy { !$0.clientURLs.isEmpty } ? true : nil
    }
    #expect(
      await cluster["a"].add(["http://b:2380"], isLearner: false).error == .peerURLExists)
    #expect(await cluster["a"].promote(cluster["b"].id).error == .notLearner)
    #expect(await cluster["b"].remove(MemberID(7)).error == .memberNotFound)
    #expect(await cluster["a"].add(["http://d:2380"], isLearner: true).isSuccess)
    #expect(
      await cluster["a"].add(["http://e:2380"], isLearner: true).error == .tooManyLearners)
    let learner = try #require(cluster["a"].members.first { $0.isLearner })
    #expect(await cluster["b"].promote(learner.id).error == .learnerNotReady)
    #expect(await cluster["b"].remove(learner.id).isSuccess)
    let away = try #require(try await cluster.followers().first)
    cluster.network.isolate(away.id)
    let leader = try await eventually("a leader of the rest") {
      cluster.members.values.first { $0.id == $0.status.leader && $0.id != away.id }
    }
    #expect(await leader.add(["http://d:2380"], isLearner: false).error == .unhealthy)
    // Of two that would be left, only one could be reached.
    #expect(await leader.remove(leader.id).error == .unhealthy)
  }

  @Test("adds a member while one of five voters is down, but not while two are")
  func additionWithVotersDown() async throws {
    let cluster = try TestCluster(["a", "b", "c", "d", "e"]) {
      $0.electionTimeoutMilliseconds = 2_000
    }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let followers = try await cluster.followers()
    try await waitUntil("started members") { leader.members.allSatisfy { !$0.clientURLs.isEmpty } }
    cluster.network.isolate(followers[0].id)
    for isLearner in [true, false] {
      let added = try await leader.add(["http://f:2380"], isLearner: isLearner).get()
      #expect(added.isLearner == isLearner)
      _ = try await leader.remove(added.id).get()
    }
    cluster.network.isolate(followers[1].id)
    for isLearner in [true, false] {
      #expect(await leader.add(["http://f:2380"], isLearner: isLearner).error == .unhealthy)
    }
  }

  @Test("gives a URL to only one of several members that request it concurrently")
  func sameURLAtOnce() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.electionTimeoutMilliseconds = 2_000 }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let followers = try await cluster.followers()
    let (one, other) = (followers[0], followers[1])
    for number in 0..<10 {
      let urls = ["http://d\(number):2380"]
      async let first = one.update(one.id, peerURLs: urls)
      async let second = other.update(other.id, peerURLs: urls)
      let errors = await [first.error, second.error].compactMap(\.self)
      #expect(errors == [.peerURLExists])
      try await waitUntil("the leader's list") { leader.members.contains { $0.peerURLs == urls } }
      #expect(leader.members.count { $0.peerURLs == urls } == 1)
    }
  }
}
