import Foundation
import KeelsonProcessHarness
import Testing

/// What can be checked without building an image. `RealNodeTests` run the real one.
@Suite("the Dockerfile")
struct DockerfileTests {
  private static let root = Programs.packageRoot

  /// Returns the instructions in order, with continuation lines joined and comments removed.
  private static func instructions() throws -> [(name: String, rest: String)] {
    let text = try String(contentsOfFile: root + "/deploy/Dockerfile", encoding: .utf8)
    let lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }
    return lines.joined(separator: "\n").replacingOccurrences(of: "\\\n", with: " ")
      .split(separator: "\n").map { line in
        let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
        return (parts[0], parts.count > 1 ? parts[1].trimmingCharacters(in: .whitespaces) : "")
      }
  }

  /// The image's variables.
  static func environment() throws -> [String: String] {
    let variables = try #require(try instructions().last { $0.name == "ENV" }).rest
    var environment: [String: String] = [:]
    for pair in variables.split(whereSeparator: \.isWhitespace) {
      let sides = pair.split(separator: "=", maxSplits: 1).map(String.init)
      environment[sides[0]] = sides[1]
    }
    return environment
  }

  @Test(
    "hadolint finds nothing",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func lint() async throws {
    let response = try await run(
      try Programs.peer("bin/hadolint"), ["--no-color", Self.root + "/deploy/Dockerfile"])
    #expect(response.code == 0, "\(response.output)\(response.errors)")
  }

  @Test("the build sees what `make package` reads, and nothing else")
  func context() throws {
    let ignore = try String(contentsOfFile: Self.root + "/.dockerignore", encoding: .utf8)
    let kept = ignore.split(separator: "\n").filter { $0.hasPrefix("!") }.map {
      String($0.dropFirst())
    }
    for path in kept where !path.contains("*") {
      #expect(FileManager.default.fileExists(atPath: Self.root + "/" + path), "\(path)")
    }

    let manifest = try String(contentsOfFile: Self.root + "/Package.swift", encoding: .utf8)
    let documents = try String(
      contentsOfFile: Self.root + "/scripts/build/install-documents", encoding: .utf8)
    let installed = documents.split(separator: "\n").filter { $0.contains(/^(PAGES|FOLDERS) =/) }
      .joined()
    let needed =
      manifest.matches(of: /path: "(\w+)/).map { String($0.1) }
      + installed.matches(of: /"([\w.]+)"/).map { $0.1.hasSuffix(".md") ? "*.md" : String($0.1) }
    #expect(needed.count > 10)
    #expect(Set(needed + ["Makefile", "Package.swift", "scripts", "web"]) == Set(kept))
  }

  @Test("the first step runs the script that has been copied for it")
  func firstStep() throws {
    let instructions = try Self.instructions()
    let copy = try #require(instructions.first { $0.name == "COPY" }).rest.split(separator: " ")
    let name = try #require(copy[0].split(separator: "/").last)
    let step = try #require(instructions.first { $0.name == "RUN" })
    #expect(step.rest.hasPrefix("\(copy[1])\(name) "))
  }

  @Test("the image serves as a non-root user, and its health check and settings work")
  func settings() async throws {
    let instructions = try Self.instructions()
    let last = try #require(instructions.lastIndex { $0.name == "FROM" })
    let image = instructions[last...]
    #expect(image.first { $0.name == "USER" }?.rest == "$RUN_AS")
    #expect(image.first { $0.name == "ARG" }?.rest == "RUN_AS=10001:10001")
    #expect(image.first { $0.name == "ENTRYPOINT" }?.rest == #"["keelson"]"#)
    var environment = try Self.environment()
    let exposed = try #require(image.first { $0.name == "EXPOSE" }).rest.split(separator: " ")
    let listeners = [("METRICS", "http"), ("KUBE", "https")]
    #expect(exposed.count == listeners.count)
    for ((name, scheme), port) in zip(listeners, exposed) {
      #expect(environment["KEELSON_LISTEN_\(name)_URLS"] == "\(scheme)://0.0.0.0:\(port)")
    }
    #expect(environment["KEELSON_WATCH_PROGRESS_NOTIFY_INTERVAL"] == "5s")
    #expect(environment["SWIFT_BACKTRACE"] == "enable=no")
    let check = try #require(image.first { $0.name == "HEALTHCHECK" }).rest
    let words = try JSONDecoder().decode(
      [String].self, from: Data(try #require(check.firstMatch(of: /CMD (.+)$/)).1.utf8))

    let folder = try TemporaryDirectory()
    let ports = (0..<2).map { _ in LoopbackPorts.next() }
    environment["KEELSON_DATA_DIR"] = folder.path + "/data"
    environment["KEELSON_LISTEN_METRICS_URLS"] = "http://0.0.0.0:\(ports[0])"
    environment["KEELSON_LISTEN_KUBE_URLS"] = "https://0.0.0.0:\(ports[1])"
    let child = try ChildProcess(
      try Programs.ours("keelson"), [], environment: environment, in: folder.path)
    defer { child.kill() }
    try await child.waitUntilReady()
    let control = try Programs.ours(words[0])
    let health = try await run(control, Array(words.dropFirst()), environment: environment)
    #expect(health.code == 0, "\(health.errors)")
    child.kill()
    let gone = try await run(control, Array(words.dropFirst()), environment: environment)
    #expect(gone.code != 0)
  }
}
