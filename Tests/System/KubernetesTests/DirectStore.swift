import Foundation
import KeelsonEncryption
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf

/// Accesses the store of a cluster's first member through the etcd API, as other programs do.
struct DirectStore: Sendable {
  private let client: WireClient
  private let keys: EncryptionKeys
  private var headers: Headers = []

  init(_ cluster: KubernetesCluster) async throws {
    client = try await WireClient(port: cluster.clientPorts[0])
    keys =
      try cluster.encryptionFile.map {
        try EncryptionKeys(EncryptionKeys.text(of: ByteString($0)), path: ByteString($0))
      }
      ?? EncryptionKeys.none
    guard let password = cluster.rootPassword else { return }
    let login: Etcdserverpb_AuthenticateResponse = try await client.call(
      "Auth/Authenticate",
      Etcdserverpb_AuthenticateRequest.with { ($0.name, $0.password) = ("root", password) })
    headers = [("token", ByteString(login.token))]
  }

  private func range(_ key: String) async throws -> Etcdserverpb_RangeResponse {
    try await client.call(
      "KV/Range", Etcdserverpb_RangeRequest.with { $0.key = Data(key.utf8) }, headers: headers)
  }

  /// Returns the current revision.
  func revision() async throws -> Int64 { try await range("/").header.revision }

  /// Returns a record in clear text.
  func record(_ key: String) async throws -> Mvccpb_KeyValue? {
    guard var record = try await range(key).kvs.first else { return nil }
    record.value = Data(try keys.decrypt(Bytes(record.value), at: Bytes(record.key)).value)
    return record
  }

  /// Creates exactly one revision, even if the key to delete no longer exists.
  @discardableResult
  func write(_ changes: [ReplayPlan.Change]) async throws -> Int64 {
    let something = ReplayPlan.Change(key: Bytes("/elsewhere".utf8), value: [])
    var request = Etcdserverpb_TxnRequest()
    for change in changes + [something] {
      var operation = Etcdserverpb_RequestOp()
      if let value = change.value {
        operation.requestPut.key = Data(change.key)
        operation.requestPut.value = Data(try keys.encrypt(value, at: change.key))
      } else {
        operation.requestDeleteRange.key = Data(change.key)
      }
      request.success.append(operation)
    }
    let response: Etcdserverpb_TxnResponse = try await client.call(
      "KV/Txn", request, headers: headers)
    return response.header.revision
  }

  /// Compacts the history before a revision.
  func compact(before revision: Int64) async throws {
    _ = try await client.call(
      "KV/Compact", Etcdserverpb_CompactionRequest.with { $0.revision = revision },
      headers: headers, as: Etcdserverpb_CompactionResponse.self)
  }
}
