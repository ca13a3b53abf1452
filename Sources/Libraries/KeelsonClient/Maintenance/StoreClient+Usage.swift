internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives
internal import SwiftProtobuf

extension StoreClient {
  /// Returns the largest groups of keys, as JSON. etcd and earlier releases fail with `unimplemented`.
  package func usageReport(_ parameters: [String: String]) async throws(KeelsonError) -> String {
    let request = Google_Protobuf_Struct(fields: parameters.mapValues { .init(stringValue: $0) })
    let response: Google_Protobuf_StringValue = try await call(
      Method.usage, request, repeating: .always, timeout: .standard)
    return response.value
  }

  /// Returns the error with which a budget would refuse a batch, or nil. It writes nothing.
  /// - Throws: `unimplemented` from etcd and earlier releases.
  package func budgetRefusal(of batch: Transaction, timeout: Timeout) async throws(KeelsonError)
    -> String?
  {
    let response: Google_Protobuf_StringValue = try await call(
      Method.checkBudgets, batch.message, repeating: .always, timeout: timeout,
      bytesMax: BatchLimits.bytesMax)
    return response.value.isEmpty ? nil : response.value
  }
}
