import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Recorded tables", .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedTableTests {
  static let exceptions = [
    "kubectl get events":
      "ages count whole seconds; those of times with microseconds may be one more"
  ]

  /// Returns every object that a response contained in full, by UID and version.
  private static func objects(_ exchanges: [RecordedExchange]) -> [ByteString: Value] {
    var objects: [ByteString: Value] = [:]
    for object in exchanges.flatMap(\.objects) {
      let metadata = object["metadata"] ?? .emptyObject
      objects["\(metadata.string("uid")) \(metadata.string("resourceVersion"))"] = object
    }
    return objects
  }

  @Test("have the same columns, and in their cells the same values")
  func tables() throws {
    let exchanges = try RecordedExchange.all()
    let objects = Self.objects(exchanges)
    let table = ResourceTable.recorded(exchanges)
    var (held, rows, unknown) = (0, 0, 0)
    var others: [ByteString] = []
    for exchange in exchanges {
      guard let body = exchange.body ?? exchange.line["events"]?.elements?.first?["object"],
        body["kind"]?.text == "Table",
        case .objects(let path) = try RequestPath(exchange.path, in: table),
        let type = path.resource.type
      else { continue }
      let form = try ResponseFormat(
        accept: exchange.headers["Accept"] ?? "", exchange.query,
        for: path.name == nil ? .list : .object)
      var known: [(row: OrderedValue, record: StoredRecord)] = []
      var times: Set<Int64> = [0]
      for row in body["rows"]?.elements ?? [] {
        let metadata = row["object"]?.value["metadata"] ?? .emptyObject
        guard
          let object = objects["\(metadata.string("uid")) \(metadata.string("resourceVersion"))"]
        else {
          unknown += 1
          continue
        }
        known.append((row, try StoredRecord(responded: object, type)))
        // Derives the time of the recording from the ages.
        for cell in row["cells"]?.elements ?? [] {
          if let text = cell.text, text.hasSuffix("s"), let age = Int64(text.dropLast()),
            let start = Timestamp.seconds(metadata.string("creationTimestamp"))
          {
            times.insert(start + age)
          }
        }
      }
      rows += known.count
      let theirs = Self.text(body, rows: known.map(\.row))
      var difference: ByteString?
      for now in times.sorted().reversed() {
        let writer = ResponseEncoder(type, version: path.resource.version, form: form, now: now)
        var output: Bytes = []
        let metadata = body["metadata"]?.value
        var list = ListResponse(
          writer,
          ListPage(
            revision: Revision(Int64(metadata?["resourceVersion"]?.string ?? "") ?? 0),
            next: try metadata?["continue"]?.string.map { text in try ContinueToken(text) },
            remaining: metadata?["remainingItemCount"]?.integerValue), to: &output)
        try list.append(known.map(\.record), to: &output)
        list.end(to: &output)
        let ours = try Recordings.ordered(output)
        difference = Recordings.difference(
          Self.text(ours, rows: ours["rows"]?.elements ?? []), theirs)
        if difference == nil { break }
      }
      if Self.exceptions[exchange.title] != nil { continue }
      if let difference {
        others.append("\(exchange.title) \(exchange.path): \(difference)")
      } else {
        held += 1
      }
    }
    print("tables that hold: \(held) with \(rows) rows, whose objects are not known: \(unknown)")
    for other in others.prefix(20) { print(other) }
    #expect(others.isEmpty)
    #expect(held > 10 && rows > 10)
  }

  /// Returns a table without its descriptions.
  private static func text(_ table: OrderedValue, rows: [OrderedValue]) -> ByteString {
    let columns = (table["columnDefinitions"]?.elements ?? []).map { column in
      (column.members ?? []).filter { $0.name != "description" }
        .map { "\($0.name):\($0.value.jsonText)" }.joined(separator: ",")
    }
    let metadata = table["metadata"].map(\.jsonText) ?? ""
    return (columns + [metadata] + rows.map(\.jsonText)).joined(separator: "\n")
  }
}
