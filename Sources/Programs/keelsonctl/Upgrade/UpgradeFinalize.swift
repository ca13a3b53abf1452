internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

struct UpgradeFinalize: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "finalize",
    abstract: "Raises the feature level now. The earlier release can then no longer start.",
    usage: "keelsonctl upgrade finalize",
    discussion: """
      All members must be running the new release. If they have a backup target, the command \
      first waits for a full backup that the earlier release can restore. It also ends a hold.
      """,
    examples: ["keelsonctl upgrade finalize"])

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private static let pollInterval = Duration.milliseconds(300)
  /// How long the command waits while no backup is making progress.
  private static let stallTimeout = Duration.seconds(60)

  func run() async throws {
    let client = try Session(global).client
    let before = try await client.upgradeStatus()
    guard before["pending"] == true else { return Output.write(before.upgradeSummary + "\n") }

    let after = try await raiseLevel(from: before, client)
    Output.write(
      "The upgrade is final. The cluster is at feature level \(after.number("level")).\n")
    if after.string("backup", "phase") == "complete" {
      let flags = TerminalText.printable(after.string("backup", "detail"))
      Output.write(
        "The last backup for the earlier release does not expire. Restore it with:\n"
          + "  keelsonctl backup restore \(flags)\n")
    }
    if after["held"] == true { try await client.endUpgradeHold() }
  }

  /// Returns the first status with a higher level.
  private func raiseLevel(from before: Value, _ client: StoreClient) async throws -> Value {
    var status = before
    var deadline = ContinuousClock.now + Self.stallTimeout
    var lastNote: ByteString?
    while status["level"] == before["level"] {
      guard status["nextLevel"] != nil else { throw Failure(.error, status.upgradeSummary) }
      let phase = status.string("backup", "phase")
      let problem = TerminalText.printable(status.string("backup", "detail"))
      if phase == "failed" {
        throw Failure(
          .error,
          "the upgrade is not final, because its backup failed: \(problem); try again in a minute")
      }

      if phase == "waiting" {
        let note: ByteString = "Waiting for a full backup" + (problem.isEmpty ? "" : ": \(problem)")
        if exchange(&lastNote, with: note) != note { Output.writeError(note + "\n") }
        if problem.isEmpty { deadline = .now + Self.stallTimeout }
      }
      guard ContinuousClock.now < deadline else {
        throw Failure(.error, "the upgrade is not final yet; see the leader's log")
      }
      try await Task.sleep(for: Self.pollInterval)
      status = try await client.upgradeStatus(finalizes: true)
    }
    return status
  }
}
