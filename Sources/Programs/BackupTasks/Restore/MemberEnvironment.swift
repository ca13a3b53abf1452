internal import Glibc
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonMember

/// What a member's settings mean for a restore.
package struct MemberEnvironment {
  private let variables: [String: String]

  /// Returns nil unless the variables describe the member of this data directory. A copy that is
  /// restored elsewhere must get neither its log directory nor its peers.
  package init?(of directory: String, _ variables: [String: String]) {
    self.variables = variables
    // The unit sets the data directory itself, and a configuration file replaces all variables.
    let own = self["DATA_DIR"] ?? ServiceUnit.dataDirectory
    guard self["CONFIG_FILE"] == nil, Self.resolved(own) == Self.resolved(directory) else {
      return nil
    }
  }

  private subscript(name: String) -> String? {
    let value = variables["KEELSON_" + name] ?? variables["ETCD_" + name]
    return value == "" ? nil : value
  }

  /// Resolves the part of a path that exists.
  private static func resolved(_ path: String) -> String {
    var parts = path.split(separator: "/")
    var missing: [Substring] = []
    while true {
      let start = (path.hasPrefix("/") ? "/" : "./") + parts.joined(separator: "/")
      if let real = unsafe realpath(start, nil) {
        defer { unsafe free(real) }
        return unsafe String(cString: real) + "/" + missing.joined(separator: "/")
      }
      guard let last = parts.popLast() else { return path }
      missing.insert(last, at: 0)
    }
  }

  func launcher(script: String?) -> RestoreAdvice.Launcher {
    let isOfUnit = (self["DATA_DIR"] ?? ServiceUnit.dataDirectory) == ServiceUnit.dataDirectory
    if isOfUnit, unsafe access("/run/systemd/system", F_OK) == 0 { return .systemd }
    return script.map { .script($0) } ?? .unknown
  }

  var logDirectory: String? { self["WAL_DIR"] }

  /// What the settings say about the members. Nil with discovery, or without a peer URL.
  var membership: RestoredMembership? {
    guard self["DISCOVERY_SRV"] == nil, self["DISCOVERY_TOKEN"] == nil else { return nil }
    let name = self["NAME"] ?? "default"
    let listed = self["INITIAL_CLUSTER"].flatMap { VoterList($0) }
    // The first start explains a list that is invalid.
    if self["INITIAL_CLUSTER"] != nil, listed == nil { return nil }

    let advertised = self["INITIAL_ADVERTISE_PEER_URLS"]?.split(separator: ",").map(String.init)
    guard let peerURLs = advertised ?? listed?.members.first(where: { $0.name == name })?.peerURLs
    else { return nil }
    let record = self["BOOTSTRAP_RECORD"].flatMap { Descriptor.contents(of: $0) }
    return RestoredMembership(
      peerURLs: peerURLs, flags: listed ?? VoterList([.init(name: name, peerURLs: peerURLs)]),
      record: record.flatMap(RecordedVoters.init),
      token: self["INITIAL_CLUSTER_TOKEN"] ?? RestoreOptions().clusterToken)
  }
}
