import KeelsonClient

/// Keeps the settings of a shop in the store: `swift run ClientExample [URL]`.
@main
struct ClientExample {
  static let prefix = "/example/swift/"

  static func main() async throws {
    let endpoint = CommandLine.arguments.dropFirst().first ?? "http://127.0.0.1:2379"
    let store = try StoreClient(Configuration(endpoints: [endpoint]))
    try await store.delete(.prefix(prefix))

    // Write two keys, and read all keys with their prefix.
    try await store.put(prefix + "currency", "EUR")
    let second = try await store.put(prefix + "items-per-page", "24")
    for record in try await store.range(RangeRequest(.prefix(prefix))).records {
      print(record.keyText, "=", record.valueText)
    }

    // Change one of them, but only if no other client has changed it.
    let answer = try await store.commit(
      Transaction()
        .when(.value(prefix + "currency", .equal, "EUR"))
        .then(.put(PutRequest(prefix + "currency", "CHF")))
        .otherwise(.range(RangeRequest(.key(prefix + "currency")))))
    print(answer.succeeded ? "changed" : "somebody else was faster")

    // Watch from a revision on: older events come first. After a lost connection the watch continues by itself.
    // It ends with the loop.
    var changes = WatchRequest(
      .prefix(prefix), startRevision: Revision(second.header.revision.rawValue + 1))
    changes.returnsPrevious = true
    watching: for try await response in store.watch(changes) {
      for event in response.events {
        print(
          "watched", event.record.keyText, event.previous?.valueText ?? "nothing", "->",
          event.record.valueText)
        break watching
      }
    }

    // This key is deleted when its lease ends. The lease is renewed while the body runs.
    try await store.withLease(seconds: 60) { held in
      try await store.put(prefix + "visitor", "17", lease: held.lease)
      print("visitor before", try await store.get(prefix + "visitor")?.valueText ?? "none")
    }
    print("visitor after", try await store.get(prefix + "visitor")?.valueText ?? "none")

    // An error has a code for the program, and a message for people.
    do {
      _ = try await store.range(RangeRequest(.key("a"), revision: Revision(1 << 40)))
    } catch {
      print("refused", error.code, "-", error.message)
    }
    await store.shutdown()
  }
}
