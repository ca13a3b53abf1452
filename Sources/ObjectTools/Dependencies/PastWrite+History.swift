package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

extension PastWrite {
  /// Describes a write of a history, in which a state may be compacted or encrypted.
  ///
  /// The author, the kind and the name then decide. Without a stand-in for the missing state, a
  /// deletion would pass for the end of a termination, which is the work of controllers.
  /// - Parameter version: the number of writes since the object was created; 0 for a deletion.
  package init(
    _ type: ResourceType, _ identity: (namespace: ByteString?, name: ByteString), version: Int64,
    from old: Value?, to new: Value?, by author: ChangeAuthor?
  ) {
    // The UIDs differ, so that two unknown states do not look like an update of the status.
    func standIn(uid: Value) -> Value {
      Value.emptyObject.withMetadata { metadata in
        metadata["name"] = .string(identity.name)
        metadata["namespace"] = identity.namespace.map(Value.string)
        metadata["uid"] = uid
      }
    }
    let before = version == 1 ? nil : old ?? standIn(uid: "old")
    let after = version == 0 ? nil : new ?? standIn(uid: "new")
    self.init(type, from: before, to: after, by: author)
  }
}
