internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonMember
internal import KeelsonPrimitives

enum MemberArguments {
  static func member(_ words: [String]) throws(Failure) -> MemberID {
    try words.require(count: 1, or: "member ID is not provided")
    guard let number = UInt64(words[0], radix: 16) else {
      throw Failure(
        .badArguments, "bad member ID arg (\(words[0]) is not a number), expecting ID in Hex",
        advice: .memberIDs)
    }
    return MemberID(number)
  }

  static func peerURLs(_ text: String) throws(Failure) -> [String] {
    let urls = text.split(separator: ",").map(String.init)
    guard !urls.isEmpty else {
      throw Failure(
        .badArguments, "member peer urls not provided",
        advice: "Add --peer-urls https://HOST:2380, or with http:// if the members use no TLS.")
    }
    do throws(MemberURLError) { _ = try MemberURL.reachable(urls) } catch {
      throw Failure.badArguments(
        "\(error); a peer URL reads http://HOST:PORT or https://HOST:PORT")
    }
    return urls
  }
}

struct MemberAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: "Adds a member to the cluster, and prints the settings with which to start it.",
    usage:
      "keelsonctl member add <memberName> --peer-urls <URL>,... [--learner [--promote-when-ready]]",
    discussion: """
      With --learner, the new member joins as a non-voting learner, so it does not count towards \
      the quorum while it catches up. With --promote-when-ready, it is promoted as soon as it has \
      caught up.
      """,
    examples: ["keelsonctl member add m4 --peer-urls http://10.0.0.4:2380 --learner"])

  @Option(
    help: ArgumentHelp(
      "The member's peer URLs, separated by commas.", valueName: "URLs"))
  var peerUrls = ""

  @Flag(help: "Add the member as a non-voting learner.")
  var learner = false

  @Flag(help: "Promote the learner as soon as it has caught up.")
  var promoteWhenReady = false

  @Argument(help: ArgumentHelp("The member's name.", valueName: "memberName"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard let name = words.first else { throw Failure.usage("member name not provided") }
    if words.count > 1 {
      let urls = words.filter { $0.lowercased().hasPrefix("http") }
      throw Failure.badArguments(
        "too many arguments" + urls.map { ", did you mean --peer-urls=\($0)" }.joined())
    }
    let urls = try MemberArguments.peerURLs(peerUrls)
    if promoteWhenReady, !learner {
      throw Failure.badArguments(
        "--promote-when-ready needs --learner: other members can vote immediately")
    }
    let session = try Session(global)
    let response = try await session.client.addMember(
      peerURLs: urls, isLearner: learner, promotesWhenReady: promoteWhenReady)
    try session.print(.memberAdd(response.message, name: name))
  }
}

struct MemberRemove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove",
    abstract: "Removes a member from the cluster permanently.",
    usage: "keelsonctl member remove <memberID>",
    examples: ["keelsonctl member remove 8211f1d0f64f3269"])

  @Argument(help: ArgumentHelp("The member ID, in hexadecimal.", valueName: "memberID"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let member = try MemberArguments.member(words)
    let session = try Session(global)
    let response = try await session.client.removeMember(member)
    try session.print(.memberChange(response.message, member: member, done: "removed from"))
  }
}

struct MemberPromote: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "promote",
    abstract: "Promotes a learner to a voting member, if it has caught up.",
    usage: "keelsonctl member promote <memberID>",
    examples: ["keelsonctl member promote 9bf1b35fc7761a23"])

  @Argument(help: ArgumentHelp("The member ID, in hexadecimal.", valueName: "memberID"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let member = try MemberArguments.member(words)
    let session = try Session(global)
    let response = try await session.client.promoteMember(member)
    try session.print(.memberChange(response.message, member: member, done: "promoted in"))
  }
}
