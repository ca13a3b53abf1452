internal import KeelsonAccess
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// Serves a `VersionQuery`. A watch would give the same versions, but it reads all writes of the
/// period to find them.
///
/// The request has the query's start in `revision`. `max_mod_revision` is the end of the writes, or
/// 0 for the replaced versions. `min_mod_revision` resumes the first key.
extension HistoryService {
  func versions(_ request: Etcdserverpb_RangeRequest, _ call: ServerCall) {
    let keys = KeyRange(Bytes(request.key), end: Bytes(request.rangeEnd))
    if let refusal = context.access.refusal(of: .read(keys), for: call) {
      return call.finish(refusal)
    }
    context.afterReadBarrier(for: call) {
      context.onReaderThread(for: call, isBulk: !keys.isSingleKey) {
        let response = Result { () throws(CallStatus) in try read(request, keys, call) }
        call.execute {
          switch response {
          case .success(let page): respond(with: page, of: keys, call)
          case .failure(let status): call.finish(status)
          }
        }
      }
    }
  }

  private struct Page {
    let records: [Record]
    let hasMore: Bool
    let revision: Revision
  }

  private func read(_ request: Etcdserverpb_RangeRequest, _ keys: KeyRange, _ call: ServerCall)
    throws(CallStatus) -> Page
  {
    let store = context.member.store
    let start = Revision(request.revision)
    let complete = store.completeRevision
    let last = min(Revision(request.maxModRevision), complete)
    var query = VersionQuery(
      request.maxModRevision == 0 ? .replaced(since: start) : .written(after: start, through: last),
      of: keys)
    query.resumed = Revision(request.minModRevision)

    // The permission is checked again with the rules of the revision that is read.
    guard context.access.readRules(through: complete) else { throw .undecided }
    do throws(StoreError) {
      if start < context.deferredRevision(for: call) { throw .compacted }
      let (records, hasMore) = try store.versions(query)
      return Page(records: records, hasMore: hasMore, revision: complete)
    } catch { throw CallStatus(error) }
  }

  private func respond(with page: Page, of keys: KeyRange, _ call: ServerCall) {
    do throws(CallStatus) {
      var permission = try context.access.allowOngoing(.permission(.read(keys)), for: call)
      let events = page.records.map { WatchEvent(record: $0, previous: nil) }
      try context.access.allow(events, by: &permission, through: page.revision, for: call)
    } catch { return call.finish(error) }

    var response = Etcdserverpb_RangeResponse()
    response.header.revision = page.revision.rawValue
    response.more = page.hasMore
    response.kvs = page.records.map { record in
      var pair = Mvccpb_KeyValue()
      pair.key = .init(copying: record.key)
      pair.value = .init(copying: record.value)
      pair.modRevision = record.revision.main.rawValue
      pair.version = record.version
      return pair
    }
    call.respond(response)
  }
}
