internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// The KV, Watch and Lease methods that the Lock and Election services call.
struct NestedMethods: Sendable {
  let range: InProcessMethod
  let deleteRange: InProcessMethod
  let transaction: InProcessMethod
  let watch: InProcessMethod
  let grantLease: InProcessMethod

  /// - Parameter calls: a router in which KV, Watch and Lease are already registered.
  init(_ calls: CallRouter) {
    func method(_ path: String) -> InProcessMethod {
      guard let method = InProcessMethod("/etcdserverpb." + path, of: calls) else {
        fatalError("the method \(path) is registered later than those that are made of it")
      }
      return method
    }
    range = method("KV/Range")
    deleteRange = method("KV/DeleteRange")
    transaction = method("KV/Txn")
    watch = method("Watch/Watch")
    grantLease = method("Lease/LeaseGrant")
  }
}

/// Makes in-process calls on behalf of an outer call, with its credentials, one at a time until it is cancelled.
///
/// `@unchecked Sendable`: confined to the outer call's event loop.
final class NestedCalls: @unchecked Sendable {
  let caller: ServerCall
  let methods: NestedMethods
  private var current: InProcessCall?
  private var isCancelled = false

  init(_ caller: ServerCall, _ methods: NestedMethods) {
    self.caller = caller
    self.methods = methods
  }

  /// Makes a unary call. An error fails the outer call. `body` is not called after `cancel`.
  func unary<Request: Message, Response: Message>(
    _ method: InProcessMethod, _ request: Request, as type: Response.Type,
    _ body: @escaping (Response) -> Void
  ) {
    caller.assertInEventLoop()
    guard !isCancelled, let message = try? request.serializedBytes() as Bytes else { return }
    let call = InProcessCall(method, InProcessCall.Origin(caller))
    var response: Bytes?
    call.onMessage = { response = $0 }
    call.onEnd = { status in
      self.current = nil
      guard status.code == .ok, let response, let decoded = try? Response(serializedBytes: response)
      else { return self.caller.finish(status.forOuterCall) }
      body(decoded)
    }
    current = call
    call.start()
    call.sendOnly(message)
  }

  /// Opens a watch, and passes its responses to `body` until that returns false or `cancel` is called.
  func watch(
    _ request: Etcdserverpb_WatchCreateRequest,
    _ body: @escaping (Etcdserverpb_WatchResponse) -> Bool
  ) {
    caller.assertInEventLoop()
    let creation = Etcdserverpb_WatchRequest.with { $0.createRequest = request }
    guard !isCancelled, let message = try? creation.serializedBytes() as Bytes else { return }
    let call = InProcessCall(methods.watch, InProcessCall.Origin(caller))
    call.onMessage = { [weak call] bytes in
      // Ignore responses that were already in flight when the watch was stopped.
      guard let call, self.current === call,
        let response = try? Etcdserverpb_WatchResponse(serializedBytes: bytes)
      else { return }
      if body(response) { return }
      if self.current === call { self.current = nil }
      call.cancel()
    }
    call.onEnd = { status in
      self.current = nil
      self.caller.finish(status.forOuterCall)
    }
    current = call
    call.start()
    call.send(message)
  }

  /// Cancels the running call, and prevents new ones.
  func cancel() {
    caller.assertInEventLoop()
    isCancelled = true
    let last = current
    current = nil
    last?.cancel()
  }
}

extension CallStatus {
  /// The status for the outer call. Like etcd, it keeps the message but drops the code, except for server-side and
  /// cancellation errors.
  fileprivate var forOuterCall: CallStatus {
    switch code {
    case .unavailable, .resourceExhausted, .cancelled, .deadlineExceeded: self
    case .ok: CallStatus(.internalError, "etcdserver: a call ended without a response")
    default: CallStatus(.unknown, message)
    }
  }
}

extension RangeReplaceableCollection where Element == UInt8 {
  /// Copies bytes into the collection type that generated messages use.
  init(copying bytes: Bytes) {
    self.init()
    append(contentsOf: bytes)
  }
}
