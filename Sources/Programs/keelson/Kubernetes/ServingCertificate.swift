internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonPrimitives

/// A serving certificate of the Kubernetes API that the operator provides, with `--tls-cert-file` or `--cert-dir`.
struct ServingCertificate: Sendable {
  let certificateFile: String
  let keyFile: String
  /// The value of `--cert-dir`, if the files are there.
  private let directory: String?

  private static let (certificateName, keyName) = ("apiserver.crt", "apiserver.key")
  private static let validSeconds: Int64 = 365 * 86_400

  /// Returns nil if neither flag is given.
  init?(_ values: FlagValues) throws(FlagError) {
    let (certificate, key) = (values.text("tls-cert-file"), values.text("tls-private-key-file"))
    let folder = values.text("cert-dir")
    guard certificate.isEmpty == key.isEmpty else {
      throw FlagError(
        description: "--tls-cert-file and --tls-private-key-file must be given together")
    }
    if certificate.isEmpty, folder.isEmpty { return nil }
    directory = certificate.isEmpty ? folder : nil
    certificateFile = directory.map { "\($0)/\(Self.certificateName)" } ?? certificate
    keyFile = directory.map { "\($0)/\(Self.keyName)" } ?? key
  }

  /// Generates the files in `--cert-dir` if both are missing. The CA follows the certificate, and its key is discarded.
  func createIfMissing(for hosts: [String]) throws(CertificateError) {
    guard let directory, unsafe access(certificateFile, F_OK) != 0,
      unsafe access(keyFile, F_OK) != 0
    else {
      return
    }
    let authority = try CertificateIssuer.makeCA(
      commonName: "keelson-serving", validSeconds: StoredCA.validSeconds)
    var pair = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: "keelson", alternativeNames: hosts, usage: [.server],
        validSeconds: Self.validSeconds),
      by: authority)
    pair.certificate += authority.certificate
    try CertificateDirectory(directory).write(pair, Self.certificateName, Self.keyName)
  }

  /// Returns a name that the certificate is valid for, or nil if it is valid for `host`.
  func serverName(insteadOf host: String) -> String? {
    guard let pem = try? BinaryFile.contents(of: certificateFile),
      (try? CertificateIssuer.isCertificate(pem, for: [host])) == false
    else { return nil }
    return (try? CertificateDetails.file(certificateFile))?.first?.hosts.first?.replacing(
      "*", with: "any")
  }
}
