internal import KeelsonAPIMachinery
package import KeelsonPrimitives

/// What a member shows to admission webhooks: the users of a kubeconfig, which are named after the webhooks' hosts.
///
/// Source: "Authenticate API servers" in
/// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
package struct WebhookCredentials: Sendable {
  package struct User: Hashable, Sendable {
    package var token: ByteString?
    /// The client certificate and its key, in PEM.
    package var chain: Bytes?
    package var key: Bytes

    package init(token: ByteString?, chain: Bytes?, key: Bytes) {
      self.token = token
      self.chain = chain
      self.key = key
    }
  }

  private let users: [ByteString: User]
  private let currentUser: ByteString?

  /// - Parameter currentUser: the user of the kubeconfig's current context, which is the last resort.
  package init(users: [ByteString: User], currentUser: ByteString?) {
    self.users = users
    self.currentUser = currentUser
  }

  /// Returns the user with the most specific name: `HOST:PORT`, `*.DOMAIN:PORT`, these without the port 443, or `*`.
  package func user(forHost host: ByteString, port: Int) -> User? {
    let labels = (host.contains(":") ? "[\(host)]" : host).parts(separatedBy: ".")
    let domains = labels.indices.dropFirst().map { "*." + labels[$0...].joined(separator: ".") }
    let hosts = [labels.joined(separator: ".")] + domains

    let names = hosts.map { "\($0):\(port)" } + (port == 443 ? hosts : []) + ["*"]
    return names.lazy.compactMap { users[$0] }.first ?? currentUser.flatMap { users[$0] }
  }
}

/// The credentials for the two kinds of admission webhooks. Conversion webhooks get none.
package struct AdmissionCredentials: Sendable {
  package var mutating: WebhookCredentials?
  package var validating: WebhookCredentials?

  package init() {}
}
