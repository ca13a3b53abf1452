internal import APIMachinery
internal import KeelsonClient
internal import ObjectClient
internal import Primitives
internal import Serialization

/// Prints the objects of a kind and then their changes, until the program is interrupted.
struct ObjectWatch {
  let store: KeelsonStore
  let request: KubeQuery.Request
  let filter: ObjectFilter
  let namespace: String?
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
    var pages = ObjectReader(store).pages(
      request.type, namespace: namespace.map(ByteString.init), revision: revision)
    while let page = try await mappingFailure({ () async throws(StoreFailure) in
      try await pages.next()
    }) {
      for object in filter.matching(page) where isNamed(object) {
        try printer.add(object, event: "ADDED")
      }
    }
    printer.flush()
    return pages.revision
  }

  private func isNamed(_ object: StoredObject) -> Bool {
    request.names.isEmpty || request.names.contains(String(object.name))
  }

  private mutating func follow(from revision: Revision) async throws {
    var keys = KeySelection.prefix(
      store.stored(request.type.prefix(namespace: namespace.map(ByteString.init))))
    if let name = request.names.first {
      keys = .key(
        store.stored(
          request.type.key(namespace: namespace.map(ByteString.init), name: ByteString(name))))
    }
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
    let before = event.previous.flatMap { StoredObject(store.readable($0), type: request.type) }
    let wasThere = before.map { !filter.matching([$0]).isEmpty } ?? false
    if event.kind == .put,
      let object = StoredObject(store.readable(event.record), type: request.type)
    {
      if !filter.matching([object]).isEmpty {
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
