internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonMVCC
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSourceClients

struct BudgetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "budget",
    abstract: "Limits the space that a resource or a key prefix may take.",
    discussion: """
      To limit a namespace, set keelson.dev/storage in one of its ResourceQuotas.
      """,
    examples: ["keelsonctl budget set events 200Mi"],
    subcommands: [BudgetSet.self, BudgetList.self, BudgetDelete.self])
}

/// The flags that say which keys an argument names.
struct BudgetTarget: ParsableArguments {
  @Flag(help: "The argument is a key prefix, instead of a resource.")
  var prefix = false

  @OptionGroup var encryption: EncryptionOptions

  func keyPrefix(of word: String, _ global: ConnectionOptions) async throws -> Bytes {
    if prefix { return ArgumentText.bytes(word) }
    let keys = try encryption.keys()
    let source = try await StoreSource.etcd(KeelsonStore(Session(global).client, keys), at: nil)
    guard let type = try await source.kinds().table.type(named: ByteString(word)) else {
      throw Failure(.error, "there is no resource \"\(word)\"; for a key prefix, add --prefix")
    }
    return keys.prefix.stored(type.prefix())
  }
}

extension StoreClient {
  /// Returns the prefixes that have a budget's key.
  fileprivate func budgetPrefixes() async throws -> [Bytes] {
    try await range(RangeRequest(.prefix(StorageBudgets.keyPrefix))).records.map {
      Bytes($0.key.dropFirst(StorageBudgets.keyPrefix.count))
    }
  }

  fileprivate func budgets() async throws -> Value {
    try await usage(["by": "budget", "limit": "\(ReplicaLimits.reportedGroups)"])
  }
}

struct BudgetSet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set",
    abstract: "Sets the budget of a resource or a key prefix.",
    usage: "keelsonctl budget set [options] <resource> | --prefix <prefix> <size>",
    discussion: """
      Writes that would exceed it are refused. Nothing is deleted.
      """,
    examples: [
      "keelsonctl budget set reports.example.com 500Mi",
      "keelsonctl budget set --prefix /tenant-a/ 2Gi",
    ])

  @Argument(help: "A resource or a prefix, and a size such as 500Mi or 2G.")
  var words: [String] = []

  @OptionGroup var target: BudgetTarget
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 2, or: "budget set needs a resource or a prefix, and a size")
    guard let bytes = Quantity.bytes(parsing: ByteString(words[1])), bytes >= 0 else {
      throw Failure.badArguments("\"\(words[1])\" is not a size such as 500Mi or 2G")
    }
    let prefix = try await target.keyPrefix(of: words[0], global)
    let (key, value) = (StorageBudgets.keyPrefix + prefix, Bytes("\(bytes)".utf8))
    guard StorageBudgets.budget(key: key, value: value) != nil else {
      throw Failure.badArguments("the keys under /keelson/ cannot have a budget")
    }

    // A server without reports would store the key, and enforce nothing.
    let client = try Session(global).client
    _ = try await client.usage(["limit": "1"])
    let existing = try await client.budgetPrefixes()
    guard existing.count < ReplicaLimits.budgets || existing.contains(prefix) else {
      throw Failure(.error, "there are \(existing.count) budgets, which is the limit")
    }
    try await client.put(key, value)

    let name = StorageGroup(prefix: prefix).description
    let groups = try await client.budgets().list("groups")
    guard
      let used = groups.first(where: { $0.string("name") == ByteString(name) })?["bytes"]?
        .integerValue
    else { throw Failure(.error, "the server does not list the budget of \(name)") }
    Output.write(
      "\(name) has a budget of \(StorageUsage.text(bytes: bytes)), and uses "
        + "\(StorageUsage.text(bytes: used))\n")
  }
}

struct BudgetList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "Lists the budgets, including those of namespaces, the fullest first.",
    usage: "keelsonctl budget list [options]",
    examples: ["keelsonctl budget list -o json"])

  @OptionGroup var format: UsageFormat
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try format.check()
    format.print(try await Session(global).client.budgets())
  }
}

struct BudgetDelete: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "delete",
    abstract: "Removes the budget of a resource or a key prefix.",
    usage: "keelsonctl budget delete [options] <resource> | --prefix <prefix>",
    examples: ["keelsonctl budget delete --prefix /tenant-a/"])

  @Argument(help: "A resource or a prefix.")
  var words: [String] = []

  @OptionGroup var target: BudgetTarget
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 1, or: "budget delete needs a resource or a prefix")
    // The CRD of a resource may be gone, so the name that `budget list` shows is tried first.
    let client = try Session(global).client
    var prefix = try await client.budgetPrefixes().first {
      !target.prefix && StorageGroup(prefix: $0).resource == words[0]
    }
    if prefix == nil { prefix = try await target.keyPrefix(of: words[0], global) }

    let group = StorageGroup(prefix: prefix)
    guard try await client.delete(.key(StorageBudgets.keyPrefix + (prefix ?? []))).deleted > 0
    else { throw Failure(.error, "\(group) has no budget") }
    Output.write("\(group) no longer has a budget\n")
  }
}
