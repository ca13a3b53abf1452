package import KeelsonAPIMachinery
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonRequests

/// What Pod Security has decided about one write, for the metrics. A write that is planned several times counts once.
///
/// Like its request, it is used by one thread at a time.
package final class PodSecurityTally: @unchecked Sendable {
  package struct Entry: Hashable, Sendable {
    /// Nil if the write is exempt.
    package let evaluation: Evaluation?
    package let isCreate: Bool
    /// False for the template in a workload.
    package let isPod: Bool
    package let subresource: ByteString
  }

  package struct Evaluation: Hashable, Sendable {
    package let isAllowed: Bool
    let mode: PodSecurityStandard.Mode
    let standard: PodSecurityStandard

    package var modeName: ByteString { mode.rawValue }

    package var levelName: ByteString { "\(standard.level)" }

    /// Labels can name any version, so those that do not exist yet share one name.
    package var versionName: ByteString {
      if standard.version == PodSecurityStandard.latest || standard.level == .privileged {
        return "latest"
      }
      return standard.version > KubernetesRelease.newest.rawValue
        ? "future" : "v1.\(standard.version)"
    }
  }

  package private(set) var entries: [Entry] = []
  private let isPod: Bool

  /// Returns nil for a type that Pod Security does not judge.
  package init?(for type: ResourceType) {
    guard type.isA(.pods) || type.isA(.podTemplates) || type.strategy.traits.podTemplatePath != nil
    else { return nil }
    isPod = type.isA(.pods)
  }

  func add(_ evaluation: Evaluation?, isCreate: Bool, subresource: ByteString?) {
    let entry = Entry(
      evaluation: evaluation, isCreate: isCreate, isPod: isPod, subresource: subresource ?? "")
    if !entries.contains(entry) { entries.append(entry) }
  }
}
