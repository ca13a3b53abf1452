internal import Certificates
internal import Documents
public import Primitives

/// A kubeconfig file for one cluster and one user. Certificates and the key are PEM.
public struct Kubeconfig: Hashable, Sendable {
  /// A URL such as `https://127.0.0.1:6443`.
  public var server: ByteString
  public var caCertificate: Bytes
  public var user: ByteString
  public var certificate: Bytes
  public var privateKey: Bytes
  public var token: ByteString?
  /// The name to expect in the serving certificate, if it lacks the host of `server`.
  public var serverName: ByteString?

  public init(
    server: ByteString, caCertificate: Bytes, user: ByteString, certificate: Bytes,
    privateKey: Bytes,
    token: ByteString? = nil
  ) {
    self.server = server
    self.caCertificate = caCertificate
    self.user = user
    self.certificate = certificate
    self.privateKey = privateKey
    self.token = token
  }

  public var text: ByteString {
    // JSON quoting makes any user name valid YAML.
    let user = Value.string(user).jsonText
    let token = token.map { "\n    token: \($0)" } ?? ""
    let serverName = serverName.map { "\n    tls-server-name: \(Value.string($0).jsonText)" } ?? ""
    // Java's fabric8 client takes every PKCS #8 key for RSA.
    let privateKey = traditionalForm(ofKey: privateKey)
    return """
      apiVersion: v1
      kind: Config
      clusters:
      - name: keelson
        cluster:
          server: \(server)\(serverName)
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
