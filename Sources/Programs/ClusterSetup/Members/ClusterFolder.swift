internal import Glibc
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonCredentials
internal import KeelsonDescriptors
internal import KeelsonPrimitives

/// Reads the folder that `cluster bootstrap` wrote.
package struct ClusterFolder {
  let folder: String
  /// How long new certificates are valid. They expire before their CAs.
  let validSeconds: Int64
  let clients: CertifiedKey
  let peers: CertifiedKey

  /// The minimum remaining validity of a CA for issuing certificates, which would otherwise expire almost at once.
  private static let leastSecondsLeft: Int64 = 3_600

  package init(_ folder: String, days: Int) throws {
    let wanted = try CertificateDays.seconds(days)
    self.folder = folder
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
    validSeconds = min(wanted, left - 60)
  }

  /// Returns the sorted names of the members' directories.
  func members() throws(Failure) -> [String] {
    guard let entries = Directory.names(in: folder) else { throw .ofSystem(folder) }
    let names = entries.filter { unsafe access("\(folder)/\($0)/keelson.env", F_OK) == 0 }
    if names.isEmpty {
      throw Failure(.inputOutput, "\(folder) holds no member that cluster bootstrap has written")
    }
    return names.sorted()
  }

  /// Returns one of a member's settings, by its name without `KEELSON_`.
  func setting(_ name: String, of member: String) -> String? {
    EnvironmentFile.variables(at: "\(folder)/\(member)/keelson.env")?["KEELSON_" + name]
  }

  /// Returns the member's configuration directory on its machine; nil if that is the one in this folder.
  func place(of member: String) -> String? {
    guard let file = setting("CERT_FILE", of: member), let end = file.lastIndex(of: "/") else {
      return nil
    }
    let place = String(file[..<end])
    return isSame(place, "\(folder)/\(member)") ? nil : place
  }

  /// Returns whether two paths refer to the same directory.
  private func isSame(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return unsafe stat(one, &first) == 0 && stat(other, &second) == 0
      && first.st_ino == second.st_ino && first.st_dev == second.st_dev
  }
}
