import Foundation
import KeelsonCEL
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

/// Runs the language's own conformance cases (google/cel-spec, `tests/simple/testdata`).
/// They are in the folder `cel` below `KEELSON_TEST_DATA`.
@Suite("The CEL conformance cases")
struct ConformanceTests {
  private static let folder = TestSettings.dataFolder("cel")

  @Test(
    "pass",
    .enabled(if: ConformanceTests.folder != nil, "\(TestSettings.dataReason)")
  )
  func cases() throws {
    let folder = URL(fileURLWithPath: try #require(Self.folder))
    let files = try FileManager.default.contentsOfDirectory(
      at: folder, includingPropertiesForKeys: nil
    ).filter { $0.pathExtension == "textproto" }.sorted { $0.path < $1.path }
    var held = 0
    for file in files {
      var counts = (held: 0, all: 0, outOfScope: 0)
      let proto = try TextProto(ByteString(String(contentsOf: file, encoding: .utf8)))
      for section in proto.messages("section") {
        for test in section.messages("test") {
          do {
            let conformance = try ConformanceCase(test, section: section.text("name") ?? "")
            counts.all += 1
            if let fault = conformance.run(Self.timeZone) {
              Issue.record(
                "\(file.lastPathComponent) \(conformance.name): \(conformance.source): \(fault)")
            } else {
              counts.held += 1
            }
          } catch is ConformanceCase.OutOfScope {
            counts.outOfScope += 1
          }
        }
      }
      held += counts.held
      print(
        "\(file.lastPathComponent): \(counts.held) of \(counts.all) hold, "
          + "\(counts.outOfScope) are about features that Kubernetes lacks")
    }
    // A case that cannot be read counts as out of scope, so the total guards the reader.
    #expect(held >= 1_674)
  }

  private static let timeZone: TimeZoneSource = { name in
    if name.contains("..") { return nil }
    return (try? Data(contentsOf: URL(fileURLWithPath: "/usr/share/zoneinfo/\(name)"))).map(
      Array.init)
  }
}
