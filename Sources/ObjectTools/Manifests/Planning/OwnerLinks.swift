internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Keeps owner references within the input valid.
///
/// A created object gets a new UID, and the garbage collector deletes a dependent whose owner's UID
/// it cannot find. So dependents are written in rounds after their owners, with the stored UIDs.
struct OwnerLinks {
  /// The keys of the dependents that no earlier round has written.
  private var waiting: Set<Bytes> = []
  private var started: Set<Bytes> = []
  private var round = 0
  private var isLastRound = false
  /// Dependents that others need, such as Namespaces, and that were created without owners for now.
  var createdEarly: Set<Bytes> = []

  /// Each round reads the files again. Real chains of owners are far shorter.
  private static let roundsMax = 16

  mutating func postpone(_ manifest: Manifest) { waiting.insert(manifest.key) }

  /// Returns whether dependents remain. The last round takes all, and a cycle of new objects fails.
  mutating func beginRound() -> Bool {
    if isLastRound { return false }
    isLastRound = round == Self.roundsMax || round > 0 && started.isEmpty
    waiting.subtract(started)
    (started, round) = ([], round + 1)
    return !waiting.isEmpty
  }

  /// Returns whether a dependent is written in this round.
  mutating func start(_ manifest: Manifest, _ table: ResourceTable) -> Bool {
    let owners = manifest.owners.compactMap { Self.owner($0, in: manifest.namespace, table) }
    guard waiting.contains(manifest.key),
      isLastRound || !owners.contains(where: { waiting.contains($0.key) })
    else { return false }
    started.insert(manifest.key)
    return true
  }

  /// - Parameter namespace: that of the dependent.
  static func owner(
    _ reference: Value, in namespace: ByteString?, _ table: ResourceTable
  ) -> ObjectReference? {
    let group = ResourceTable.groupAndVersion(reference.string("apiVersion")).group
    return table.types(inGroup: group).first { $0.kind == reference.string("kind") }.map {
      ObjectReference($0, namespace: namespace, name: reference.string("name"))
    }
  }

  /// Gives the references to owners in this or an earlier input their stored UIDs.
  /// - Returns: warnings about other owners that do not exist.
  static func link(
    _ manifest: inout Manifest, to input: AppliedSet, _ table: ResourceTable,
    _ objects: ObjectImport
  ) async throws(WriteFailure) -> [ManifestError] {
    var warnings: [ManifestError] = []
    var hasKnownOwner = false
    for (index, reference) in manifest.owners.enumerated() {
      // Validation reports a reference without a UID.
      guard let owner = owner(reference, in: manifest.namespace, table),
        !reference.string("uid").isEmpty
      else { continue }
      if input.contains(owner.key) {
        guard let uid = try await objects.uid(of: owner) else {
          throw .rejected(.badRequest("its owner \(owner.title) was not applied"))
        }
        manifest.owners[index] = reference.with("uid", uid)
        hasKnownOwner = true
        if objects.options.membership != nil {
          objects.linkedOwners.withLock { _ = $0.insert(owner.key) }
        }
      } else if let uid = try await linkedUIDIfReadable(of: owner, for: manifest, objects) {
        manifest.owners[index] = reference.with("uid", uid)
        hasKnownOwner = true
      } else if !objects.options.isOffline,
        await objects.lacks(owner, uid: reference["uid"], asOwner: true)
      {
        warnings.append(
          manifest.warning(
            "metadata.ownerReferences[\(index)]: the owner \(owner.title) does not exist with this "
              + "UID, so the garbage collector may delete \(manifest.title)"))
      }
    }

    // A user can correct a file, but not a version.
    if objects.options.membership?.rollback != nil, warnings.count == manifest.owners.count,
      try await objects.uid(of: manifest.reference) != nil
    {
      throw .rejected(
        .badRequest(
          "its owners in that version no longer exist, so the garbage collector would delete "
            + "it; --skip \(manifest.title) leaves it as it is"))
    }
    if !hasKnownOwner, warnings.isEmpty, await replacesAllOwners(manifest, objects) {
      warnings.append(
        manifest.warning(
          "metadata.ownerReferences: the new owners cannot be checked; unless one exists with its "
            + "UID, the garbage collector deletes \(manifest.title)"))
    }
    return warnings
  }

  /// Whether the object exists, and has none of the manifest's owners.
  private static func replacesAllOwners(_ manifest: Manifest, _ objects: ObjectImport) async -> Bool
  {
    guard !objects.options.isOffline, !manifest.owners.isEmpty,
      let stored = try? await storedOwners(of: manifest, objects)
    else { return false }
    return !manifest.owners.contains { owner in stored.contains { $0["uid"] == owner["uid"] } }
  }

  /// A user may name an owner without the right to read it. But after a failure of the store, an old
  /// UID would stay in the manifest, and the garbage collector would delete the object.
  private static func linkedUIDIfReadable(
    of owner: ObjectReference, for manifest: Manifest, _ objects: ObjectImport
  ) async throws(WriteFailure) -> Value? {
    do throws(WriteFailure) {
      return try await linkedUID(of: owner, for: manifest, objects)
    } catch {
      guard case .store(let failure) = error, failure.isFinal else { return nil }
      if await objects.store.deniesReading(owner.key) { return nil }
      throw error
    }
  }

  /// Returns the UID of an owner that is in the apply set, or that the stored dependent refers to.
  private static func linkedUID(
    of owner: ObjectReference, for manifest: Manifest, _ objects: ObjectImport
  ) async throws(WriteFailure) -> Value? {
    guard !objects.options.isOffline, let uid = try await objects.uid(of: owner, asOwner: true)
    else { return nil }
    let isCurrent = manifest.owners.contains { $0["uid"] == uid }
    if isCurrent || objects.options.membership?.previous[owner.key] != nil { return uid }
    let references = try await storedOwners(of: manifest, objects) ?? []
    return references.contains { $0["uid"] == uid } ? uid : nil
  }

  /// Returns nil if the object does not exist.
  private static func storedOwners(of manifest: Manifest, _ objects: ObjectImport)
    async throws(WriteFailure) -> [Value]?
  {
    do throws(APIError) { try objects.admission.authorize("get", manifest.reference) } catch {
      throw .rejected(error)
    }
    let stored = try await objects.writer.record(manifest.key).flatMap {
      StoredValue($0.value).object
    }
    return stored?.list("metadata", "ownerReferences")
  }
}

extension Manifest {
  var owners: [Value] {
    get { object.list("metadata", "ownerReferences") }
    set {
      let list = newValue.isEmpty ? nil : Value.array(newValue)
      object = object.withMetadata { $0["ownerReferences"] = list }
      applied = applied?.withMetadata { $0["ownerReferences"] = list }
    }
  }
}
