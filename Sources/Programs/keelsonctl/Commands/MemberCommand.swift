internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct MemberCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "member",
    abstract: "Shows, adds, removes and promotes the members of the cluster.",
    examples: ["keelsonctl member list -o table"],
    subcommands: [
      MemberAdd.self, MemberList.self, MemberPromote.self, MemberRemove.self, MemberUpdate.self,
    ])
}

struct MemberList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Lists the members of the cluster.",
    usage: "keelsonctl member list [options]",
    discussion: """
      In the simple format: ID, status, name, peer addresses, client addresses, is learner.
      """,
    examples: ["keelsonctl member list -o table"])

  @Option(valueName: "l|s", help: "l: linearizable, s: serializable.")
  var consistency = "l"

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard ["l", "s"].contains(consistency) else {
      throw Failure(
        .badFeature, "unknown consistency flag " + GoSyntax.quoted(Array(consistency.utf8)))
    }
    let session = try Session(global, tables: true)
    let response = try await session.client.members(isSerializable: consistency == "s")
    try session.print(.members(response.message))
  }
}

struct MemberUpdate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "update",
    abstract: "Updates the peer URLs of a member.",
    usage: "keelsonctl member update <memberID> --peer-urls <URL>,...",
    examples: ["keelsonctl member update 8211f1d0f64f3269 --peer-urls http://10.0.0.1:2380"])

  @Option(help: ArgumentHelp("The new URLs, separated by commas.", valueName: "URLs"))
  var peerUrls = ""

  @Argument(help: ArgumentHelp("The member ID, in hexadecimal.", valueName: "memberID"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let member = try MemberArguments.member(words)
    let urls = try MemberArguments.peerURLs(peerUrls)
    let session = try Session(global)
    let response = try await session.client.updateMember(member, peerURLs: urls)
    try session.print(.memberChange(response.message, member: member, done: "updated in"))
  }
}
