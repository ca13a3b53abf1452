internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonEncryption
internal import KeelsonIdentity
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Revokes a user's certificates and the tokens that the user has made, in keelsonctl or in a member.
package struct Revocation {
  /// A recorded certificate.
  struct Certificate {
    let id: ByteString
    let user: ByteString
    let groups: [ByteString]
    let lifetime: CertificateLifetime
  }

  let name: ByteString
  let store: any WritableObjectStore
  /// The history with keys and values as they are stored.
  let history: any RecordHistory
  let keys: EncryptionKeys

  package init(
    of name: ByteString, in store: any WritableObjectStore, history: any RecordHistory,
    keys: EncryptionKeys
  ) {
    self.name = name
    self.store = store
    self.history = history
    self.keys = keys
  }

  /// Stores the revocation, and finds what it leaves.
  /// - Parameter isKnown: whether the name needs no check.
  /// - Throws: if nothing is known to have been stored.
  package func run(at seconds: Int64, isKnown: Bool) async throws -> RevocationReport {
    if StoredRevocations.isForAccounts(name) {
      throw SourceFailure("\"\(name)\" is a group, and only users can be revoked")
    }
    let certificates = try await certificates()
    if !isKnown { try await checkIsKnown(certificates) }

    // The user is locked out first, because the search for tokens takes longer, and can fail.
    let stored = try await revoke([name], at: seconds)
    var report = stored.report
    let own = certificates.filter { $0.user == name }
    let cutoff = stored.revocations.minNotBefore(of: name) ?? seconds
    for certificate in own where certificate.lifetime.begin >= cutoff {
      report.remaining.append(
        "the certificate \(certificate.id) has a later date. Check the clocks, and run the command again"
      )
    }

    do {
      let rights = try await rights(inGroups: own.flatMap(\.groups))
      let namespaces = rights.namespaces(toCreate: "serviceaccounts", subresource: "token")
      if !namespaces.isEmpty {
        let entries = namespaces.map(StoredRevocations.name(ofAccountsIn:))
        report.revision = try await revoke(entries, at: seconds).report.revision
        report.namespaces = namespaces
      }
      report.remaining += try await remainingTokens(of: rights)
    } catch {
      report.remaining.append("the search for tokens has failed: \(error)")
    }
    return report
  }

  private func certificates() async throws -> [Certificate] {
    var found: [Certificate] = []
    try await store.forEach(below: IssuedCertificate.prefix) { record in
      guard let der = IssuedCertificate(stored: record.value)?.der,
        let user = CertificateSubject.user(der), let lifetime = CertificateLifetime(der)
      else { return }
      found.append(
        Certificate(
          id: IssuedCertificate.id(of: der), user: user.name, groups: user.groups,
          lifetime: lifetime))
    }
    return found
  }

  private func revoke(_ names: [ByteString], at seconds: Int64) async throws -> (
    report: RevocationReport, revocations: StoredRevocations
  ) {
    // It starts again after a conflict with a concurrent write.
    while true {
      let stored = try await content(at: StoredRevocations.key, StoredRevocations.init)
      var revocations = stored?.value ?? StoredRevocations()
      for name in names {
        guard revocations.revoke(name, at: seconds) else {
          throw SourceFailure(
            "the certificates of \(StoredRevocations.usersMax) users are revoked, and no more can be: remove the bindings of \(self.name)"
          )
        }
      }
      var change = RecordTransaction(
        StoredRevocations.key, changedAt: stored?.revision ?? .zero, value: revocations.encoded)
      change.isEssential = true

      if names == [StoredCA.administrator],
        let stored = try await content(at: StoredCA.key, StoredCA.init)
      {
        var authority = stored.value
        var random = SystemRandomNumberGenerator()
        authority.token = StoredCA.makeToken { random.next() }
        change.conditions.append((StoredCA.key, .changed(at: stored.revision)))
        change.writes.append((StoredCA.key, authority.encoded))
      }

      guard case .written(let revision) = try await store.commit(change) else { continue }
      var report = RevocationReport(revision: revision)
      report.tokenRevision = change.writes.contains { $0.key == StoredCA.key } ? revision : nil
      return (report, revocations)
    }
  }

  func content<Content>(at key: Bytes, _ decode: (Bytes) -> Content?) async throws -> (
    value: Content, revision: Revision
  )? {
    guard let record = try await store.record(key) else { return nil }
    if let value = decode(record.value) { return (value, record.modRevision) }

    let problem: ByteString =
      EncryptionKeys.isEncrypted(record.value.span)
      ? "is encrypted: give the members' --encryption-provider-config"
      : "is damaged: restore it from a backup"
    throw SourceFailure("the value of \(ByteString(decoding: key)) \(problem)")
  }
}
