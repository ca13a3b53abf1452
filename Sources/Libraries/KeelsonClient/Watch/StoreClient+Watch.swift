public import KeelsonPrimitives

extension StoreClient {
  /// Watches keys; the watch begins when the result is iterated.
  ///
  /// After a lost connection, the watch resumes from the revision after the last delivered one, on another endpoint if
  /// necessary. No event is lost or duplicated.
  ///
  /// ```swift
  /// for try await response in client.watch(.prefix("/config/")) {
  ///   for event in response.events { print(event.kind, event.record.keyText) }
  /// }
  /// ```
  public func watch(_ keys: KeySelection, from revision: Revision = .zero) -> Watch {
    watch(WatchRequest(keys, startRevision: revision))
  }

  /// Watches keys; the watch begins when the result is iterated.
  public func watch(_ request: WatchRequest) -> Watch {
    Watch(session: WatchSession(client: self, request: request))
  }
}

/// A sequence of watch responses, to be iterated once, by one task.
///
/// A second task that iterates concurrently gets `failedPrecondition`. The watch throws `compacted`, with the oldest
/// available revision, if its next revision has been compacted, and `watchCancelled` if the server cancels it.
/// Cancelling the task ends the sequence.
public struct Watch: AsyncSequence, Sendable {
  let session: WatchSession

  /// Requests a progress notification, which arrives as a response without events after all earlier events.
  ///
  /// Does nothing while the watch is not established.
  public func requestProgress() async { await session.requestProgress() }

  /// That of the current server; nil before the first progress request.
  package var progressOrdering: ProgressOrdering? { session.progressOrdering }

  /// Returns an iterator, whose first `next` starts the watch.
  public func makeAsyncIterator() -> Iterator { Iterator(session: session) }

  /// An iterator over the responses.
  public struct Iterator: AsyncIteratorProtocol {
    let session: WatchSession

    /// Returns the next response; nil when the task is cancelled.
    public mutating func next() async throws(KeelsonError) -> WatchResponse? {
      do throws(KeelsonError) {
        return try await session.next()
      } catch {
        if error.code == .cancelled, Task.isCancelled { return nil }
        throw error
      }
    }

    /// Returns the next response; nil when the task is cancelled.
    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(KeelsonError) -> WatchResponse? { try await next() }
  }
}
