internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives
internal import SwiftProtobuf

struct Elect: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "elect",
    abstract: "Campaigns in a leader election, or observes it.",
    usage: "keelsonctl elect [options] <election-name> [proposal]",
    discussion: """
      With a proposal, the command waits until it is elected, and prints the key of the leader. \
      Then it is the leader until SIGINT or SIGTERM.

      With --listen, it prints each new leader's proposal, and each change of it.
      """,
    examples: [
      "keelsonctl elect scheduler 10.0.0.1:8080",
      "keelsonctl elect scheduler --listen",
    ])

  @Flag(name: .shortAndLong, help: "Only watch the election.")
  var listen = false

  @Argument(
    help: ArgumentHelp(
      "The name of the election, and a value such as an address.",
      valueName: "election-name> <proposal"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  /// The TTL of a campaign's lease, as in etcdctl.
  private static let seconds: Int64 = 60

  func run() async throws {
    guard let name = words.first.map(ArgumentText.bytes), words.count <= 2 else {
      throw Failure.usage(
        "elect takes one election name argument and an optional proposal argument")
    }
    if words.count == 1 && !listen {
      throw Failure.badArguments("no proposal argument but -l not set")
    }
    if words.count == 2 && listen { throw Failure.badArguments("proposal given but -l is set") }
    let session = try Session(global)
    if listen { try await observe(name, session) } else { try await campaign(name, session) }
  }

  private func campaign(_ name: Bytes, _ session: Session) async throws {
    let held = try await HeldLeaseSession(session.client, seconds: Self.seconds)
    let place = try await held.waitForTurn(name, value: ArgumentText.bytes(words[1]))
    let response = try await session.client.range(RangeRequest(.key(place.key)))
    try session.print(.range(response.message, .keysAndValues))
    switch await held.hold(place) {
    case .interrupted: await held.close()
    case .expired: throw Failure(.error, "elect: session expired")
    }
  }

  private func observe(_ name: Bytes, _ session: Session) async throws {
    let interruption = TerminationSignals()
    let following = Task {
      while !Task.isCancelled { try await followLeader(of: name, session) }
    }
    let watcher = Task {
      await interruption.wait()
      following.cancel()
    }
    defer { watcher.cancel() }
    do { try await following.value } catch let error as KeelsonError where error.code == .cancelled
    {}
  }

  /// Prints the current leader's proposals until it steps down. Without a leader, waits for one and returns.
  private func followLeader(of name: Bytes, _ session: Session) async throws {
    let first = try await session.client.firstInLine(name)
    let next = Revision(first.header.revision.rawValue + 1)
    guard let leader = first.records.first else {
      var request = WatchRequest(.prefix(name + [UInt8(ascii: "/")]), startRevision: next)
      request.omitsDeletions = true
      for try await response in session.client.watch(request) where !response.events.isEmpty {
        return
      }
      return
    }
    try session.print(.range(first.message, .keysAndValues))
    for try await response in session.client.watch(.key(leader.key), from: next) {
      for event in response.events {
        if event.kind == .delete { return }
        try session.print(
          .range(
            Etcdserverpb_RangeResponse.with {
              $0.header = response.message.header
              $0.kvs = [event.message.kv]
            }, .keysAndValues))
      }
    }
  }
}
