internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// One request of a watch. Releasing it closes the connection.
final class WatchRequest {
  private let body = HTTP1ResponseBody()
  private let outcome: Task<KubernetesError?, Never>
  private var unread: ArraySlice<UInt8> = []

  private static let eventBytesMax = 64 << 20

  init(_ path: String, query: [(String, String)], over connection: APIClient) {
    outcome = Task { [body] in
      do {
        let response = try await connection.stream(path, query: query, to: body)
        return response.status == 200
          ? nil : KubernetesError(status: response.status, response.body)
      } catch { return KubernetesError("\(error)") }
    }
  }

  deinit {
    body.close()
    outcome.cancel()
  }

  /// Returns the next event, or nil if the server has ended the watch or the task is cancelled.
  func next() async throws(KubernetesError) -> WatchEvent? {
    var line: Bytes = []
    while true {
      let part = unread.prefix { $0 != UInt8(ascii: "\n") }
      line += part
      unread = unread[part.endIndex...]
      if unread.popFirst() != nil { break }
      if line.count > Self.eventBytesMax {
        throw KubernetesError("an event of the watch is too large")
      }
      guard let bytes = await body.next() else {
        if !Task.isCancelled, let error = await outcome.value { throw error }
        return nil
      }
      unread = bytes[...]
    }

    guard let event = try? WatchEvent(Value(json: line)), let object = event.object else {
      throw KubernetesError("an event of the watch is malformed")
    }
    if event.type == "ERROR" { throw KubernetesError(status: Int(Status(object).code), object) }
    return event
  }
}
