internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives

extension HTTPResponder {
  /// Runs work that has no side effects within a `WorkBudget`. On a reader thread, it stops when the
  /// client leaves or the request times out.
  /// - Throws: `needsReader` if the work is too long for the event loop. The caller must repeat it.
  func withWorkBudget<Output>(_ body: () throws(APIError) -> Output) throws(APIError) -> Output {
    if loop.isCurrent {
      var budget = WorkBudget(.eventLoop)
      return try budget.run(or: { _ in APIError.needsReader }, body)
    }
    let deadline = ContinuousClock.now + Self.workTimeout
    var budget = WorkBudget(.request) {
      if self.isCancelled { return .cancellation }
      return ContinuousClock.now > deadline ? .deadline : nil
    }
    return try budget.run(body)
  }

  /// kube-apiserver's request timeout.
  private static let workTimeout = Duration.seconds(60)
}

extension APIError {
  static let needsReader = unavailable("the work is too long for an event loop")
}
