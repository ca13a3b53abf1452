internal import FoundationEssentials
internal import KeelsonEtcdProtocol
public import KeelsonPrimitives
internal import SwiftProtobuf

/// Queries the store's timeline ID, and maps between revisions and times. Times are relative to the Unix epoch.
///
/// etcd and earlier releases of Keelson refuse these calls with `unimplemented`.
extension StoreClient {
  /// Returns the timeline ID, which identifies the store's revision history; nil until all members support timelines.
  public func timeline(timeout: Timeout = .standard) async throws(KeelsonError) -> TimelineID? {
    let response: Google_Protobuf_UInt64Value = try await call(
      Method.timeline, Google_Protobuf_Empty(), repeating: .always, timeout: timeout)
    return response.value == 0 ? nil : TimelineID(rawValue: response.value)
  }

  /// Returns the newest revision written at or before a time, even if compacted; nil if no time that early is recorded.
  public func revision(
    at time: Duration, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> Revision? {
    var request = Google_Protobuf_Timestamp()
    request.seconds = time.components.seconds
    request.nanos = Int32(time.components.attoseconds / 1_000_000_000)
    let response: Google_Protobuf_Int64Value = try await call(
      Method.revisionAt, request, repeating: .always, timeout: timeout)
    return response.value == 0 ? nil : Revision(response.value)
  }

  /// Returns when a revision was written, by the leader's clock; nil if no time is recorded for it.
  public func time(
    of revision: Revision, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> Duration? {
    let response: Google_Protobuf_Timestamp = try await call(
      Method.timeOf, Google_Protobuf_Int64Value(revision.rawValue), repeating: .always,
      timeout: timeout)
    return response.seconds == 0 ? nil : .seconds(response.seconds) + .nanoseconds(response.nanos)
  }

  /// Returns the oldest readable revision, the Unix time by which it was written, and why the history begins there.
  package func historyStart() async throws(KeelsonError) -> (
    revision: Revision, seconds: Int64?, cause: String
  ) {
    let response: Google_Protobuf_Struct = try await call(
      Method.reach, Google_Protobuf_Empty(), repeating: .always, timeout: .standard)
    func field(_ name: String) -> String { response.fields[name]?.stringValue ?? "" }
    return (Revision(Int64(field("revision")) ?? 1), Int64(field("seconds")), field("cause"))
  }

  /// Returns a page of the versions of some keys after a revision, in key order and oldest first.
  /// A deletion has the version 0, and the header has the last revision that the member could read.
  /// - Parameter last: the last revision of the writes. With nil, the page has instead the state at
  ///   `start` of the keys that have changed since.
  /// - Parameter previous: the last record of the previous page.
  package func versions(
    of keys: KeySelection, after start: Revision, through last: Revision?,
    continuing previous: KeyValue?
  ) async throws(KeelsonError) -> RangeResponse {
    var request = Etcdserverpb_RangeRequest()
    request.key = .init(previous?.key ?? keys.key)
    request.rangeEnd = .init(keys.rangeEnd)
    request.revision = start.rawValue
    request.maxModRevision = last?.rawValue ?? 0
    request.minModRevision = previous?.modRevision.rawValue ?? 0
    return RangeResponse(
      try await call(
        Method.versions, request, repeating: .always, needsLeader: true, timeout: .standard))
  }

  /// Returns who wrote or deleted the key of a Kubernetes object at a revision; nil if that is not recorded.
  package func author(of key: Bytes, at revision: Revision) async throws(KeelsonError)
    -> ChangeAuthor?
  {
    var request = Mvccpb_KeyValue()
    (request.key, request.modRevision) = (.init(key), revision.rawValue)
    let response: Google_Protobuf_BytesValue = try await call(
      Method.authorOf, request, repeating: .always, timeout: .standard)
    return response.value.isEmpty ? nil : ChangeAuthor(encoded: Bytes(response.value))
  }
}
