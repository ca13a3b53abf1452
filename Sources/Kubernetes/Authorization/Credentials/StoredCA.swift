internal import Documents
public import Primitives

/// The CA of the Kubernetes API and the administrator's token, as kept in the store. Certificate and key are PEM.
public struct StoredCA: Hashable, Sendable {
  /// The CA's key in the store. A client that can read it can authenticate as any user.
  public static let key = Bytes("/keelson/kubernetes/authority".utf8)

  /// The user of `admin.kubeconfig` and of `token`.
  public static let administrator = "kubernetes-admin"

  public var certificate: Bytes
  public var privateKey: Bytes
  public var token: String

  public init(certificate: Bytes, privateKey: Bytes, token: String) {
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  /// Returns a 256-bit bearer token in hexadecimal. `random` must be unpredictable.
  public static func makeToken(_ random: () -> UInt64) -> String {
    (0..<4).map { _ in
      let digits = String(random(), radix: 16)
      return String(repeating: "0", count: 16 - digits.count) + digits
    }.joined()
  }

  /// Decodes the stored value; nil if it is malformed.
  public init?(_ stored: Bytes) {
    guard let value = try? Value(json: stored), let certificate = value["certificate"]?.string,
      let key = value["key"]?.string, let token = value["token"]?.string, !token.isEmpty
    else { return nil }
    self.init(certificate: Bytes(certificate.utf8), privateKey: Bytes(key.utf8), token: token)
  }

  public var encoded: Bytes {
    Value.object([
      "certificate": .string(String(decoding: certificate, as: UTF8.self)),
      "key": .string(String(decoding: privateKey, as: UTF8.self)), "token": .string(token),
    ]).json
  }
}
