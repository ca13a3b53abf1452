/// Lets a command take its path as an argument or as a flag, though it declares only one of them.
///
/// The commands that take several paths, such as `apply`, declare both forms themselves.
enum PathArguments {
  /// The commands that declare a flag and have no other use for an argument.
  private static let declaringFlag = [
    "kube preflight": "snapshot", "kube usage": "snapshot", "kube users": "filename",
    "kube init-cluster": "out", "cluster renew": "dir",
  ]

  /// The commands that declare an argument, and the flag that such a path has in other commands.
  private static let declaringArgument = [
    "snapshot restore": "snapshot", "snapshot status": "snapshot", "hashkv": "snapshot",
    "snapshot save": "out", "backup export": "out", "envtest": "out",
  ]

  /// Returns the flag that means the same as a command's argument.
  static func flag(of command: [String]) -> String? {
    let name = command.joined(separator: " ")
    return declaringFlag[name] ?? declaringArgument[name]
  }

  /// Returns a normalized command line with its path in the form that the command declares.
  static func declared(_ arguments: [String]) throws(Failure) -> [String] {
    let command = CommandTree.selection(in: arguments).path
    guard let flag = flag(of: command), arguments.starts(with: command) else { return arguments }

    let prefix = "--\(flag)="
    let rest = arguments.dropFirst(command.count)
    let head = rest.prefix { $0 != "--" }
    let isFlag = { (argument: String) in argument.hasPrefix("-") && argument != "-" }
    let words = head.filter { !isFlag($0) } + rest.dropFirst(head.count + 1)
    let values = head.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    let others = head.filter { isFlag($0) && !$0.hasPrefix(prefix) }

    let name = command.joined(separator: " ")
    let declaresFlag = declaringFlag[name] != nil
    // A word after an unknown flag may be its value, and the parser reports that flag.
    let hasUnknownFlag = others.contains { argument in
      let name = argument.trimmingPrefix("--").trimmingPrefix("no-").prefix { $0 != "=" }
      return !FlagTable.contains(String(name)) && !FlagTable.contains("no-" + name)
    }
    if hasUnknownFlag || (declaresFlag ? words : values).isEmpty { return arguments }

    let paths = values + words
    guard paths.count == 1 || flag == "filename" else {
      throw .badArguments("\(name) command takes one path, as an argument or with --\(flag)")
    }
    return command + others + (declaresFlag ? paths.map { prefix + $0 } : ["--"] + paths)
  }
}
