import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite(
  "Objects as an API server returned them",
  .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedResponseTests {
  /// The recordings' masks, with a replacement of the right type.
  static let masks = [
    "<time>": "2026-01-02T03:04:05Z", "<version>": "7", "<ip>": "10.0.0.1",
    "\"<port>\"": "30000",
  ]

  /// Objects whose response has another form.
  static let exceptions: [ByteString: ByteString] = {
    let status = "a CSINode had no status in the recorded release"
    return ["CSINode/minimal": status, "CSINode/driver": status, "CSINode/no spec": status]
  }()

  @Test("come out of the store with the same fields in the same order")
  func objects() throws {
    var held = 0
    var failures: [ByteString] = []
    var table = ResourceTable.kubernetes
    for line in try Recordings.lines("objects.jsonl", replacing: Self.masks) {
      for given in line["given"]?.elements ?? [] { table.define(given.value) }
      let name = line["name"]?.text ?? ""
      guard let node = line["stored"], let apiVersion = node["apiVersion"]?.text,
        let kind = node["kind"]?.text, let type = table.type(apiVersion: apiVersion, kind: kind)
      else { continue }
      let version = ByteString(apiVersion.split(separator: "/").last ?? "")
      do {
        let record = try StoredRecord(responded: node.value, type)
        let writer = ResponseEncoder(type, version: version, form: ResponseFormat(.json), now: 0)
        let ours = try Recordings.ordered(writer.responseBody(record)).jsonText
        if let difference = Recordings.difference(ours, node.jsonText) {
          if Self.exceptions[name] == nil { failures.append("\(name): \(difference)") }
        } else {
          held += 1
        }
      } catch {
        failures.append("\(name): \(error)")
      }
    }
    print("objects whose answer holds: \(held), others: \(failures.count)")
    for failure in failures.prefix(40) { print(failure) }
    #expect(failures.isEmpty)
    #expect(held > 300)
  }
}
