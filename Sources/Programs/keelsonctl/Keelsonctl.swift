internal import ArgumentParser
internal import Primitives

/// Every command sets `commandName`: deriving it from the type costs each start a search of all conformances.
struct Keelsonctl: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keelsonctl",
    abstract: "Controls Keelson, and any other server with the etcd v3 API.",
    discussion: """
      Some flags work with all commands: see 'keelsonctl options'. You can also set them with \
      environment variables: for --endpoints, it is KEELSONCTL_ENDPOINTS or ETCDCTL_ENDPOINTS.

      Example:
        keelsonctl --endpoints 127.0.0.1:2379 put greeting hello
      """,
    version: Version.keelson + (Version.buildNotice.map { "\n" + $0 } ?? ""),
    groupedSubcommands: [
      CommandGroup(
        name: "Keys",
        subcommands: [
          Put.self, Get.self, Del.self, Txn.self, Watch.self, Compaction.self, MakeMirror.self,
          MigrateFrom.self,
        ]),
      CommandGroup(
        name: "Concurrency",
        subcommands: [
          Lock.self, Elect.self, BarrierCommand.self, Register.self, Discover.self,
          SequenceCommand.self,
        ]),
      CommandGroup(
        name: "Kubernetes objects",
        subcommands: [
          Validate.self, Diff.self, Apply.self, Rollback.self, Export.self, Kube.self, UI.self,
          Envtest.self,
        ]),
      CommandGroup(name: "Leases", subcommands: [Lease.self]),
      CommandGroup(
        name: "Users and roles",
        subcommands: [AuthCommand.self, UserCommand.self, RoleCommand.self, PKICommand.self]),
      CommandGroup(
        name: "Members",
        subcommands: [
          Endpoint.self, CheckCommand.self, MemberCommand.self, ClusterCommand.self,
          AlarmCommand.self, Defrag.self, Snapshot.self, BackupCommand.self, HashKV.self,
          MoveLeader.self, Downgrade.self, PodCommand.self,
        ]),
      CommandGroup(
        name: "The program",
        subcommands: [VersionCommand.self, Options.self, Completion.self]),
    ])
}
