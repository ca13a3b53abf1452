internal import KeelsonDocuments
public import KeelsonPrimitives

/// The CA of the Kubernetes API and the administrator's token, as kept in the store. Certificates and keys are PEM.
public struct StoredCA: Hashable, Sendable {
  /// The steps from one CA to the next. Members trust both CAs throughout.
  public enum RotationStage: ByteString, Hashable, Sendable {
    /// The old CA still signs everything, because some members may not trust the new one yet.
    case trusted
    /// The new CA signs client certificates. Clients replace their credentials during this stage.
    case signsClients
    /// The new CA also signs serving certificates.
    case signsAll
  }

  /// The CA that is going to replace the current one.
  public struct Successor: Hashable, Sendable {
    public var certificate: Bytes
    public var privateKey: Bytes
    public var stage: RotationStage

    public init(certificate: Bytes, privateKey: Bytes, stage: RotationStage) {
      (self.certificate, self.privateKey, self.stage) = (certificate, privateKey, stage)
    }
  }

  /// The CA's key in the store. A client that can read it in clear text can authenticate as any user.
  public static let key = Bytes("/keelson/kubernetes/authority".utf8)
  /// A client that has issued a certificate reads the key of this prefix and the certificate, so that a member audits it.
  public static let issuedPrefix = Bytes("/keelson/kubernetes/issued/".utf8)
  /// The user of `admin.kubeconfig` and of `token`.
  public static let administrator = "kubernetes-admin"
  /// The validity period of a new CA: ten years.
  public static let validSeconds: Int64 = 10 * 365 * 86_400

  /// The certificate and its key are empty in a cluster that was created with a CA from files.
  public var certificate: Bytes
  public var privateKey: Bytes
  public var token: ByteString
  public var successor: Successor?
  /// Whether the member that started last has its CA in files, so that commands must not rely on this one.
  public var isReplacedByFiles = false

  /// Whether the members take their CA from this record.
  public var isInUse: Bool { !certificate.isEmpty && !isReplacedByFiles }

  public init(certificate: Bytes, privateKey: Bytes, token: ByteString) {
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  /// Returns a 256-bit bearer token in hexadecimal. `random` must be unpredictable.
  public static func makeToken(_ random: () -> UInt64) -> ByteString {
    (0..<4).map { _ in ByteString(hexadecimal(random())) }.joined()
  }

  /// Decodes the stored value; nil if it is malformed.
  public init?(_ stored: Bytes) {
    guard let value = try? Value(json: stored), let certificate = value["certificate"]?.string,
      let key = value["key"]?.string, let token = value["token"]?.string, !token.isEmpty
    else { return nil }
    self.init(certificate: Bytes(certificate.utf8), privateKey: Bytes(key.utf8), token: token)
    isReplacedByFiles = value["replacedByFiles"] == true
    guard let next = value["successor"] else { return }
    guard let stage = RotationStage(rawValue: next.string("stage")) else { return nil }
    successor = Successor(
      certificate: Bytes(next.string("certificate").utf8),
      privateKey: Bytes(next.string("key").utf8), stage: stage)
  }

  public var encoded: Bytes {
    func text(_ pem: Bytes) -> Value { .string(ByteString(decoding: pem)) }
    var fields: Value.Object = [
      "certificate": text(certificate), "key": text(privateKey), "token": .string(token),
    ]
    fields["successor"] = successor.map {
      .object([
        "certificate": text($0.certificate), "key": text($0.privateKey),
        "stage": .string($0.stage.rawValue),
      ])
    }
    if isReplacedByFiles { fields["replacedByFiles"] = true }
    return Value.object(fields).json
  }
}
