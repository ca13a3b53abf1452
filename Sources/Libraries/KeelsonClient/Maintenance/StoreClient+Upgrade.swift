package import KeelsonPrimitives
internal import SwiftProtobuf

/// The methods of `keelson.v1.Upgrade`. They throw `unimplemented` for etcd and earlier releases.
extension StoreClient {
  package func featureLevel() async throws(KeelsonError) -> FeatureLevel {
    let response: Google_Protobuf_UInt64Value = try await call(
      Method.featureLevel, Google_Protobuf_Empty(), repeating: .always, timeout: .standard)
    return FeatureLevel(rawValue: response.value)
  }

  /// Returns the status of an upgrade as JSON.
  /// - Parameter finalizes: whether the leader also takes a step towards the finalization.
  package func upgradeReport(finalizes: Bool) async throws(KeelsonError) -> String {
    let response: Google_Protobuf_StringValue = try await call(
      finalizes ? Method.finalizeUpgrade : Method.upgradeStatus, Google_Protobuf_Empty(),
      repeating: .always, timeout: .standard)
    return response.value
  }
}
