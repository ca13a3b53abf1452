internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// Adds a line of advice to the errors whose own wording scripts match, such as those of etcd.
enum Remedy {
  /// Returns the line to print after an error, or nil if its message needs none.
  /// - Parameter arguments: the normalized command line.
  static func hint(for message: String, about arguments: [String]) -> String? {
    if message.contains("did you mean") { return nil }

    let advice =
      table.first { message.contains($0.words) }?.advice ?? missingCA(in: message, of: arguments)
      ?? missingObject(in: message, of: arguments) ?? missingFiles(in: message, of: arguments)
      ?? usage(after: message, of: arguments)
    return advice.map { "Hint: " + $0 }
  }

  // MARK: Requests

  private static let memberIDs =
    "Give an ID from the first column of 'keelsonctl member list', not a member's name."

  private static let checkMembers =
    "Run 'keelsonctl status' on a member's machine, and start the members that are down."

  /// The first row whose words occur in a message applies. Any command can print a row's error, also
  /// `del` and `compaction`, so advice must never lead to a wider range or the newest revision.
  private static let table: [(words: String, advice: String)] = [
    (
      "mvcc: required revision is a future revision",
      "Check the number. The store has not reached that revision yet."
    ),
    (
      "etcdserver: requested lease not found",
      "The lease has expired, or its ID is wrong. 'keelsonctl lease list' shows the leases, and"
        + " 'keelsonctl lease grant SECONDS' creates one."
    ),
    ("etcdserver: key is not provided", "Give a key. In a script, look for an empty variable."),
    (
      "etcdserver: key not found", "Create the key first, without --ignore-value or --ignore-lease."
    ),
    ("etcdserver: duplicate key given", "Write each key only once in a transaction."),
    (
      "etcdserver: too many operations",
      "Split the transaction, or raise --max-txn-ops on all members."
    ),

    (
      "cannot connect to 127.0.0.1:2379: connection refused",
      "A member with the Kubernetes API listens on a socket by default. Use sudo for the package's"
        + " service, or give --endpoints unix://DATA-DIR/etcd.sock."
    ),
    ("etcdserver: no leader", checkMembers),
    ("etcdserver: request timed out", checkMembers),
    ("etcdserver: unhealthy cluster", checkMembers),
    ("etcdserver: rpc not supported for learner", "Give a voting member in --endpoints."),
    (
      "unknown service etcdserverpb.",
      "That port does not serve the etcd API. Give --endpoints the client port, usually 2379."
    ),

    ("etcdserver: member not found", memberIDs),
    ("bad member ID arg", memberIDs),
    (
      "etcdserver: bad leader transferee",
      "Give the ID of a voter from the first column of 'keelsonctl member list'."
    ),
    (
      "member peer urls not provided",
      "Add --peer-urls https://HOST:2380, or with http:// if the members use no TLS."
    ),
    (
      "etcdserver: Peer URLs already exists",
      "'keelsonctl member list' shows the member with that URL. If you have added it already,"
        + " start it. Otherwise choose another address."
    ),
    (
      "learner member which is in sync with leader",
      "Start the learner, wait until it has caught up, and try again."
    ),
    (
      "etcdserver: can only promote a learner member",
      "That member votes already. The last column of 'keelsonctl member list' marks the learners."
    ),
    (
      "etcdserver: too many learner members",
      "Promote or remove the learner that 'keelsonctl member list' shows, or raise --max-learners."
    ),
    (
      "not enough started members",
      "The change would leave no quorum. Start the members that are down, and add a new member"
        + " with --learner. The last voter cannot be removed."
    ),

    (
      "etcdserver: user name already exists",
      "Choose another name, or change the password with 'keelsonctl user passwd NAME'."
    ),
    (
      "etcdserver: user name not found",
      "'keelsonctl user list' shows the etcd users, and 'keelsonctl user add NAME' adds one."
    ),
    (
      "etcdserver: role name already exists",
      "Choose another name, or extend the role with 'keelsonctl role grant-permission'."
    ),
    (
      "etcdserver: role name not found",
      "'keelsonctl role list' shows the etcd roles, and 'keelsonctl role add NAME' adds one."
    ),
    ("etcdserver: role is not granted", "'keelsonctl user get NAME' shows the user's roles."),
    (
      "etcdserver: permission is not granted",
      "Name a range as 'keelsonctl role get NAME' shows it, with --prefix if it was granted so."
    ),
    ("invalid permission type", "The types are read, write and readwrite."),
    (
      "etcdserver: user name is empty",
      "The etcd API has authentication enabled: give --user or --cert."
    ),
    (
      "etcdserver: authentication failed",
      "Check the name and the password in --user. The user root can set a new password with"
        + " 'keelsonctl user passwd NAME'."
    ),
    (
      "etcdserver: invalid auth management",
      "While authentication is enabled, the user root and its role root must stay. To replace"
        + " its password, run 'keelsonctl user passwd root'."
    ),
    (
      "etcdserver: the client certificate is revoked",
      "Ask an administrator for a new certificate, and give it in --cert and --key."
    ),

    (
      "there is no apply set ",
      "Check the name, and the namespace in -n. 'keelsonctl kube applyset list -A' shows all sets."
    ),
    (
      " has no deletion of ",
      "Check the name, and its namespace if it has one. 'keelsonctl kube history --since 1h' lists"
        + " recent changes."
    ),
    (
      "is in the future (status",
      "Give a lower revision. 'keelsonctl kube history --since 1h' shows recent ones."
    ),
    (
      "unable to parse requirement",
      "Write a selector as in -l app=web,tier!=db or -l 'app in (web,shop)'."
    ),
    (
      "this member has no --backup-target",
      "Without backups, only the store's history can be read: leave out --from-backups. To set up"
        + " backups, see docs/operate/set-up-backups.md."
    ),

    (
      "the store knows no kind",
      "'keelsonctl kube api-resources' lists the kinds. Name an object as KIND/NAME."
    ),
    (
      "signer with system:masters group",
      "Leave out that group, and bind the role cluster-admin with 'kubectl create"
        + " clusterrolebinding NAME --clusterrole cluster-admin --user NAME'."
    ),
    (
      "there is no member in ",
      "Name the data directory, which contains the folder 'member'."
    ),
    ("there is no context \"", "'kubectl config get-contexts' lists the contexts."),
    ("HTTP request to an HTTPS server", "Write https:// in the server's address."),
    (
      "is there already and stays as it is",
      "For another certificate, give a new name in --out. For another CA, give a new --dir."
    ),
    (
      "is for another name",
      "Use a name that the server's certificate has. To add a name for the Kubernetes API, put it"
        + " into --kube-cert-sans on each member, and restart the members."
    ),
  ]

  /// The advice names no whole command, which would lose the source and the moment of the user's.
  private static func missingObject(in message: String, of arguments: [String]) -> String? {
    guard message.prefixMatch(of: /[a-z0-9.-]+ "[^"]+" not found/) != nil else { return nil }
    let listing = arguments.starts(with: ["kube", "history"]) ? "'history'" : "'get'"
    return
      "Check the name, and its namespace if it has one. Without a name, \(listing) shows a list."
  }

  /// `delete -R` in the wrong folder would delete the objects of a whole repository.
  private static func missingFiles(in message: String, of arguments: [String]) -> String? {
    guard message.contains("no file in the folder ends in") else { return nil }
    if arguments.starts(with: ["kube", "delete"]) { return "Check the path." }
    return "Check the path. For manifests in subfolders, add -R."
  }

  private static func missingCA(in message: String, of arguments: [String]) -> String? {
    let readsCA = ["pki", "cluster"].contains(arguments.first)
    guard readsCA, message.contains(".crt: No such file") else { return nil }
    return "Give --dir the folder that 'pki ca' or 'cluster bootstrap' has written."
  }

  // MARK: Command lines

  /// Returns the flag that was probably meant, or else how the command is used.
  private static func usage(after message: String, of arguments: [String]) -> String? {
    let (command, path) = CommandTree.selection(in: arguments)
    let help = "'\((["keelsonctl"] + path).joined(separator: " ")) --help'"

    // The flags of a misspelt subcommand are unknown to its parent.
    let words = arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") }
    if message.hasPrefix("unknown "), let unknown = CommandTree.unknownSubcommand(among: words) {
      return "There is no command '\(unknown.parent) \(unknown.word)'. \(help) lists the commands."
    }

    if message.hasPrefix("unknown flag: ") || message.hasPrefix("unknown shorthand flag: ") {
      let typed = String(message.trimmingPrefix("unknown flag: "))
      let similar = flag(like: typed, of: command).map { "Did you mean \($0)? " } ?? ""
      return similar + "\(help) lists the flags."
    }

    if message == "unsupported output format" {
      return "The formats are simple, json, table, fields and protobuf. Try -w simple or -w json."
    }

    let wrongCount = /(needs|requires|takes|accepts|number of) .*argument|^Missing |not provided$/
    guard message.contains(wrongCount) else { return nil }
    return "\(help) shows the arguments, with an example."
  }

  private static func flag(like typed: String, of command: any ParsableCommand.Type) -> String? {
    guard typed.hasPrefix("--") else { return nil }

    // The text above the usage line also names the flags of other commands.
    let page = command.helpMessage(columns: 2_000).split(separator: "USAGE:").last ?? ""
    let flags = page.matches(of: /\n  (?:-[A-Za-z], )?(--[a-z-]+)/).map { String($0.1) }
    let usable = flags.filter { Plugin.flags == nil || !FlagTable.isGlobal($0) }

    let nearest = EditDistance.nearest(ByteString(typed), among: usable.map(ByteString.init))
    if let first = nearest.first { return String(first) }
    return usable.first { $0.hasPrefix(typed) || $0.hasSuffix(typed.dropFirst()) }
  }
}
