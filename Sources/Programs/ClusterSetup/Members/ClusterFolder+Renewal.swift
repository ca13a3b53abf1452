internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// Renews the certificates that `cluster bootstrap` wrote, with the same names and the same CAs.
extension ClusterFolder {
  /// Writes all certificates, and returns instructions for the operator.
  package func renew() throws -> String {
    var lines: [String] = []
    for member in try members() {
      let path = "\(folder)/\(member)"
      try renew(path, "server", [.server, .client], by: clients)
      try renew(path, "peer", [.server, .client], by: peers)
      let place = place(of: member)
      lines.append(
        place.map { "\(member): copy server.* and peer.* from \(path) to \($0) on its machine" }
          ?? "\(member): nothing to copy, it reads them in \(path)")
    }
    try renew("\(folder)/client", "root", [.client], by: clients)
    let made = try CertificateDetails.file("\(folder)/client/root.crt")
    lines += [
      "The new certificate of the user root is in \(folder)/client.",
      "Store \(folder) again wherever you keep it for a restore. No backup needs the old certificates.",
      "All are valid until \(CertificateDetails.formatted(made[0].end)). Running members need no restart.",
    ]
    return lines.joined(separator: "\n") + "\n"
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
}
