package import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// One attempt to prepare a pod's member: it has data, joins, bootstraps, or must wait.
package struct PodStartup: Sendable {
  package enum Outcome: Equatable {
    case start(addingFlags: [String])
    case wait(reason: String)
  }

  private let pod: PodSettings
  private let serverFlags: [String]
  private let connect: @Sendable (_ url: String) throws -> StoreClient

  /// - Parameter connect: returns a client of another member.
  package init(
    pod: PodSettings, serverFlags: [String],
    connect: @escaping @Sendable (_ url: String) throws -> StoreClient
  ) {
    self.pod = pod
    self.serverFlags = serverFlags
    self.connect = connect
  }

  private var volume: PodVolume { PodVolume(pod) }
  private static let existing = "--initial-cluster-state=existing"

  package func attempt() async throws -> Outcome {
    try volume.checkPeerScheme()
    let isForced = try volume.take(.forceNewCluster)
    if try volume.hasMember() {
      try await recordCluster()
      if isForced {
        log("continues as the only member")
        try volume.allowForcedStart()
      }
      return .start(addingFlags: [Self.existing] + (isForced ? ["--force-new-cluster"] : []))
    }

    var problems: [String] = []
    for (url, response) in await memberLists() {
      switch response {
      case .success(let list): return try await join(list, through: url)
      case .failure(let error): problems.append(Failure(error).message)
      }
    }
    if let outcome = try await bootstrapIfPermitted() { return outcome }
    return .wait(
      reason: "it may not bootstrap a cluster, and finds none with a quorum. Start the other"
        + " members, or see \"A lost quorum\" in the chart's README. If no member has data, upgrade"
        + " with cluster.state=new: with restore.target or restore.file, or for an empty store"
        + problems.map { "\n  " + $0 }.joined())
  }

  package func log(_ text: String) {
    Output.writeError("start: \(pod.name(of: pod.ordinal)) \(text)\n")
  }

  private func memberLists() async -> [(String, Result<MembersResponse, any Error>)] {
    let urls = pod.ordinals.filter { $0 != pod.ordinal }.map(pod.clientURL)
    return await concurrently(urls) { url in (url, await call(url) { try await $0.members() }) }
  }

  private func call<Response>(
    _ url: String, _ request: (StoreClient) async throws -> Response
  ) async -> Result<Response, any Error> {
    do {
      let client = try connect(url)
      defer { Task { await client.shutdown() } }
      return .success(try await request(client))
    } catch { return .failure(error) }
  }

  private func join(_ list: MembersResponse, through url: String) async throws -> Outcome {
    try await recordCluster()
    let members = list.members.map { ("\($0.member)", $0.name, $0.peerURLs) }
    if let cluster = try pod.initialCluster(joining: members) {
      log("joins the cluster")
      return .start(addingFlags: [Self.existing, "--initial-cluster=\(cluster)"])
    }

    // A learner does not count towards the quorum while it catches up.
    let addition = await call(url) {
      try await $0.addMember(
        peerURLs: [pod.peerURL(of: pod.ordinal)], isLearner: true, promotesWhenReady: true)
    }
    switch addition {
    case .success: return .wait(reason: "it is being added as a learner")
    case .failure(let error): return .wait(reason: "it cannot be added: \(Failure(error).message)")
    }
  }

  /// A failure is only logged: this store may be the one that the Kubernetes API depends on.
  private func recordCluster() async throws {
    try volume.take(.ticket)
    guard pod.state == .new else { return }
    do { try await BootstrapRecord.update(of: pod) { $0.close(pod) } } catch {
      log(recordProblem(error))
    }
  }

  private func recordProblem(_ error: any Error) -> String {
    "cannot update the ConfigMap \(pod.recordName): \(Failure(error).message)"
  }

  private func bootstrapIfPermitted() async throws -> Outcome? {
    guard pod.state != .existing, pod.ordinal < pod.replicas else { return nil }
    if pod.state == .ephemeral { return try bootstrap(size: 1) }

    let ticket = try volume.ticket()
    let decision: BootstrapRecord.Decision
    do {
      decision = try await BootstrapRecord.update(of: pod) { $0.request(with: ticket, pod) }
    } catch { return .wait(reason: "it " + recordProblem(error)) }

    switch decision {
    case .bootstrap(let size): return try bootstrap(size: size)
    case .refuse: return nil
    case .wait(let ordinals):
      let names = ordinals.map(pod.name).joined(separator: ", ")
      return .wait(reason: "a new cluster also needs \(names), with an empty volume")
    }
  }

  private func bootstrap(size: Int) throws -> Outcome {
    log("bootstraps a cluster of \(size)")
    // A misspelled flag must not use up the ticket.
    try run(["keelson"] + serverFlags + ["--version"], to: "check the flags")
    let restore = pod.restoreArguments(
      size: size, serverFlags: serverFlags, environment: Subprocess.environment)
    if let restore {
      try run(["keelsonctl"] + restore, to: "restore the backup")
    } else {
      try volume.removeInterruptedRestore()
    }

    try volume.take(.ticket)
    let cluster = pod.initialCluster(size: size)
    return .start(addingFlags: ["--initial-cluster-state=new", "--initial-cluster=\(cluster)"])
  }

  private func run(_ words: [String], to purpose: String) throws(Failure) {
    let outcome = Subprocess.run(words.map { Bytes($0.utf8) }, adding: [:])
    guard outcome == .exited(0) else { throw Failure(.error, "cannot \(purpose): \(outcome)") }
  }
}
