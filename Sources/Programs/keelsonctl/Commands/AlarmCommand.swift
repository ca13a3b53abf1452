internal import ArgumentParser
internal import KeelsonClient

struct AlarmCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "alarm",
    abstract: "Lists and disarms alarms.",
    examples: ["keelsonctl alarm list"],
    subcommands: [AlarmDisarm.self, AlarmList.self])
}

struct AlarmList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Lists the active alarms.",
    usage: "keelsonctl alarm list",
    examples: ["keelsonctl alarm list"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "alarm list command accepts no arguments")
    let session = try Session(global)
    try session.print(.alarms(try await session.client.alarms().message))
  }
}

struct AlarmDisarm: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "disarm",
    abstract: "Disarms all alarms.",
    usage: "keelsonctl alarm disarm",
    examples: ["keelsonctl alarm disarm"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "alarm disarm command accepts no arguments")
    let session = try Session(global)
    try session.print(.alarms(try await session.client.disarmAll().message))
  }
}
