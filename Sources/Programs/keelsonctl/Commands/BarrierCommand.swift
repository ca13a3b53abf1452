internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct BarrierCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "barrier",
    abstract: "Lets clients wait for each other.",
    usage: "keelsonctl barrier <subcommand>",
    examples: [
      "keelsonctl barrier hold /barriers/migration",
      "keelsonctl barrier wait /barriers/migration && start-the-web-servers",
    ],
    subcommands: [BarrierHolding.self, BarrierRelease.self, BarrierWait.self, BarrierEnter.self])
}

struct BarrierHolding: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hold",
    abstract: "Holds a barrier until it is released, or while a command runs.",
    usage: "keelsonctl barrier hold [options] <name> [--] [exec-command arg1 arg2 ...]",
    discussion: """
      Without a command, the barrier is held until 'barrier release'. With a command, it is held \
      while the command runs, and expires with its lease if this program dies.
      """,
    examples: ["keelsonctl barrier hold /barriers/migration -- ./migrate-the-database"])

  @Option(unit: .seconds, help: "With a command: the TTL of the barrier's lease.")
  var ttl: Int64 = 10

  @Argument(
    help: ArgumentHelp("The name, and a command to be run.", valueName: "name> <exec-command"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard let name = words.first.map(ArgumentText.bytes) else {
      throw Failure.badArguments("barrier hold takes a name and an optional command to execute")
    }
    let session = try Session.ofLines(global)
    let command = Array(words.dropFirst())
    if command.isEmpty {
      _ = try await session.client.holdBarrier(name)
      return Output.write("OK\n")
    }
    let held = try await HeldLeaseSession(session.client, seconds: ttl)
    do {
      _ = try await session.client.holdBarrier(name, lease: held.lease)
    } catch {
      await held.close()
      throw error
    }
    try await held.run(command) { await held.close() }
  }
}

struct BarrierRelease: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "release",
    abstract: "Releases a barrier. Clients that wait for it can continue.",
    usage: "keelsonctl barrier release <name>",
    examples: ["keelsonctl barrier release /barriers/migration"])

  @Argument(help: ArgumentHelp("The name.", valueName: "name"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "barrier release takes one name")
    let session = try Session.ofLines(global)
    guard try await session.client.releaseBarrier(ArgumentText.bytes(words[0])) else {
      throw Failure(.error, "the barrier \(words[0]) is not held")
    }
    Output.write("OK\n")
  }
}

struct BarrierWait: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "wait",
    abstract: "Waits until a barrier is released.",
    usage: "keelsonctl barrier wait <name>",
    examples: ["keelsonctl barrier wait /barriers/migration"])

  @Argument(help: ArgumentHelp("The name.", valueName: "name"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "barrier wait takes one name")
    let session = try Session.ofLines(global)
    try await session.client.waitForBarrier(ArgumentText.bytes(words[0]))
  }
}

struct BarrierEnter: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "enter",
    abstract: "Runs a command in a double barrier: all participants enter and leave together.",
    usage:
      "keelsonctl barrier enter --participants <n> [options] <name> -- <exec-command> [arg1 ...]",
    discussion: """
      The command starts when enough participants have entered. It finds the number of this round \
      in KEELSON_BARRIER_REV. All participants get the same number, and each later round has a \
      higher one. After the command, the program waits until all others have finished too. The \
      exit code is that of the command.
      """,
    examples: ["keelsonctl barrier enter --participants 3 /barriers/load -- ./load-one-third"])

  @Option(valueName: "n", help: "The number of participants.")
  var participants: Int = 0

  @Option(unit: .seconds, help: "The TTL of this participant's lease.")
  var ttl: Int64 = 10

  @Argument(
    help: ArgumentHelp("The name, and a command to be run.", valueName: "name> <exec-command"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count >= 2, let name = words.first.map(ArgumentText.bytes) else {
      throw Failure.badArguments("barrier enter takes a name and a command to execute")
    }
    guard (1...10_000).contains(participants) else {
      throw Failure.badArguments("barrier enter needs --participants, from 1 to 10000")
    }
    let session = try Session.ofLines(global)
    let held = try await HeldLeaseSession(session.client, seconds: ttl)
    let (count, client) = (participants, session.client)
    let pass = try await held.unlessInterrupted { () async throws(KeelsonError) in
      try await client.enterBarrier(name, participants: count, lease: held.lease)
    }
    let variables = ["KEELSON_BARRIER_REV": pass.roundRevision.description]
    try await held.run(Array(words.dropFirst()), adding: variables) {
      try await held.unlessInterrupted { () async throws(KeelsonError) in
        try await client.leaveBarrier(pass)
      }
      await held.close()
    }
  }
}
