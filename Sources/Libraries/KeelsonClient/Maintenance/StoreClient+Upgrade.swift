internal import SwiftProtobuf

/// The methods of `keelson.v1.Upgrade`. They throw `unimplemented` for etcd.
extension StoreClient {
  /// Returns the status of an upgrade as JSON.
  /// - Parameter finalizes: whether the leader also takes a step towards the finalization.
  package func upgradeReport(finalizes: Bool) async throws(KeelsonError) -> String {
    let response: Google_Protobuf_StringValue = try await call(
      finalizes ? Method.finalizeUpgrade : Method.upgradeStatus, Google_Protobuf_Empty(),
      repeating: .always, timeout: .standard)
    return response.value
  }
}
