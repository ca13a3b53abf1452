internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

/// The flags of a deletion, on the command line and in transactions.
struct DelArguments: ParsableArguments {
  @Flag(help: "All keys that begin with <key>.")
  var prefix = false

  @Flag(help: "All keys from <key> on.")
  var fromKey = false

  @Flag(help: "Also print the deleted records.")
  var prevKv = false

  @Flag(help: "Delete a range without waiting.")
  var range = false

  @Argument(
    help: ArgumentHelp(
      "The key. With a second key: all keys from the first one to just before the second.",
      valueName: "key> <range_end"))
  var words: [String] = []

  func request() throws(Failure) -> DeleteRequest {
    DeleteRequest(
      try KeyArguments.selection(words, prefix: prefix, fromKey: fromKey, command: "del"),
      returnsPrevious: prevKv)
  }
}

struct Del: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "del",
    abstract: "Deletes a key, or the keys of a range.",
    usage: "keelsonctl del [options] <key> [range_end]",
    discussion: """
      If you name a range by two keys, the command waits for two seconds before it deletes anything, \
      so that you can still interrupt it. With --range it does not wait.
      """,
    examples: [
      "keelsonctl del /config/mode",
      "keelsonctl del --prefix /config/ --prev-kv",
    ])

  @OptionGroup var arguments: DelArguments
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let request = try arguments.request()
    let session = try Session(global)
    if arguments.words.count == 2, !arguments.range {
      let ends = [request.keys.key, request.keys.rangeEnd].map(GoSyntax.quoted)
      Output.writeError(
        "Warning: Keys between \(ends[0]) and \(ends[1]) will be deleted. Please interrupt the "
          + "command within next 2 seconds to cancel. You can provide `--range` flag to avoid the "
          + "warning.\n")
      try await Task.sleep(for: .seconds(2))
    }
    try session.print(.delete(try await session.client.delete(request).message))
  }
}
