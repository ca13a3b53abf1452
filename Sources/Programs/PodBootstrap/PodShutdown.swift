/// Decides whether a pod that is about to stop should keep its member running a little longer.
package struct PodShutdown {
  /// Returns the response of one of the member's probes, or nil if there is none.
  package typealias Probe = (_ path: String) async -> (status: Int, text: String)?

  private let voters: Int
  private let probe: Probe

  package init(voters: Int, probe: @escaping Probe) {
    self.voters = voters
    self.probe = probe
  }

  /// Returns why the member should not stop now, or nil if a wait would gain nothing.
  package func reasonToWait() async -> String? {
    // Fewer than three members never have a quorum without one of them.
    guard voters >= 3 else { return nil }
    guard let safety = await probe("/readyz/safe_to_stop"), safety.status == 503 else { return nil }

    // If the cluster does not work with this member either, its restart may be the repair.
    let isServing = await probe("/readyz?include=disk")?.status == 200
    return isServing ? Self.reason(in: safety.text) : nil
  }

  /// Returns the reason in a probe's response, which has etcd's format: `[-]CHECK failed: REASON`.
  private static func reason(in response: String) -> String {
    let prefix = "[-]safe_to_stop failed: "
    let line = response.prefix { $0 != "\n" }
    return String(line.hasPrefix(prefix) ? line.dropFirst(prefix.count) : line)
  }
}
