package import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonMemory
package import KeelsonRegistry

/// The webhook calls of one write, which share a deadline and a memory reservation.
package struct WebhookSession: Sendable {
  private let client: WebhookClient
  private let memory: MemoryReservation
  private let deadline: ContinuousClock.Instant

  /// - Parameter timeout: the client's own limit for the request.
  package init(_ client: WebhookClient, timeout: Duration? = nil) {
    let limit = Duration.seconds(KubernetesLimits.webhookSeconds)
    deadline = .now + min(limit, timeout ?? limit)
    self.client = client
    memory = client.share()
  }

  /// May block on disk I/O. `completion` is called once, on any thread.
  package func call(
    _ calls: WebhookCalls,
    completion: @escaping @Sendable (Result<WebhookReplies, APIError>) -> Void
  ) {
    let seconds = (deadline - .now) / .seconds(1)
    guard seconds > 0 else { return completion(.failure(.requestTimeout)) }
    do throws(APIError) {
      switch calls {
      case .admission(let calls):
        try client.invoke(calls, seconds: seconds, holding: memory) {
          // A call that the deadline has cut short must not count as a failure that its policy may ignore.
          completion(.now < deadline ? $0.map(WebhookReplies.admission) : .failure(.requestTimeout))
        }
      case .conversion(let call):
        try client.invoke(call, seconds: seconds, holding: memory) {
          completion($0.map(WebhookReplies.conversion))
        }
      }
    } catch {
      completion(.failure(error))
    }
  }
}
