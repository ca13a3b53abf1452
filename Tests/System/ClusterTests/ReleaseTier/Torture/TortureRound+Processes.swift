import Foundation
import KeelsonClientHistory
import KeelsonProcessHarness

/// Starts, signals and supervises the members' processes.
extension TortureRound {
  // MARK: Steps

  func killOne() async throws -> Bool {
    let candidates = model.members.filter { model[$0].process != .down }
    guard let index = pick(candidates, favouring: await leader()) else { return false }
    try kill(index)
    return true
  }

  func killAll() throws -> Bool {
    let running = model.running
    for index in running { try kill(index) }
    for index in running { try start(index) }
    return !running.isEmpty
  }

  func restart() async throws -> Bool {
    guard let index = pick(model.running, favouring: await leader()) else { return false }
    try await stop(index)
    try start(index)
    return true
  }

  func pauseOne() async throws -> Bool {
    guard let index = pick(model.running, favouring: await leader()) else { return false }
    pause(index)
    return true
  }

  /// Kills a member a few times while it starts, and may pause its last start.
  func interruptStart() async throws -> Bool {
    guard let index = pick(model.members) else { return false }
    for _ in 0..<Int.random(in: 2...5, using: &random) {
      try kill(index)
      try start(index)
      try await sleep(upToMilliseconds: chance(50) ? 100 : 700)
    }
    if chance(25) { pause(index) }
    return true
  }

  /// Brings back a member that is down or paused, or one that was removed meanwhile.
  func reviveOne() throws -> Bool {
    let absent = model.indices { $0.role != .spare && $0.process != .running }
    guard let index = pick(absent) else { return false }
    try revive(index)
    return true
  }

  func upgrade() async throws -> Bool {
    guard let index = pick(model.members.filter { model[$0].runsPreviousRelease }) else {
      return false
    }
    try await stop(index)
    model[index].runsPreviousRelease = false
    try start(index)
    return true
  }

  // MARK: One process

  func start(_ index: Int) throws {
    let machine = model[index]
    let limit = pick(TortureProfile.requestLimits)!
    var drawn = ["--max-request-bytes=\(limit)"]
    for (flag, values) in TortureProfile.skewedFlags {
      let value = values.randomElement(using: &random)!
      if value != values[0] { drawn.append("--\(flag)=\(value)") }
    }
    if profile.finalizes, !machine.runsPreviousRelease {
      drawn.append("--upgrade-finalize-after=0s")
    }
    var flags = [
      "--listen-peer-urls", try listenURL(of: index), "--initial-advertise-peer-urls",
      machine.peerURL,
      "--listen-kube-urls", workload.configMaps.url(of: index), "--token-auth-file", tokenFile,
    ]
    if !machine.isFounder {
      let list = Set(model.members + [index]).sorted().map { "\(name($0))=\(model[$0].peerURL)" }
      flags += [
        "--initial-cluster-state=existing", "--initial-cluster", list.joined(separator: ","),
      ]
    }
    let programs = machine.runsPreviousRelease ? TortureSettings.previous : TortureSettings.programs
    let kind = machine.isFounder ? "founder " : ""
    let release = machine.runsPreviousRelease ? " (previous release)" : ""
    note("start \(kind)\(name(index))\(release): \(drawn.joined(separator: " "))")
    try cluster.nodes[index].launch(
      cluster.flags + flags + drawn, program: programs.map { $0 + "/keelson" },
      environment: disks.environment(of: cluster.nodes[index]))
    model[index].process = .running
    model[index].hasServed = false
    model[index].maxRequestBytes = limit
  }

  func kill(_ index: Int) throws {
    guard model[index].process != .down, let process = cluster.nodes[index].process else { return }
    note("SIGKILL \(name(index))")
    process.kill()
    try checkExit(of: index, allowing: [128 + SIGKILL])
  }

  /// Stops a running member gracefully, and kills a paused one.
  func stop(_ index: Int) async throws {
    guard model[index].process == .running, let process = cluster.nodes[index].process else {
      return try kill(index)
    }
    note("SIGTERM \(name(index))")
    process.signal(SIGTERM)
    if model.isStalled(index) {
      // A graceful stop needs the disk.
      try await sleep(upToMilliseconds: 1_000)
      _ = try speedUpDisk()
    }
    guard try await process.wait(seconds: Self.deadlineSeconds, until: \.hasEnded) else {
      throw Violation(.progress, "\(name(index)) does not stop after SIGTERM")
    }
    // The signal may arrive before the program has installed its handler.
    try checkExit(of: index, allowing: model[index].hasServed ? [0] : [0, 128 + SIGTERM])
  }

  func pause(_ index: Int) {
    note("SIGSTOP \(name(index))")
    cluster.nodes[index].process?.signal(SIGSTOP)
    model[index].process = .paused
  }

  func revive(_ index: Int) throws {
    switch model[index].process {
    case .running: break
    case .down: try start(index)
    case .paused:
      note("SIGCONT \(name(index))")
      cluster.nodes[index].process?.signal(SIGCONT)
      model[index].process = .running
    }
  }

  // MARK: Exits

  /// Restarts the members that had a reason to exit, as a service manager would.
  /// - Throws: a violation for any other exit, and one that a watch has found.
  func supervise() throws {
    if let violation = workload.revisions.violation { throw violation }
    for index in model.indices(where: { $0.process != .down })
    where cluster.nodes[index].process?.hasEnded == true {
      try checkExit(of: index, allowing: [])
      if model[index].role == .removed { model[index].role = .spare }
      guard model[index].role != .spare, index != leaving else { continue }
      if model[index].disk == .damaged {
        // The first exit may be the discovery of the damage. The second is a refusal, and the remedy is a new disk.
        model[index].exitsSinceDamage += 1
        if model[index].exitsSinceDamage > 1 { try erase(index) }
      }
      try start(index)
    }
  }

  private func checkExit(of index: Int, allowing codes: [Int32]) throws {
    guard let process = cluster.nodes[index].process, let code = process.exitCode else { return }
    model[index].process = .down
    if codes.contains(code) { return }
    let lines = process.errors.split(separator: "\n")
    let reason = lines.last { $0.contains("\"fatal\"") || $0.contains("Fatal error") } ?? lines.last
    let text = "\(name(index)) exited with \(code): \(reason ?? "")"
    let isExpected =
      if model[index].role == .removed || index == leaving {
        code <= 1
      } else {
        switch model[index].disk {
        case .intact: false
        case .empty: code == 1 && text.contains("cannot fetch cluster info")
        case .rolledBack, .damaged: code == 1
        }
      }
    guard isExpected else { throw Violation(.operation, text) }
    note(text)
  }
}
