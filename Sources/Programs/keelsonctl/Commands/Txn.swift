internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct Txn: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "txn",
    abstract: "Runs several operations as one transaction, if its conditions are true.",
    usage: "keelsonctl txn [options]",
    discussion: """
      Reads three parts from standard input. Each part ends with an empty line: the conditions, \
      the operations if all conditions are true, and the operations otherwise.

      A condition compares value, version (ver), create (c), mod (m) or lease with =, !=, < or >. \
      Operations are put, get and del with their flags.

      Example:
        keelsonctl txn <<'END'
        value("/lock") = "free"

        put /lock "in use"

        get /lock

        END
      """)

  @Flag(name: .shortAndLong, help: "Prompt for each part.")
  var interactive = false

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "txn command does not accept argument")
    let session = try Session(global)
    var lines = Input.Lines()
    let transaction = try TransactionText.transaction(
      announce: { if interactive { Output.write($0 + "\n") } },
      nextLine: { () throws(Failure) in try lines.next() })
    let response = try await session.client.commit(transaction)
    try session.print(.transaction(response.message))
  }
}
