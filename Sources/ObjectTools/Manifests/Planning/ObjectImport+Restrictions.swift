internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Keeps the author of a version from borrowing the rights of the user who rolls back to it.
///
/// A rollback may create an object from a manifest that was only merged into a stored object, or
/// that a rule kept from being written. A manifest is *restricted* if its author could not have
/// created the object from it, or may not patch the object.
extension ObjectImport {
  /// Returns why the user could not create a member of the apply set from a manifest that has been
  /// applied without a creation. Returns nil if the user could, or if that need not be checked.
  func creationDenial(of write: ObjectWrite, among others: [Bytes: StoredRecord]) async -> APIError?
  {
    let key = write.request.key
    // No user has a right that an administrator could borrow.
    guard let membership = options.membership, membership.rollback == nil,
      key != membership.parent.key,
      !admission.user.isAdministrator
    else { return nil }

    let isUnchanged = membership.previous[key].map(membership.labeled) == write.body
    if isUnchanged, membership.last.restricted?[key] == nil { return nil }

    do throws(APIError) {
      try await admitCreation(write, among: others)
      // An apply that changes nothing needs no right to write, but the rollback may change much.
      try admission.authorize("patch", write.object)
      return nil
    } catch {
      return error
    }
  }

  /// Authorizes and admits a creation as a dry run, without quotas and allocations.
  private func admitCreation(
    _ write: ObjectWrite, among others: [Bytes: StoredRecord]
  ) async throws(APIError) {
    var preview = writeOptions
    preview.isPreview = true
    preview.fieldManager = Self.fieldManager
    let object = write.object
    var request = try WriteRequest(
      .configure, type: object.type, version: object.version, namespace: object.namespace,
      name: object.name, body: write.body, options: preview, kinds: write.request.kinds, at: stamp)
    request.applied = write.request.applied
    request.policies = write.request.policies
    request.read = write.request.read

    // This gives the request the authorizer with which its plan checks the verb `create`.
    var records = WriteMachine.Records(current: nil, others: others)
    try await admission.prepare(&request, &records)

    let callWebhooks = admission.makeWebhookCaller()
    var machine = WriteMachine(request, transactionBytes: store.transactionBytes)
    var effect = machine.start()
    while true {
      switch effect {
      case .lock: effect = machine.step(.locked)
      case .read: effect = machine.step(.recordsRead(records))
      case .callWebhooks(let calls):
        effect = machine.step(.webhooksResponded(try await callWebhooks(calls).get()))
      case .commit, .finish(.success): return
      case .finish(.failure(let error)): throw error
      }
    }
  }

  /// Returns an error if a rollback must not count a write as done.
  func rollbackError(for manifest: Manifest, _ result: ImportResult) -> ManifestError? {
    guard let membership = options.membership, let rollback = membership.rollback else {
      return nil
    }
    // A rollback must not claim to have restored what is about to vanish.
    guard !result.isTerminating else {
      var error = manifest.terminating
      error.blockedObject = manifest.reference
      return error
    }

    guard result.action != .unchanged, let author = rollback.restricted[manifest.key],
      author.isEmpty || author != membership.author
    else { return nil }

    // Earlier releases did authorize and admit the fields that an update has written.
    if rollback.isUnchecked, result.action == .configured {
      guard let ignored = try? IgnoredFields(of: manifest) else { return nil }
      let stored = result.former.flatMap { StoredValue($0.value).object } ?? .emptyObject
      if !ignored.mayHideChanges, !ignored.takeValues(from: manifest.object, over: stored) {
        return nil
      }
    }

    let name = author.isEmpty ? "its author" : "its author \(GoText.quoted(author))"
    var error = manifest.errorMessage(
      "the manifest was not admitted in full for \(name), so this rollback cannot write it; apply "
        + "it yourself, or leave it out with --skip \(manifest.title)")
    error.code = 403
    return error
  }
}
