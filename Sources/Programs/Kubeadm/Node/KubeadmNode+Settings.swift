internal import KeelsonCommandRuntime

extension KubeadmNode {
  /// `kubeadm restart`: checks `keelson.env`, and restarts the member with it.
  package func applySettings() async throws {
    // A backup target has a copy of the settings, which must stay current.
    if try BackupSettings(in: keelsonPod().settingsFolder(), on: self).target != nil {
      return try await BackupSetup(on: self, TargetAccess()).run()
    }

    let lock = try lock()
    defer { withExtendedLifetime(lock) {} }
    try await trySettings(of: keelsonPod())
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
    else { return }

    let check = TaskPod.Step(
      name: "settings", image: pod.image, command: pod.command + ["--check-settings"])
    try await api.runTrial([TaskPod(member: mirror, steps: [check])])
  }
}
