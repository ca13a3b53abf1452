import Foundation
import ProcessHarness
import TestSupport

/// Runs the pods of the chart's StatefulSet as local processes. Each has an address that ends with its ordinal, and
/// runs the container's command.
final class ChartPods {
  /// The prefix of the pods' addresses; by default in the loopback network.
  private let hosts: String
  private let network: Network?
  let folder: TemporaryDirectory
  private let ports = ["2379", "2380", "2381", "6443"].map {
    (inPod: $0, here: LoopbackPorts.next())
  }
  private let programs: String
  private let control: String
  /// The rendered release, which applies to pods that start from now on.
  var chart: Chart.Rendering
  /// Starts a program so that the pods' DNS names resolve; empty if addresses replace the names.
  private var resolver: [String] = []
  private var children: [Int: ChildProcess] = [:]

  init(_ chart: Chart.Rendering, network: Network? = nil) throws {
    self.network = network
    hosts = network?.hosts ?? "127.77.0."
    folder = try TemporaryDirectory()
    control = try Programs.ours("keelsonctl")
    programs = URL(filePath: control).deletingLastPathComponent().path
    self.chart = chart
  }

  deinit { for child in children.values { child.kill() } }

  /// The container's folder `/var/lib/keelson`.
  func volume(_ ordinal: Int) -> String { folder.path + "/volume-\(ordinal)" }

  /// Returns the local path of a file in the container's folder `/etc/keelson`.
  func secret(_ path: String) -> String { folder.path + "/etc/" + path }

  private func host(_ ordinal: some CustomStringConvertible) -> String {
    resolver.isEmpty ? "\(hosts)\(ordinal)" : Self.name(ordinal)
  }

  private static func name(_ ordinal: some CustomStringConvertible) -> String {
    "keelson-\(ordinal).keelson-headless.store.svc.cluster.local"
  }

  /// Translates a pod's path, address or flag to its local equivalent.
  private func translate(_ text: String, _ ordinal: Int) -> String {
    var text = text.replacing(/keelson-(@|\d)\.keelson-headless\.store\.svc\.cluster\.local/) {
      host($0.1)
    }
    text = text.replacingOccurrences(of: "/var/lib/keelson-restore", with: folder.path)
    text = text.replacingOccurrences(of: "0.0.0.0", with: hosts + "\(ordinal)")
    for port in ports where text.contains("://") {
      text = text.replacingOccurrences(of: ":\(port.inPod)", with: ":\(port.here)")
    }
    text = text.replacingOccurrences(of: "/var/lib/keelson", with: volume(ordinal))
    text = text.replacingOccurrences(of: "/etc/keelson/start/", with: volume(ordinal) + "/")
    return text.replacingOccurrences(of: "/etc/keelson/", with: folder.path + "/etc/")
  }

  /// Starts a pod on its existing volume. `restore.existingClaim` is `folder`.
  /// - Parameter wrapper: a program, with its arguments, that starts the container's command.
  @discardableResult
  func start(_ ordinal: Int, wrapper: [String] = []) throws -> ChildProcess {
    try FileManager.default.createDirectory(
      atPath: volume(ordinal), withIntermediateDirectories: true)
    for name in ["start", "settings"] {
      let text =
        name == "start" ? chart.file(name) : translate(chart.file(name), ordinal)
      let quick = text.replacingOccurrences(of: "\npause=2\n", with: "\npause=0.2\n")
      try quick.write(toFile: volume(ordinal) + "/" + name, atomically: true, encoding: .utf8)
    }
    let words = chart.member["command"].texts + chart.flags(of: ordinal)
    let here =
      (network?.wrapper(ordinal) ?? []) + resolver + wrapper + words.map { translate($0, ordinal) }
    var environment = chart.environment(of: ordinal).mapValues { translate($0, ordinal) }
    environment["PATH"] = "\(programs):/usr/bin:/bin"
    let child = try ChildProcess(
      here[0], Array(here.dropFirst()), environment: environment, in: folder.path)
    children[ordinal] = child
    return child
  }

  /// Stops a pod as the kubelet does.
  func stop(_ ordinal: Int) async throws {
    children[ordinal]?.signal(SIGTERM)
    try await children[ordinal]?.wait(seconds: 30)
  }

  /// Makes a pod unavailable to the others.
  func leave(_ ordinal: Int, _ absence: Absence) async throws {
    try await absence.begin(child(ordinal), at: ordinal, of: network)
  }

  /// Makes a pod available again after `leave`.
  func comeBack(_ ordinal: Int, _ absence: Absence) throws {
    try absence.end(child(ordinal), at: ordinal, of: network) { try start(ordinal) }
  }

  func child(_ ordinal: Int) throws -> ChildProcess {
    guard let child = children[ordinal] else { throw HarnessError("pod \(ordinal) never ran") }
    return child
  }

  /// Empties a volume.
  func lose(_ ordinal: Int) throws {
    try FileManager.default.removeItem(atPath: volume(ordinal))
  }

  /// Runs `keelsonctl` against the pods.
  func sendRequest(_ ordinals: some Sequence<Int>, _ words: [String]) async throws -> Finished {
    let isSecure = chart.flags.contains { $0.hasPrefix("--cert-file") }
    let scheme = isSecure ? "https" : "http"
    let endpoints = ordinals.map { "\(scheme)://\(host($0)):\(ports[0].here)" }
    var flags = ["--endpoints", endpoints.joined(separator: ","), "--command-timeout", "5s"]
    if isSecure {
      flags += ["--cacert", secret("control/ca.crt")]
      flags += ["--cert", secret("control/tls.crt"), "--key", secret("control/tls.key")]
    }
    let command = resolver + [control] + flags + words
    return try await run(command[0], Array(command.dropFirst()))
  }

  /// Requests `/version` from a port of the first pod; returns whether it responds.
  /// - Parameter certificate: the folder below `/etc/keelson` with the client certificate, if any.
  func responds(on port: String, certificate: String?) async throws -> Bool {
    let files = certificate.map {
      ["--cert", secret("\($0)/tls.crt"), "--key", secret("\($0)/tls.key")]
    }
    let url = translate("https://0.0.0.0:\(port)/version", 0)
    let flags = ["--silent", "--noproxy", "*", "--insecure", url] + (files ?? [])
    return try await run("/usr/bin/curl", flags).code == 0
  }

  /// Mounts the certificates that the chart has generated. They are for DNS names, so from now on programs get their own
  /// `/etc/hosts`, which takes root.
  func mountGeneratedSecrets() throws {
    for mount in chart.member["volumeMounts"].items {
      let source = chart.pod["volumes"].named(mount["name"].text ?? "")["secret"]
      let object = chart.objects["secrets.yaml"]?.first {
        $0["metadata"]["name"] == source["secretName"]
      }
      guard let data = object?["data"] else { continue }
      let path = translate(mount["mountPath"].text ?? "", 0)
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
      for item in source["items"].items {
        try Data(base64Encoded: data[item["key"].text ?? ""].text ?? "")?
          .write(to: URL(filePath: "\(path)/\(item["path"].text ?? "")"))
      }
    }
    let file = folder.path + "/hosts"
    try (["127.0.0.1 localhost\n"] + (0...4).map { "\(hosts)\($0) \(Self.name($0))\n" }).joined()
      .write(toFile: file, atomically: true, encoding: .utf8)
    let script = #"mount --bind "$0" /etc/hosts && exec "$@""#
    resolver = ["/usr/bin/unshare", "--mount", "/bin/sh", "-c", script, file]
  }

  /// Runs `keelsonctl` against the pods until it succeeds: the cluster may have to elect a leader first.
  func insist(
    _ ordinals: some Sequence<Int>, _ words: [String], seconds: Double = 60
  ) async throws -> String {
    var errors = ""
    return try await eventually("\(words): \(errors)", seconds: seconds) {
      let response = try await sendRequest(ordinals, words)
      errors = response.errors
      return response.code == 0 ? response.output : nil
    }
  }

  /// Returns the member list, one row per member.
  func members(_ ordinal: Int = 0) async throws -> [[String]] {
    try await sendRequest([ordinal], ["member", "list"]).output.split(separator: "\n").map {
      $0.split(separator: ", ", omittingEmptySubsequences: false).map(String.init)
    }
  }

  /// Returns a pod's member ID.
  func id(_ ordinal: Int) async throws -> String {
    let line = try await members().first { $0.count > 2 && $0[2] == chart.podName(ordinal) }
    guard let line else { throw HarnessError("\(chart.podName(ordinal)) is no member") }
    return line[0]
  }

  /// Waits until these pods are the members, each a voter with a client URL. On timeout it reports their output.
  func settle(_ count: Int, seconds: Double = 60) async throws {
    func printed() -> String {
      children.sorted { $0.key < $1.key }.map { "\n\($0.key): \($0.value.errors)" }.joined()
    }
    var seen: [[String]] = []
    try await waitUntil("\(count) members, not \(seen)\(printed())", seconds: seconds) {
      seen = try await members()
      let votes = seen.filter { $0.count == 6 && !$0[4].isEmpty && $0[5] == "false" }
      return seen.count == count && votes.count == count
    }
  }

  /// Creates the three secrets as the chart's README describes.
  func makeSecrets() async throws {
    let names = (0...4).map { hosts + "\($0)" } + ["127.0.0.1"]
    var commands: [[String]] = []
    for kind in ["peer", "server"] {
      commands += [["ca"], [kind] + names].map { $0 + ["--dir", "\(folder.path)/\(kind)"] }
    }
    commands.append(["client", "root", "--dir", folder.path + "/server"])
    for words in commands {
      let response = try await run(control, ["pki"] + words)
      guard response.code == 0 else { throw HarnessError("\(words): \(response.errors)") }
    }
    for (kind, stem, secrets) in [
      ("peer", "peer", ["peer"]), ("server", "server", ["tls"]),
      ("server", "client-root", ["control", "client-ca"]),
    ] {
      for name in secrets {
        try FileManager.default.createDirectory(
          atPath: secret(name), withIntermediateDirectories: true)
        for (from, to) in [
          ("\(stem).crt", "tls.crt"), ("\(stem).key", "tls.key"), ("ca.crt", "ca.crt"),
        ] {
          try FileManager.default.copyItem(
            atPath: "\(folder.path)/\(kind)/\(from)", toPath: secret("\(name)/\(to)"))
        }
      }
    }
  }
}
