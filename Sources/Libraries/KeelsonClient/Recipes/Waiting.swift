internal import KeelsonPrimitives

/// Building blocks shared by the recipes.
extension StoreClient {
  /// Waits until a key is deleted at `revision` or later. Also returns if that revision is compacted, so the caller
  /// must read the key again.
  func waitForDeletion(of key: Bytes, from revision: Revision) async throws(KeelsonError) {
    var request = WatchRequest(.key(key), startRevision: revision)
    request.omitsPuts = true
    try await waitForChange(request)
  }

  /// Waits until any of several keys is deleted, like `waitForDeletion(of:from:)`.
  func waitForDeletion(
    ofAnyOf keys: [Bytes], from revision: Revision
  ) async throws(KeelsonError) {
    let first = await withTaskGroup(of: Result<Void, KeelsonError>.self) { group in
      for key in keys {
        group.addTask {
          do throws(KeelsonError) {
            return .success(try await self.waitForDeletion(of: key, from: revision))
          } catch {
            return .failure(error)
          }
        }
      }
      defer { group.cancelAll() }
      return await group.next() ?? .success(())
    }
    try first.get()
  }

  /// Waits for the first event of a watch. Also returns if its start revision is compacted.
  func waitForChange(_ request: WatchRequest) async throws(KeelsonError) {
    var responses = watch(request).makeAsyncIterator()
    while true {
      do throws(KeelsonError) {
        guard let response = try await responses.next() else { throw .taskCancelled }
        if !response.events.isEmpty { return }
      } catch {
        if error.code == .compacted { return }
        throw error
      }
    }
  }

  /// Runs cleanup work, shielded from the task's cancellation.
  func evenIfCancelled(_ body: @escaping @Sendable () async -> Void) async {
    await Task.detached { await body() }.value
  }

  /// Commits a transaction, shielded from cancellation, because the caller must know what it acquired in order to
  /// release it. The wait that follows handles the cancellation.
  func commitShielded(
    _ transaction: Transaction, repeating repetition: Repetition = .unsent
  ) async throws(KeelsonError) -> TransactionResponse {
    if Task.isCancelled { throw .taskCancelled }
    let outcome = await Task.detached { () async -> Result<TransactionResponse, KeelsonError> in
      do throws(KeelsonError) {
        return .success(try await self.commit(transaction, repeating: repetition))
      } catch {
        return .failure(error)
      }
    }.value
    return try outcome.get()
  }

  /// Backs off exponentially with jitter after a conflict.
  func pause(afterAttempt attempt: Int) async throws(KeelsonError) {
    let longest = Backoff(from: .milliseconds(2), to: .milliseconds(256)).delay(attempt)
    do {
      // Competitors must spread over the whole interval, or they conflict again.
      try await Task.sleep(for: max(.microseconds(500), longest * Double.random(in: 0...1)))
    } catch {
      throw .taskCancelled
    }
  }
}

extension LeaseID {
  /// The lease ID as it appears in the recipes' keys.
  var hexadecimal: String { String(UInt64(bitPattern: rawValue), radix: 16) }
}
