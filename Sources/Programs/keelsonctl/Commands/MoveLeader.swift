internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct MoveLeader: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "move-leader",
    abstract: "Transfers leadership to another member.",
    usage: "keelsonctl move-leader <transferee-member-id>",
    discussion: """
      One of the endpoints must be the current leader.
      """,
    examples: ["keelsonctl --endpoints 10.0.0.1:2379 move-leader 8211f1d0f64f3269"])

  @Argument(help: ArgumentHelp("The member ID, in hexadecimal.", valueName: "transferee-member-id"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "move-leader command needs 1 argument")
    guard let target = UInt64(words[0], radix: 16) else {
      throw Failure(
        .badArguments, "bad member ID arg (\(words[0]) is not a number), expecting ID in Hex",
        advice: .memberIDs)
    }
    let session = try Session(global)
    for endpoint in session.settings.endpoints {
      let client = try session.settings.client(of: [endpoint])
      let status = try await client.status()
      guard status.header.member == status.leader else { continue }
      let response = try await client.moveLeader(to: MemberID(target))
      return try session.print(
        .movedLeader(response.message, from: status.leader, to: MemberID(target)))
    }
    throw Failure.badArguments(
      "no leader endpoint given at [\(session.settings.endpoints.joined(separator: " "))]")
  }
}
