internal import Documents
public import Primitives

/// Where the Kubernetes API of a cluster is, and how a user proves who he is: the file that kubectl reads.
public struct Kubeconfig: Hashable, Sendable {
  /// The address, such as `https://127.0.0.1:6443`.
  public var server: String
  /// The certificate by which the server is known, PEM.
  public var caCertificate: Bytes
  /// What the file calls the user.
  public var user: String
  /// The user's certificate, PEM.
  public var certificate: Bytes
  /// Its private key, PEM.
  public var privateKey: Bytes
  /// A bearer token; nil: the user has none.
  public var token: String?

  /// Describes a file.
  public init(
    server: String, caCertificate: Bytes, user: String, certificate: Bytes, privateKey: Bytes,
    token: String? = nil
  ) {
    self.server = server
    self.caCertificate = caCertificate
    self.user = user
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  /// The file.
  public var text: String {
    // In quotes, whatever is in it.
    let user = Value.string(user).jsonText
    let token = token.map { "\n    token: \($0)" } ?? ""
    return """
      apiVersion: v1
      kind: Config
      clusters:
      - name: keelson
        cluster:
          server: \(server)
          certificate-authority-data: \(Base64.encoded(caCertificate))
      users:
      - name: \(user)
        user:
          client-certificate-data: \(Base64.encoded(certificate))
          client-key-data: \(Base64.encoded(privateKey))\(token)
      contexts:
      - name: keelson
        context:
          cluster: keelson
          user: \(user)
      current-context: keelson

      """
  }
}
