import Foundation
import Testing

@Suite("The tiers of the tests")
struct TierTests {
  /// A suite in such a folder without the trait would run in no tier.
  @Test("a suite of whole programs is in a folder ReleaseTier exactly if it has the trait .release")
  func folders() throws {
    let root = ImportDirectionTests.root.appending(path: "Tests/System")
    let files = try #require(
      FileManager.default.enumerator(at: root, includingPropertiesForKeys: nil))
    var suites = 0

    for case let file as URL in files where file.pathExtension == "swift" {
      let text = try String(contentsOf: file, encoding: .utf8)
      let isInFolder = file.pathComponents.contains("ReleaseTier")
      for rest in text.components(separatedBy: "@Suite(").dropFirst() {
        let traits = rest.components(separatedBy: "struct ")[0]
        #expect(traits.contains(" .release") == isInFolder, "\(file.lastPathComponent)")
        suites += 1
      }
      if isInFolder, text.contains("@Test") {
        #expect(text.contains("@Suite("), "\(file.lastPathComponent)")
      }
    }
    #expect(suites > 100)
  }
}
