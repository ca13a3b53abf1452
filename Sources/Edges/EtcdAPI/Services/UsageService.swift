internal import HTTPTransport
internal import Member
internal import Primitives
internal import ReplicaCore
internal import SwiftProtobuf

/// `keelson.v1.Usage`: reports the largest groups of keys.
struct UsageService: Sendable {
  static let path = "/keelson.v1.Usage/Report"

  let context: APIContext

  func register(in router: inout CallRouter) { router.unary(Self.path, report) }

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
