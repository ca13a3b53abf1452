internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds the objects that were applied before and are no longer in the input.
struct ObjectPruning {
  struct Findings {
    /// The objects to delete, in key order.
    var objects: [ObjectReference] = []
    /// The keys of the objects that have left the input and are not pruned.
    var spared: Set<Bytes> = []
    /// The objects that stay in their apply set for now.
    var postponed: [ObjectReference] = []
    /// The objects that stay, and leave their apply set.
    var kept: [(object: ObjectReference, reason: ByteString)] = []
    /// The members that another apply set has taken.
    var moved: [ObjectReference] = []
    /// If there is an error, nothing may be deleted.
    var errors: [ManifestError] = []
    var warnings: [ManifestError] = []
    /// The objects in `kept` that a rule keeps. What they depend on stays with them.
    fileprivate var protected: Set<Bytes> = []
  }

  let store: any WritableObjectStore
  let admission: any WriteAdmission
  let table: ResourceTable
  let options: ImportOptions
  let applied: AppliedSet

  func find() async throws(StoreFailure) -> Findings {
    var found = Findings()
    if let membership = options.membership {
      found.spared = membership.rollback?.skipped ?? []
      let keys = membership.previous.keys.filter {
        !applied.contains($0) && !membership.retainsHook(at: $0)
      }
      for record in try await store.records(at: keys) {
        add(record, to: &found)
      }
    } else {
      try await scan(into: &found)
    }

    found.objects.sort { isOrdered($0.key, before: $1.key) }
    found.moved.sort { isOrdered($0.key, before: $1.key) }
    try await keepWhatIsNeeded(&found)
    found.kept.sort { isOrdered($0.object.key, before: $1.object.key) }
    return found
  }

  /// Keeps the owners and companions of the kept objects. Containers have a rule of their own.
  private func keepWhatIsNeeded(_ found: inout Findings) async throws(StoreFailure) {
    if found.protected.isEmpty || found.objects.isEmpty { return }
    let needed = try await DependencySurvey.ancestors(of: found.protected, in: store, table) {
      dependency, _ in dependency.relation != .container
    }
    for object in found.objects {
      guard let dependent = needed[object.key] else { continue }
      found.kept.append((object, "\(dependent.title), which is kept, depends on it"))
      found.spared.insert(object.key)
    }
    found.objects.removeAll { needed[$0.key] != nil }
  }

  /// Lists all cluster-scoped objects, and those in the input's namespaces.
  private func scan(into found: inout Findings) async throws(StoreFailure) {
    let namespaces = applied.namespaces.union([options.namespace].compactMap(\.self)).sorted()
    // Kinds that share their keys, as both Events do, count once.
    var seen: Set<ByteString> = []
    for type in table.types where seen.insert(type.storagePath).inserted {
      for namespace in type.isNamespaced ? namespaces : [""] {
        let collection = ObjectReference(type, namespace: namespace, name: "")
        do throws(APIError) { try admission.authorize("list", collection) } catch {
          let hint = error.code == 403 ? "; an apply set needs no right to list every resource" : ""
          var failure = ManifestError(file: "--prune", position: nil, message: error.message + hint)
          failure.code = error.code
          return found.errors.append(failure)
        }
        try await store.forEach(below: type.prefix(namespace: collection.namespace)) { record in
          if !applied.contains(record.key) {
            add(record, to: &found)
          }
        }
      }
    }
  }

  /// Decides about one stored object that the input lacks.
  private func add(_ record: StoredRecord, to found: inout Findings) {
    let key = record.key
    guard let type = table.type(ofKey: key), let identity = type.identity(ofKey: key) else {
      let place = TerminalText.printable(ByteString(decoding: key))
      let text: ByteString = "not pruned, because its kind is not served"
      return found.warnings.append(ManifestError(file: place, position: nil, message: text))
    }
    let reference = ObjectReference(type, namespace: identity.namespace, name: identity.name)
    let membership = options.membership
    let isPostponed =
      membership?.postpones(key) == true
      || PartialApply(leavingOut: membership?.leftOut ?? [], table).postponesPrune(of: reference)

    let stored = StoredValue(record.value)
    guard let object = stored.object else {
      if membership?.leftOut.contains(key) == true { return found.postponed.append(reference) }
      var error = ManifestError(
        reference, "nothing is pruned, because it cannot be read: \(stored.problem)")
      error.blockedObject = reference
      return found.errors.append(error)
    }
    if membership?.isInOtherSet(object) == true {
      found.spared.insert(key)
      return found.moved.append(reference)
    }
    guard !object.isTerminating, let manifest = Self.manifest(of: object, at: key, options) else {
      return
    }

    let reason =
      ApplyRule.keep.mark(on: object).map { "\($0) keeps it" }
      ?? membership?.reasonNotToDelete(object, at: key)
    if isPostponed || reason != nil {
      found.spared.insert(key)
    }

    if isPostponed {
      found.postponed.append(reference)
    } else if Self.isTakenOver(object, from: manifest) {
      // If it stayed a member, a rollback would write its old manifest over the controller's data.
      if membership?.isRemoval == false {
        found.kept.append((reference, "a controller has taken it over"))
      }
    } else if let reason {
      found.kept.append((reference, reason))
      found.protected.insert(key)
    } else if applied.owners.contains(object.string("metadata", "uid")) {
      found.spared.insert(key)
      found.warnings.append(
        ManifestError(reference, "not pruned, because it owns objects of the input"))
    } else {
      found.objects.append(reference)
    }
  }

  /// Whether an apply wrote an object, and neither a controller nor another set has taken it over.
  static func isPrunable(_ object: Value, at key: Bytes, _ options: ImportOptions) -> Bool {
    guard !object.isTerminating, let manifest = manifest(of: object, at: key, options) else {
      return false
    }
    return !isTakenOver(object, from: manifest) && options.membership?.isInOtherSet(object) != true
  }

  private static func isTakenOver(_ object: Value, from manifest: Value) -> Bool {
    func hasController(_ value: Value) -> Bool {
      value.list("metadata", "ownerReferences").contains { $0["controller"] == true }
    }
    return hasController(object) && !hasController(manifest)
  }

  /// Returns the manifest from which an object was applied; nil if the import must not prune it.
  private static func manifest(of object: Value, at key: Bytes, _ options: ImportOptions) -> Value?
  {
    if let membership = options.membership { return membership.previous[key] }
    guard options.prune?.matches(object) == true, !ApplySetLabel.isOn(object),
      let manifest = LastApplied.configuration(of: object)
    else { return nil }

    // Controllers copy labels and annotations to what they create, also into other namespaces.
    let namespaces = [manifest, object].map { $0.string("metadata", "namespace") }
    let isOwn =
      manifest["kind"] == object["kind"]
      && manifest[path: "metadata", "name"] == object[path: "metadata", "name"]
      && (namespaces.contains("") || namespaces[0] == namespaces[1])
    return isOwn ? manifest : nil
  }
}

extension Value {
  var isTerminating: Bool { self[path: "metadata", "deletionTimestamp"] != nil }
  var isDeletingDependents: Bool {
    isTerminating && !list("metadata", "finalizers").contains("orphan")
  }
}
