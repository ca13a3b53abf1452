internal import ArgumentParser
internal import KeelsonClient

struct UserCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "user",
    abstract: "Adds, changes and shows users.",
    examples: [
      "keelsonctl user add ann",
      "keelsonctl user grant-role ann reader",
    ],
    subcommands: [
      UserAdd.self, UserDelete.self, UserGet.self, UserList.self, UserPassword.self,
      UserGrantRole.self, UserRevokeRole.self,
    ])
}

struct UserAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: "Adds a user.",
    usage: "keelsonctl user add <user>[:<password>] [options]",
    examples: ["keelsonctl user add ann"])

  @Flag(
    inversion: .prefixedNo,
    help: "Prompt for the password. With --no-interactive, read it from standard input.")
  var interactive = true

  @Flag(help: "Add a user who can log in only with a certificate.")
  var noPassword = false

  @Option(valueName: "password", help: "The password.")
  var newUserPassword: String?

  @Argument(help: ArgumentHelp("The user.", valueName: "user>[:<password>]"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "user add command requires user name as its argument")
    let session = try Session(global)
    let (name, password) = try nameAndPassword(words[0])
    if password == "" {
      throw Failure.badArguments(
        "empty password; for a user who logs in only with a certificate, give --no-password")
    }
    let response = try await session.client.addUser(name, password: password)
    try session.print(.authChange(response.message, "User \(name) created"))
  }

  /// Prompts for the password unless it was given. A password on the command line is visible to other local users.
  private func nameAndPassword(_ word: String) throws(Failure) -> (String, String?) {
    if noPassword { return (word, nil) }
    if let newUserPassword, !newUserPassword.isEmpty { return (word, newUserPassword) }
    guard let colon = word.firstIndex(of: ":") else {
      return (word, try PasswordPrompt.newPassword(for: word, interactive: interactive))
    }
    let name = String(word[..<colon])
    if name.isEmpty { throw .badArguments("empty user name is not allowed") }
    return (name, String(word[word.index(after: colon)...]))
  }
}

struct UserDelete: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "delete",
    abstract: "Deletes a user.",
    usage: "keelsonctl user delete <user>",
    examples: ["keelsonctl user delete ann"])

  @Argument(help: ArgumentHelp("The user.", valueName: "user"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "user delete command requires user name as its argument")
    let session = try Session(global)
    let response = try await session.client.deleteUser(words[0])
    try session.print(.authChange(response.message, "User \(words[0]) deleted"))
  }
}

struct UserGet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "get",
    abstract: "Shows the roles of a user.",
    usage: "keelsonctl user get <user> [options]",
    examples: ["keelsonctl user get ann --detail"])

  @Flag(help: "Show the permissions of the roles.")
  var detail = false

  @Argument(help: ArgumentHelp("The user.", valueName: "user"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "user get command requires user name as its argument")
    let session = try Session(global, fields: false)
    let user = try await session.client.user(words[0])
    guard detail else { return try session.print(.user(user.message, name: words[0])) }
    Output.write("User: \(words[0])\n")
    for role in user.roles {
      Output.write("\n")
      try session.print(.role(try await session.client.role(role).message, name: role))
    }
  }
}

struct UserList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Lists the users.",
    usage: "keelsonctl user list",
    examples: ["keelsonctl user list"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "user list command requires no arguments")
    let session = try Session(global, fields: false)
    try session.print(.users(try await session.client.users().message))
  }
}

struct UserPassword: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "passwd",
    abstract: "Changes a user's password.",
    usage: "keelsonctl user passwd <user> [options]",
    examples: ["keelsonctl user passwd ann"])

  @Flag(
    inversion: .prefixedNo,
    help: "Prompt for the password. With --no-interactive, read it from standard input.")
  var interactive = true

  @Argument(help: ArgumentHelp("The user.", valueName: "user"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "user passwd command requires user name as its argument")
    let session = try Session(global)
    let password = try PasswordPrompt.newPassword(for: words[0], interactive: interactive)
    // The server would disable the password, which can lock root out.
    if password.isEmpty { throw Failure.badArguments("empty password") }
    let response = try await session.client.changePassword(of: words[0], to: password)
    try session.print(.authChange(response.message, "Password updated"))
  }
}

struct UserGrantRole: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grant-role",
    abstract: "Grants a role to a user.",
    usage: "keelsonctl user grant-role <user> <role>",
    examples: ["keelsonctl user grant-role ann reader"])

  @Argument(help: ArgumentHelp("The user and the role.", valueName: "user> <role"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(
      count: 2, or: "user grant command requires user name and role name as its argument")
    let session = try Session(global)
    let response = try await session.client.grantRole(words[1], to: words[0])
    try session.print(
      .authChange(response.message, "Role \(words[1]) is granted to user \(words[0])"))
  }
}

struct UserRevokeRole: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke-role",
    abstract: "Revokes a role from a user.",
    usage: "keelsonctl user revoke-role <user> <role>",
    examples: ["keelsonctl user revoke-role ann reader"])

  @Argument(help: ArgumentHelp("The user and the role.", valueName: "user> <role"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(
      count: 2, or: "user revoke-role requires user name and role name as its argument")
    let session = try Session(global)
    let response = try await session.client.revokeRole(words[1], from: words[0])
    try session.print(
      .authChange(response.message, "Role \(words[1]) is revoked from user \(words[0])"))
  }
}
