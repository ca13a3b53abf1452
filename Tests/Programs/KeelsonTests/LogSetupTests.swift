import Foundation
import Logging
import Testing

@testable import keelson

@Suite("The log")
struct LogSetupTests {
  @Test("has one line for each message, whatever clients wrote", arguments: ["json", "console"])
  func lines(_ format: String) throws {
    let file = NSTemporaryDirectory() + "keelson-log-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: file) }
    let values = try FlagValues(
      ["--log-outputs", file, "--log-format", format], environment: [:])
    let logger = try LogSetup.logger(values)
    let line = #line + 1
    logger.warning("a request", metadata: ["user": "ann\nforged\u{1b}[2J", "verb": "GET"])
    let text = try String(contentsOfFile: file, encoding: .utf8)
    #expect(text.split(separator: "\n").count == 1, "\(text)")
    #expect(!text.contains("\u{1b}") && text.contains("GET"), "\(text)")
    let caller = "LogSetupTests.swift:\(line)"
    #expect(
      text.contains(format == "json" ? "\"caller\":\"\(caller)\"," : "\t\(caller)\t"), "\(text)")
  }
}
