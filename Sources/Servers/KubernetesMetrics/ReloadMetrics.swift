internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of the reloads of `--authorization-config`. Their hash shows whether
/// all members use the same file.
///
/// Source: https://kubernetes.io/docs/reference/instrumentation/metrics.
package final class ReloadMetrics: Sendable {
  private struct Outcomes {
    var count = 0
    var latestSeconds = 0.0
  }

  private struct State {
    /// The hashes of the member's name and of the content in use. They are empty without a file.
    var member = ""
    var content = ""
    var byStatus: [ByteString: Outcomes] = [:]

    mutating func note(_ status: ByteString) {
      byStatus[status, default: Outcomes()].count += 1
      byStatus[status]?.latestSeconds = Double(LinuxClock().wallTime().nanoseconds) / 1e9
    }
  }

  private static let prefix: String = "apiserver_authorization_config_controller_"

  private let state = Mutex(State())

  package func noteStart(memberHash: ByteString, contentHash: ByteString) {
    state.withLock { state in
      state.member = memberHash
      state.content = contentHash
    }
  }

  package func noteReload(contentHash: ByteString) {
    state.withLock { state in
      state.content = contentHash
      state.note("success")
    }
  }

  package func noteFailure() { state.withLock { $0.note("failure") } }

  func register(in registry: MetricRegistry) {
    registry.collected(
      Self.prefix + "automatic_reloads_total",
      help: "Changes of the authorization configuration, by whether they were applied.",
      isCounter: true
    ) { [self] in series { Double($0.count) } }
    registry.collected(
      Self.prefix + "automatic_reload_last_timestamp_seconds",
      help: "When the authorization configuration was last reloaded or refused, in Unix seconds."
    ) { [self] in series(\.latestSeconds) }
    registry.collected(
      Self.prefix + "last_config_info",
      help: "The hash of the authorization configuration in use, as a label."
    ) { [self] in
      let state = state.withLock { $0 }
      if state.content.isEmpty { return [] }
      return [([("apiserver_id_hash", state.member), ("hash", state.content)], 1)]
    }
  }

  private func series(_ value: (Outcomes) -> Double) -> [(
    labels: MetricRegistry.Labels, value: Double
  )] {
    let state = state.withLock { $0 }
    return state.byStatus.map { status, outcomes in
      let labels: MetricRegistry.Labels = [("apiserver_id_hash", state.member), ("status", status)]
      return (labels, value(outcomes))
    }
  }
}
