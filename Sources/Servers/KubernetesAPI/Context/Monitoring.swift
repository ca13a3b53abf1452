internal import KeelsonHTTPServer
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember

/// The metrics, logs and health checks of the Kubernetes API.
final class Monitoring: Sendable {
  let metrics: RequestMetrics
  let auditLog: AuditLog?
  let slowRequests: SlowRequestLog
  let storeHealth: SharedHealthCheck
  let healthChecks = HealthCheckMetrics()

  init(
    _ member: Member, _ metrics: RequestMetrics, _ auditLog: AuditLog?,
    _ slowRequests: SlowRequestLog
  ) {
    self.metrics = metrics
    self.auditLog = auditLog
    self.slowRequests = slowRequests
    storeHealth = Self.storeCheck(of: member)
  }

  /// Checks the store with a linearizable read through the replica thread, which also detects a stalled disk.
  private static func storeCheck(of member: Member) -> SharedHealthCheck {
    SharedHealthCheck(timeout: .seconds(KubernetesLimits.healthCheckSeconds)) { done in
      guard member.isReady, member.hasLeader else { return done("there is no leader") }
      if member.isQuarantined { return done("the member's data may be corrupt") }
      member.probeRead { done($0.map { "\($0)" }) }
    }
  }
}
