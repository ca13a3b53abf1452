internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct CheckCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Checks the performance of a cluster under load.",
    examples: ["keelsonctl check perf --load m"],
    subcommands: [CheckPerf.self, CheckDatascale.self])
}

struct CheckCleaning: ParsableArguments {
  @Flag(help: "Compact the history after the check.")
  var autoCompact = false

  @Flag(help: "Defragment the endpoints after the check.")
  var autoDefrag = false

  /// Throws `invalidInput` if there are keys with the prefix, because the check would delete them.
  func requireNothing(below prefix: Bytes, _ client: StoreClient) async throws {
    var request = RangeRequest(.prefix(prefix))
    request.limit = 1
    request.keysOnly = true
    if try await client.range(request).records.isEmpty { return }
    let text = ShellWord.quoted(String(decoding: prefix, as: UTF8.self))
    throw Failure(
      .invalidInput,
      "prefix \(GoSyntax.quoted(prefix)) has keys. Delete with 'keelsonctl del --prefix \(text)'"
        + " first"
    )
  }

  /// Deletes the keys that the check wrote, and compacts and defragments if requested.
  func cleanUp(_ prefix: Bytes, _ session: Session) async throws {
    let deleted = try await session.client.delete(.prefix(prefix), timeout: .unlimited)
    if autoCompact {
      let revision = deleted.header.revision
      Output.write("Compacting with revision \(revision)\n")
      try await session.client.compact(before: revision, timeout: .unlimited)
      Output.write("Compacted with revision \(revision)\n")
    }
    guard autoDefrag else { return }
    for endpoint in session.settings.endpoints {
      Output.write("Defragmenting \"\(endpoint)\"\n")
      try await session.settings.client(of: [endpoint]).defragment(timeout: .unlimited)
      Output.write("Defragmented \"\(endpoint)\"\n")
    }
  }
}
