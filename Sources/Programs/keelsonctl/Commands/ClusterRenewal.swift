internal import Certificates
internal import Glibc
internal import Primitives

/// Renews the certificates that `cluster bootstrap` wrote, with the same names and the same CAs.
struct ClusterRenewal {
  private let folder: String
  private let validSeconds: Int64
  private let clients: CertifiedKey
  private let peers: CertifiedKey

  /// The minimum remaining validity of a CA for issuing certificates, which would otherwise expire almost at once.
  private static let leastSecondsLeft: Int64 = 3_600

  init(_ options: ClusterRenew) throws {
    guard (1...36_500).contains(options.days) else {
      throw Failure.badArguments("--days is \(options.days); a number from 1 to 36500 is expected")
    }
    folder = options.dir
    clients = try CertificateFiles(directory: folder + "/pki", name: "clients").read()
    peers = try CertificateFiles(directory: folder + "/pki", name: "peers").read()
    let left = min(
      try CertificateIssuer.secondsLeft(of: clients.certificate),
      try CertificateIssuer.secondsLeft(of: peers.certificate))
    guard left >= Self.leastSecondsLeft else {
      throw Failure(
        .error,
        "the CAs in \(folder)/pki have expired, or are about to: create new ones with keelsonctl pki ca, and let"
          + " members and clients trust both for as long as certificates of the old ones are in use"
      )
    }
    validSeconds = min(Int64(options.days) * 86_400, left - 60)
  }

  /// Writes all certificates, and returns instructions for the operator.
  func write() throws -> String {
    var lines: [String] = []
    for member in try members() {
      let path = "\(folder)/\(member)"
      try renew(path, "server", [.server, .client], by: clients)
      try renew(path, "peer", [.server, .client], by: peers)
      let place = place(of: path)
      lines.append(
        place.map { "\(member): copy server.* and peer.* from \(path) to \($0) on its machine" }
          ?? "\(member): nothing to copy, it reads them in \(path)")
    }
    try renew("\(folder)/client", "root", [.client], by: clients)
    let made = try CertificateDetails.file("\(folder)/client/root.crt")
    lines += [
      "The new certificate of the user root is in \(folder)/client.",
      "All are valid until \(CertificateDetails.formatted(made[0].end)). Running members need no restart.",
    ]
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the sorted names of the members' directories.
  private func members() throws(Failure) -> [String] {
    guard let stream = unsafe opendir(folder) else { throw .ofSystem(folder) }
    defer { unsafe _ = closedir(stream) }
    var names: [String] = []
    while let entry = unsafe readdir(stream) {
      let name = unsafe withUnsafeBytes(of: &entry.pointee.d_name) {
        unsafe String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      if unsafe access("\(folder)/\(name)/keelson.env", F_OK) == 0 { names.append(name) }
    }
    if names.isEmpty {
      throw Failure(.inputOutput, "\(folder) holds no member that cluster bootstrap has written")
    }
    return names.sorted()
  }

  private func renew(
    _ folder: String, _ name: String, _ usage: CertificateDescription.Usage,
    by authority: CertifiedKey
  ) throws {
    let present = try CertificateDetails.file("\(folder)/\(name).crt")[0]
    let made = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: present.subject, alternativeNames: present.hosts, usage: usage,
        validSeconds: validSeconds), by: authority)
    try CertificateDirectory(folder).exchange(made, "\(name).crt", "\(name).key")
  }

  /// Returns the member's configuration directory on its machine; nil if that is `path` itself.
  private func place(of path: String) -> String? {
    let label = "KEELSON_CERT_FILE=\""
    let settings = try? CertificateDirectory(path).read("keelson.env", "keelson.env").certificate
    let line = String(decoding: settings ?? [], as: UTF8.self).split(separator: "\n")
      .first { $0.hasPrefix(label) }
    guard let file = line?.dropFirst(label.count).prefix(while: { $0 != "\"" }),
      let end = file.lastIndex(of: "/")
    else { return nil }
    let place = String(file[..<end])
    return isSame(place, path) ? nil : place
  }

  /// Returns whether two paths refer to the same directory.
  private func isSame(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return unsafe stat(one, &first) == 0 && stat(other, &second) == 0
      && first.st_ino == second.st_ino && first.st_dev == second.st_dev
  }
}
