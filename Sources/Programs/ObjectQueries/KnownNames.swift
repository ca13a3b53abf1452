internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthorization
package import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonObjectSources
internal import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Tells a misspelt name from one that has nothing to show, after a command's result was empty.
package struct KnownNames {
  private let source: any ObjectSource
  private let query: HistoryQuery

  /// The number of changes whose authors are candidates for a suggestion.
  private static let changesMax = 10_000

  /// - Parameter query: its names are checked, and backups are read as far back as it reads them.
  package init(_ source: any ObjectSource, reaching query: HistoryQuery = HistoryQuery()) {
    self.source = source
    self.query = query
  }

  /// Throws unless the store or its history knows the key prefix, the namespace and the author.
  package func requireAll() async throws {
    try await requirePrefix()
    if let namespace = query.namespace { try await require(namespace: namespace) }
    if let author = query.author { try await require(author: author) }
  }

  /// Throws if a store has no object under `--etcd-prefix`, and has had none.
  package func requirePrefix() async throws {
    guard let store = (source as? StoreSource)?.store, !source.traits.isOffline else { return }
    let root = Bytes(ResourceType.root.utf8)
    // A user who may read only some keys cannot tell.
    let page = try? await store.records(prefix: root, from: root, limit: 1, revision: .zero)
    guard page?.records.isEmpty == true, await hasChange(HistoryQuery()) == false else { return }

    let prefix = TerminalText.printable(String(decoding: source.traits.root, as: UTF8.self))
    throw Failure(
      .error,
      "the store has no objects under \(prefix); if they have another prefix, give --etcd-prefix")
  }

  /// Throws unless a namespace exists, or has existed.
  package func require(namespace: ByteString) async throws {
    guard await exists(namespace: namespace) == false else { return }
    if await hasExisted(namespace: namespace) { return }
    throw Self.unknown("namespace", namespace, among: await names(of: .namespaces, in: nil))
  }

  /// Throws unless a namespace exists in the state that the source shows.
  package func requirePresent(namespace: ByteString) async throws {
    guard await exists(namespace: namespace) == false else { return }
    try await require(namespace: namespace)
    throw Failure(
      .error,
      "the namespace \"\(namespace)\" does not exist in this state; --at or --revision selects another one"
    )
  }

  /// Throws unless a user has written something, or has a binding, a certificate or an account.
  package func require(author: ByteString) async throws {
    // A user may be allowed to read only the history of one namespace.
    var everything = HistoryQuery()
    everything.usesBackups = query.usesBackups
    if await hasChange(everything) == nil {
      everything.namespace = query.namespace
    }
    var own = everything
    own.author = author
    if await hasChange(own) == true { return }

    var known: Set<ByteString> = []
    var count = 0
    let gaps = try? await source.changes(everything) { change in
      known.formUnion([change.author?.user, change.author?.impersonator].compactMap(\.self))
      count += 1
      return count < Self.changesMax
    }
    known.remove("")
    if count > 0, known.isEmpty {
      throw Failure(.error, "this history has no names of users, so it cannot select by author")
    }

    known.formUnion(await users())
    if let account = AccessSubject(author).account {
      let accounts = await names(of: .serviceAccounts, in: account.namespace)
      known.formUnion(accounts.map { AccessSubject(account: $0, in: account.namespace).name })
    }
    if known.contains(author) { return }

    var failure = Self.unknown("user", author, among: known.sorted())
    for warning in gaps?.warnings ?? [] {
      failure.message += "\nNot searched in full: \(TerminalText.printable(warning))"
    }
    if gaps?.hasBackups == true {
      failure.message += "\n--from-backups also searches the older changes."
    }
    throw failure
  }

  /// Returns the end of the error for a missing object: a similar name, an unknown namespace, or nothing.
  package func suggestion(for object: ObjectReference) async -> String {
    let others = await names(of: object.type, in: object.namespace)
    if others.isEmpty, let namespace = object.namespace {
      do { try await require(namespace: namespace) } catch { return "; " + Failure(error).message }
    }
    return Self.suggestion(for: object.name, among: others)
  }

  package static func unknown(_ noun: String, _ name: ByteString, among known: [ByteString])
    -> Failure
  {
    let quoted = GoSyntax.quoted(Bytes(name.utf8))
    let similar = suggestion(for: name, among: known)
    return Failure(
      .error, "neither the store nor its history knows the \(noun) \(quoted)\(similar)")
  }

  private static func suggestion(for name: ByteString, among known: [ByteString]) -> String {
    // People often leave out or add the domain of a user's name.
    let local = name.utf8.prefix { $0 != UInt8(ascii: "@") }
    let others = known.filter { $0 != name }
    let sameLocal = others.first { $0.utf8.prefix { $0 != UInt8(ascii: "@") }.elementsEqual(local) }
    let similar = EditDistance.nearest(name, among: others).first ?? sameLocal
    return similar.map { "; did you mean \(GoSyntax.quoted(Bytes($0.utf8)))?" } ?? ""
  }

  /// Returns nil if the user may not read the namespace.
  private func exists(namespace: ByteString) async -> Bool? {
    var isFound = false
    let selection = ObjectSelection(.namespaces, in: nil, named: namespace)
    let completeness = try? await source.list(selection) { _ in isFound = true }
    return completeness == .whole ? isFound : nil
  }

  private func hasExisted(namespace: ByteString) async -> Bool {
    var hasVersion = false
    let object = ObjectReference(.namespaces, namespace: nil, name: namespace)
    _ = try? await source.versions(of: object, query) { _ in hasVersion = true }
    if hasVersion { return true }

    // A client of the etcd API can store objects without their Namespace.
    var inside = HistoryQuery()
    inside.namespace = namespace
    return await hasChange(inside) == true
  }

  /// Returns nil if that history cannot be read.
  private func hasChange(_ query: HistoryQuery) async -> Bool? {
    var isFound = false
    let gaps = try? await source.changes(query) { change in
      isFound = query.matches(change.time, change.author)
      return !isFound
    }
    return gaps == nil ? nil : isFound
  }

  /// Returns the users in the bindings and certificates that this user may read.
  private func users() async -> [ByteString] {
    var users: [ByteString] = []
    for type in [ResourceType.clusterRoleBindings, .roleBindings] {
      _ = try? await source.readAvailable(type, in: nil) { binding in
        let subjects = binding.value?.list("subjects") ?? []
        users += subjects.filter { $0.string("kind") == "User" }.map { $0.string("name") }
      }
    }
    let certificates = (try? await ReviewTarget(source).certificates().items) ?? []
    return users + certificates.map { $0.string("user") }
  }

  /// Returns the names of the objects that this user may list.
  private func names(of type: ResourceType, in namespace: ByteString?) async -> [ByteString] {
    var names: [ByteString] = []
    _ = try? await source.list(ObjectSelection(type, in: namespace)) {
      if let identity = type.identity(ofKey: $0.key) { names.append(identity.name) }
    }
    return names
  }
}
