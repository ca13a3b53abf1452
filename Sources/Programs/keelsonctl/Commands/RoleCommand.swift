internal import ArgumentParser
internal import KeelsonClient

struct RoleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "role",
    abstract: "Adds, changes and shows roles.",
    examples: [
      "keelsonctl role add reader",
      "keelsonctl role grant-permission reader read /config/ --prefix",
    ],
    subcommands: [
      RoleAdd.self, RoleDelete.self, RoleGet.self, RoleList.self, RoleGrantPermission.self,
      RoleRevokePermission.self,
    ])
}

struct RoleAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: "Adds a role without permissions.",
    usage: "keelsonctl role add <role>",
    examples: ["keelsonctl role add reader"])

  @Argument(help: ArgumentHelp("The role.", valueName: "role"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "role add command requires role name as its argument")
    let session = try Session(global)
    let response = try await session.client.addRole(words[0])
    try session.print(.authChange(response.message, "Role \(words[0]) created"))
  }
}

struct RoleDelete: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "delete",
    abstract: "Deletes a role, and revokes it from all users.",
    usage: "keelsonctl role delete <role>",
    examples: ["keelsonctl role delete reader"])

  @Argument(help: ArgumentHelp("The role.", valueName: "role"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "role delete command requires role name as its argument")
    let session = try Session(global)
    let response = try await session.client.deleteRole(words[0])
    try session.print(.authChange(response.message, "Role \(words[0]) deleted"))
  }
}

struct RoleGet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "get",
    abstract: "Shows the permissions of a role.",
    usage: "keelsonctl role get <role>",
    examples: ["keelsonctl role get reader"])

  @Argument(help: ArgumentHelp("The role.", valueName: "role"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "role get command requires role name as its argument")
    let session = try Session(global)
    try session.print(.role(try await session.client.role(words[0]).message, name: words[0]))
  }
}

struct RoleList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Lists the roles.",
    usage: "keelsonctl role list",
    examples: ["keelsonctl role list"])

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "role list command requires no arguments")
    let session = try Session(global)
    try session.print(.roles(try await session.client.roles().message))
  }
}

struct RoleGrantPermission: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grant-permission",
    abstract: "Grants a role permission to read or write keys.",
    usage:
      "keelsonctl role grant-permission [options] <role> <read|write|readwrite> <key> [endkey]",
    discussion: """
      Some reserved keys stand for maintenance calls: keelson.dev/maintenance/alarm, compact, \
      defragment, hash and snapshot. A role with a permission for such a key may make the call.
      """,
    examples: [
      "keelsonctl role grant-permission reader read /config/ --prefix",
      "keelsonctl role grant-permission ops write keelson.dev/maintenance/compact",
    ])

  @OptionGroup var range: PermissionRange

  @Argument(
    help: ArgumentHelp(
      "The role, the permission type, and the keys.",
      valueName: "role> <read|write|readwrite> <key> [<endkey]"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count >= 3 else {
      throw Failure.usage(
        "role grant command requires role name, permission type, and key [endkey] as its argument")
    }
    let kind: Permission.Kind
    switch words[1].lowercased() {
    case "read": kind = .read
    case "write": kind = .write
    case "readwrite": kind = .readWrite
    default:
      throw Failure(
        .badArguments, "invalid permission type: \(words[1])",
        advice: "The types are read, write and readwrite.")
    }
    let keys = try range.selection(words.dropFirst(2))
    let session = try Session(global)
    let response = try await session.client.grant(Permission(kind, keys), to: words[0])
    try session.print(.authChange(response.message, "Role \(words[0]) updated"))
  }
}

struct RoleRevokePermission: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke-permission",
    abstract: "Revokes a permission from a role.",
    usage: "keelsonctl role revoke-permission [options] <role> <key> [endkey]",
    examples: ["keelsonctl role revoke-permission reader /config/ --prefix"])

  @OptionGroup var range: PermissionRange

  @Argument(help: ArgumentHelp("The role and the keys.", valueName: "role> <key> [<endkey]"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count >= 2 else {
      throw Failure.usage(
        "role revoke-permission command requires role name and key [endkey] as its argument")
    }
    let keys = try range.selection(words.dropFirst())
    let session = try Session(global)
    let response = try await session.client.revokePermission(on: keys, from: words[0])
    let key = String(decoding: keys.key, as: UTF8.self)
    let text =
      switch keys.rangeEnd {
      case []: "key \(key)"
      case [0]: "range [\(key), <open ended>"
      default: "range [\(key), \(String(decoding: keys.rangeEnd, as: UTF8.self)))"
      }
    try session.print(
      .authChange(response.message, "Permission of \(text) is revoked from role \(words[0])"))
  }
}

/// The key range of a permission. It follows etcdctl's rules, which differ from those of get and del.
struct PermissionRange: ParsableArguments {
  @Flag(help: "All keys that begin with the key.")
  var prefix = false

  @Flag(help: "All keys from the key on.")
  var fromKey = false

  func selection(_ words: ArraySlice<String>) throws(Failure) -> KeySelection {
    let words = words.map(ArgumentText.bytes)
    if prefix, fromKey {
      throw .badArguments("--from-key and --prefix flags are mutually exclusive")
    }
    if words[0].isEmpty {
      // The smallest possible key is a single zero byte.
      return prefix || fromKey ? .all : KeySelection(key: [0], rangeEnd: [])
    }
    guard words.count > 1 else {
      return prefix ? .prefix(words[0]) : fromKey ? .from(words[0]) : .key(words[0])
    }
    if prefix { throw .badArguments("unexpected endkey argument with --prefix flag") }
    if fromKey { throw .badArguments("unexpected endkey argument with --from-key flag") }
    return KeySelection(key: words[0], rangeEnd: words[1])
  }
}
