package import KeelsonCommandRuntime

/// What the Helm chart tells a pod about its release, as lines of the form `name=value`.
package struct PodSettings: Sendable {
  enum State: String {
    /// Pods may bootstrap a cluster, if the `BootstrapRecord` agrees.
    case new
    case existing
    /// The only member has no persistent volume, so every pod starts empty.
    case ephemeral
  }

  let ordinal: Int
  let state: State
  package let replicas: Int
  /// It rises when the operator permits another bootstrap.
  let generation: Int
  /// The highest ordinal that may run. `kubectl scale` does not change `replicas`.
  private let ordinalMax: Int
  private let values: [Substring: Substring]

  package init(_ text: String, podName: String) throws(Failure) {
    let pairs = text.split(separator: "\n").map { $0.split(separator: "=", maxSplits: 1) }
    let values = Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
    func required<Value>(_ name: Substring, _ parse: (String) -> Value?) throws(Failure) -> Value {
      guard let value = values[name].flatMap({ parse(String($0)) }) else {
        throw .badArguments("the setting \"\(name)\" is missing or invalid")
      }
      return value
    }

    for name: Substring in ["data", "set", "namespace", "peer", "client"] {
      _ = try required(name) { $0 }
    }
    state = try required("state", State.init)
    replicas = Int(try required("replicas") { UInt8($0) })
    ordinalMax = Int(try required("last") { UInt8($0) })
    generation = try required("generation") { Int($0) }
    guard let ordinal = podName.split(separator: "-").last.flatMap({ Int($0) }) else {
      throw .badArguments("POD_NAME must be the name of a StatefulSet's pod, not \"\(podName)\"")
    }
    self.ordinal = ordinal
    self.values = values
  }

  private subscript(name: Substring) -> String { String(values[name] ?? "") }

  var dataDirectory: String { self["data"] }
  var namespace: String { self["namespace"] }
  var recordName: String { self["set"] + "-bootstrap" }
  var hasGeneratedPeerCertificate: Bool { self["generated"] == "true" }
  var ordinals: ClosedRange<Int> { 0...max(ordinalMax, ordinal) }

  func name(of ordinal: Int) -> String { "\(self["set"])-\(ordinal)" }
  func peerURL(of ordinal: Int) -> String { self["peer"].replacing("@", with: "\(ordinal)") }
  func clientURL(of ordinal: Int) -> String { self["client"].replacing("@", with: "\(ordinal)") }

  /// Returns `--initial-cluster` for a new cluster of the first pods.
  func initialCluster(size: Int) -> String {
    (0..<size).map { "\(name(of: $0))=\(peerURL(of: $0))" }.joined(separator: ",")
  }

  /// Returns `--initial-cluster` for joining these members; nil if this pod must be added first.
  /// - Throws: if the cluster has another address for a pod than the release, so that the new
  ///   member could not reach it.
  func initialCluster(
    joining members: [(id: String, name: String, peerURLs: [String])]
  ) throws(Failure) -> String? {
    for pod in ordinals {
      let expected = peerURL(of: pod)
      for member in members where member.name == name(of: pod) && member.peerURLs != [expected] {
        throw Failure(
          .error,
          "the cluster has the address \(member.peerURLs.joined(separator: ",")) for"
            + " \(member.name). Restart that pod with the release's current values, and run:"
            + " keelsonctl member update \(member.id) --peer-urls \(ShellWord.quoted(expected))")
      }
    }

    let own = [peerURL(of: ordinal)]
    guard members.contains(where: { $0.peerURLs == own }) else { return nil }
    // A member has no name until it starts, and only this pod's name matters.
    return members.flatMap { member in
      member.peerURLs.map { "\(member.peerURLs == own ? name(of: ordinal) : member.id)=\($0)" }
    }.joined(separator: ",")
  }

  /// Returns the arguments of keelsonctl that restore this member; nil for an empty cluster.
  func restoreArguments(size: Int, serverFlags: [String], environment: [String: String])
    -> [String]?
  {
    var words: [String]
    if let snapshot = values["snapshot"] {
      words = ["snapshot", "restore", String(snapshot)]
    } else if values["target"] != nil {
      let flags: KeyValuePairs<Substring, String> = [
        "target": "backup-target", "to-revision": "revision", "to-time": "at",
        "timeline": "timeline", "key-file": "backup-key-file",
      ]
      words = ["backup", "restore"]
      words += flags.compactMap { setting, flag in values[setting].map { "--\(flag)=\($0)" } }
    } else {
      return nil
    }

    words += [
      "--data-dir=\(dataDirectory)", "--name=\(name(of: ordinal))",
      "--initial-advertise-peer-urls=\(peerURL(of: ordinal))",
      "--initial-cluster=\(initialCluster(size: size))",
    ]
    let logDirectory = environment["KEELSON_WAL_DIR"] ?? environment["ETCD_WAL_DIR"] ?? ""
    let flags = ["--wal-dir=\(logDirectory)"] + serverFlags
    for prefix in ["--initial-cluster-token=", "--wal-dir="] {
      if let flag = flags.last(where: { $0.hasPrefix(prefix) }), flag != prefix {
        words.append(flag)
      }
    }
    return words
  }
}
