internal import Documents
public import Primitives

/// Who vouches for the servers and the users of a cluster's Kubernetes API, as the members keep it in the store.
public struct StoredCA: Hashable, Sendable {
  /// Where it lies: whoever may read that may make himself any user.
  public static let key = Bytes("/keelson/kubernetes/authority".utf8)

  /// The user for whom members write `admin.kubeconfig`, and whose token this one is.
  public static let administrator = "kubernetes-admin"

  /// The authority's certificate, PEM.
  public var certificate: Bytes
  /// Its private key, PEM.
  public var privateKey: Bytes
  /// The administrator's bearer token.
  public var token: String

  /// Describes an authority.
  public init(certificate: Bytes, privateKey: Bytes, token: String) {
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  /// Makes a bearer token that nobody can guess.
  /// - Parameter random: the next random number.
  public static func makeToken(_ random: () -> UInt64) -> String {
    (0..<4).map { _ in
      let digits = String(random(), radix: 16)
      return String(repeating: "0", count: 16 - digits.count) + digits
    }.joined()
  }

  /// Reads what lies in the store; nil if it is something else.
  public init?(_ stored: Bytes) {
    guard let value = try? Value(json: stored), let certificate = value["certificate"]?.text,
      let key = value["key"]?.text, let token = value["token"]?.text, !token.isEmpty
    else { return nil }
    self.init(certificate: Bytes(certificate.utf8), privateKey: Bytes(key.utf8), token: token)
  }

  /// As it lies in the store.
  public var encoded: Bytes {
    Value.object([
      "certificate": .string(String(decoding: certificate, as: UTF8.self)),
      "key": .string(String(decoding: privateKey, as: UTF8.self)), "token": .string(token),
    ]).json
  }
}
