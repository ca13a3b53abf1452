package import KeelsonAPIMachinery
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
package import KeelsonMember
package import KeelsonPrimitives
internal import Synchronization

/// The threads that load a `StoredIndex` and serve the requests that wait for it.
package struct IndexThreads: Sendable {
  package let readers: ReaderPool
  /// Whether the server is shutting down, and so waits for all queued work.
  let isStopping: @Sendable () -> Bool
  /// Runs a closure after a delay in seconds, on a thread that must not block.
  let pause: @Sendable (Double, @escaping @Sendable () -> Void) -> Void

  package init(
    readers: ReaderPool, isStopping: @escaping @Sendable () -> Bool,
    pause: @escaping @Sendable (Double, @escaping @Sendable () -> Void) -> Void
  ) {
    self.readers = readers
    self.isStopping = isStopping
    self.pause = pause
  }

}

/// Requests that wait until an index is up to date.
struct IndexWaiters: Sendable {
  struct Waiter: Sendable {
    /// The revision that the index must reach.
    var revision: Revision
    var since: MonotonicTime
    var body: @Sendable (APIError?) -> Void
  }

  var all: [Waiter] = []
  /// Whether the loop that updates the index and resumes waiting requests is running.
  var isServing = false

  /// The oldest waiting request. If there is none, reading this clears `isServing`.
  var first: Waiter? {
    mutating get {
      if all.isEmpty { isServing = false }
      return all.first
    }
  }
}

extension StoredIndex {
  /// The interval for polling whether the watch has delivered a revision.
  private static var pauseSeconds: Double { 0.000_25 }

  /// Calls `body` when the index includes `revision`, or with an error: immediately, or later on any thread.
  ///
  /// One reader thread serves all waiters, which leaves the others free. No thread blocks on watch delivery.
  package func sync(
    through revision: Revision, on threads: IndexThreads,
    _ body: @escaping @Sendable (APIError?) -> Void
  ) {
    if isUpToDate(through: revision) { return body(nil) }
    let new = IndexWaiters.Waiter(
      revision: requiredRevision(through: revision), since: RequestTimes.now, body: body)
    let isFirst = waiters.withLock { waiters -> Bool? in
      if waiters.all.count >= KubernetesLimits.waitingObjectReads { return nil }
      waiters.all.append(new)
      defer { waiters.isServing = true }
      return !waiters.isServing
    }
    guard let isFirst else { return body(.tooManyRequests) }
    if isFirst { serveWaiters(on: threads) }
  }

  /// Updates the index until all waiters are resumed or have failed.
  private func serveWaiters(on threads: IndexThreads) {
    while let first = waiters.withLock({ $0.first }) {
      if tryCatchUp(through: first.revision) {
        resumeReady()
        continue
      }
      if threads.isStopping() {
        failAll(.stopping)
        continue
      }
      if expectsWatchDelivery(of: first.revision, since: first.since) {
        return threads.pause(Self.pauseSeconds) { self.serveWaiters(on: threads) }
      }
      let isAccepted = threads.readers.submit(isLong: mayTakeLong(through: first.revision)) {
        if !threads.isStopping() {
          do throws(APIError) {
            try self.read(through: first.revision)
            self.resumeReady()
          } catch { self.failAll(error) }
        }
        self.serveWaiters(on: threads)
      }
      if isAccepted { return }
      failAll(.tooManyRequests)
    }
  }

  /// Resumes the first waiter, whose revision was reached, and the following ones that the index also covers.
  private func resumeReady() {
    let ready = waiters.withLock { waiters in
      let count = max(1, waiters.all.prefix { covers($0.revision) }.count)
      defer { waiters.all.removeFirst(count) }
      return waiters.all.prefix(count)
    }
    for waiter in ready { waiter.body(nil) }
  }

  private func failAll(_ error: APIError) {
    let all = waiters.withLock { waiters in
      defer { waiters.all = [] }
      return waiters.all
    }
    for waiter in all { waiter.body(error) }
  }
}
