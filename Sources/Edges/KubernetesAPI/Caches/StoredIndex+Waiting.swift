internal import APIMachinery
internal import Environment
internal import Primitives
internal import Synchronization

/// Where an index is read, and waited for.
struct IndexThreads: Sendable {
  let readers: ReaderScheduler
  /// Whether the server stops, which waits for all that has begun.
  let isStopping: @Sendable () -> Bool
  /// Runs something after some seconds, where nobody may be held up.
  let pause: @Sendable (Double, @escaping @Sendable () -> Void) -> Void
}

/// Requests that wait until an index is up to date.
struct IndexWaiters: Sendable {
  struct Waiter: Sendable {
    /// Up to where it has to be.
    var revision: Revision
    var since: MonotonicTime
    var body: @Sendable (APIError?) -> Void
  }

  var all: [Waiter] = []
  /// Whether somebody sees to it that they go on.
  var isServing = false

  /// Who has waited longest; nil: nobody waits, and nobody needs to see to it.
  var first: Waiter? {
    mutating get {
      if all.isEmpty { isServing = false }
      return all.first
    }
  }
}

extension StoredIndex {
  /// After how many seconds it is looked again whether watches have been told.
  private static var pauseSeconds: Double { 0.000_25 }

  /// Calls `body` when decisions can rest on everything up to a revision, or with the reason why they cannot: at once, or later
  /// on any thread.
  ///
  /// One thread reads, however many requests wait, and the others are there for those who need nothing of it. None waits for
  /// watches to be told.
  func sync(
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

  /// Has all go on, one after the other or together.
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
      let isAccepted = threads.readers.run(isLong: mayTakeLong(through: first.revision)) {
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

  /// Has the first one go on, for whom enough has been read, and those behind for whom that is true as well.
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
