import KeelsonProcessHarness
import KeelsonSnapshotFile
import KeelsonTestPeers
import Testing

/// The real etcd's programs, and a directory for their files.
final class Peer {
  private let folder: TemporaryDirectory
  /// The standard error of the last program.
  private(set) var errors = ""
  private let programs: String

  init() throws {
    programs = try #require(RealEtcd.programs)
    folder = try TemporaryDirectory()
  }

  var directory: String { folder.path }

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

  /// Starts an etcd with a data directory below `directory`, and waits until it responds.
  func startServer(dataDirectory: String) async throws -> ServerProcess {
    let server = try ServerProcess(
      .etcd, dataDirectory: "\(directory)/\(dataDirectory)", name: "default")
    try await server.start()
    return server
  }
}
