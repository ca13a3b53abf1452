internal import ArgumentParser
internal import KeelsonClient

struct LeaseGrant: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grant",
    abstract: "Grants a lease.",
    usage: "keelsonctl lease grant <ttl>",
    examples: ["keelsonctl lease grant 60", "keelsonctl lease grant 1h"])

  @Argument(help: ArgumentHelp("The time to live: seconds, or a duration.", valueName: "ttl"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "lease grant command needs TTL argument")
    guard let seconds = FlagUnit.seconds.count(parsing: words[0]) else {
      let value = GoSyntax.quoted(ArgumentText.bytes(words[0]))
      throw Failure.badArguments("bad TTL (\(value): \(FlagUnit.seconds.expectation))")
    }

    let session = try Session(global)
    let response: LeaseGrantResponse
    do throws(KeelsonError) {
      response = try await session.client.grantLease(seconds: seconds)
    } catch {
      throw Failure(.error, "failed to grant lease (\(error.message))", cause: error)
    }
    try session.print(.leaseGrant(response.message))
  }
}
