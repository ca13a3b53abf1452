package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization

/// A request to a Kubernetes API server, with its response.
package struct RecordedExchange: Sendable {
  /// The recording's name for the exchange, or the command that it belongs to.
  package var title: ByteString
  /// The requesting user; empty for the administrator.
  package var user: ByteString
  package var method: ByteString
  /// The path without the query.
  package var path: ByteString
  /// The query string, without the question mark.
  package var queryText: ByteString
  package var headers: [ByteString: ByteString] = [:]
  package var status: Int
  /// The fields of the recording.
  package var line: OrderedValue

  package var body: OrderedValue? { line["body"] }

  /// The path with the query.
  package var target: ByteString { line["path"]?.text ?? "" }

  package init(_ line: OrderedValue, title: ByteString, user: ByteString) {
    self.title = title
    self.user = user
    self.line = line
    method = line["method"]?.text ?? ""
    let parts = (line["path"]?.text ?? "").split(separator: "?", maxSplits: 1).map(ByteString.init)
    path = parts.first ?? ""
    queryText = parts.count > 1 ? parts[1] : ""
    for member in line["headers"]?.members ?? [] { headers[member.name] = member.value.text }
    status = Int(line["status"]?.value.integerValue ?? 0)
  }

  /// All exchanges of all sessions.
  package static func all() throws -> [RecordedExchange] {
    try all(in: Recordings.lines("sessions.jsonl"))
  }

  /// Returns the exchanges of sessions. A line is a single exchange, or a command with all its exchanges.
  package static func all(in lines: [OrderedValue]) -> [RecordedExchange] {
    lines.flatMap { line -> [RecordedExchange] in
      let user = line["user"]?.text ?? ""
      if let title = line["exchange"]?.text {
        return [RecordedExchange(line, title: title, user: user)]
      }
      let command = (line["command"]?.elements ?? []).compactMap(\.text).joined(separator: " ")
      return (line["http"]?.elements ?? []).map {
        RecordedExchange($0, title: command, user: user)
      }
    }
  }

  /// The request's body as it was sent.
  package var sent: Bytes {
    if let encoded = line["sentBase64"]?.text { return Base64.decoded(encoded) ?? [] }
    guard let sent = line["sent"] else { return [] }
    return sent.text.map { Bytes($0.utf8) } ?? sent.json
  }

  /// The response as a value, whatever its encoding; nil if it is not a document.
  package var response: Value? {
    if let encoded = line["base64"]?.text, let bytes = Base64.decoded(encoded) {
      return try? ObjectCodec.decode(bytes).value
    }
    return body?.value
  }

  /// All complete objects in the response.
  package var objects: [Value] {
    let events = (line["events"]?.elements ?? []).compactMap { $0["object"]?.value }
    return (events + [response].compactMap(\.self)).flatMap(Self.elements).filter { object in
      let metadata = object["metadata"]
      return metadata?["uid"] != nil && metadata?["resourceVersion"] != nil
        && !object.string("kind").hasPrefix("Partial")
    }
  }

  /// Returns the items of a list, which lack their own kind, or the response itself if it is not a list.
  private static func elements(of response: Value) -> [Value] {
    let kind = response.string("kind")
    guard kind.hasSuffix("List"), let items = response["items"]?.elements else { return [response] }
    return items.map { item in
      guard case .object(var object) = item else { return item }
      object["kind"] = item["kind"] ?? .string(ByteString(kind.dropLast(4)))
      object["apiVersion"] = item["apiVersion"] ?? response["apiVersion"]
      return .object(object)
    }
  }
}

extension ResourceTable {
  /// Returns the built-in kinds, and those of the CRDs that clients created in the sessions.
  package static func recorded(_ exchanges: [RecordedExchange]) -> ResourceTable {
    var table = ResourceTable.kubernetes
    for exchange in exchanges {
      if let body = exchange.body?.value, body["kind"] == "CustomResourceDefinition" {
        table.define(body)
      }
    }
    return table
  }
}
