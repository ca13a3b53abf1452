internal import ArgumentParser

/// What `keelsonctl --help` prints: the common tasks and the names of all commands, on one screen.
enum FrontPage {
  struct Task {
    let command: String
    let purpose: String
  }

  static let tasks = [
    Task(command: "status", purpose: "See whether the cluster is healthy"),
    Task(
      command: "kube apply -f DIR --applyset NAME --prune",
      purpose: "Apply a folder, all or nothing"),
    Task(command: "kube rollback NAME", purpose: "Return it to its previous version"),
    Task(command: "kube history --since 1h", purpose: "See who has changed what"),
    Task(command: "kube recover KIND/NAME", purpose: "Bring back a deleted object"),
    Task(command: "kube undo --since 10m", purpose: "Reverse all changes of a period"),
    Task(command: "kube user NAME -n NS --clusterrole edit", purpose: "Give a user one namespace"),
    Task(command: "backup list", purpose: "See what can be restored"),
    Task(command: "backup restore --at 10m --data-dir DIR", purpose: "Restore the whole store"),
  ]

  static var text: String {
    let commands = Keelsonctl.configuration.groupedSubcommands.map { group in
      (group.name, group.subcommands.map { $0._commandName }.joined(separator: ", "))
    }
    return """
      keelsonctl controls Keelson, and any other server with the etcd v3 API.

      Usage: keelsonctl <command> [flags]

      Common tasks:
      \(table(tasks.map { ($0.command, $0.purpose) }))

      Commands:
      \(table(commands))

      It connects to --endpoints, or else to the member on this machine, or else to
      127.0.0.1:2379. 'kubectl keelson' has the commands of 'kube' for kubectl's server.
      To start a member or to turn on backups, see 'keelson --help'.

      More help:
        keelsonctl <command> --help  The flags and examples of a command
        keelsonctl options           The flags of all commands, such as those for TLS
        keelsonctl --help-all        What each command does

      """
  }

  private static func table(_ rows: [(String, String)]) -> String {
    let width = rows.map(\.0.count).max() ?? 0
    return rows.map { "  " + $0 + String(repeating: " ", count: width - $0.count + 2) + $1 }
      .joined(separator: "\n")
  }
}
