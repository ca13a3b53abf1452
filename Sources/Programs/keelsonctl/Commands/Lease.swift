internal import ArgumentParser

struct Lease: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lease",
    abstract: "Grants, renews, lists and revokes leases.",
    examples: ["keelsonctl lease grant 60"],
    subcommands: [
      LeaseGrant.self, LeaseKeepAlive.self, LeaseList.self, LeaseRevoke.self, LeaseTimeToLive.self,
    ])
}
