package import KeelsonAdmission
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// kube-apiserver's metrics of Pod Security admission.
///
/// Source: "Metrics" in https://kubernetes.io/docs/concepts/security/pod-security-admission.
package final class PodSecurityMetrics: Sendable {
  /// The cardinality limit, which only labels with many different future versions can reach.
  private static let entriesMax = 4_096

  private let counts = Mutex<[PodSecurityTally.Entry: Int]>([:])

  package func note(_ tally: PodSecurityTally) {
    if tally.entries.isEmpty { return }
    counts.withLock { counts in
      for entry in tally.entries where counts.count < Self.entriesMax || counts[entry] != nil {
        counts[entry, default: 0] += 1
      }
    }
  }

  func register(in registry: MetricRegistry) {
    registry.collected(
      "pod_security_evaluations_total",
      help:
        "Pods and pod templates that Pod Security has judged. The modes audit and warn count only violations.",
      isCounter: true
    ) { [self] in samples(areExempt: false) }
    registry.collected(
      "pod_security_exemptions_total", help: "Writes that were exempt from Pod Security.",
      isCounter: true
    ) { [self] in samples(areExempt: true) }
  }

  private func samples(areExempt: Bool) -> [(MetricRegistry.Labels, Double)] {
    var sums: [[ByteString]: (MetricRegistry.Labels, Double)] = [:]
    // As in kube-apiserver, one series exists from the start, so that a rate sees the first exemption.
    if areExempt {
      let labels = Self.labels(isCreate: true, isPod: true, subresource: "")
      sums[labels.map(\.1)] = (labels, 0)
    }

    for (entry, count) in counts.withLock({ $0 }) where (entry.evaluation == nil) == areExempt {
      var labels = Self.labels(
        isCreate: entry.isCreate, isPod: entry.isPod, subresource: entry.subresource)
      if let evaluation = entry.evaluation {
        labels += [
          ("decision", evaluation.isAllowed ? "allow" : "deny"), ("mode", evaluation.modeName),
          ("policy_level", evaluation.levelName), ("policy_version", evaluation.versionName),
        ]
      }
      sums[labels.map(\.1), default: (labels, 0)].1 += Double(count)
    }
    return Array(sums.values)
  }

  private static func labels(isCreate: Bool, isPod: Bool, subresource: ByteString)
    -> MetricRegistry.Labels
  {
    [
      ("request_operation", isCreate ? "create" : "update"),
      ("resource", isPod ? "pod" : "controller"), ("subresource", subresource),
    ]
  }
}
