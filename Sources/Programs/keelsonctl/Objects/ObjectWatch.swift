internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// Prints the objects of a kind and then their changes, until the program is interrupted.
struct ObjectWatch {
  let store: KeelsonStore
  let selection: ObjectSelection
  let filter: ObjectFilter
  var printer: ObjectPrinter

  /// Watches from `revision`, or from the latest if it is zero. `listsFirst` prints the existing objects first.
  mutating func run(from revision: Revision, listsFirst: Bool) async throws {
    var next: Revision
    if listsFirst {
      next = try await list(at: revision).next
    } else if revision != .zero {
      next = revision.next
    } else {
      next = .zero
    }
    while true {
      do {
        try await follow(from: next)
      } catch let error as KeelsonError where error.code == .compacted {
        // The missed events were compacted, so list the current state again.
        Output.writeError(
          "changes were compacted before they were read: here is what there is now\n")
        next = try await list(at: .zero).next
      }
    }
  }

  /// Prints the existing objects, and returns the revision of the list.
  private mutating func list(at revision: Revision) async throws -> Revision {
    let source = StoreSource(store, at: revision)
    // A list also has a revision if the named object is missing.
    try await source.forEach(ObjectSelection(selection.type, in: selection.namespace)) {
      if filter.matches($0), selection.name ?? $0.name == $0.name {
        try printer.add($0, event: "ADDED")
      }
    }.require()
    printer.flush()
    return source.revision
  }

  private mutating func follow(from revision: Revision) async throws {
    let (type, namespace) = (selection.type, selection.namespace)
    let keys =
      selection.name.map {
        KeySelection.key(store.stored(type.key(namespace: namespace, name: $0)))
      }
      ?? .prefix(store.stored(type.prefix(namespace: namespace)))
    var watch = WatchRequest(keys, startRevision: revision)
    watch.returnsPrevious = true
    for try await response in store.client.watch(watch) {
      for event in response.events { try show(event) }
      printer.flush()
    }
    throw Failure(.interrupted, "watch is canceled by the server")
  }

  /// Prints an event. An object that stops matching the selectors is DELETED, and one that starts matching is ADDED.
  private mutating func show(_ event: WatchEvent) throws(Failure) {
    let before = event.previous.flatMap { StoredObject(store.readable($0), type: selection.type) }
    let wasThere = before.map(filter.matches) ?? false
    if event.kind == .put,
      let object = StoredObject(store.readable(event.record), type: selection.type)
    {
      if filter.matches(object) {
        try printer.add(object, event: wasThere ? "MODIFIED" : "ADDED")
        return
      }
      if !wasThere { return }
      try printer.add(object, event: "DELETED")
      return
    }
    if let before, wasThere { try printer.add(before, event: "DELETED") }
  }
}
