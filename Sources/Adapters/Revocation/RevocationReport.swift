package import KeelsonDocuments
package import KeelsonPrimitives

/// What a stored revocation has ended, and what it could not end.
package struct RevocationReport: Sendable {
  package var revision: Revision
  /// The revision at which the administrator has got a new token, if so.
  package var tokenRevision: Revision?
  /// The namespaces in which the tokens that name no maker have ended. An empty one stands for all.
  package var namespaces: [ByteString] = []
  /// What may still let the user in, each with its remedy.
  package var remaining: [ByteString] = []
  /// The members that have not confirmed the revocation.
  package var unconfirmed: [ByteString] = []
  /// Whether a token file, an issuer or a webhook signs users in, which no revocation ends.
  package var acceptsUserTokens = false
  /// Whether the etcd API has a user of that name, whose password stays.
  package var isEtcdUser = false

  init(revision: Revision) { self.revision = revision }

  package init(_ value: Value) {
    revision = Revision(value.number("revision"))
    tokenRevision = value["tokenRevision"]?.integerValue.map { Revision($0) }
    namespaces = value.list("namespaces").compactMap(\.string)
    remaining = value.list("remaining").compactMap(\.string)
    unconfirmed = value.list("unconfirmed").compactMap(\.string)
    acceptsUserTokens = value["acceptsUserTokens"] == true
    isEtcdUser = value["isEtcdUser"] == true
  }

  package var value: Value {
    .object([
      "acceptsUserTokens": .bool(acceptsUserTokens), "isEtcdUser": .bool(isEtcdUser),
      "namespaces": .array(namespaces.map(Value.string)),
      "remaining": .array(remaining.map(Value.string)),
      "revision": .integer(revision.rawValue), "unconfirmed": .array(unconfirmed.map(Value.string)),
    ]).with("tokenRevision", tokenRevision.map { .integer($0.rawValue) })
  }
}
