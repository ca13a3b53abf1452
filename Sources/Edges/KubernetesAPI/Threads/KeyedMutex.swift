internal import Member
internal import Synchronization

/// Lets one at a time do what takes several steps, in the order in which they came. There may be turns for several things,
/// each with a name: nobody waits for those who want another one.
final class KeyedMutex: Sendable {
  private let waitingMax: Int
  /// Who waits, by the names of the things: nobody has the turn for one that is missing here.
  private let waiting = Mutex<[String: WaitingWork]>([:])

  /// - Parameter waitingMax: how many may wait for each thing. Beyond: they are refused.
  init(waitingMax: Int) { self.waitingMax = waitingMax }

  /// Calls `body` when its turn comes, on this thread or on that of whoever ended the turn before; false if too many
  /// wait. `unlock` must follow.
  func lock(for name: String = "", _ body: @escaping @Sendable () -> Void) -> Bool {
    let isAcquired = waiting.withLock { waiting -> Bool? in
      guard let count = waiting[name]?.count else {
        waiting[name] = WaitingWork()
        return true
      }
      if count >= waitingMax { return nil }
      waiting[name]?.append(body)
      return false
    }
    if isAcquired == true { body() }
    return isAcquired != nil
  }

  /// Lets the next one begin.
  func unlock(for name: String = "") {
    let next = waiting.withLock { waiting in
      let next = waiting[name]?.popFirst()
      if next == nil { waiting[name] = nil }
      return next
    }
    next?()
  }
}
