public import Primitives
internal import SwiftProtobuf

/// The store's timeline, and the times of its revisions. Times count from the start of 1970, UTC.
///
/// etcd and earlier releases of Keelson refuse these calls with `unimplemented`.
extension StoreClient {
  /// The identity of the store's history; nil until all members run a release that has timelines.
  public func timeline(timeout: Timeout = .standard) async throws(KeelsonError) -> TimelineID? {
    let response: Google_Protobuf_UInt64Value = try await call(
      Method.timeline, Google_Protobuf_Empty(), repeating: .always, timeout: timeout)
    return response.value == 0 ? nil : TimelineID(rawValue: response.value)
  }

  /// The newest revision that was written by a time, which may be compacted; nil if the store has no times that early.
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

  /// When a revision was written, by the leader's clock; nil if the member does not know.
  public func time(
    of revision: Revision, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> Duration? {
    let response: Google_Protobuf_Timestamp = try await call(
      Method.timeOf, Google_Protobuf_Int64Value(revision.rawValue), repeating: .always,
      timeout: timeout)
    return response.seconds == 0 ? nil : .seconds(response.seconds) + .nanoseconds(response.nanos)
  }
}
