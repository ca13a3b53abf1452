import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Serves recorded requests from the objects in the recorded responses.
struct ReadingServer {
  let table: ResourceTable

  /// The parts of a response that must match.
  struct Response {
    var status: Int
    var contentType: ByteString
    var body: Bytes
  }

  func received(_ exchange: RecordedExchange) throws -> Response? {
    var form = ResponseFormat(.json)
    do {
      let path: ObjectPath
      switch try RequestPath(exchange.path, in: table) {
      case .objects(let objects): path = objects
      case .document(let document):
        let received = try APIDocuments(table, serverAddress: "127.0.0.1:33002")
          .response(document, accept: exchange.headers["Accept"] ?? "")
        return Response(status: 200, contentType: received.contentType, body: received.body)
      case .other:
        // An unknown path gets a plain text response.
        return Response(
          status: 404, contentType: "text/plain; charset=utf-8",
          body: Bytes("404 page not found\n".utf8))
      }
      let isWatch = exchange.query.flag("watch") == true
      let verb = try path.verb(method: exchange.method, isWatch: isWatch)
      let target: ResponseFormat.Target =
        verb == .watch ? .watch : verb == .list ? .list : .object
      form = try ResponseFormat(
        accept: exchange.headers["Accept"] ?? "", exchange.query, for: target,
        isCustom: path.resource.type?.isCustom == true)
      guard let type = path.resource.type else { return nil }
      let writer = ResponseEncoder(type, version: path.resource.version, form: form, now: 0)
      // The rows do not hold the objects: RecordedTableTests looks for them elsewhere.
      if writer.table != nil, exchange.status == 200 { return nil }
      let body: Bytes
      if verb == .get {
        if exchange.status == 404, let name = path.name { throw APIError.notFound(type, name) }
        let state = try ListOptions.revision(exchange.query["resourceVersion"] ?? "")
        if exchange.status == 504, let state {
          throw APIError.tooLargeRevision(state, current: Self.current(exchange))
        }
        body = try object(exchange, writer)
      } else {
        let options = try ListOptions(
          exchange.query, type, version: path.resource.version, path: path)
        switch (exchange.status, options.consistency) {
        case (504, .notOlderThan(let state)), (504, .exactly(let state)):
          throw APIError.tooLargeRevision(state, current: Self.current(exchange))
        case (410, _):
          let error = options.start == nil ? APIError.expiredList : .expiredContinue
          return Response(
            status: error.code, contentType: form.contentType,
            body: error.responseBody(form, next: options.start?.atLatestRevision))
        default: break
        }
        body =
          try options.isWatch
          ? events(exchange, writer) : list(exchange, writer, options, path.namespace)
      }
      return Response(status: 200, contentType: form.contentType, body: body)
    } catch let error as APIError {
      return Response(
        status: error.code, contentType: ResponseFormat(form.encoding).contentType,
        body: error.responseBody(form))
    }
  }

  private static func current(_ exchange: RecordedExchange) -> Revision {
    let message = exchange.body?["message"]?.text ?? ""
    return Revision(Int64(message.split(separator: " ").last ?? "") ?? 0)
  }

  /// Returns the stored record that an object in a response came from.
  private func record(_ object: Value, _ type: ResourceType) throws -> StoredRecord {
    try StoredRecord(responded: object, type)
  }

  private func object(_ exchange: RecordedExchange, _ writer: ResponseEncoder) throws -> Bytes {
    if let text = exchange.line["text"]?.text {
      return try writer.responseBody(record(yaml(text), writer.type))
    }
    if let encoded = exchange.line["base64"]?.text, let bytes = Base64.decoded(encoded) {
      // The stored message differs only in its resource version, which is set again.
      let object = try ObjectCodec.decode(bytes).value
      var stored = try record(object, writer.type)
      stored.value = bytes
      return try writer.responseBody(stored)
    }
    return try writer.responseBody(record(exchange.body?.value ?? .null, writer.type))
  }

  private func list(
    _ exchange: RecordedExchange, _ writer: ResponseEncoder, _ options: ListOptions,
    _ namespace: ByteString?
  ) throws -> Bytes {
    var output: Bytes = []
    let body: Value
    if let encoded = exchange.line["base64"]?.text, let bytes = Base64.decoded(encoded) {
      body = try ObjectCodec.decode(bytes).value
    } else {
      body = exchange.body?.value ?? .null
    }
    let metadata = body["metadata"]
    let records = try (body["items"]?.elements ?? []).map { try record($0, writer.type) }
    for record in records { #expect(options.selector.matches(record), "\(exchange.title)") }
    #expect(options.limit == 0 || records.count <= options.limit, "\(exchange.title)")
    let revision = Revision(Int64(metadata?["resourceVersion"]?.string ?? "") ?? 0)
    var next: ContinueToken?
    if let token = metadata?["continue"]?.string, !token.isEmpty, let last = records.last {
      next = ContinueToken(
        after: last.key, prefix: writer.type.prefix(namespace: namespace), revision: revision)
      #expect(try next == ContinueToken(token))
    }
    let page = ListPage(
      revision: revision, next: next, remaining: metadata?["remainingItemCount"]?.integerValue)
    let count = try records.reduce(0) { try $0 + ListResponse.itemByteCount(of: $1, writer) }
    var list = ListResponse(writer, page, itemByteCount: count, to: &output)
    try list.append(records, to: &output)
    list.end(to: &output)
    return output
  }

  private func events(_ exchange: RecordedExchange, _ writer: ResponseEncoder) throws -> Bytes {
    var output: Bytes = []
    for event in exchange.line["events"]?.elements ?? [] {
      let object = event["object"]?.value ?? .null
      let kind = ChangeKind(rawValue: event["type"]?.text ?? "") ?? .error
      switch kind {
      case .bookmark:
        let metadata = object["metadata"] ?? .null
        writer.appendBookmark(
          revision: Revision(Int64(metadata.string("resourceVersion")) ?? 0),
          marksInitialEvents: metadata[path: "annotations", "k8s.io/initial-events-end"] != nil,
          to: &output)
      case .error:
        let numbers = (object["message"]?.string ?? "").split { !$0.isASCIIDigit }.compactMap {
          Int64($0)
        }
        writer.appendError(
          .expiredWatch(Revision(numbers[0]), oldest: Revision(numbers[1])), to: &output)
      default:
        try writer.appendEvent(
          kind, record(object, writer.type), isFirst: true, to: &output)
      }
    }
    if let encoded = exchange.line["base64"]?.text, let bytes = Base64.decoded(encoded) {
      // One event: its length, its type, and the object as it would be returned alone.
      guard
        let start = bytes.indices.first(where: { bytes[$0...].starts(with: StorageEnvelope.prefix) }
        )
      else { return [] }
      let object = try ObjectCodec.decode(Bytes(bytes[start...])).value
      var stored = try record(object, writer.type)
      stored.value = Bytes(bytes[start...])
      try writer.appendEvent(.added, stored, isFirst: true, to: &output)
    }
    return output
  }
}

@Suite(
  "Recorded read requests",
  .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedReadingTests {
  /// Exchanges whose responses differ for another reason.
  static let exceptions = [
    "compressed, large": "the recording has no body",
    "impersonate a group alone": "who asks is checked before what is asked",
    "deprecated version warned of": "the state of components is asked of them, not of the store",
    "root": "the paths of other parts of a server are given to `APIDocuments`",
    "path /version": "another program says so", "no credentials, open path": "the same",
    "kubectl version": "the same", "kubectl version -o json": "the same",
    "path /.well-known/openid-configuration": "a document about tokens",
    "kubectl get --raw /healthz": "a probe", "ready, in detail": "a probe",
    "path /healthz": "a probe", "path /livez": "a probe", "path /readyz": "a probe",
    "path /livez?verbose": "a probe", "path /readyz?verbose&exclude=etcd": "a probe",
    "path /readyz/etcd": "a probe",
  ]

  /// Subresources that are derived from objects on request. RecordedWriteTests has those objects.
  static let parts = ["/scale"]

  @Test("get the recorded responses")
  func exchanges() throws {
    let exchanges = try RecordedExchange.all()
    let server = ReadingServer(table: .recorded(exchanges))
    var held = 0
    var others: [ByteString] = []
    var skipped = 0
    for exchange in exchanges where exchange.method == "GET" {
      guard ![304, 401, 403].contains(exchange.status), exchange.line["see"] == nil else {
        continue
      }
      do {
        if Self.exceptions[exchange.title] != nil
          || Self.parts.contains(where: exchange.path.hasSuffix)
        {
          continue
        }
        guard let received = try server.received(exchange) else {
          skipped += 1
          continue
        }
        if let difference = Self.difference(received, exchange) {
          others.append("\(exchange.title) \(exchange.path): \(difference)")
        } else {
          held += 1
        }
      } catch {
        others.append("\(exchange.title) \(exchange.path): \(error)")
      }
    }
    print(
      "recorded reads that hold: \(held), others: \(others.count), tables: \(skipped)")
    for other in others.prefix(30) { print(other) }
    #expect(others.isEmpty)
    #expect(held > 100)
  }

  private static func difference(
    _ received: ReadingServer.Response, _ exchange: RecordedExchange
  ) -> ByteString? {
    let type = exchange.line["answerHeaders"]?["Content-Type"]?.text
    if received.status != exchange.status {
      return "status \(received.status), not \(exchange.status)"
    }
    if let type, received.contentType != type { return "\(received.contentType), not \(type)" }
    if let text = exchange.line["text"]?.text {
      return Recordings.difference(ByteString(decoding: received.body), text)
    }
    if let encoded = exchange.line["base64"]?.text, let theirs = Base64.decoded(encoded) {
      // A single stored object is returned with its own bytes. Lists and errors are re-encoded here, without the empty
      // fields that Go writes, which is equivalent for every decoder.
      if let left = try? ObjectCodec.decode(received.body),
        let right = try? ObjectCodec.decode(theirs),
        left.value["kind"]?.string?.hasSuffix("List") == true || left.value["kind"] == "Status"
      {
        return Recordings.difference(
          ByteString(decoding: left.value.json),
          ByteString(decoding: right.value.json))
      }
      return Recordings.difference(ByteString(Base64.encoded(received.body)), encoded)
    }
    if let events = exchange.line["events"]?.elements {
      return Recordings.difference(
        ByteString(decoding: received.body),
        events.map { $0.jsonText + "\n" }.joined())
    }
    guard let body = exchange.body else { return nil }
    guard let ours = try? Recordings.ordered(received.body) else { return "no JSON" }
    return Recordings.difference(ours.jsonText, body.jsonText)
  }
}
