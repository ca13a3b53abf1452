internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonHTTPTransport
internal import KeelsonPodBootstrap

extension KubeadmNode {
  /// `kubeadm restart`: checks `keelson.env`, and restarts the member with it.
  /// - Parameter isForced: depends on neither the other members nor the backup target.
  package func applySettings(isForced: Bool) async throws {
    // A backup target has a copy of the settings, which must stay current.
    if !isForced, try BackupSettings(in: keelsonPod().settingsFolder(), on: self).target != nil {
      return try await BackupSetup(on: self, TargetAccess()).run()
    }

    let lock = try lock()
    defer { withExtendedLifetime(lock) {} }
    let pod = try keelsonPod()
    try await trySettings(of: pod)
    if !isForced { try await requireSafeToStop(pod) }

    if case .waiting(let reason) = try await restart(after: {}) {
      throw Failure(
        .error, "the member has restarted, and is \(reason)",
        advice: "'keelsonctl status' shows which members are missing.")
    }
    Output.write("The member serves with its settings.\n")
  }

  /// Lets the member's image check the user's file, because a slip would keep the member down.
  ///
  /// That takes a pod. Without the API, the user may be correcting just such a slip.
  func trySettings(of pod: StaticPod) async throws {
    guard await serves(pod), let api = try? AdminAPI(self),
      let mirror = try? await api.storePods().first(where: { $0[flag: "name"] == pod[flag: "name"] }
      )
    else {
      return Output.writeError(
        "The Kubernetes API is unavailable, so the member checks its settings when it starts\n")
    }

    let check = TaskPod.Step(
      name: "settings", image: pod.image, command: pod.command + ["--check-settings"])
    try await api.runTrial([TaskPod(member: mirror, steps: [check])])
  }

  /// Throws if a cluster that can spare a member cannot spare this one now.
  func requireSafeToStop(_ pod: StaticPod) async throws {
    // A member that does not respond is not what keeps the quorum.
    guard let list = try? await withClient(of: pod, { try await $0.members() }) else { return }

    let shutdown = PodShutdown(voters: list.members.count { !$0.isLearner }) { path in
      let response = try? await probe(path, of: pod, seconds: KubeadmLimits.quorumProbeSeconds)
      return response.map { ($0.status, String(decoding: $0.body, as: UTF8.self)) }
    }
    // The member that was restarted before this one may still be catching up.
    try await retrying(for: KubeadmLimits.peerContact) {
      guard let reason = await shutdown.reasonToWait() else { return }
      throw Failure(
        .error, "the member was not restarted, because the cluster needs it: \(reason)",
        advice: .text(
          "Start the other members, and run this again."
            + " 'keelsonctl kubeadm restart --force' accepts the outage."))
    }
  }
}
