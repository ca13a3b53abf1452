internal import ArgumentParser
internal import KeelsonClient

struct LeaseTimeToLive: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "timetolive",
    abstract: "Shows the remaining TTL of a lease.",
    usage: "keelsonctl lease timetolive <leaseID> [options]",
    examples: ["keelsonctl lease timetolive 61afa20343935720 --keys"])

  @Flag(help: "Print the keys attached to the lease.")
  var keys = false

  @Argument(help: ArgumentHelp("The lease ID, in hexadecimal.", valueName: "leaseID"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "lease timetolive command needs lease ID as argument")
    let lease = try LeaseArgument.lease(words[0], "bad lease ID arg (%), expecting ID in Hex")
    let session = try Session(global)
    let response = try await session.client.timeToLive(of: lease, includingKeys: keys)
    try session.print(.leaseTimeToLive(response.message, withKeys: keys))
  }
}
