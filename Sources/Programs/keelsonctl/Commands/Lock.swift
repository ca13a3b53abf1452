internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct Lock: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lock",
    abstract: "Acquires a lock, and holds it while a command runs, or until you press Ctrl-C.",
    usage: "keelsonctl lock [options] <lockname> [--] [exec-command arg1 arg2 ...]",
    discussion: """
      With a command, the lock is held while the command runs. The command finds the key of the \
      lock in ETCD_LOCK_KEY, and a fencing token in ETCD_LOCK_REV: a number that is higher for \
      each new holder of the lock. The exit code is that of the command. If the lock is lost, the \
      command gets SIGTERM, and the exit code is 5.

      Without a command, the key of the lock is printed as soon as it is held. SIGINT or SIGTERM \
      releases it.
      """,
    examples: [
      "keelsonctl lock backup",
      #"keelsonctl lock backup --ttl 1m -- sh -c 'echo "$ETCD_LOCK_KEY"'"#,
    ])

  @Option(unit: .seconds, help: "The TTL of the lock's lease.")
  var ttl: Int64 = 10

  @Argument(
    help: ArgumentHelp(
      "The name of the lock, and a command to run.", valueName: "lockname> <exec-command"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard let name = words.first else {
      throw Failure.usage(
        "lock takes a lock name argument and an optional command to execute")
    }
    let session = try Session(global)
    let held = try await HeldLeaseSession(session.client, seconds: ttl)
    let place = try await held.waitForTurn(ArgumentText.bytes(name))
    let command = Array(words.dropFirst())
    if command.isEmpty {
      try await hold(place, held, session)
    } else {
      try await run(command, place, held)
    }
  }

  private func hold(_ place: QueuePlace, _ held: HeldLeaseSession, _ session: Session) async throws
  {
    let response = try await session.client.range(RangeRequest(.key(place.key)))
    guard !response.records.isEmpty else { throw Failure(.error, "lock lost on init") }
    try session.print(.range(response.message, .keysAndValues))
    switch await held.hold(place) {
    case .interrupted: await held.close()
    case .expired: throw Failure(.error, "session expired")
    }
  }

  private func run(_ command: [String], _ place: QueuePlace, _ held: HeldLeaseSession) async throws
  {
    let variables = [
      "ETCD_LOCK_KEY": String(decoding: place.key, as: UTF8.self),
      "ETCD_LOCK_REV": place.heldRevision.description,
    ]
    try await held.run(command, adding: variables, holding: place) { await held.close() }
  }
}

/// A subprocess failed. Its exit status becomes the program's.
struct ChildFailure: Error {
  var status: Int32
  var reason: String
}
