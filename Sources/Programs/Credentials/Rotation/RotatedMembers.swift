internal import KeelsonCommandRuntime
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The cluster that a command line names.
package struct RotatedMembers: RotatedCluster {
  private let members: MemberPoll
  private let store: KeelsonStore
  /// Whether to go on if a member does not confirm a step.
  private let isForced: Bool

  /// The wait for members that do not report their CA. They poll it every second.
  private static let settleSeconds = 2

  package init(_ members: MemberPoll, store: KeelsonStore, isForced: Bool) {
    self.members = members
    self.store = store
    self.isForced = isForced
  }

  package func content<Content>(at key: Bytes, _ read: (Bytes) -> Content?) async throws -> (
    value: Content, revision: Revision
  )? {
    try await store.content(at: key, read)
  }

  package func forEach(below prefix: Bytes, _ body: (StoredRecord) -> Void) async throws {
    _ = try await mappingFailure { () async throws(StoreFailure) in
      try await store.forEach(below: prefix, body)
    }
  }

  package func replace(_ key: Bytes, changedAt revision: Revision, with value: Bytes) async throws
    -> Bool
  {
    var change = RecordTransaction(key, changedAt: revision, value: value)
    change.isEssential = true
    let outcome = try await mappingFailure { () async throws(StoreFailure) in
      try await store.commit(change)
    }
    return if case .written = outcome { true } else { false }
  }

  package func confirm(_ revision: Revision) async throws -> [String] {
    let members = try await self.members.credentials {
      $0.revision >= revision
        && (!$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue)
    }
    let silent = members.filter { $0.credentials == nil }.map(\.name)
    if !silent.isEmpty {
      let message =
        "the last step is stored, but not confirmed by \(silent.joined(separator: ", ")). A member applies it when it has caught up"
      guard isForced else {
        throw Failure(
          .error, message + ". If steps remain, run the command again then, or add --force")
      }
      Output.writeError("warning: \(message)\n")
    }
    let unconfirmed = members.filter { $0.credentials?.caRevision == nil }.map(\.name)
    if !unconfirmed.isEmpty { try await Task.sleep(for: .seconds(Self.settleSeconds)) }
    return unconfirmed
  }
}
