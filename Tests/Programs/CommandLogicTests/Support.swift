import Foundation
import KeelsonCommandRuntime
import KeelsonDocuments
import KeelsonEncryption
import KeelsonEtcdProtocol
import KeelsonObjectSources
import KeelsonPrimitives
import KeelsonRecovery
import KeelsonSerialization
import KeelsonSnapshotFile
import KeelsonSourceClients
import KeelsonStoredObjects
import SwiftProtobuf
import Testing

/// A store's history, in which each change is one revision. The first has revision 2.
struct History {
  private(set) var records: [SnapshotRecord] = []
  private var current: [Bytes: StoredRecord] = [:]

  var revision: Revision { Revision(Int64(records.count) + 1) }
  var store: StagedStore { StagedStore(holding: Array(current.values)) }

  /// - Parameter value: nil for a deletion.
  mutating func write(_ key: String, _ value: Bytes?) throws {
    let next = revision.next
    var pair = Mvccpb_KeyValue()
    pair.key = Data(key.utf8)
    if let value {
      pair.value = Data(value)
      pair.createRevision = next.rawValue
      pair.modRevision = next.rawValue
      pair.version = 1
    }
    records.append(
      SnapshotRecord(
        revision: SubRevision(main: next, sub: 0), isTombstone: value == nil,
        stored: try pair.serializedBytes()))
    current[Bytes(key.utf8)] = value.map {
      StoredRecord(key: Bytes(key.utf8), value: $0, modRevision: next)
    }
  }

  /// Writes an object, whose name and namespace come from its key below /registry.
  mutating func put(_ path: String, _ kind: String, _ fields: String = "{}") throws {
    let parts = path.split(separator: "/").map { ByteString($0) }
    let group = kind.contains("Role") ? "rbac.authorization.k8s.io/" : ""
    let object = try yaml(fields).with("apiVersion", .string(ByteString(group + "v1")))
      .with("kind", .string(ByteString(kind)))
      .withMetadata {
        $0["name"] = parts.last.map(Value.string)
        $0["namespace"] = parts.count == 3 ? .string(parts[1]) : nil
        $0["uid"] = .string(parts.joined(separator: "-"))
      }
    try write("/registry/" + path, object.json)
  }

  func snapshot() throws -> BackupHistory {
    var sizes = records.makeIterator()
    var contents = records.makeIterator()
    let writer = try SnapshotWriter(
      state: SnapshotState(),
      nextSize: {
        sizes.next().map { .init(isTombstone: $0.isTombstone, storedCount: $0.stored.count) }
      }, nextRecord: { contents.next() })
    var file = Bytes()
    while let part = try writer.next() {
      file += part
    }
    return BackupHistory(try SnapshotReader(BytesAccess(file)), named: "snapshot.db")
  }

  func source(at revision: Revision? = nil) throws -> StoreSource {
    try StoreSource.backup(snapshot(), at: revision, .none)
  }
}

func yaml(_ text: String) throws -> Value {
  var reader = DocumentReader(Bytes(text.utf8))
  return try #require(try reader.next()).value
}

/// Returns the message of the error that `body` throws, or an empty one.
func refusal(_ body: () async throws -> Any?) async -> String {
  do { _ = try await body() } catch { return Failure(error).message }
  return ""
}

extension EncryptionKeys {
  /// Keys for Secrets, each named by one letter. The first one writes.
  static func named(_ letters: String) throws -> EncryptionKeys {
    let keys = letters.utf8.map {
      "{name: key\($0), secret: '\(Base64.encoded(Bytes(repeating: $0, count: 32)))'}"
    }
    let file = """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources: [{resources: [secrets], providers: [{aesgcm: {keys: [\(keys.joined(separator: ","))]}}]}]
      """
    return try EncryptionKeys(Bytes(file.utf8), path: "file")
  }

  func secret(at key: String) throws -> Bytes {
    try encrypt(Bytes("k8s\0secret".utf8), at: Bytes(key.utf8))
  }
}
