internal import Glibc
internal import KeelsonCertificates
internal import KeelsonCiphers
package import KeelsonCommandRuntime
internal import KeelsonCredentials
internal import KeelsonDescriptors
internal import KeelsonPrimitives

/// The members of a new cluster, and the files that they need to start.
package struct ClusterPlan {
  struct Member: Equatable {
    var name: String
    var host: String
    var clientPort = 2379
    var peerPort = 2380
    var kubePort = 6443

    var ports: [Int] { [clientPort, peerPort, kubePort] }

    /// The host in URL syntax, with brackets around an IPv6 address.
    private var urlHost: String { host.contains(":") ? "[\(host)]" : host }
    var clientURL: String { "https://\(urlHost):\(clientPort)" }
    var peerURL: String { "https://\(urlHost):\(peerPort)" }
    var kubeURL: String { "https://\(urlHost):\(kubePort)" }
  }

  /// The flags of `cluster bootstrap`.
  package struct Options {
    package var folder: String
    /// Where a member's folder will be on its machine.
    package var install: String?
    package var dataDirectory: String?
    package var token: String?
    package var days = ClusterPlan.usualDays
    package var encrypts = false

    package init(folder: String) { self.folder = folder }
  }

  let members: [Member]
  private let folder: String
  private let install: String?
  private let dataDirectory: String?
  private let token: String
  private let validSeconds: Int64
  private let encrypts: Bool
  /// The entries of `--initial-cluster` for the members that the cluster already has.
  private var existingMembers: [String] = []

  private static let membersMax = 9
  /// The default validity of certificates, which is that of the Helm chart's. Nothing renews them.
  package static let usualDays = 3_650

  package init(words: [String], _ options: Options) throws(Failure) {
    var members: [Member] = []
    for word in words { members.append(try Self.member(word)) }
    guard (1...Self.membersMax).contains(members.count) else {
      throw .badArguments(
        "cluster bootstrap command requires 1 to \(Self.membersMax) members as name=host, best 3 or 5"
      )
    }
    for (place, member) in members.enumerated() {
      for other in members[..<place] {
        if other.name == member.name {
          throw .badArguments("two members are called \(member.name)")
        }
        if other.host == member.host, other.ports.contains(where: member.ports.contains) {
          throw .badArguments(
            "\(other.name) and \(member.name) share a port of \(member.host); give each its own, as in"
              + " \(member.name)=\(member.host),2389,2390,6444")
        }
      }
    }
    validSeconds = try CertificateDays.seconds(options.days)
    let texts = [options.folder, options.install, options.dataDirectory, options.token]
    if texts.contains(where: { $0?.utf8.contains { $0 < 0x20 } == true }) {
      throw .badArguments(
        "a folder's name or the token has a line break or another control character")
    }
    self.members = members
    folder = options.folder.absolutePath
    install = options.install
    encrypts = options.encrypts
    dataDirectory = options.dataDirectory
    token = options.token ?? Self.randomToken()
  }

  /// Plans one more member, with the choices that `cluster bootstrap` made for the others.
  package init(adding word: String, to existing: ClusterFolder) throws(Failure) {
    let (member, names) = (try Self.member(word), try existing.members())
    for name in names {
      let url = existing.setting("INITIAL_ADVERTISE_PEER_URLS", of: name) ?? ""
      if name == member.name || url == member.peerURL {
        throw .badArguments(
          "\(existing.folder)/\(name) already describes the member \(name) at \(url); if that one is gone"
            + " for good, move its folder elsewhere")
      }
      existingMembers.append("\(name)=\(url)")
    }

    let model = names[0]
    members = [member]
    folder = existing.folder.absolutePath
    install = existing.place(of: model)
    encrypts = existing.setting("ENCRYPTION_PROVIDER_CONFIG", of: model) != nil
    // A directory inside the other member's folder is the default, and not a choice.
    let data = existing.setting("DATA_DIR", of: model)
    dataDirectory = data?.hasSuffix("/\(model)/data") == true ? nil : data
    token = existing.setting("INITIAL_CLUSTER_TOKEN", of: model) ?? Self.randomToken()
    validSeconds = existing.validSeconds
  }

  private static func member(_ word: String) throws(Failure) -> Member {
    let wrong = Failure.badArguments(
      "\"\(word)\" does not describe a member: name=host or name=host,client-port,peer-port,kube-port is"
        + " expected"
    )
    guard let sign = word.firstIndex(of: "=") else { throw wrong }
    let name = String(word[..<sign])
    let parts = word[word.index(after: sign)...].split(
      separator: ",", omittingEmptySubsequences: false)
    guard CertificateFiles.isName(name), name != "pki", name != "client",
      !name.contains(where: { " ,='\"\\\n".contains($0) }),
      [1, 3, 4].contains(parts.count), let host = parts.first, !host.isEmpty,
      host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-:_".contains($0)) })
    else { throw wrong }
    var member = Member(name: name, host: String(host))
    if parts.count > 1 {
      let ports = parts.dropFirst().compactMap { UInt16($0) }.filter { $0 > 0 }.map(Int.init)
      guard ports.count == parts.count - 1 else { throw wrong }
      (member.clientPort, member.peerPort) = (ports[0], ports[1])
      if ports.count > 2 { member.kubePort = ports[2] }
      guard Set(member.ports).count == 3 else { throw wrong }
    }
    return member
  }

  private static func randomToken() -> String {
    "cluster-" + String(UInt64.random(in: 0...UInt64.max), radix: 16)
  }

  // MARK: Files

  /// Writes all files, and returns instructions for the operator.
  package func write() throws -> String {
    guard unsafe mkdir(folder, 0o700) == 0 else {
      let advice =
        errno == EEXIST
        ? "; give a new folder in --dir, or extend that cluster with 'keelsonctl cluster add'" : ""
      let reason = unsafe String(cString: strerror(errno))
      throw Failure(.inputOutput, "cannot make the folder \(folder): \(reason)\(advice)")
    }
    let clients = try authority("clients")
    let peers = try authority("peers")
    for member in members { try write(member, clients: clients, peers: peers) }
    try CertificateDirectory("\(folder)/client").write(
      try issue("root", [], [.client], clients), "root.crt", "root.key")
    try write(clients.certificate, to: "client/ca.crt", 0o644)
    if encrypts {
      let configuration = Bytes(Self.encryptionConfiguration().utf8)
      for name in members.map(\.name) + ["pki"] {
        try write(configuration, to: "\(name)/encryption.yaml", 0o600)
      }
    }
    return advice
  }

  /// Writes the folder of an added member, and returns instructions for the operator.
  package func write(into existing: ClusterFolder) throws -> String {
    let member = members[0]
    let keyFile = "\(folder)/pki/encryption.yaml"
    let keys = encrypts ? Descriptor.contents(of: keyFile) : nil
    if encrypts, keys == nil { throw Failure.ofSystem(keyFile) }
    try write(member, clients: existing.clients, peers: existing.peers)
    if let keys { try write(keys, to: "\(member.name)/encryption.yaml", 0o600) }

    let endpoints = try existing.members().filter { $0 != member.name }
      .compactMap { existing.setting("ADVERTISE_CLIENT_URLS", of: $0) }
    let lines = [
      "Add to \(folder)/\(member.name) what you have changed on the other machines, such as backup settings and keys.",
      "Then add the member to the cluster:",
      "  \(command(at: endpoints)) \(ShellWord.line(["member", "add", member.name, "--peer-urls", member.peerURL]))"
        + " --learner --promote-when-ready",
      "",
    ]
    return (lines + startInstructions).joined(separator: "\n") + "\n"
  }

  private func write(_ member: Member, clients: CertifiedKey, peers: CertifiedKey) throws {
    let own = CertificateDirectory("\(folder)/\(member.name)")
    let names = [member.host] + (member.host == "127.0.0.1" ? [] : ["127.0.0.1"]) + ["localhost"]
    try own.write(
      try issue(member.host, names, [.server, .client], clients), "server.crt", "server.key")
    try own.write(
      try issue(member.name, [member.host], [.server, .client], peers), "peer.crt", "peer.key")
    try write(clients.certificate, to: "\(member.name)/ca.crt", 0o644)
    try write(peers.certificate, to: "\(member.name)/peer-ca.crt", 0o644)
    try write(Bytes(settings(of: member).utf8), to: "\(member.name)/keelson.env", 0o644)
    try write([], to: "\(member.name)/bootstrap-record", 0o644)
    try write(Bytes(Self.script.utf8), to: "\(member.name)/start", 0o755)
  }

  private static func encryptionConfiguration() -> String {
    """
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [secrets]
      providers:
      - secretbox:
          keys:
          - name: key1
            secret: \(Base64.encoded(Bytes.random(count: 32)))
      # Reads Secrets that were migrated or restored in clear text.
      - identity: {}

    """
  }

  private func authority(_ name: String) throws(CertificateError) -> CertifiedKey {
    // A CA must outlive its certificates, which are issued a moment later.
    let seconds = max(validSeconds, Int64(Self.usualDays) * 86_400) + 86_400
    let made = try CertificateIssuer.makeCA(commonName: "keelson \(name)", validSeconds: seconds)
    try CertificateDirectory("\(folder)/pki").write(made, "\(name).crt", "\(name).key")
    return made
  }

  private func issue(
    _ subject: String, _ hosts: [String], _ usage: CertificateDescription.Usage,
    _ authority: CertifiedKey
  ) throws(CertificateError) -> CertifiedKey {
    try CertificateIssuer.issue(
      CertificateDescription(
        commonName: subject, alternativeNames: hosts, usage: usage, validSeconds: validSeconds),
      by: authority)
  }

  /// Returns the member's configuration directory on its machine.
  private func place(of member: Member) -> String { install ?? "\(folder)/\(member.name)" }

  /// Returns the member's data directory on its machine. Data does not belong in /etc.
  func data(of member: Member) -> String {
    // Without --install, members may share a machine, so each needs its own data directory.
    let isService = install?.hasPrefix("/etc/") ?? false
    return dataDirectory ?? (isService ? ServiceUnit.dataDirectory : "\(place(of: member))/data")
  }

  private func settings(of member: Member) -> String {
    let place = place(of: member)
    let entries = existingMembers + members.map { "\($0.name)=\($0.peerURL)" }
    var pairs = [
      ("NAME", member.name), ("DATA_DIR", data(of: member)),
      ("LISTEN_CLIENT_URLS", member.clientURL), ("ADVERTISE_CLIENT_URLS", member.clientURL),
      ("LISTEN_KUBE_URLS", member.kubeURL), ("LISTEN_PEER_URLS", member.peerURL),
      ("INITIAL_ADVERTISE_PEER_URLS", member.peerURL),
      ("INITIAL_CLUSTER", entries.joined(separator: ",")), ("INITIAL_CLUSTER_TOKEN", token),
      ("INITIAL_CLUSTER_STATE", existingMembers.isEmpty ? "new" : "existing"),
      ("BOOTSTRAP_RECORD", "\(place)/bootstrap-record"),
      ("CERT_FILE", "\(place)/server.crt"), ("KEY_FILE", "\(place)/server.key"),
      ("TRUSTED_CA_FILE", "\(place)/ca.crt"), ("CLIENT_CERT_AUTH", "true"),
      ("PEER_CERT_FILE", "\(place)/peer.crt"), ("PEER_KEY_FILE", "\(place)/peer.key"),
      ("PEER_TRUSTED_CA_FILE", "\(place)/peer-ca.crt"), ("PEER_CLIENT_CERT_AUTH", "true"),
      // A kube-apiserver that uses this store needs frequent progress notifications.
      ("WATCH_PROGRESS_NOTIFY_INTERVAL", "5s"),
    ]
    if encrypts { pairs.append(("ENCRYPTION_PROVIDER_CONFIG", "\(place)/encryption.yaml")) }
    let client = [
      ("ENDPOINTS", member.clientURL), ("CACERT", "\(place)/ca.crt"),
      ("CERT", "\(place)/server.crt"), ("KEY", "\(place)/server.key"),
    ]
    return pairs.map { EnvironmentFile.assignment("KEELSON_" + $0, $1) + "\n" }.joined()
      + "# How keelsonctl connects to this member, in a shell that has read this file.\n"
      + client.map { EnvironmentFile.assignment("KEELSONCTL_" + $0, $1) + "\n" }.joined()
  }

  private static let script = """
    #!/bin/sh
    # Starts the member whose settings lie beside this script.
    set -eu
    set -a
    . "$(dirname "$0")/keelson.env"
    set +a
    # After a crash, Swift's backtrace would keep the member's port and data in use for many seconds.
    export SWIFT_BACKTRACE="${SWIFT_BACKTRACE:-enable=no}"
    exec keelson "$@"

    """

  /// Creates a new file and fsyncs it.
  private func write(_ bytes: Bytes, to file: String, _ mode: mode_t) throws(Failure) {
    let path = folder + "/" + file
    func failure() -> Failure {
      Failure(.inputOutput, "cannot write \(path): \(unsafe String(cString: strerror(errno)))")
    }
    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw failure() }
    defer { close(descriptor) }
    guard Descriptor.write(bytes, to: descriptor), fsync(descriptor) == 0 else { throw failure() }
  }

  /// The start of a keelsonctl command that connects as root.
  private func command(at endpoints: [String]) -> String {
    ShellWord.line([
      "keelsonctl", "--endpoints", endpoints.joined(separator: ","),
      "--cacert", "\(folder)/client/ca.crt", "--cert", "\(folder)/client/root.crt",
      "--key", "\(folder)/client/root.key",
    ])
  }

  private var startInstructions: [String] {
    var lines: [String] = []
    for member in members {
      let copy = install.map {
        "copy the files in \(folder)/\(member.name) to \($0) on \(member.host), and run there: "
      }
      lines.append(
        "\(member.name): \(copy ?? "run ")\(ShellWord.quoted(place(of: member) + "/start"))")
    }
    if install == ServiceUnit.settingsDirectory {
      lines += [
        "", "If the systemd service is installed, run this on each machine instead:",
        "  chown -R keelson \(ServiceUnit.settingsDirectory) && systemctl enable --now --no-block keelson",
      ]
    }
    return lines
  }

  private var advice: String {
    var lines = startInstructions
    lines += [
      "",
      "To check the cluster:",
      "  \(command(at: members.map(\.clientURL))) endpoint status -o table",
      "On \(members[0].host), you can also use kubectl:",
      "  kubectl --kubeconfig \(ShellWord.quoted(data(of: members[0]) + "/kube/admin.kubeconfig")) get namespaces",
      "",
      "Keep \(folder)/pki in a safe place, and not on a member's machine: its keys can sign certificates.",
    ]
    if encrypts {
      lines.append(
        "Keep \(folder)/pki/encryption.yaml outside the backups of the store: with both, anyone can read the Secrets."
          + " Without it, no backup can be restored completely. Replace it whenever you rotate the key."
      )
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
