internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

struct UpgradeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "upgrade",
    abstract: "Shows, holds or finalizes the upgrade to a new release.",
    discussion: """
      After an upgrade, the store stays at its feature level, so the members can go back to the \
      earlier release. The level rises when all members have run the new release for seven days, \
      or with 'upgrade finalize'.
      """,
    examples: ["keelsonctl upgrade status"],
    subcommands: [
      UpgradeStatusCommand.self, UpgradeHold.self, UpgradeResume.self, UpgradeFinalize.self,
    ])
}

struct UpgradeStatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows each member's release, the feature level, and when it will rise.",
    usage: "keelsonctl upgrade status [options]",
    examples: ["keelsonctl upgrade status", "keelsonctl upgrade status -o json"])

  @OptionGroup var format: UsageFormat
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try format.check()
    let status = try await Session(global).client.upgradeStatus()
    if format.output != nil { return Output.write(status.indentedJSON + [UInt8(ascii: "\n")]) }

    var table = TableText(["ID", "NAME", "RELEASE", "NEWEST LEVEL"])
    let rows = status.list("members").map { member in
      let release = member["reachable"] == true ? member.string("release") : "(no response)"
      let level = member["newestLevel"]?.integerValue.map { ByteString($0) } ?? "-"
      return [member.string("id"), member.string("name"), release, level].map(
        TerminalText.printable)
    }
    Output.write(table.lines(rows, withTitles: true))
    Output.write(status.upgradeSummary + "\n")
  }
}

struct UpgradeHold: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hold",
    abstract: "Stops the clock that finalizes this upgrade, or the next one.",
    usage: "keelsonctl upgrade hold",
    examples: ["keelsonctl upgrade hold"])

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let client = try Session(global).client
    // A server that knows no holds would store the key, and ignore it.
    _ = try await client.upgradeStatus()
    var hold = Transaction()
    hold.success = [.put(PutRequest(UpgradeStatus.holdKey, Bytes("1".utf8)))]
    hold.purpose = .essential
    try await client.commit(hold)
    Output.write(try await client.upgradeStatus().upgradeSummary + "\n")
  }
}

struct UpgradeResume: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume",
    abstract: "Ends a hold, so that the clock continues.",
    usage: "keelsonctl upgrade resume",
    examples: ["keelsonctl upgrade resume"])

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let client = try Session(global).client
    try await client.endUpgradeHold()
    Output.write(try await client.upgradeStatus().upgradeSummary + "\n")
  }
}

extension StoreClient {
  func upgradeStatus(finalizes: Bool = false) async throws -> Value {
    do {
      return try Value(json: Bytes(await upgradeReport(finalizes: finalizes).utf8))
    } catch let error as KeelsonError where error.code == .unimplemented {
      throw Failure(
        .error,
        "the server has no upgrade commands: it is etcd, or an earlier release of Keelson; "
          + "give the endpoint of an upgraded member")
    }
  }

  func endUpgradeHold() async throws {
    var deletion = Transaction()
    deletion.success = [.delete(DeleteRequest(.key(UpgradeStatus.holdKey)))]
    try await commit(deletion)
  }
}

extension Value {
  var upgradeSummary: ByteString { TerminalText.printable(string("summary")) }
}
