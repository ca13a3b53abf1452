import Foundation
import KeelsonProcessHarness

/// Gives the founders the data of an earlier cluster, before the round starts them.
extension TortureRound {
  func prepareFounders() async throws {
    if profile.origin == .bootstrapped { return }
    let first = cluster.nodes[0]
    let flags = ["--initial-cluster", "\(first.name)=\(first.peerURL("http"))"]
    let program = TortureSettings.programs.map { $0 + "/keelson" }
    try first.launch(flags, program: program)
    try await first.control("put", "earlier", "value")

    if profile.origin == .restored {
      note("restore \(names(model.members)) from a snapshot")
      let file = folder.path + "/snapshot.db"
      try await first.control("snapshot", "save", file)
      try first.wipe()
      for index in model.members {
        let result = try await cluster.restore(cluster.nodes[index], from: file)
        if result.code != 0 { throw HarnessError(result.errors) }
      }
      return
    }

    note("force \(first.name) out of a cluster of two")
    let second = cluster.nodes[1]
    _ = try await cluster.join(second, by: first)
    try await second.control("put", "earlier", "another")
    try second.wipe()
    first.process?.kill()
    try first.launch(flags + ["--force-new-cluster"], program: program)
    try await first.control("put", "earlier", "third")
    try await first.terminate()
  }
}
