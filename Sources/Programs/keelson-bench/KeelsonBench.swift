internal import ArgumentParser

/// The load generator: drives servers of the etcd API, and reports their cost per request.
@main
struct KeelsonBench: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keelson-bench",
    abstract: "Measures how much CPU time and memory servers of the etcd API need.",
    subcommands: [
      RunCommand.self, DriveCommand.self, DriveKubernetesCommand.self, ManifestsCommand.self,
    ],
    defaultSubcommand: RunCommand.self)
}
