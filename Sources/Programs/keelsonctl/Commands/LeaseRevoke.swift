internal import ArgumentParser
internal import KeelsonClient

struct LeaseRevoke: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "revoke",
    abstract: "Revokes a lease and deletes its keys.",
    usage: "keelsonctl lease revoke <leaseID>",
    examples: ["keelsonctl lease revoke 61afa20343935720"])

  @Argument(help: ArgumentHelp("The lease ID, in hexadecimal.", valueName: "leaseID"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "lease revoke command needs 1 argument")
    let lease = try LeaseArgument.lease(words[0], "bad lease ID arg (%), expecting ID in Hex")
    let session = try Session(global)
    let response: LeaseRevokeResponse
    do throws(KeelsonError) {
      response = try await session.client.revokeLease(lease)
    } catch {
      throw Failure(.error, "failed to revoke lease (\(error.message))", cause: error)
    }
    try session.print(.leaseRevoke(response.message, lease: lease))
  }
}
