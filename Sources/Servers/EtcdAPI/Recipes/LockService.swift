internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// `v3lockpb.Lock`: mutual exclusion for clients that can't run the recipe themselves.
struct LockService: Sendable {
  let context: APIContext

  func register(in router: inout CallRouter) {
    let methods = NestedMethods(router)
    router.unary("/v3lockpb.Lock/Lock") { (request: V3lockpb_LockRequest, call: ServerCall) in
      lock(request, call, methods)
    }
    router.unary("/v3lockpb.Lock/Unlock") { (request: V3lockpb_UnlockRequest, call: ServerCall) in
      unlock(request, call, methods)
    }
  }

  private func lock(
    _ request: V3lockpb_LockRequest, _ call: ServerCall, _ methods: NestedMethods
  ) {
    let inner = NestedCalls(call, methods)
    let queue = LockQueue(Bytes(request.name), inner, context)
    queue.withLease(request.lease) { lease in
      queue.take(value: [], lease: lease) { entry in
        queue.waitForTurn(of: entry, orFailWith: .sessionExpired) { header in
          queue.acquire(
            with: V3lockpb_LockResponse.with {
              $0.header = header
              $0.key = .init(copying: entry.key)
            })
        }
      }
    }
  }

  private func unlock(
    _ request: V3lockpb_UnlockRequest, _ call: ServerCall, _ methods: NestedMethods
  ) {
    let inner = NestedCalls(call, methods)
    call.onCancel = { _ in inner.cancel() }
    let deletion = Etcdserverpb_DeleteRangeRequest.with { $0.key = request.key }
    inner.unary(methods.deleteRange, deletion, as: Etcdserverpb_DeleteRangeResponse.self) {
      response in call.respond(V3lockpb_UnlockResponse.with { $0.header = response.header })
    }
  }
}

extension CallStatus {
  fileprivate static let sessionExpired = CallStatus(.unknown, "mutex: session is expired")
}
