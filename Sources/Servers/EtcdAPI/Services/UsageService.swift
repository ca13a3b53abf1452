internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import SwiftProtobuf

/// `keelson.v1.Usage`: reports the largest groups of keys, and predicts the refusals of budgets.
struct UsageService: Sendable {
  static let path = "/keelson.v1.Usage/Report"
  static let checkPath = "/keelson.v1.Usage/Check"

  let context: APIContext

  func register(in router: inout CallRouter) {
    router.unary(Self.path, report)
    router.registerUnary(Self.checkPath) { check($1, $0) }
    router.messageLimits[Self.checkPath] = BatchLimits.bytesMax
  }

  private func check(_ message: Bytes, _ call: ServerCall) {
    let batch: TransactionOperation
    do throws(CallStatus) {
      batch = try TransactionOperation(batch: message)
      // The response tells only what the write itself would.
      _ = try context.access.author(of: .store(.transaction(batch)), for: call)
    } catch { return call.finish(error) }

    let origin = context.origin(of: call)
    context.afterReadBarrier(for: call) {
      context.onReaderThread(for: call, isLong: false, isBulk: false) {
        let refusal = context.member.budgetRefusal(of: batch, from: origin)
        let message = refusal.map { "\(CallStatus($0).message)" } ?? ""
        call.execute { call.respond(Google_Protobuf_StringValue(message)) }
      }
    }
  }

  private func report(_ request: Google_Protobuf_Struct, _ call: ServerCall) {
    guard let query = UsageQuery(parameter: { request.fields[$0]?.stringValue }) else {
      return call.finish(CallStatus(.invalidArgument, "etcdserver: \(UsageQuery.rules)"))
    }
    // Without a leader, this member's own counts are still useful.
    context.member.linearizableRead { [member = context.member] _ in
      let isAccepted = member.runRead {
        let json = String(decoding: member.usage(query).json, as: UTF8.self)
        call.execute { call.respond(Google_Protobuf_StringValue(json)) }
      }
      if !isAccepted { call.execute { call.finish(.tooManyRequests) } }
    }
  }
}
