public import KeelsonCertificates

extension CABundle {
  /// Returns the CAs that a stored record puts into effect, or nil if it has none.
  public init?(_ stored: StoredCA) {
    if stored.certificate.isEmpty { return nil }
    let current = CertifiedKey(certificate: stored.certificate, privateKey: stored.privateKey)
    self.init(current)
    guard let successor = stored.successor else { return }
    let next = CertifiedKey(certificate: successor.certificate, privateKey: successor.privateKey)
    published += next.certificate
    clientCAs = published
    if successor.stage != .trusted { clientSigner = next }
    if successor.stage == .signsAll { serverSigner = next }
  }
}
