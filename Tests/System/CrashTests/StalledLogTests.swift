import Foundation
import KeelsonEtcdProtocol
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("A server whose standard error is a full pipe")
struct StalledLogTests {
  private let folder: TemporaryDirectory
  private let pipe: FileHandle
  private let wrapper: [String]

  init() throws {
    folder = try TemporaryDirectory()
    let path = folder.path + "/pipe"
    try #require(mkfifo(path, 0o600) == 0)
    pipe = FileHandle(fileDescriptor: open(path, O_RDWR | O_NONBLOCK), closeOnDealloc: true)
    let newlines = [UInt8](repeating: 10, count: 4_096)
    while write(pipe.fileDescriptor, newlines, newlines.count) > 0 {}
    wrapper = ["/bin/sh", "-c", "exec \"$@\" 2>\(path)", "sh"]
  }

  /// Returns what is in the pipe now.
  private func readPipe() -> String {
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    let count = read(pipe.fileDescriptor, &buffer, buffer.count)
    return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
  }

  @Test("serves, writes to its other outputs, counts what they drop, and stops")
  func stalled() async throws {
    let server = try ServerProcess(.keelson, flags: ["--log-outputs", "stderr,stdout,/dev/full"])
    defer { server.kill() }
    try await server.start(wrapper: wrapper)

    try await WireClient(port: server.clientPort).put("a", "1")
    try await waitUntil("dropped lines") {
      try await server.node.metric("keelson_dropped_log_lines_total") ?? 0 > 0
    }

    #expect(try await server.stop() == 0)
    #expect(server.log.hasSuffix("\"msg\":\"stopped\"}\n"))
  }

  @Test("writes all its lines once the pipe is read again")
  func resumed() async throws {
    let server = try ServerProcess(.keelson, flags: ["--log-outputs", "stderr,stdout"])
    defer { server.kill() }
    try await server.start(wrapper: wrapper)

    var text = readPipe()
    #expect(try await server.stop() == 0)
    text += readPipe()
    #expect(text.split(separator: "\n").sorted() == server.log.split(separator: "\n").sorted())
    #expect(text.hasSuffix("\"msg\":\"stopped\"}\n"))
  }

  @Test(
    "exits if it cannot start",
    arguments: [(["--no-such-flag"], 2), (["--data-dir", "/dev/null/data"], 1)]
      as [([String], Int32)])
  func fatal(flags: [String], code: Int32) async throws {
    let server = try ServerProcess(.keelson, flags: flags)
    defer { server.kill() }
    #expect(try await server.launch(wrapper: wrapper).wait(seconds: 30) == code)
  }

  @Test(
    "ends after a crash, and keeps the lines before it",
    .enabled(if: PlantedBug.isPossible, "release programs have no planted bugs"), .testHooks)
  func crash() async throws {
    let url = "https://127.0.0.1:\(LoopbackPorts.next())"
    let server = try ServerProcess(
      .keelson, flags: ["--log-outputs", "stderr,stdout", "--listen-kube-urls", url])
    defer { server.kill() }
    let planting = [
      "/usr/bin/env", "SWIFT_BACKTRACE=enable=no",
      "TEST_TRAPPING_KEY=/registry/serviceaccounts/default/default",
    ]

    let process = try server.launch(wrapper: wrapper + planting)
    process.allowCrash()
    #expect(try await process.wait(seconds: 60) > 128)
    #expect(server.log.contains("serving client traffic"))
  }
}
