import Foundation
import KeelsonPrimitives
import KeelsonTelemetry
import KeelsonTestSupport
import Logging
import Synchronization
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
    try blockUntil("the line") { try String(contentsOfFile: file, encoding: .utf8).hasSuffix("\n") }
    let text = try String(contentsOfFile: file, encoding: .utf8)
    #expect(text.split(separator: "\n").count == 1, "\(text)")
    #expect(!text.contains("\u{1b}") && text.contains("GET"), "\(text)")
    let caller = "LogSetupTests.swift:\(line)"
    #expect(
      text.contains(format == "json" ? "\"caller\":\"\(caller)\"," : "\t\(caller)\t"), "\(text)")
  }

  @Test("has no key twice in a line, and loses no detail")
  func keys() throws {
    let names = ["level", "ts", "caller", "msg", "detail-level"]
    let details = Dictionary(
      uniqueKeysWithValues: names.map { ($0, Logger.Metadata.Value.string("of \($0)")) })
    let line = String(decoding: LogFormat.json.line(.info, "hello", details), as: UTF8.self)

    let keys = line.matches(of: /"([a-z-]+)":/).map(\.1)
    #expect(Set(keys).count == 4 + names.count, "\(line)")
    #expect(keys.count == 4 + names.count, "\(line)")
    #expect(line.hasPrefix(#"{"level":"info","#), "\(line)")
    for name in names { #expect(line.contains("\"of \(name)\""), "\(line)") }
  }

  @Test("evaluates no debug line at another level", arguments: ["debug", "info"])
  func debugLevel(_ level: String) throws {
    let values = try FlagValues(["--log-level", level], environment: [:])
    let debugLog = LogSetup.debugLog(of: try LogSetup.logger(values))
    #expect((debugLog != nil) == (level == "debug"))
  }

  @Test("drops the oldest lines while its reader stalls, and counts them in their place")
  func stalledReader() throws {
    let reader = Reader(.stalled)
    defer { reader.become(.working) }
    let output = try LogOutput(format: .console, bytesMax: 30) { reader.take($0) }
    let droppedBefore = ProcessMetrics.droppedLogLines.value

    output.add(Bytes("first\n".utf8))
    try blockUntil("the first write") { reader.attempts == 1 }
    for number in 1_000..<1_100 { output.add(Bytes("line \(number)\n".utf8)) }
    #expect(ProcessMetrics.droppedLogLines.value >= droppedBefore + 97)

    reader.become(.working)
    try blockUntil("the last line") { reader.lines.last == "line 1099\n" }
    #expect(reader.lines[0] == "first\n")
    #expect(reader.lines[1].hasSuffix(" lines=97\n"))
    #expect(reader.lines[2...] == ["line 1097\n", "line 1098\n", "line 1099\n"])
  }

  @Test("counts the lines that could not be written, once that works again")
  func failedWrites() throws {
    let reader = Reader(.failing)
    let output = try LogOutput(format: .console) { reader.take($0) }
    output.add(Bytes("lost\n".utf8))
    try blockUntil("the first write") { reader.attempts == 1 }

    reader.become(.working)
    output.add(Bytes("kept\n".utf8))
    try blockUntil("the last line") { reader.lines.last == "kept\n" }
    #expect(reader.lines.count == 2)
    #expect(reader.lines[0].hasSuffix(" lines=1\n"))
  }
}

/// The other end of a log output.
private final class Reader: Sendable {
  enum Condition { case working, stalled, failing }

  private struct State {
    var condition: Condition
    var attempts = 0
    var lines: [String] = []
  }

  private let state: Mutex<State>

  init(_ condition: Condition) { state = Mutex(State(condition: condition)) }

  var attempts: Int { state.withLock { $0.attempts } }
  var lines: [String] { state.withLock { $0.lines } }

  func become(_ condition: Condition) { state.withLock { $0.condition = condition } }

  func take(_ line: Bytes) -> Bool {
    let fails = state.withLock { state in
      state.attempts += 1
      return state.condition == .failing
    }
    if fails { return false }

    while state.withLock({ $0.condition == .stalled }) { usleep(1_000) }
    state.withLock { $0.lines.append(String(decoding: line, as: UTF8.self)) }
    return true
  }
}
