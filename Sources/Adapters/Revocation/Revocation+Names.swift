internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Revocation {
  /// Throws unless the store or its history knows the user. After a misspelt name, the real user
  /// would go on working.
  func checkIsKnown(_ certificates: [Certificate]) async throws {
    var known = Set(certificates.map(\.user) + [StoredCA.administrator])
    if known.contains(name) { return }
    let revocations = try await content(at: StoredRevocations.key, StoredRevocations.init)
    if revocations?.value.minNotBefore(of: name) != nil { return }
    if let key = objectKey, try await store.record(key) != nil { return }

    let (grants, compacted) = try await pastGrants()
    known.formUnion(grants.filter { !$0.subject.isGroup }.map(\.subject.name))
    if known.contains(name) { return }
    known.formUnion(try await authors(after: compacted))
    if known.contains(name) { return }

    // A known user may be meant by a misspelling, by the name of a kubeconfig, by an address, or by a group.
    let meant = certificates.filter {
      name == "\($0.user).kubeconfig" || name.hasPrefix($0.user + "@") || $0.groups.contains(name)
    }
    let similar = meant.map(\.user) + EditDistance.nearest(name, among: known.sorted())
    let question: ByteString = similar.first.map { "; did you mean \"\($0)\"?" } ?? "."
    throw SourceFailure(
      "nothing was revoked: no recorded certificate, binding, change or etcd user has the name \"\(name)\"\(question) If the name is right, add --allow-unknown"
    )
  }

  /// The key of the ServiceAccount or the Node that the name stands for, if any.
  private var objectKey: Bytes? {
    if let account = AccessSubject(name).account {
      return ResourceType.serviceAccounts.key(namespace: account.namespace, name: account.name)
    }
    return UserInfo(name, groups: [UserInfo.nodes]).node.map {
      ResourceType.nodes.key(namespace: nil, name: $0)
    }
  }

  private func authors(after compacted: Revision) async throws -> Set<ByteString> {
    // Each author can cost a request, and most writes are those of Leases and Events.
    let routine = [ResourceType.builtIn("leases"), .builtIn("events")].map {
      keys.prefix.stored($0.prefix())
    }
    var names: Set<ByteString> = []
    _ = try await history.forEachWrite(
      of: [keys.prefix.root], after: compacted, through: nil,
      where: { record in !routine.contains { record.key.starts(with: $0) } },
      body: { _, author in
        if let author { names.formUnion([author.user, author.impersonator]) }
      })
    return names.subtracting([""])
  }
}
