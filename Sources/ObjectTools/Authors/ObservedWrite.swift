package import KeelsonDocuments
package import KeelsonPrimitives

/// The version of a key that a write replaces. Of all writes to it, at most one succeeds.
package struct ReplacedVersion: Hashable, Sendable {
  package let key: Bytes
  /// Zero for a creation.
  package let revision: Revision

  package init(key: Bytes, revision: Revision) {
    self.key = key
    self.revision = revision
  }
}

/// A transaction of kube-apiserver, which compares one key's revision, and then writes that key.
package struct ObservedWrite {
  enum Change {
    case removal
    case put(Value, ObjectDigest)
    case encryptedPut
  }

  let replaced: ReplacedVersion
  let change: Change

  /// - Parameter object: nil if the key is deleted.
  package init(replacing replaced: ReplacedVersion, by object: Value?) {
    self.replaced = replaced
    change = object.map { .put($0, ObjectDigest($0)) } ?? .removal
  }

  package init(encrypting replaced: ReplacedVersion) {
    self.replaced = replaced
    change = .encryptedPut
  }
}
