internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests

/// Service account tokens, and the OIDC discovery documents that other services verify them with.
extension KubernetesCall {
  func issueToken(_ path: ObjectPath) throws(APIError) {
    let options = try writeOptions(.create)
    let decoded = try decode(request.body, for: path, options)
    let tokenRequest = TokenRequest(
      path.name ?? "", in: path.namespace ?? "", options: options,
      rules: context.access.authenticator.rules,
      at: .now)
    try admit(.review, tokenRequest.defaulted(decoded.object), path, options: options) {
      object, account throws(APIError) in
      try tokenRequest.prepared(object, for: account)
    } then: { object, admissionWarnings in
      self.onReaderThread {
        self.rejectingErrors { () throws(APIError) in
          let makers = try self.context.access.authenticator.makers(
            of: self.request, from: self.sender, as: self.requester)
          let grant = try tokenRequest.grant(object, by: makers) { key throws(APIError) in
            try self.context.store.readRecord(key)
          }
          self.respond(with: grant, warnings: decoded.warnings + admissionWarnings)
        }
      }
    }
  }

  private func respond(with grant: TokenRequest.Grant, warnings: [ByteString]) {
    context.access.authenticator.keyring.sign(grant.claims) { result in
      // The audit log may block until it has recorded the token.
      self.onReaderThread {
        self.rejectingErrors { () throws(APIError) in
          let response = grant.response(with: try result.get())
          try self.audit?.note(issued: grant.claims)
          self.respond(201, self.form.responseBody(response), warnings: warnings + grant.warnings)
        }
      }
    }
  }

  /// Serves the OIDC configuration or the key set of the service account issuer.
  func serve(_ document: IssuerDocument) {
    withTokenKeys { keys throws(APIError) in
      let keys = keys.filter(\.isPublished)
      let text = document.text(
        self.context.access.authenticator.rules,
        keys: keys.compactMap(\.webKey).map(ByteString.init),
        algorithms: Set(keys.map(\.algorithm)),
        serverAddress: self.context.serverAddress)
      guard let text else { throw .unknownResource }
      // A client that caches the keys must fetch them again when it sees an unknown key ID.
      let seconds = self.context.access.authenticator.keyring.cacheSeconds
      let headers: Headers = [
        ("content-type", document.contentType), ("cache-control", "public, max-age=\(seconds)"),
      ]
      self.send(200, headers, text)
    }
  }

  /// Calls `body` on a reader thread with the token keys.
  private func withTokenKeys(
    _ body: @escaping @Sendable ([TokenKey]) throws(APIError) -> Void
  ) {
    onReaderThread {
      self.context.access.authenticator.keyring.prepare { keys in
        self.rejectingErrors { () throws(APIError) in try body(keys.get()) }
      }
    }
  }
}
