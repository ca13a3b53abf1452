internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonEtcdProtocol

struct Downgrade: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "downgrade",
    abstract: "Prepares a cluster for an older version, if the server supports this.",
    discussion: """
      Keelson does not support this. To go back to etcd, use a snapshot. To go back to an earlier \
      release of Keelson, see 'keelsonctl upgrade'.
      """,
    examples: ["keelsonctl downgrade validate 3.6"],
    subcommands: [DowngradeValidate.self, DowngradeEnable.self, DowngradeCancel.self])
}

/// The argument of `downgrade validate` and `downgrade enable`.
struct TargetVersion: ParsableArguments {
  @Argument(help: ArgumentHelp("The older version: 3.6.", valueName: "TARGET_VERSION"))
  var words: [String] = []

  func version() throws(Failure) -> String {
    guard let version = words.first else { throw .usage("TARGET_VERSION not provided") }
    try words.require(count: 1, or: "too many arguments")
    return version
  }
}

struct DowngradeValidate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate",
    abstract: "Checks whether the cluster can be downgraded to a version.",
    usage: "keelsonctl downgrade validate <TARGET_VERSION>",
    examples: ["keelsonctl downgrade validate 3.6"])

  @OptionGroup var target: TargetVersion
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let version = try target.version()
    let session = try Session(global)
    let response = try await session.client.downgrade(.validate, to: version)
    try session.print(.downgrade(response.message, "validate"))
  }
}

struct DowngradeEnable: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "enable",
    abstract: "Starts a downgrade to a version.",
    usage: "keelsonctl downgrade enable <TARGET_VERSION>",
    examples: ["keelsonctl downgrade enable 3.6"])

  @OptionGroup var target: TargetVersion
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let version = try target.version()
    let session = try Session(global)
    let response = try await session.client.downgrade(.enable, to: version)
    try session.print(.downgrade(response.message, "enable"))
  }
}

struct DowngradeCancel: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cancel",
    abstract: "Cancels a downgrade.",
    usage: "keelsonctl downgrade cancel",
    examples: ["keelsonctl downgrade cancel"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let session = try Session(global)
    let response = try await session.client.downgrade(.cancel)
    try session.print(.downgrade(response.message, "cancel"))
  }
}
