import Foundation
import Testing

@Suite("Generated source files")
struct GeneratedFileTests {
  @Test(
    "match their inputs",
    arguments: [
      "schema", "views", "default-roles", "protocol", "additions",
    ])
  func current(generator: String) throws {
    let errors = Pipe()
    let process = Process()
    let scripts = ImportDirectionTests.root.appending(path: "scripts/generate")
    process.executableURL = scripts.appending(path: generator)
    process.arguments = ["--check"]
    process.standardError = errors
    try process.run()
    let message = String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    #expect(process.terminationStatus == 0, "\(message)")
  }
}
