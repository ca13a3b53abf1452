internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// The creation, modification or deletion of an object.
package struct StoreChange: Sendable {
  /// The version of an apply set, whose last writes are its own records.
  struct AppliedVersion: Hashable, Sendable {
    var name: ByteString
    var number: Int64
    /// The version that a rollback returns to; zero for an apply.
    var restored: Int64
    var lastRevision: Revision
  }

  package let action: ByteString
  let kind: ByteString
  /// The qualified name, such as `deployments.apps`.
  let resource: ByteString
  package let namespace: ByteString?
  let name: ByteString
  package let revision: Revision
  package var time: Duration?
  package let author: ChangeAuthor?
  package let isControllerWork: Bool
  /// Nil if a member of release 0.4.0 has listed the change.
  package let traits: WriteTraits?
  var applied: AppliedVersion?

  package init(
    _ action: ByteString, of object: ObjectReference, at revision: Revision, time: Duration?,
    by author: ChangeAuthor?, isControllerWork: Bool, traits: WriteTraits
  ) {
    self.action = action
    kind = object.type.kind
    resource = object.type.qualifiedName
    namespace = object.namespace
    name = object.name
    self.revision = revision
    self.time = time
    self.author = author
    self.isControllerWork = isControllerWork
    self.traits = traits
  }

  /// Reads one of the changes of an item of the history API's timeline.
  package init(_ change: Value, in item: Value) {
    action = change.string("action")
    kind = change.string("kind")
    resource = change.string("resource")
    namespace = change["namespace"]?.string
    name = change.string("name")
    revision = Revision(change.number("revision"))
    time = ChangeTime.parse(item.string("time"))
    author = ChangeAuthor(item["author"])
    isControllerWork = change["byController"] == true
    traits = change["traits"].map(WriteTraits.init)
    applied = item["applySet"].map {
      AppliedVersion(
        name: $0.string("name"), number: $0.number("version"), restored: $0.number("restores"),
        lastRevision: Revision(item.number("revision")))
    }
  }

  /// The object's resource and name, such as `deployments.apps/web`.
  package var title: ByteString { "\(resource)/\(name)" }

  /// Identifies the object.
  var place: ByteString { "\(namespace ?? "")/\(title)" }

  /// A controller removes an object that has finalizers, so the user's write must say "deleted".
  var effect: ByteString { traits?.kind == .deletion ? "deleted" : action }

  var origin: WriteOrigin {
    var named = WriteTraits()
    named.tool = author?.manager ?? ""
    return WriteOrigin(author, traits ?? named, isControllerWork: isControllerWork)
  }

  var value: Value {
    Value.object([
      "action": .string(effect), "kind": .string(kind), "name": .string(name),
      "resource": .string(resource), "revision": .integer(revision.rawValue),
    ])
    .with("namespace", namespace.map(Value.string))
    .with("time", time.map { .string(ChangeTime.text($0)) })
    .with("author", author?.value)
  }
}
