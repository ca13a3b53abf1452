internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// Serves one `Election.Observe` call: streams each leader and each proclaimed value in order. A slow client may miss
/// intermediate values, but never the latest.
final class ElectionObserver: @unchecked Sendable {
  // `@unchecked Sendable`: confined to the call's event loop.
  private let call: ServerCall
  private let inner: NestedCalls
  private let queue: LockQueue
  private let context: APIContext
  /// The latest response that could not be sent yet.
  private var waiting: V3electionpb_LeaderResponse?

  init(_ name: Bytes, _ call: ServerCall, _ methods: NestedMethods, _ context: APIContext) {
    self.call = call
    self.context = context
    inner = NestedCalls(call, methods)
    queue = LockQueue(name, inner, context)
  }

  /// Finds the current leader, and watches it.
  func start() {
    call.assertInEventLoop()
    guard context.streams.add(call) else { return }
    // The wait for a leader is unbounded, so stop counting this request against the shared request memory budget.
    guard call.yieldRequestBudget() else { return call.finish(.tooManyRequests) }
    call.onWritable = {
      guard let last = self.waiting else { return }
      self.waiting = nil
      self.call.send(last)
    }
    find()
  }

  private func find() {
    call.assertInEventLoop()
    inner.unary(
      inner.methods.range, queue.firstInQueue, as: Etcdserverpb_RangeResponse.self
    ) { response in
      if let leader = response.kvs.first {
        self.follow(leader, response.header)
      } else {
        self.awaitLeader(after: response.header.revision)
      }
    }
  }

  /// Sends the leader's current value, and then its updates until its key is deleted.
  private func follow(_ leader: Mvccpb_KeyValue, _ header: Etcdserverpb_ResponseHeader) {
    send(leader, header)
    let request = Etcdserverpb_WatchCreateRequest.with {
      $0.key = leader.key
      $0.startRevision = header.revision + 1
    }
    inner.watch(request) { response in
      if self.hasFailed(response) { return false }
      for event in response.events {
        if event.type == .delete { return self.findAgain() }
        self.send(event.kv, response.header)
      }
      return response.canceled ? self.findAgain() : true
    }
  }

  private func awaitLeader(after revision: Int64) {
    let all = queue.firstInQueue
    let request = Etcdserverpb_WatchCreateRequest.with {
      $0.key = all.key
      $0.rangeEnd = all.rangeEnd
      $0.startRevision = revision + 1
      $0.filters = [.nodelete]
    }
    inner.watch(request) { response in
      if self.hasFailed(response) { return false }
      return response.canceled || !response.events.isEmpty ? self.findAgain() : true
    }
  }

  /// Looks up the leader again once the watch has ended. Returns false, which ends the watch.
  private func findAgain() -> Bool {
    call.execute { self.find() }
    return false
  }

  private func hasFailed(_ response: Etcdserverpb_WatchResponse) -> Bool {
    guard response.canceled, response.compactRevision == 0 else { return false }
    call.finish(CallStatus(.unknown, response.cancelReason))
    return true
  }

  private func send(_ leader: Mvccpb_KeyValue, _ header: Etcdserverpb_ResponseHeader) {
    let response = V3electionpb_LeaderResponse.with {
      $0.header = header
      $0.kv = leader
    }
    if call.isWritable { call.send(response) } else { waiting = response }
  }
}
