internal import ArgumentParser
internal import KeelsonClient

struct AuthCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "auth",
    abstract: "Enables or disables authentication.",
    examples: [
      "keelsonctl user add root",
      "keelsonctl auth enable",
    ],
    subcommands: [AuthEnable.self, AuthDisable.self, AuthStatus.self])
}

struct AuthEnable: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "enable",
    abstract: "Enables authentication and permission checks.",
    usage: "keelsonctl auth enable",
    discussion: """
      The user root must exist. It is granted the role root, which has all permissions.
      """,
    examples: ["keelsonctl auth enable"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "auth enable command does not accept any arguments")
    let client = try Session(global).client
    do throws(KeelsonError) {
      try await client.enableAuth()
    } catch {
      guard error.message == "etcdserver: root user does not have root role" else { throw error }
      do throws(KeelsonError) {
        try await client.addRole("root")
      } catch {
        guard error.message == "etcdserver: role name already exists" else { throw error }
      }
      try await client.grantRole("root", to: "root")
      try await client.enableAuth()
    }
    Output.write("Authentication Enabled\n")
  }
}

struct AuthDisable: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "disable",
    abstract: "Disables authentication, which gives every client full access.",
    usage: "keelsonctl auth disable",
    examples: ["keelsonctl --user root auth disable"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "auth disable command does not accept any arguments")
    try await Session(global).client.disableAuth()
    Output.write("Authentication Disabled\n")
  }
}

struct AuthStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows whether authentication is enabled.",
    usage: "keelsonctl auth status",
    examples: ["keelsonctl auth status -o json"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "auth status command does not accept any arguments")
    let session = try Session(global, fields: false)
    try session.print(.authStatus(try await session.client.authStatus().message))
  }
}
