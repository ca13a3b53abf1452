internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRecovery

/// The command that undoes a period, in the store that this process was told to use.
struct UndoCommandLine: CustomStringConvertible {
  private var words: [String]

  private static let storeFlags: Set<String> = [
    "kubeconfig", "context", "encryption-provider-config", "etcd-prefix", "skip-key-check",
  ]
  private static let backupFlags: Set<String> = [
    "snapshot", "target", "key-file", "timeline", "allow-unencrypted", "from-backups",
  ]
  private static let secretFlags: Set<String> = ["password", "token"]

  /// - Parameter readsBackups: whether the period is in the backups that this process has read, if any.
  init(_ period: RecoveryReport.Period, in namespace: ByteString?, readsBackups: Bool) {
    words = Self.program + (Plugin.flags == nil ? ["kube", "undo"] : ["undo"])
    words += ["--revision", "\(period.start)", "--until-revision", "\(period.end)"]
    words += namespace.map { ["-n", String($0)] } ?? []

    words += Self.arguments().filter { argument in
      guard let name = argument.flag else { return false }
      return Self.storeFlags.contains(name) || readsBackups && Self.backupFlags.contains(name)
        || FlagTable.isGlobal("--" + name) || KubectlFlags.names.contains(name)
    }.map(\.text)
  }

  /// This process's own command, with revisions in place of its times.
  init(repeating period: RecoveryReport.Period) {
    words = Self.program
    for argument in Self.arguments() {
      switch argument.flag {
      case "since": words.append("--revision=\(period.start)")
      case "until": words.append("--until-revision=\(period.end)")
      default: words.append(argument.text)
      }
    }
  }

  private static var program: [String] {
    Plugin.flags == nil ? ["keelsonctl"] : ["kubectl", "keelson"]
  }

  /// Returns this process's arguments without secrets. A long flag and its value become one.
  private static func arguments() -> [(flag: String?, text: String)] {
    var result: [(flag: String?, text: String)] = []
    var rest = CommandLine.arguments.dropFirst()
    while let argument = rest.popFirst() {
      guard let (name, attached) = flag(argument) else {
        result.append((nil, argument))
        continue
      }
      let takesValue = !name.isEmpty && !FlagTable.isSwitch(name) && !name.hasPrefix("no-")
      let value = attached ?? (takesValue ? rest.popFirst() : nil)
      result.append((name, "--" + name + (value.map { "=" + withoutSecret($0, of: name) } ?? "")))
    }
    return result
  }

  /// Returns the long name of a flag, and the value after its equals sign.
  private static func flag(_ argument: String) -> (name: String, value: String?)? {
    let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    let shortNames = ["-s": "server", "-d": "discovery-srv"]
    let name =
      argument.hasPrefix("--") ? String(parts[0].dropFirst(2)) : shortNames[String(parts[0])]
    return name.map { ($0, parts.count == 2 ? String(parts[1]) : nil) }
  }

  private static func withoutSecret(_ value: String, of flag: String) -> String {
    if secretFlags.contains(flag) { return flag.uppercased() }
    // The command then asks for the password.
    let mayHavePassword = flag == "user" && Plugin.flags == nil
    return mayHavePassword ? String(value.prefix { $0 != ":" }) : value
  }

  var description: String {
    let quoted = words.map { word in
      let isPlain = word.allSatisfy {
        $0.isASCII && ($0.isLetter || $0.isNumber || "-_./:=,@".contains($0))
      }
      return isPlain ? word : "'" + word.replacing("'", with: #"'\''"#) + "'"
    }
    return TerminalText.printable(quoted.joined(separator: " "))
  }
}
