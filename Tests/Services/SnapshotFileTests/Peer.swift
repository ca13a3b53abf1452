import Glibc
import SnapshotFile
import TestPeers
import TestSupport
import Testing

/// The real etcd's programs, and a directory for their files.
final class Peer {
  let directory: String
  /// The standard error of the last program.
  private(set) var errors = ""
  private let programs: String

  init() throws {
    programs = try #require(RealEtcd.programs)
    var template = Array("/tmp/keelson-peer-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { fatalError("mkdtemp: error \(errno)") }
    directory = String(
      decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  deinit { _ = Tool.run(["/bin/rm", "-rf", directory]) }

  /// Runs a program to completion, and returns its standard output. Arguments are separated by spaces.
  @discardableResult
  func run(_ program: String, _ arguments: String) -> String {
    let words = arguments.split(separator: " ").map(String.init)
    let outcome = Tool.run([programs + "/" + program] + words, seconds: 60)
    errors = outcome.errors
    return outcome.output
  }

  /// Expects `etcdutl snapshot status` to report the same status for a file.
  func expectStatus(_ path: String, _ status: SnapshotStatus) throws {
    let response = run("etcdutl", "snapshot status \(path) -w json")
    #expect(
      response == """
        {"hash":\(status.hash),"revision":\(status.revision),"totalKey":\(status.totalKeys),\
        "totalSize":\(status.totalSize)}

        """)
  }

  /// Starts the test's server number `number` (0 or 1) and waits until it responds.
  func startServer(_ number: Int, dataDirectory: String) throws -> PeerServer {
    let client = 21_000 + Int(getpid()) % 240 * 4 + number * 2
    let urls = "http://127.0.0.1:\(client)"
    let peers = "http://127.0.0.1:\(client + 1)"
    let process = try Tool.spawn(
      [
        programs + "/etcd",
        "--data-dir", "\(directory)/\(dataDirectory)", "--listen-client-urls", urls,
        "--advertise-client-urls", urls, "--listen-peer-urls", peers,
        "--initial-advertise-peer-urls", peers, "--initial-cluster", "default=\(peers)",
      ], output: directory + "/server.log")
    let server = PeerServer(process: process, endpoint: "--endpoints 127.0.0.1:\(client)")
    do {
      try blockUntil("etcd to start") {
        run("etcdctl", "\(server.endpoint) endpoint health").contains("is healthy")
      }
    } catch {
      server.stop()
      throw error
    }
    return server
  }
}

/// A running etcd.
struct PeerServer {
  let process: pid_t
  /// The option that points a client at this server.
  let endpoint: String

  /// Stops the server, by force after ten seconds, and waits for it to exit.
  func stop() {
    kill(process, SIGTERM)
    _ = Tool.wait(for: process, seconds: 10)
  }
}
