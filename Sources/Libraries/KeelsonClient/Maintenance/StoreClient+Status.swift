internal import SwiftProtobuf

/// The methods of `keelson.v1.Status`. They throw `unimplemented` for etcd and earlier releases.
extension StoreClient {
  /// Returns what each member says about itself, as JSON.
  package func clusterReport() async throws(KeelsonError) -> String {
    let response: Google_Protobuf_StringValue = try await call(
      Method.clusterReport, Google_Protobuf_Empty(), repeating: .always, timeout: .standard)
    return response.value
  }

  /// Returns the URL of the member's backup target, or nil if it has none.
  package func backupTarget() async throws(KeelsonError) -> String? {
    let response: Google_Protobuf_StringValue = try await call(
      Method.backupTarget, Google_Protobuf_Empty(), repeating: .always, timeout: .standard)
    return response.value.isEmpty ? nil : response.value
  }
}
