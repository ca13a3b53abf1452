package import APIMachinery
package import Documents
package import Primitives
package import Serialization

/// Where a review reads objects: a store, a snapshot, manifests, or the Kubernetes API.
package protocol ReviewSource {
  /// Calls `body` for each object, and returns why some could not be read, if so.
  func list(_ type: ResourceType, in namespace: ByteString?, _ body: (ReviewedObject) -> Void)
    async throws -> ByteString?
}

/// An object in the form in which its source has it, so that it is converted only on demand.
package enum ReviewedObject {
  case stored(StoredRecord)
  case decoded(key: Bytes, Value)

  var key: Bytes {
    switch self {
    case .stored(let record): record.key
    case .decoded(let key, _): key
    }
  }

  package var value: Value? {
    switch self {
    case .stored(let record): StoredValue(record.value).object
    case .decoded(_, let value): value
    }
  }

  var bytes: Bytes {
    switch self {
    case .stored(let record): record.value
    case .decoded(_, let value): value.json
    }
  }
}

/// Reads a store at one revision.
package struct StoreReviewSource: ReviewSource {
  private let store: any ObjectStore
  private let revision: Revision

  package init(_ store: any ObjectStore, at revision: Revision = .zero) {
    (self.store, self.revision) = (store, revision)
  }

  package func list(
    _ type: ResourceType, in namespace: ByteString?, _ body: (ReviewedObject) -> Void
  )
    async -> ByteString?
  {
    await forEach(below: type.prefix(namespace: namespace)) { body(.stored($0)) }
  }

  /// Returns why some records could not be read, if so.
  package func forEach(below prefix: Bytes, _ body: (StoredRecord) -> Void) async -> ByteString? {
    var problem: ByteString?
    do throws(StoreFailure) {
      try await store.forEach(below: prefix, at: revision) { record in
        if record.value.starts(with: "k8s:enc:".utf8) {
          problem = "some are encrypted; give --encryption-provider-config"
        } else {
          body(record)
        }
      }
    } catch { return error.message }
    return problem
  }
}
