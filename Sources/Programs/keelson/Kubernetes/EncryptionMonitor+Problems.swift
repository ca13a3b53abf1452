internal import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonMember
internal import KeelsonPrimitives

extension EncryptionMonitor {
  /// Polls the keys and reports their problems, until the server stops.
  func follow(for server: KubernetesServer, _ health: MemberHealth) async {
    while (try? await Task.sleep(for: KubernetesServer.pause)) != nil, !server.isStopped {
      let failures = await poll()
      health.report(failures.problems, from: .encryption)

      let outage = failures.mismatch.map {
        KubernetesServer.waiting(for: "its encryption keys", .error, String($0))
      }
      health.report([outage], from: .kubernetes)
    }
  }
}

extension EncryptionMonitor.Failures {
  var problems: [Problem?] {
    [
      Problem(
        .keyMismatch, "this member's encryption configuration does not fit the cluster's",
        error: mismatch.map(String.init)),
      Problem(.kmsDown, "a KMS plugin is down", error: kms.map(String.init)),
      Problem(
        .keysNotApplied,
        "the encryption configuration cannot be reloaded, and the previous one stays in use",
        error: reload.map(String.init)),
      Problem(
        .keysNotApplied, "the encryption settings cannot be stored",
        error: write.map(String.init)),
    ]
  }
}
