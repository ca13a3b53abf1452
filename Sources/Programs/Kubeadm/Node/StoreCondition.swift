internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives

/// What the member in a node's static pod is doing. It can be Keelson or etcd.
package enum StoreCondition: Equatable, Sendable {
  case serving
  /// It needs other members. The text is its own.
  case waiting(String)
  /// It refuses to take etcd's data over, until it is restarted.
  case blocked(String)
  /// It responds, but does not serve yet.
  case starting(String)
  case silent

  /// Reads the first line of a response to `/readyz`.
  init(unready reason: String) {
    if reason.hasPrefix("waiting for") {
      self = .waiting(reason)
    } else if reason.hasPrefix("cannot take over") {
      self = .blocked(reason)
    } else {
      self = .starting(reason)
    }
  }
}

extension KubeadmNode {
  /// Asks the member, which takes about a second at most.
  package func condition(of pod: StaticPod) async throws -> StoreCondition {
    guard let response = try await probe("/readyz", of: pod) else {
      return await serves(pod) ? .serving : .silent
    }

    let reason = String(decoding: response.body.prefix { $0 != 10 }, as: UTF8.self)
    let condition = StoreCondition(unready: reason)
    if case .starting = condition, await serves(pod) { return .serving }
    return condition
  }

  /// Whether the member's process runs. An etcd without a quorum is slow to respond to `/readyz`.
  func isAlive(_ pod: StaticPod) async throws -> Bool {
    if try await probe("/livez", of: pod) != nil { return true }
    return await serves(pod)
  }

  /// Returns nil if the member does not respond.
  func probe(_ path: String, of pod: StaticPod, seconds: Double = 1) async throws -> HTTPResponse? {
    let url = try MemberURL(pod.list("listen-metrics-urls")[0])
    guard case .host(let host, let port) = url.place else { return nil }
    return try? await HTTPResponse.fetch(
      path, from: .tcp(host: host, port: port),
      tls: url.isSecure ? .client(verification: .none) : nil, seconds: seconds)
  }

  /// Whether the member in `pod` completes a linearizable read.
  package func serves(_ pod: StaticPod) async -> Bool {
    let response = try? await withClient(of: pod) {
      try await $0.range(RangeRequest(.key("health")), timeout: .after(.seconds(1)))
    }
    return response != nil
  }
}
