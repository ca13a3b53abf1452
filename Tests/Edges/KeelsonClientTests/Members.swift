import Foundation
import ProcessHarness

/// A cluster of real members, ours or etcd's, that can be stopped one by one.
final class Members: Sendable {
  /// The members' client endpoints.
  let endpoints: [String]
  private let processes: [ChildProcess]
  private let folder: TemporaryDirectory

  /// Starts the members and waits until all of them serve.
  init(_ kind: ServerProcess.Kind, _ count: Int) async throws {
    let folder = try TemporaryDirectory()
    self.folder = folder
    let program =
      switch kind {
      case .etcd: try Programs.peer("bin/etcd")
      case .keelson: try Programs.ours("keelson")
      }
    let names = (1...count).map { "m\($0)" }
    let clients = names.map { _ in "127.0.0.1:\(LoopbackPorts.next())" }
    let peers = names.map { _ in "http://127.0.0.1:\(LoopbackPorts.next())" }
    let cluster = zip(names, peers).map { "\($0)=\($1)" }.joined(separator: ",")
    processes = try names.indices.map { place in
      try ChildProcess(
        program,
        [
          "--name", names[place], "--data-dir", folder.path + "/" + names[place],
          "--listen-client-urls", "http://" + clients[place],
          "--advertise-client-urls", "http://" + clients[place],
          "--listen-peer-urls", peers[place], "--initial-advertise-peer-urls", peers[place],
          "--initial-cluster", cluster, "--initial-cluster-token", folder.path,
        ], in: folder.path)
    }
    endpoints = clients
    for process in processes {
      let isReady = try await process.wait(seconds: 30) {
        ($0.errors + $0.output).contains("ready to serve client requests")
      }
      if !isReady {
        throw HarnessError("a member is not ready: \(process.errors)\(process.output)")
      }
    }
  }

  deinit { for process in processes { process.kill() } }

  /// Pauses a member as a debugger would: its kernel keeps accepting connections.
  func stop(_ place: Int) async throws { try await processes[place].pause() }

  /// Resumes a paused member.
  func resume(_ place: Int) { processes[place].signal(SIGCONT) }

  /// Kills a member.
  func kill(_ place: Int) { processes[place].kill() }
}

extension ServerProcess.Kind {
  /// Ours, and etcd where it is installed.
  static let all: [Self] = Programs.hasPeers ? [.keelson, .etcd] : [.keelson]
}
