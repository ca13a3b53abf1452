internal import KeelsonAccess
internal import KeelsonEnvironment
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import SwiftProtobuf

/// `keelson.v1.History`: reports the store's timeline ID, the versions of keys and their authors,
/// and maps between revisions and times.
struct HistoryService: Sendable {
  static let versionsPath = "/keelson.v1.History/Versions"

  let context: APIContext

  func register(in router: inout CallRouter) {
    router.unary("/keelson.v1.History/Timeline", timeline)
    router.unary("/keelson.v1.History/RevisionAt", revision)
    router.unary("/keelson.v1.History/TimeOf", time)
    router.unary("/keelson.v1.History/Reach", reach)
    router.unary("/keelson.v1.History/AuthorOf", author)
    router.unary(Self.versionsPath, versions)
  }

  private func timeline(_ request: Google_Protobuf_Empty, _ call: ServerCall) {
    call.respond(Google_Protobuf_UInt64Value(context.member.timeline?.rawValue ?? 0))
  }

  private func revision(_ request: Google_Protobuf_Timestamp, _ call: ServerCall) {
    if context.hidesUnseenPeriods(from: call) { return call.finish(.unseenPeriodsHidden) }
    let nanoseconds = Int128(request.seconds) * 1_000_000_000 + Int128(request.nanos)
    let time = WallTime(nanoseconds: Int64(clamping: nanoseconds))
    context.member.linearizableRead { result in
      call.execute {
        if case .failure(let error) = result { return call.finish(CallStatus(error)) }
        call.respond(Google_Protobuf_Int64Value(context.member.revision(at: time)?.rawValue ?? 0))
      }
    }
  }

  private func reach(_ request: Google_Protobuf_Empty, _ call: ServerCall) {
    let showsTime = !context.hidesUnseenPeriods(from: call)
    context.afterReadBarrier(for: call) {
      context.onReaderThread(for: call) {
        let start = context.member.historyStart
        var fields = ["revision": "\(start.revision)", "cause": start.cause.rawValue]
        if showsTime, let time = start.time {
          fields["seconds"] = "\(time.seconds)"
        }
        let response = Google_Protobuf_Struct(fields: fields.mapValues { .init(stringValue: $0) })
        call.execute { call.respond(response) }
      }
    }
  }

  private func author(_ request: Mvccpb_KeyValue, _ call: ServerCall) {
    let (key, revision) = (Bytes(request.key), Revision(request.modRevision))
    if let refusal = context.access.refusal(of: .read(KeyRange(key)), for: call) {
      return call.finish(refusal)
    }
    context.afterReadBarrier(for: call) {
      context.onReaderThread(for: call) {
        let store = context.member.store
        do throws(StoreError) {
          // The right to read one key must not reveal who has changed the others.
          let author =
            store.hasVersion(of: key, at: revision) ? try store.author(of: revision) : nil
          let response = Google_Protobuf_BytesValue(.init(copying: author?.encoded ?? []))
          call.execute { call.respond(response) }
        } catch { call.execute { call.finish(CallStatus(error)) } }
      }
    }
  }

  private func time(_ request: Google_Protobuf_Int64Value, _ call: ServerCall) {
    if context.hidesUnseenPeriods(from: call) { return call.finish(.unseenPeriodsHidden) }
    let nanoseconds = context.member.time(of: Revision(request.value))?.nanoseconds ?? 0
    call.respond(
      Google_Protobuf_Timestamp(
        seconds: nanoseconds / 1_000_000_000, nanos: Int32(nanoseconds % 1_000_000_000)))
  }
}
