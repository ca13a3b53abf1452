internal import SwiftProtobuf

extension StoreClient {
  /// Returns the largest groups of keys, as JSON. etcd and earlier releases fail with `unimplemented`.
  package func usageReport(_ parameters: [String: String]) async throws(KeelsonError) -> String {
    let request = Google_Protobuf_Struct(fields: parameters.mapValues { .init(stringValue: $0) })
    let response: Google_Protobuf_StringValue = try await call(
      Method.usage, request, repeating: .always, timeout: .standard)
    return response.value
  }
}
