internal import Glibc
internal import KeelsonLinuxEnvironment
internal import Synchronization

/// The settings of the member on this machine, which stand in for variables if the user names no server.
enum MemberSettings {
  /// The files of the systemd unit, unless a variable names others. A later one wins.
  private static var paths: [String] {
    let given = Subprocess.environment["KEELSONCTL_MEMBER_SETTINGS"]
    let list = given ?? "/etc/keelson/keelson.env:/etc/default/keelson"
    return list.split(separator: ":").map(String.init)
  }

  private static let isAllowed = Atomic(false)

  /// Lets the command read the settings, unless its normalized arguments or a variable name a server.
  static func allow(unlessNamedIn arguments: [String]) {
    let isNamed = namesServer(arguments, Subprocess.environment) || Plugin.flags != nil
    isAllowed.store(!isNamed, ordering: .relaxed)
  }

  static func namesServer(_ arguments: [String], _ environment: [String: String]) -> Bool {
    let flags = arguments.prefix { $0 != "--" }.map { $0.prefix { $0 != "=" } }
    let variables = ["KEELSONCTL_", "ETCDCTL_"].flatMap {
      [$0 + "ENDPOINTS", $0 + "DISCOVERY_SRV"]
    }
    return flags.contains { ["--endpoints", "--discovery-srv", "--kubeconfig"].contains($0) }
      || variables.contains { environment[$0]?.isEmpty == false }
  }

  /// The variables of the files. The first use says where they come from.
  static let variables: [String: String] = {
    for file in files {
      let note = file.variables == nil ? "Cannot read" : "Using"
      Output.writeError("\(note) the member's settings in \(file.path)\n")
    }
    return completed(stored)
  }()

  /// The member's backup target. Reading it does not count as a use of the settings.
  static var ownTarget: String? { stored["KEELSON_BACKUP_TARGET"] }

  private static let files: [(path: String, variables: [String: String]?)] = {
    guard isAllowed.load(ordering: .relaxed) else { return [] }
    return paths.filter { unsafe access($0, F_OK) == 0 }
      .map { ($0, EnvironmentFile.variables(at: $0)) }
  }()

  private static var stored: [String: String] {
    files.reduce([:]) { $0.merging($1.variables ?? [:]) { $1 } }
  }

  /// Adds how to reach the member, if the settings do not say so themselves.
  static func completed(_ settings: [String: String]) -> [String: String] {
    func setting(_ name: String) -> String? {
      settings["KEELSON_" + name] ?? settings["ETCD_" + name]
    }
    guard !namesServer([], settings),
      let listened = setting("LISTEN_CLIENT_URLS")?.split(separator: ",").map(String.init)
    else { return settings }

    // Scripts see the default endpoint in the output, so it stays wherever it works.
    let local = listened.first { url in
      ["127.0.0.1", "localhost", "0.0.0.0", "[::]"].contains { url.hasSuffix("//\($0):2379") }
    }
    let advertised = setting("ADVERTISE_CLIENT_URLS")?.split(separator: ",").first.map(String.init)
    let url = local ?? advertised ?? listened.first

    var result = settings
    result["ETCDCTL_ENDPOINTS"] = local == nil ? url : nil
    if url?.hasPrefix("https:") == true, result["ETCDCTL_CACERT"] == nil {
      result["ETCDCTL_CACERT"] = setting("TRUSTED_CA_FILE")
    }
    return result
  }

  /// Returns the variables of a process, and those of the settings that it lacks under both of their names.
  static func filling(_ environment: [String: String], from settings: [String: String])
    -> [String: String]
  {
    let missing = settings.filter { name, _ in
      let etcdName = name.replacing("KEELSON", with: "ETCD", maxReplacements: 1)
      return environment[etcdName]?.isEmpty != false
    }
    return environment.merging(missing) { own, stored in own.isEmpty ? stored : own }
  }
}
