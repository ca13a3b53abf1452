internal import ArgumentParser
internal import KeelsonPrimitives

/// Every command sets `commandName`: deriving it from the type costs each start a search of all conformances.
struct Keelsonctl: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keelsonctl",
    abstract: "Controls Keelson, and any other server with the etcd v3 API.",
    discussion: """
      Some flags work with all commands: see 'keelsonctl options'. You can also set them with \
      environment variables: for --endpoints, it is KEELSONCTL_ENDPOINTS or ETCDCTL_ENDPOINTS.

      If no flag or variable names a server, keelsonctl reads the settings of the member on this \
      machine, in /etc/keelson/keelson.env and /etc/default/keelson. KEELSONCTL_MEMBER_SETTINGS \
      names other files, separated by colons. If it is empty, none are read.

      While KUBECONFIG names another store, the commands for objects need --endpoints or \
      --kubeconfig. 'kubectl keelson' always works with kubectl's server.
      """,
    examples: ["keelsonctl --endpoints 127.0.0.1:2379 put greeting hello"],
    version: Version.keelson + (Version.buildNotice.map { "\n" + $0 } ?? ""),
    groupedSubcommands: [
      CommandGroup(
        name: "Kubernetes", subcommands: [Kube.self, KubeadmCommand.self, Envtest.self]),
      CommandGroup(
        name: "Key", subcommands: [Put.self, Get.self, Del.self, Txn.self, Watch.self, Lease.self]),
      CommandGroup(
        name: "Coordination",
        subcommands: [
          Lock.self, Elect.self, BarrierCommand.self, Register.self, Discover.self,
          SequenceCommand.self,
        ]),
      CommandGroup(
        name: "Backup",
        subcommands: [
          BackupCommand.self, Snapshot.self, RescueCommand.self, MigrateFrom.self, MakeMirror.self,
        ]),
      CommandGroup(
        name: "Authentication",
        subcommands: [AuthCommand.self, UserCommand.self, RoleCommand.self, PKICommand.self]),
      CommandGroup(
        name: "Cluster",
        subcommands: [
          Endpoint.self, MemberCommand.self, ClusterCommand.self, MoveLeader.self,
          UpgradeCommand.self, Downgrade.self,
          PodCommand.self,
        ]),
      CommandGroup(
        name: "Maintenance",
        subcommands: [
          BudgetCommand.self, Compaction.self, Defrag.self, AlarmCommand.self, HashKV.self,
          CheckCommand.self,
        ]),
      CommandGroup(
        name: "Other", subcommands: [VersionCommand.self, Options.self, Completion.self]),
    ])
}
