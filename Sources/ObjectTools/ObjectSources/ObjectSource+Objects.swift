package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension ObjectSource {
  /// Calls `body` for each object, as an API server would serve it.
  package func forEach(_ selection: ObjectSelection, _ body: (StoredObject) async throws -> Void)
    async throws -> Completeness
  {
    try await list(selection) { found in
      switch found {
      case .served(_, let value): try await body(StoredObject(served: value, type: selection.type))
      case .stored(let record):
        if let object = StoredObject(record, type: selection.type) { try await body(object) }
      }
    }
  }

  /// Returns one object, or nil if it does not exist.
  package func object(_ type: ResourceType, namespace: ByteString?, name: ByteString) async throws
    -> StoredObject?
  {
    var found: StoredObject?
    try await forEach(ObjectSelection(type, in: namespace, named: name)) { found = $0 }.require()
    return found
  }

  /// Returns the type that a word names. Custom kinds are only read if no built-in one matches.
  package func type(named word: ByteString) async throws -> ResourceType? {
    if let type = ResourceTable.kubernetes.type(named: word) { return type }
    return try await kinds().table.type(named: word)
  }

  /// The maximum number of events returned for one object. The last ones in name order are kept.
  private static var eventsMax: Int { 1_000 }

  /// Returns the events about an object, by scanning all events in its namespace.
  package func events(about object: StoredObject) async throws -> [Value] {
    let identity = object.stored.object?[path: "metadata", "uid"]?.string
    var events: [Value] = []
    // Events about cluster-scoped objects are in the `default` namespace.
    try await forEach(ObjectSelection(.builtIn("events"), in: object.namespace ?? "default")) {
      guard let event = $0.stored.object,
        let target = event["involvedObject"] ?? event["regarding"],
        target.string("kind") == object.type.kind, target.string("name") == object.name
      else { return }
      let uid = target.string("uid")
      // In events about a Node, the kubelet uses the node's name as the UID.
      guard uid.isEmpty || identity == nil || uid == identity || uid == object.name else { return }
      events.append(event)
      if events.count > Self.eventsMax { events.removeFirst() }
    }.require()
    return events
  }
}
