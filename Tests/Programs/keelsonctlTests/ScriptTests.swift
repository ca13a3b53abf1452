import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The behaviour that scripts rely on after a failure, against Keelson and etcd.
@Suite("commands in scripts", .serialized)
struct ScriptTests {
  static let kinds: [ServerProcess.Kind] = Programs.hasPeers ? [.keelson, .etcd] : [.keelson]

  private func start(_ server: ServerProcess, _ words: String...) throws -> ChildProcess {
    try ChildProcess(
      try Programs.ours("keelsonctl"), ["--endpoints", server.endpoint] + words,
      in: server.folder.path)
  }

  private func control(_ server: ServerProcess, _ words: String...) async throws -> Finished {
    try await server.control(words, program: try Programs.ours("keelsonctl"))
  }

  private func wait(for text: String, of process: ChildProcess) async throws {
    let isThere = try await process.wait(seconds: 20) { $0.output.contains(text) }
    #expect(isThere, "\(process.output)\(process.errors)")
  }

  @Test("a command under a lock does not inherit the connection to the member")
  func descriptors() async throws {
    try await withServer(.keelson) { server in
      let words = ["lock", "l", "--", "ls", "/proc/self/fd"]
      let control = [try Programs.ours("keelsonctl"), "--endpoints", server.endpoint]
      let script = #"exec 7</dev/null; test "$("$@")" = "$(ls /proc/self/fd)""#
      let shell = try ChildProcess(
        "/bin/sh", ["-xc", script, "sh"] + control + words, in: server.folder.path)
      #expect(try await shell.wait(seconds: 20) == 0, "\(shell.errors)")
    }
  }

  private static let patient =
    "trap 'echo told; exit 0' TERM; echo begun; while :; do sleep 0.05; done"

  @Test(
    "a command under a lock is notified when the lock is lost, and the exit status shows it",
    arguments: kinds)
  func lostLock(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let holder = try start(server, "lock", "l", "--", "sh", "-c", Self.patient)
      try await wait(for: "begun", of: holder)
      // The key is `l/` and the lease.
      let key = try await control(server, "get", "l/", "--prefix", "--keys-only", "--limit", "1")
        .output.split(separator: "\n").first?.dropFirst(2)
      let next = try start(server, "lock", "l", "--", "echo", "mine")
      _ = try await control(server, "lease", "revoke", String(try #require(key)))
      #expect(try await holder.wait(seconds: 20) == 5)
      #expect(holder.output == "begun\ntold\n")
      #expect(holder.errors.contains("lost"))
      #expect(try await next.wait(seconds: 20) == 0)
      #expect(next.output == "mine\n")
    }
  }

  @Test(
    "a command under a lock is notified when the lock's key is deleted, which admits the next one")
  func deletedLock() async throws {
    try await withServer(.keelson) { server in
      let holder = try start(server, "lock", "l", "--", "sh", "-c", Self.patient)
      try await wait(for: "begun", of: holder)
      _ = try await control(server, "del", "l/", "--prefix")
      #expect(try await holder.wait(seconds: 20) == 5)
      #expect(holder.output == "begun\ntold\n")
      #expect(holder.errors.contains("is deleted"))
    }
  }

  @Test("a signal reaches the command under a lock, whose exit status is passed on")
  func forwardedSignal() async throws {
    try await withServer(.keelson) { server in
      let holder = try start(server, "lock", "l", "--", "sh", "-c", Self.patient)
      try await wait(for: "begun", of: holder)
      holder.signal(SIGTERM)
      #expect(try await holder.wait(seconds: 20) == 0)
      #expect(holder.output == "begun\ntold\n")
      #expect(try await control(server, "get", "l/", "--prefix").output == "")
    }
  }

  @Test("a watch's command gets a long value in a file", arguments: kinds)
  func longValue(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let value = String(repeating: "v", count: 200_000)
      let put = try await server.control(
        ["put", "long"], program: try Programs.ours("keelsonctl"), input: value)
      #expect(put.code == 0)
      _ = try await control(server, "put", "long", "short")
      let script =
        "if [ -n \"$ETCD_WATCH_VALUE_FILE\" ]; then wc -c < \"$ETCD_WATCH_VALUE_FILE\"; "
        + "else echo \"$ETCD_WATCH_VALUE\"; fi"
      let watch = try start(server, "watch", "long", "--rev", "1", "--", "sh", "-c", script)
      try await wait(for: "\"short\"\n", of: watch)
      #expect(watch.output.contains("\n200000\n"))
      watch.kill()
    }
  }

  @Test("output that cannot be written is an error with a reason")
  func fullDisk() async throws {
    try await withServer(.keelson) { server in
      _ = try await control(server, "put", "k", "v")
      let program = try Programs.ours("keelsonctl")
      let full = try await run(
        "/bin/sh", ["-c", "\"$0\" --endpoints \"$1\" get k > /dev/full", program, server.endpoint])
      #expect(full.code == 6)
      #expect(full.errors == "Error: standard output cannot be written: no space left on device\n")
    }
  }

  @Test("a mirror waits for its destination, and prunes deleted keys there on request")
  func mirror() async throws {
    try await withServer(.keelson) { source in
      try await withServer(.keelson) { destination in
        for key in ["/a/1", "/a/2", "/b"] { _ = try await control(source, "put", key, "v") }
        let arguments = ["--prefix", "/a/", "--dest-prefix", "/c/"]
        func mirror(_ more: String...) throws -> ChildProcess {
          try ChildProcess(
            try Programs.ours("keelsonctl"),
            ["--endpoints", source.endpoint, "make-mirror"] + arguments
              + more + [destination.endpoint], in: source.folder.path)
        }
        func copy(_ keys: String) async throws {
          try await waitUntil("\(keys) at the destination") {
            let found = try await control(destination, "get", "/", "--prefix", "--keys-only")
            return found.output.split(separator: "\n").joined(separator: " ") == keys
          }
        }
        let first = try mirror()
        try await copy("/c/1 /c/2")
        destination.kill()
        _ = try await control(source, "put", "/a/3", "v")
        #expect(try await first.wait(seconds: 20) { $0.errors.contains("waiting for the dest") })
        try await destination.start()
        try await copy("/c/1 /c/2 /c/3")
        first.signal(SIGTERM)
        #expect(try await first.wait(seconds: 20) == 128 + SIGTERM)
        #expect(first.errors.contains("go on with --rev "))
        _ = try await control(source, "del", "/a/1")
        _ = try await control(destination, "put", "/d", "somebody else's")
        let second = try mirror("--prune")
        try await copy("/c/2 /c/3 /d")
        second.kill()
      }
    }
  }
}
