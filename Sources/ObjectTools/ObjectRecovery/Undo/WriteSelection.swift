package import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonOperations
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// Names the writes of a period that an undo reverses. A write must meet all conditions.
package struct WriteSelection: Sendable {
  /// The last revision of the period; nil if it has no end.
  package var end: Revision?
  package var author: ByteString?
  package var namespace: ByteString?
  /// Single objects, and whole kinds as references without a name; nil for all.
  package var objects: [ObjectReference]?
  package var labels: LabelSelector?
  /// The name of a Helm release in `namespace`.
  package var release: ByteString?
  package var operation: OperationID?
  /// The objects that stay as they are. Without a namespace, a reference means all of that name.
  package var exceptions: [ObjectReference] = []

  package init() {}

  /// Whether it needs the contents of an object.
  var readsObjects: Bool { labels != nil || release != nil }

  func includes(_ revision: Revision) -> Bool { revision <= end ?? revision }

  func includes(_ writer: ChangeAuthor?) -> Bool {
    author.map { writer?.involves($0) == true } ?? true
  }

  func names(_ key: Bytes) -> Bool {
    objects?.contains { !$0.name.isEmpty && $0.key == key } == true
  }

  /// Whether the user has named a write's object, author or operation, and so need not be guessed at.
  func singlesOut(_ key: Bytes) -> Bool { author != nil || operation != nil || names(key) }

  func includesOrigin(of write: PastWrite, at revision: Revision, by author: ChangeAuthor?) -> Bool
  {
    operation?.includes(write, at: revision, by: author) ?? true
  }

  func excepts(_ write: AttributedWrite) -> Bool {
    exceptions.contains { $0.isException(for: write) }
  }

  /// Whether the object matches before the write or after it.
  func includesObject(of write: PastWrite) -> Bool {
    includesPlace(of: write)
      && write.states.contains { labels?.matches($0) != false && includesRelease(of: $0) }
  }

  private func includesRelease(of object: Value) -> Bool {
    guard let release else { return true }
    guard let own = HelmRelease(of: object) else { return false }
    return own.name == release && own.namespace == namespace ?? own.namespace
  }

  /// Whether the object has a selected kind, name and namespace.
  func includesPlace(of write: PastWrite) -> Bool {
    func matches(_ selected: ObjectReference) -> Bool {
      guard selected.type.qualifiedName == write.type.qualifiedName else { return false }
      let metadata = write.states.first?["metadata"] ?? .emptyObject
      return selected.name.isEmpty
        || selected.name == metadata.string("name")
          && selected.namespace == metadata["namespace"]?.string
    }
    func isAtHome(_ object: Value) -> Bool {
      Self.home(of: object, write.type) == namespace
        || HelmRelease(of: object)?.namespace == namespace
    }
    return objects?.contains(where: matches) != false
      && (namespace == nil || write.states.contains(where: isAtHome))
  }

  /// Returns the namespace that an object is in. A cluster-scoped one can belong to a namespace too.
  static func home(of object: Value, _ type: ResourceType) -> ByteString? {
    if type.isNamespaced { return object.string("metadata", "namespace") }
    if type.isA(.namespaces) { return object.string("metadata", "name") }
    let ofClaim = type.isVolume ? object[path: "spec", "claimRef", "namespace"]?.string : nil
    return ofClaim ?? HelmRelease(of: object)?.namespace
  }
}

extension ObjectReference {
  func isException(for write: AttributedWrite) -> Bool {
    guard type.qualifiedName == write.type.qualifiedName,
      let identity = type.identity(ofKey: write.key)
    else { return false }
    return identity.name == name && identity.namespace == namespace ?? identity.namespace
  }
}

extension PastWrite {
  var states: [Value] { [old, new].compactMap(\.self) }
}
