internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct Compaction: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compaction",
    abstract: "Compacts the history before a revision.",
    usage: "keelsonctl compaction [options] <revision>",
    examples: ["keelsonctl compaction 1234"])

  @Flag(help: "Wait until the history is also deleted from disk.")
  var physical = false

  @Argument(help: ArgumentHelp("The oldest revision that stays readable.", valueName: "revision"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "compaction command needs 1 argument")
    let revision: Int64
    do throws(Failure) {
      revision = try GoSyntax.integer(words[0])
    } catch {
      throw Failure(.error, error.message, cause: error)
    }
    let session = try Session(global, tables: true)
    try await session.client.compact(
      before: Revision(revision), waitsUntilDone: physical,
      timeout: physical ? .unlimited : .standard)
    Output.write("compacted revision \(revision)\n")
  }
}
