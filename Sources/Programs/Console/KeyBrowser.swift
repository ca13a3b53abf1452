internal import KeelsonAPIMachinery
package import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonReplication
internal import KeelsonRequests

/// Shows keys as a tree. It is an ordinary client of the etcd API, which authorizes every read.
package struct KeyBrowser: Sendable {
  let client: StoreClient
  let endpoints: String
  let timeout: Duration

  /// The prefixes that the console never reads, in key order. They hold Secrets and private keys,
  /// which it masks everywhere else.
  private static let hiddenPrefixes = [ReservedKeys.prefix, Bytes(ResourceType.root.utf8)]

  package init(_ client: StoreClient, endpoints: [String], timeout: Duration) {
    self.client = client
    self.endpoints = endpoints.joined(separator: ", ")
    self.timeout = timeout
  }

  /// Throws unless the server responds and accepts the user, who need not have a right to any key.
  package func checkLogin() async throws(KeelsonError) {
    var request = RangeRequest(.all)
    request.countOnly = true
    do throws(KeelsonError) {
      _ = try await client.range(request)
    } catch {
      guard error.code == .permissionDenied else { throw error }
    }
  }

  /// Returns what is below `prefix`; with `key`, that key's versions; and with `revision` too, one change.
  func response(to query: QueryParameters) async -> ConsoleAPI.Response {
    do {
      return (200, try await read(query))
    } catch let error as KeelsonError {
      return ConsoleAPI.failure(Self.status(of: error), error.message)
    } catch {
      let failure = Failure(error)
      return ConsoleAPI.failure(failure.status == .badArguments ? 400 : 500, failure.message)
    }
  }

  private static func status(of error: KeelsonError) -> Int {
    switch error.code {
    case .permissionDenied, .authenticationFailed, .unauthenticated: 403
    case .connectionFailed, .deadlineExceeded, .unavailable: 502
    case .compacted: 410
    case .notFound, .futureRevision: 404
    default: 500
    }
  }

  private func read(_ query: QueryParameters) async throws -> Value {
    func revision(_ name: ByteString) throws(Failure) -> Revision? {
      guard let text = query[name] else { return nil }
      // Revision 1 is the empty store, and reading the one before it would mean the newest.
      guard let number = Int64(text), number > 1 else {
        throw .badArguments("\(name) must be a revision")
      }
      return Revision(number)
    }

    let key = try KeyText.key(query["key"] ?? "")
    let prefix = try KeyText.key(query["prefix"] ?? "")
    if let hidden = Self.hiddenPrefixes.first(where: {
      key.starts(with: $0) || prefix.starts(with: $0)
    }) {
      throw Failure.badArguments(
        "the console does not show the keys below \(KeyText.escaped(hidden))")
    }

    if key.isEmpty {
      return try await entries(below: prefix, from: KeyText.key(query["continue"] ?? ""))
    }
    if let revision = try revision("revision") { return try await change(of: key, at: revision) }
    return try await versions(of: key, before: revision("before"))
  }

  /// Returns a page of the keys and folders directly below a prefix. It skips over the contents of
  /// each folder, so its cost does not depend on the number of keys.
  private func entries(below prefix: Bytes, from start: Bytes) async throws(KeelsonError) -> Value {
    let deadline = ContinuousClock.now + ConsoleLimits.pageDuration
    var items: [Value] = []
    var next: Bytes? = start

    while let position = next, let keys = Self.visibleKeys(below: prefix, from: position) {
      if items.count == ConsoleLimits.treeEntries || .now > deadline {
        return .object(["continue": .string(KeyText.escaped(position)), "items": .array(items)])
      }
      var request = RangeRequest(KeySelection(key: keys.key, rangeEnd: keys.end))
      request.keysOnly = true
      request.limit = Int64(ConsoleLimits.treeEntries - items.count)
      let page = try await client.range(request)

      if page.records.isEmpty {
        next = keys.upperBound
      }
      for record in page.records {
        guard let unlisted = next, !isOrdered(record.key, before: unlisted) else { continue }
        let entry = Self.entry(for: record, below: prefix)
        items.append(entry.value)
        next = entry.keys.upperBound
      }
    }
    return .object(["items": .array(items)])
  }

  /// Returns the first range below a prefix, from `start` on, that has no hidden key.
  static func visibleKeys(below prefix: Bytes, from start: Bytes) -> KeyRange? {
    var keys = KeyRange.prefix(prefix)
    if isOrdered(keys.key, before: start) {
      keys.key = start
    }
    for hidden in hiddenPrefixes.map(KeyRange.prefix) {
      if hidden.contains(keys.key) {
        keys.key = hidden.end
      } else if keys.contains(hidden.key) {
        keys.end = hidden.key
      }
    }
    return keys.contains(keys.key) ? keys : nil
  }

  /// Returns the row of a key, or of the folder that it is in, and the keys that the row stands for.
  private static func entry(for record: KeyValue, below prefix: Bytes) -> (
    value: Value, keys: KeyRange
  ) {
    let key = record.key
    let head = key.dropFirst(prefix.count).prefix(ConsoleLimits.nameBytes)
    let slash = head.firstIndex(of: UInt8(ascii: "/"))
    let name = slash.map { head[...$0] } ?? head
    let row = Value.object(["name": .string(KeyText.escaped(name))])

    // A name of exactly the longest length is a folder too, because longer names may begin with it.
    if slash != nil || name.count == ConsoleLimits.nameBytes {
      let folder = prefix + name
      return (row.with("prefix", .string(KeyText.escaped(folder))), .prefix(folder))
    }
    let value = row.with("key", .string(KeyText.escaped(key)))
      .with("revision", .integer(record.modRevision.rawValue))
      .with("version", .integer(record.version))
      .with("lease", record.lease == .none ? nil : .string(ByteString(record.lease.description)))
    return (value, KeyRange(key))
  }
}
