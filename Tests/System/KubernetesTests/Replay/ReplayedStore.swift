import EtcdProtocol
import Foundation
import Primitives
import ProcessHarness
import SwiftProtobuf

/// Writes directly to a member's store, bypassing its Kubernetes API, as other members and programs do.
struct ReplayedStore: Sendable {
  let client: WireClient

  init(port: Int) async throws { client = try await WireClient(port: port) }

  /// Returns the current revision.
  func revision() async throws -> Int64 {
    try await client.range(.with { $0.key = Data("/".utf8) }).header.revision
  }

  /// Creates exactly one revision, even if the key to delete no longer exists.
  @discardableResult
  func write(_ changes: [ReplayPlan.Change]) async throws -> Int64 {
    let something = ReplayPlan.Change(key: Bytes("/elsewhere".utf8), value: [])
    let response = try await client.commit(
      .with { request in
        for change in changes + [something] {
          request.success.append(
            .with { operation in
              if let value = change.value {
                operation.requestPut = .with {
                  $0.key = Data(change.key)
                  $0.value = Data(value)
                }
              } else {
                operation.requestDeleteRange = .with { $0.key = Data(change.key) }
              }
            })
        }
      })
    return response.header.revision
  }

  /// Compacts the history before a revision.
  func compact(before revision: Int64) async throws {
    _ = try await client.call(
      "KV/Compact", Etcdserverpb_CompactionRequest.with { $0.revision = revision },
      as: Etcdserverpb_CompactionResponse.self)
  }
}
