internal import KeelsonCertificates
internal import KeelsonEncryption
internal import KeelsonPrimitives

/// The flags for the keys that stay outside the store: those of encryption at rest, an organisation's own CA, and a serving
/// certificate.
struct KeyFlags: Sendable {
  private(set) var encryption = StorageEncryption()
  private(set) var reloadsEncryption = true
  private(set) var ownCA: OwnCA?
  private(set) var serving: ServingCertificate?

  init() {}

  init(_ values: FlagValues) throws(FlagError) {
    reloadsEncryption = values.flag("encryption-provider-config-automatic-reload")
    let path = values.text("encryption-provider-config")
    let own = OwnCA(
      certificateFile: values.text("kube-ca-file"), keyFile: values.text("kube-ca-key-file"))
    for flag in ["encryption-provider-config", "kube-ca-file", "tls-cert-file", "cert-dir"]
    where !values.text(flag).isEmpty && values.list("listen-kube-urls").isEmpty {
      throw FlagError(
        description: "--\(flag) needs --listen-kube-urls: it does not apply to the etcd API")
    }
    do throws(EncryptionError) {
      if !path.isEmpty { encryption = try StorageEncryption(path: ByteString(path)) }
    } catch {
      throw FlagError(description: "--encryption-provider-config \(error)")
    }
    serving = try ServingCertificate(values)
    guard own.certificateFile.isEmpty == own.keyFile.isEmpty else {
      throw FlagError(description: "--kube-ca-file and --kube-ca-key-file must be given together")
    }
    if own.certificateFile.isEmpty { return }
    do throws(CertificateError) { _ = try own.read() } catch {
      throw FlagError(description: "--kube-ca-file: \(error)")
    }
    ownCA = own
  }
}

/// The files of `--kube-ca-file` and `--kube-ca-key-file`.
struct OwnCA: Sendable {
  let certificateFile: String
  let keyFile: String

  func read() throws(CertificateError) -> CABundle {
    try CABundle(certificateFile: certificateFile, keyFile: keyFile)
  }
}
