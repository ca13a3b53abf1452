internal import KeelsonTelemetry
internal import Synchronization

/// Renders `/metrics` away from the event loops, once for all requests that wait.
///
/// It uses no reader thread, because the page must be served while those hang on a disk.
final class ScrapeQueue: Sendable {
  typealias Completion = @Sendable (String) -> Void

  private struct State {
    var waiting: [Completion] = []
    var isRendering = false
  }

  private static let waitingMax = 256

  private let metrics: MetricRegistry
  private let state = Mutex(State())

  init(_ metrics: MetricRegistry) { self.metrics = metrics }

  /// Passes a page that is rendered after this call to `completion`, on any thread. Returns false
  /// if too many requests wait.
  func add(_ completion: @escaping Completion) -> Bool {
    state.withLock { state in
      guard state.waiting.count < Self.waitingMax else { return false }
      state.waiting.append(completion)
      if !state.isRendering {
        state.isRendering = true
        Task { await self.render() }
      }
      return true
    }
  }

  private func render() async {
    while true {
      let batch = state.withLock { state in
        state.isRendering = !state.waiting.isEmpty
        return exchange(&state.waiting, with: [])
      }
      if batch.isEmpty { return }

      let page = metrics.exposition()
      for completion in batch {
        completion(page)
      }
      await Task.yield()
    }
  }
}
