internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import Synchronization

/// Tracks long-lived streams, so that a stopping server can end them instead of waiting for them.
final class OpenStreams: Sendable {
  private struct Entry: Sendable {
    /// The call, retained until it ends. A weak reference would slow down every retain and release of the call.
    var call: ServerCall
    /// Runs on the call's event loop when users or roles have changed.
    var onAccessChange: (@Sendable () -> Void)?
    /// Runs on the call's event loop when the shutdown starts.
    var onShutdown: (@Sendable () -> Void)?
  }

  private struct State: Sendable {
    var entries: [Int: Entry] = [:]
    var added = 0
    var isStopping = false
  }

  private let state = Mutex(State())

  /// Tracks a call until it ends. If the server is stopping, it fails the call and returns false. Call it on the event
  /// loop, before setting the call's handlers.
  func add(
    _ call: ServerCall, onAccessChange: (@Sendable () -> Void)? = nil,
    onShutdown: (@Sendable () -> Void)? = nil
  ) -> Bool {
    if call.isFinished { return false }
    let number = state.withLock { state -> Int? in
      if state.isStopping { return nil }
      state.added += 1
      state.entries[state.added] = Entry(
        call: call, onAccessChange: onAccessChange, onShutdown: onShutdown)
      return state.added
    }
    guard let number else {
      call.finish(.stopped)
      return false
    }
    call.onEnd = { self.remove(number) }
    return true
  }

  private func remove(_ number: Int) {
    // Release the call outside the lock.
    _ = state.withLock { $0.entries.removeValue(forKey: number) }
  }

  var count: Int { state.withLock { $0.entries.count } }

  var isStopping: Bool { state.withLock { $0.isStopping } }

  /// Makes the streams recheck their permissions.
  func accessChanged() {
    for entry in entries {
      if let body = entry.onAccessChange { entry.call.execute(body) }
    }
  }

  func announceShutdown() {
    for entry in entries {
      if let body = entry.onShutdown { entry.call.execute(body) }
    }
  }

  /// Ends the streams that need the cluster, so that their clients resume them at another member.
  ///
  /// etcd's Go client would give up a watch that ends with `noLeader`, and a kube-apiserver would list everything again.
  func sendAway() {
    for call in entries.map(\.call) where Self.clusterMethods.contains(call.path) {
      call.execute { call.finish(.sentAway) }
    }
  }

  /// Snapshots and health checks are about this member, and the recipes end with their nested watches.
  private static let clusterMethods = [
    "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive",
  ]

  /// Ends the streams that serve stored data, because this member's data is corrupt.
  func endStreamsServingData() {
    for call in entries.map(\.call) {
      call.execute { if APIContext.showsHistory(call) { call.finish(.corrupt) } }
    }
  }

  /// Ends all streams, and rejects new ones.
  func endAll() {
    let ended = state.withLock { state in
      state.isStopping = true
      defer { state.entries = [:] }
      return state.entries
    }
    for call in ended.values.map(\.call) { call.execute { call.finish(.stopped) } }
  }

  private var entries: [Entry] { state.withLock { Array($0.entries.values) } }
}
