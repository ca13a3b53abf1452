import Foundation
import KeelsonProcessHarness
import Testing

/// Containers cannot be built where these tests run, so the prerequisites of a build are checked one by one.
@Suite("the Dockerfile")
struct DockerfileTests {
  private static let root = Programs.packageRoot
  static let entrypoint = root + "/deploy/container-start"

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

  /// The packages of the image's last stage.
  private static func packages() throws -> [String] {
    let run = try #require(try instructions().last { $0.name == "RUN" }).rest
    let list = try #require(run.firstMatch(of: /--no-install-recommends\s+([^&]+?)\s*&&/)).1
    return list.split(whereSeparator: \.isWhitespace).map(String.init)
  }

  @Test(
    "hadolint finds nothing",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func lint() async throws {
    let response = try await run(
      try Programs.peer("bin/hadolint"), ["--no-color", Self.root + "/deploy/Dockerfile"])
    #expect(response.code == 0, "\(response.output)\(response.errors)")
  }

  @Test("copies what exists, what is not ignored, and every folder that the manifest names")
  func context() throws {
    let ignore = try String(contentsOfFile: Self.root + "/.dockerignore", encoding: .utf8)
    let kept = ignore.split(separator: "\n").filter { $0.hasPrefix("!") }.map { $0.dropFirst() }
    var copied: [String] = []
    for (name, rest) in try Self.instructions() where name == "COPY" && !rest.hasPrefix("--from") {
      copied += rest.split(separator: " ").map(String.init).dropLast()
    }
    for path in copied {
      #expect(FileManager.default.fileExists(atPath: Self.root + "/" + path), "\(path)")
      #expect(kept.contains { path == $0 }, "\(path) is not among what .dockerignore keeps")
    }
    for path in kept { #expect(copied.contains(String(path)), "\(path) is kept for nothing") }
    let manifest = try String(contentsOfFile: Self.root + "/Package.swift", encoding: .utf8)
    let paths = manifest.matches(of: /path: "([^"]+)"/).map { String($0.1) }
    #expect(paths.count > 3)
    for path in paths + ["Sources/Programs/keelson", "Tests/House/HouseTests"] {
      #expect(copied.contains { (path + "/").hasPrefix($0 + "/") }, "\(path) is not copied")
    }
  }

  private static let system =
    (try? String(contentsOfFile: "/etc/os-release", encoding: .utf8)) ?? ""

  @Test(
    "the last stage installs the libraries that the programs load, and no others",
    .enabled(
      if: system.contains("VERSION_CODENAME=bookworm"),
      "needs the package names of Debian 12, the image's system"))
  func libraries() async throws {
    let packages = try Self.packages()
    #expect(packages == packages.sorted())
    var direct: Set<String> = []
    var all: Set<String> = []
    var owners: [String: String] = [:]
    for program in ["keelson", "keelsonctl"] {
      let path = try Programs.ours(program)
      let names = try await run("/usr/bin/readelf", ["-d", path]).output
        .matches(of: /Shared library: \[([^\]]+)\]/).map { String($0.1) }
      for line in try await run("/usr/bin/ldd", [path]).output.split(separator: "\n") {
        guard let match = line.firstMatch(of: /^\s*(\S+) => (\/\S+)/) else { continue }
        let file = String(match.2)
        // The Swift runtime is linked statically into the image's programs.
        if file.contains("/swift/") { continue }
        if owners[file] == nil { owners[file] = try await Self.owner(of: file) }
        let owner = try #require(owners[file])
        all.insert(owner)
        if names.contains(String(match.1)) { direct.insert(owner) }
      }
    }
    // Every Debian image has these, so they need not be listed.
    let essential: Set = ["libc6", "libgcc-s1"]
    #expect(Set(packages) == direct.subtracting(essential).union(["ca-certificates", "tzdata"]))
    var installed = essential.union(packages)
    let response = try await run(
      "/usr/bin/apt-cache",
      [
        "depends", "--recurse", "--installed", "--no-recommends", "--no-suggests",
        "--no-conflicts", "--no-breaks", "--no-replaces", "--no-enhances",
      ] + packages, seconds: 120)
    let known = response.output.split(separator: "\n").map { Self.plain(String($0)) }
    #expect(Set(packages).subtracting(known) == [], "\(response.errors)")
    installed.formUnion(known)
    #expect(all.subtracting(installed) == [])
  }

  /// The package that a file belongs to.
  private static func owner(of file: String) async throws -> String {
    // dpkg knows files by the path that they were installed under, before /usr was merged.
    let real = URL(filePath: file).resolvingSymlinksInPath().path
    for path in [real, String(real.trimmingPrefix("/usr")), "/usr" + real, file] {
      let response = try await run("/usr/bin/dpkg", ["-S", path])
      if response.code == 0, let name = response.output.split(separator: ":").first {
        return String(name)
      }
    }
    throw HarnessError("no package owns \(file)")
  }

  private static func plain(_ name: String) -> String {
    String(name.trimmingCharacters(in: .whitespaces).prefix { $0 != ":" })
  }

  @Test("the image serves as a non-root user, and its health check and settings work")
  func settings() async throws {
    let instructions = try Self.instructions()
    let last = try #require(instructions.lastIndex { $0.name == "FROM" })
    let image = instructions[last...]
    #expect(image.first { $0.name == "USER" }?.rest == "$RUN_AS")
    #expect(image.first { $0.name == "ARG" }?.rest == "RUN_AS=10001:10001")
    #expect(image.first { $0.name == "ENTRYPOINT" }?.rest == #"["container-start"]"#)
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
    let ports = (0..<3).map { _ in LoopbackPorts.next() }
    environment["KEELSON_DATA_DIR"] = folder.path + "/data"
    environment["KEELSON_LISTEN_CLIENT_URLS"] = "http://localhost:\(ports[0])"
    environment["KEELSON_LISTEN_METRICS_URLS"] = "http://0.0.0.0:\(ports[1])"
    environment["KEELSON_LISTEN_KUBE_URLS"] = "https://0.0.0.0:\(ports[2])"
    let programs = URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent().path
    environment["PATH"] = "\(programs):/usr/bin:/bin"
    let child = try ChildProcess(Self.entrypoint, [], environment: environment, in: folder.path)
    defer { child.kill() }
    try await child.waitUntilReady()
    for name in environment.keys {
      #expect(!child.errors.contains("\"variable\":\"\(name)\""), "\(name) is no flag's")
    }
    let control = try Programs.ours(words[0])
    let endpoint = ["KEELSONCTL_ENDPOINTS": "127.0.0.1:\(ports[0])"]
    let health = try await run(control, Array(words.dropFirst()), environment: endpoint)
    #expect(health.code == 0, "\(health.errors)")
    child.kill()
    let gone = try await run(control, Array(words.dropFirst()), environment: endpoint)
    #expect(gone.code != 0)
  }
}
