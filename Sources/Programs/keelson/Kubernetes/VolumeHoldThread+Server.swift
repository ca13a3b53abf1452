internal import KeelsonAdmission
internal import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonMember

extension VolumeHoldThread {
  convenience init(
    _ settings: ServerSettings, of member: Member, _ health: MemberHealth,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    let servesAPI = !settings.kubernetesURLs.isEmpty
    self.init(
      member, settings.keys.encryption,
      graceSeconds: servesAPI ? settings.kubernetes.admission.volumeGraceSeconds : 0, log: log
    ) { health.report([$0.map(Self.problem)], from: .volumes) }
  }

  private static func problem(_ cause: String) -> Problem {
    Problem(
      .volumesNotReleased, .warning, "the leader cannot release volumes",
      advice: "They stay held after their grace period. The leader's log has the reason, such as"
        + " encryption by a kube-apiserver. 'kubectl keelson release-volume' releases them, and"
        + " 'kubectl keelson hold-volumes --off' ends the hold.",
      details: [.init("error", cause)])
  }
}
