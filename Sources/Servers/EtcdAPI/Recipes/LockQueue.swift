internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import SwiftProtobuf
internal import Synchronization

/// One caller's entry in the wait queue of a lock or an election. It uses the key layout of etcd's client libraries, so
/// that both can share a queue: a key `NAME/LEASE` (the lease ID in hexadecimal) with the lease attached. The key with
/// the lowest create revision holds the lock.
///
/// Waiting costs one watch. If the call ends before it has acquired the lock, its key is deleted.
///
/// `@unchecked Sendable`: confined to the call's event loop.
final class LockQueue: @unchecked Sendable {
  struct Entry {
    var key: Bytes
    /// The key's create revision, which orders the queue and serves as the holder's fencing token.
    var revision: Int64
    /// The response header of the transaction that enqueued the key.
    var header: Etcdserverpb_ResponseHeader
    /// The key's previous value, if it already existed.
    var formerValue: Bytes?
    var isFirst: Bool
  }

  private let inner: NestedCalls
  private let context: APIContext
  private let prefix: Bytes
  private var entry: Entry?
  private var isWaiting = false
  private var isTaking = false
  private var hasLeft = false
  private var hasAcquired = false

  init(_ name: Bytes, _ inner: NestedCalls, _ context: APIContext) {
    prefix = name + [UInt8(ascii: "/")]
    self.inner = inner
    self.context = context
    // The closure makes the call retain this queue until the call ends.
    inner.caller.onCancel = { _ in self.leave() }
  }

  deinit { if isWaiting { context.waitingCalls.subtract(1, ordering: .relaxed) } }

  /// Calls `body` with the caller's lease or, if that is 0, with a new lease of one minute.
  func withLease(_ lease: Int64, _ body: @escaping (Int64) -> Void) {
    if lease != 0 { return body(lease) }
    inner.unary(
      inner.methods.grantLease,
      Etcdserverpb_LeaseGrantRequest.with { $0.ttl = EtcdLimits.orphanLeaseSeconds },
      as: Etcdserverpb_LeaseGrantResponse.self
    ) { body($0.id) }
  }

  /// Creates the queue key for a lease, or finds the existing one.
  func take(value: Bytes, lease: Int64, _ body: @escaping (Entry) -> Void) {
    inner.caller.assertInEventLoop()
    let key = prefix + Bytes(String(UInt64(bitPattern: lease), radix: 16).utf8)
    let first = Etcdserverpb_RequestOp.with { $0.requestRange = firstInQueue }
    let request = Etcdserverpb_TxnRequest.with {
      $0.compare = [
        .with {
          $0.key = .init(copying: key)
          $0.target = .create
          $0.createRevision = 0
        }
      ]
      $0.success = [
        .with {
          $0.requestPut = .with {
            $0.key = .init(copying: key)
            $0.value = .init(copying: value)
            $0.lease = lease
          }
        }, first,
      ]
      $0.failure = [.with { $0.requestRange = .with { $0.key = .init(copying: key) } }, first]
    }
    isTaking = true
    // Also clean up if the call fails, for example because its token has expired while it waited.
    inner.caller.onEnd = { self.leave() }
    inner.unary(inner.methods.transaction, request, as: Etcdserverpb_TxnResponse.self) { response in
      self.isTaking = false
      if self.hasLeft {
        // Delete the key only if this call created it.
        if response.succeeded { self.remove(key, createdAt: response.header.revision) }
        return
      }
      guard let entry = Entry(key, response) else {
        return self.inner.caller.finish(
          CallStatus(.internalError, "etcdserver: the lock transaction returned no key"))
      }
      self.entry = entry
      body(entry)
    }
  }

  /// Calls `body` once the entry is the first in the queue, with the header of the read that showed it.
  ///
  /// The call fails with `lost` if the entry is gone by then, for example because its lease has expired.
  func waitForTurn(
    of entry: Entry, orFailWith lost: CallStatus,
    _ body: @escaping @Sendable (Etcdserverpb_ResponseHeader) -> Void
  ) {
    if entry.isFirst { return body(entry.header) }
    wait(before: entry) { [inner = self.inner] in
      let own = Etcdserverpb_RangeRequest.with { $0.key = .init(copying: entry.key) }
      inner.unary(inner.methods.range, own, as: Etcdserverpb_RangeResponse.self) { response in
        // A key that was created again stands at the end of the queue.
        guard response.kvs.first?.createRevision == entry.revision else {
          return inner.caller.finish(lost)
        }
        body(response.header)
      }
    }
  }

  /// Calls `body` once all earlier keys in the queue are deleted.
  private func wait(before entry: Entry, _ body: @escaping @Sendable () -> Void) {
    inner.caller.assertInEventLoop()
    if !isWaiting {
      let count = context.waitingCalls.add(1, ordering: .relaxed).newValue
      isWaiting = true
      if count > EtcdLimits.waitingCalls { return inner.caller.finish(.tooManyRequests) }
    }
    var last = Etcdserverpb_RangeRequest(prefix: prefix)
    last.sortOrder = .descend
    last.sortTarget = .create
    last.limit = 1
    last.maxCreateRevision = entry.revision - 1
    inner.unary(inner.methods.range, last, as: Etcdserverpb_RangeResponse.self) { response in
      guard let before = response.kvs.first else { return body() }
      guard self.inner.caller.yieldRequestBudget() else {
        return self.inner.caller.finish(.tooManyRequests)
      }
      self.awaitDeletion(of: Bytes(before.key), after: response.header.revision) {
        self.wait(before: entry, body)
      }
    }
  }

  private func awaitDeletion(
    of key: Bytes, after revision: Int64, _ body: @escaping @Sendable () -> Void
  ) {
    let request = Etcdserverpb_WatchCreateRequest.with {
      $0.key = .init(copying: key)
      $0.startRevision = revision + 1
      $0.filters = [.noput]
    }
    inner.watch(request) { response in
      if response.canceled, response.compactRevision == 0 {
        self.inner.caller.finish(CallStatus(.unknown, response.cancelReason))
        return false
      }
      // If a compaction has cancelled the watch, check the queue again.
      guard response.canceled || !response.events.isEmpty else { return true }
      // Continue asynchronously, outside the watch's own callback.
      self.inner.caller.execute { body() }
      return false
    }
  }

  /// A request for the first key in the queue.
  var firstInQueue: Etcdserverpb_RangeRequest {
    var request = Etcdserverpb_RangeRequest(prefix: prefix)
    request.sortOrder = .ascend
    request.sortTarget = .create
    request.limit = 1
    return request
  }

  /// Responds to the caller, which now holds the lock and keeps its key.
  func acquire(with response: some Message) {
    hasAcquired = true
    inner.caller.respond(response)
  }

  /// Leaves the queue, because the call was cancelled or has failed.
  private func leave() {
    inner.caller.assertInEventLoop()
    if hasLeft || hasAcquired { return }
    hasLeft = true
    // The enqueuing transaction cannot be cancelled while in flight, so its completion deletes the key.
    if isTaking { return }
    inner.cancel()
    if let entry { remove(entry.key, createdAt: entry.revision) }
  }

  /// Deletes a queue key, unless it has been re-created.
  ///
  /// The deletion uses the member's identity, because the caller's token may have expired. The next waiter would
  /// otherwise be blocked until the lease expires.
  private func remove(_ key: Bytes, createdAt revision: Int64) {
    let keys = KeyRange(key)
    var removal = TransactionOperation()
    removal.comparisons = [Comparison(keys, .equal, .createRevision(revision))]
    removal.success = [.deleteRange(DeleteRangeOperation(keys))]
    context.member.propose(.store(.transaction(removal)), by: .member) { _, _ in }
  }
}

extension LockQueue.Entry {
  fileprivate init?(_ key: Bytes, _ response: Etcdserverpb_TxnResponse) {
    guard response.responses.count == 2 else { return nil }
    self.key = key
    header = response.header
    let first = response.responses[1].responseRange.kvs.first
    if response.succeeded {
      revision = response.header.revision
    } else {
      guard let known = response.responses[0].responseRange.kvs.first else { return nil }
      revision = known.createRevision
      formerValue = Bytes(known.value)
    }
    let own = revision
    isFirst = first.map { $0.createRevision == own } ?? true
  }
}

extension Etcdserverpb_RangeRequest {
  /// Creates a request for all keys with `prefix`, which must not end in 0xff.
  fileprivate init(prefix: Bytes) {
    self.init()
    key = .init(copying: prefix)
    var end = prefix
    end[end.count - 1] += 1
    rangeEnd = .init(copying: end)
  }
}
