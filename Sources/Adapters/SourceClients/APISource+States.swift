internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesConnection
package import KeelsonObjectSources
package import KeelsonPrimitives
package import KeelsonStoredObjects

extension APISource {
  /// A replay ends with the event that it expects. Only an object that was absent before has none.
  private static let replaySeconds = 5
  private static let replayBytesMax = 64 << 20

  package func states(of object: ObjectReference, since seen: Revision?) async throws
    -> ObjectStates
  {
    let type = object.type
    let path = APIClient.path(type.apiVersion(object.version), type.plural, in: object.namespace)
    let name = [#"\"#, ",", "="].reduce(String(object.name)) { (name: String, special: String) in
      name.replacing(special, with: #"\"# + special)
    }
    let selector: (String, String) = ("fieldSelector", "metadata.name=" + name)

    // Unlike a get, a list tells the store's revision, which keeps the wait ahead of compaction.
    let response = try await client.send("GET", path, query: [selector])
    if response.status == 403 || response.status == 404 {
      var states = ObjectStates(
        current: try await self.object(type, namespace: object.namespace, name: object.name),
        at: nil)
      states.gap = response.status == 403 ? "you may not list \(type.qualifiedName)" : nil
      return states
    }
    let list = try Self.accepted(response)
    let item = list.list("items").first
    var states = ObjectStates(
      current: item.map { StoredObject(served: $0, type: type) }, at: Self.revision(of: list))
    let last = Self.revision(of: item ?? list)
    guard let seen, seen < last else { return states }

    let query: [(String, String)] = [
      selector, ("watch", "true"), ("resourceVersion", "\(seen.rawValue)"),
      ("timeoutSeconds", "\(Self.replaySeconds)"),
    ]
    do {
      let isComplete = try await replay(path, query, through: last, into: &states.earlier)
      if !isComplete, item != nil || !states.earlier.isEmpty {
        throw SourceFailure("its watch has ended early")
      }
    } catch let failure as SourceFailure where [403, 410, 413].contains(failure.status) {
      states.gap = ByteString(failure.message)
    }

    // A watch begins after the commit, but only that state shows which conditions are older.
    let exact: [(String, String)] = [
      selector, ("resourceVersion", "\(seen.rawValue)"), ("resourceVersionMatch", "Exact"),
    ]
    let past = try await client.send("GET", path, query: exact)
    if past.status == 200, let first = try Self.accepted(past).list("items").first {
      states.earlier.insert(first, at: 0)
    }
    return states
  }

  private static func revision(of object: Value) -> Revision {
    Revision(Int64(object.string("metadata", "resourceVersion")) ?? 0)
  }

  /// Watches one object, and returns whether it has reached a revision or has been deleted.
  private func replay(
    _ path: String, _ query: [(String, String)], through last: Revision, into states: inout [Value?]
  ) async throws -> Bool {
    let body = HTTP1ResponseBody()
    let request = Task { [client] in try await client.stream(path, query: query, to: body) }
    defer {
      body.close()
      request.cancel()
    }

    var unread = Bytes()
    var byteCount = 0
    while let bytes = await body.next() {
      byteCount += bytes.count
      if byteCount > Self.replayBytesMax {
        throw SourceFailure("an object changes too often", status: 413)
      }
      unread += bytes
      while let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
        let event = try Value(json: Bytes(unread[..<end]))
        unread.removeSubrange(...end)
        let object = event["object"] ?? .emptyObject
        if event.string("type") == "ERROR" {
          throw SourceFailure(String(object.string("message")), status: Int(object.number("code")))
        }
        states.append(object)
        if event.string("type") == "DELETED" {
          states.append(nil)
          return true
        }
        if Self.revision(of: object) >= last { return true }
      }
    }
    _ = try Self.accepted(await request.value)
    return false
  }
}
