internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonTelemetry

/// How far a mirror's copy is behind its source. The copy reports it, because a mirror that is down cannot.
struct MirrorLag: Sendable {
  let member: Member
  let services: EtcdServices
  let started = LinuxClock().wallTime()

  /// Nil if the store is not a mirror's copy.
  var seconds: Double? {
    guard let seen = try? member.store.mirrorState()?.seen else { return nil }
    let since = max(seen == .origin ? started : seen.time, services.mirrorReached)
    return max(0, Double(LinuxClock().wallTime().nanoseconds - since.nanoseconds) / 1e9)
  }

  func register(in metrics: MetricRegistry) {
    metrics.computed(
      "keelson_mirror_lag_seconds",
      help:
        "Upper bound for the age of the oldest change that a mirror's copy lacks; 0 in other stores."
    ) { seconds ?? 0 }
  }
}
