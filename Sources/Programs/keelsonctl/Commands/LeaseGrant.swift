internal import ArgumentParser
internal import KeelsonClient

struct LeaseGrant: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grant",
    abstract: "Grants a lease.",
    usage: "keelsonctl lease grant <ttl>",
    examples: ["keelsonctl lease grant 60"])

  @Argument(help: ArgumentHelp("The time to live, in seconds.", valueName: "ttl"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "lease grant command needs TTL argument")
    let seconds: Int64
    do throws(Failure) {
      seconds = try GoSyntax.integer(words[0])
    } catch {
      throw Failure.badArguments("bad TTL (\(error.message))")
    }
    let session = try Session(global)
    let response: LeaseGrantResponse
    do throws(KeelsonError) {
      response = try await session.client.grantLease(seconds: seconds)
    } catch {
      throw Failure(.error, "failed to grant lease (\(error.message))")
    }
    try session.print(.leaseGrant(response.message))
  }
}
