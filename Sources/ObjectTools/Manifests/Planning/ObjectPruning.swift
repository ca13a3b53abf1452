internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds the objects that were applied before and are no longer in the input.
struct ObjectPruning {
  struct Findings {
    /// The objects to delete, in order.
    var objects: [ObjectReference] = []
    /// Their UIDs, by key.
    var uids: [Bytes: ByteString] = [:]
    /// The keys of the objects that are not pruned. The input's may be missing.
    var spared: Set<Bytes> = []
    /// The objects that stay in their apply set for now.
    var postponed: [ObjectReference] = []
    /// The objects that stay, and leave their apply set.
    var kept: [(object: ObjectReference, reason: ByteString)] = []
    /// If there is an error, nothing may be deleted.
    var errors: [ManifestError] = []
    var warnings: [ManifestError] = []
    fileprivate var candidates: [Candidate] = []
  }

  /// An applied object that has left the input.
  fileprivate struct Candidate {
    var object: ObjectReference
    var uid: ByteString
    var owners: [ByteString]
    var reasonToKeep: ByteString?
  }

  let store: any WritableObjectStore
  let admission: any WriteAdmission
  let table: ResourceTable
  let options: ImportOptions
  let applied: AppliedSet

  /// Kinds that share their keys, as both Events do, count once.
  private var types: [ResourceType] {
    var seen: Set<ByteString> = []
    return table.types.filter { seen.insert($0.storagePath).inserted }
  }

  /// - Parameter isWanted: whether the object at a key is of interest. All may keep their owners.
  func find(among isWanted: (Bytes) -> Bool = { _ in true }) async throws(StoreFailure) -> Findings
  {
    var found = Findings()
    if let membership = options.membership {
      found.spared = membership.skipped
      let keys = membership.previous.keys.filter {
        !applied.contains($0) && !membership.retainsHook(at: $0)
      }
      for record in try await store.records(at: keys) { add(record, to: &found) }
    } else {
      try await scan(into: &found)
    }

    func holdsObjects(_ object: ObjectReference) -> Bool {
      object.type.isA(.namespaces) || object.type.isA(.customResourceDefinitions)
    }
    var candidates = found.candidates.sorted { isOrdered($0.object.key, before: $1.object.key) }
    Self.keepOwners(among: &candidates)
    candidates.removeAll { !isWanted($0.object.key) }
    found.postponed.removeAll { !isWanted($0.key) }
    found.kept.sort { isOrdered($0.object.key, before: $1.object.key) }
    found.kept += candidates.compactMap { kept in kept.reasonToKeep.map { (kept.object, $0) } }
    candidates.removeAll { $0.reasonToKeep != nil }

    let (all, uids) = (candidates.map(\.object), Set(candidates.map(\.uid)))
    found.objects = all.filter { !holdsObjects($0) }
    let containers = all.filter(holdsObjects)
    let unserved = containers.isEmpty ? [] : try await unservedCRDs()
    let spared = found.spared.subtracting(all.map(\.key))
    for object in containers {
      guard let reason = try await reasonToKeep(object, pruning: uids, sparing: spared, unserved)
      else {
        found.objects.append(object)
        continue
      }
      if options.membership?.isRemoval == true {
        found.kept.append((object, reason))
      } else {
        found.warnings.append(ManifestError(object, "not pruned, because \(reason)"))
      }
    }

    let pruned = Set(found.objects.map(\.key))
    found.spared.subtract(pruned)
    for candidate in candidates where pruned.contains(candidate.object.key) {
      found.uids[candidate.object.key] = candidate.uid
    }
    return found
  }

  /// Keeps the owners of kept objects too, because the garbage collector deletes what loses them.
  private static func keepOwners(among candidates: inout [Candidate]) {
    let indexes = Dictionary(zip(candidates.map(\.uid), candidates.indices)) { first, _ in first }
    var dependents = candidates.filter { $0.reasonToKeep != nil }
    while let dependent = dependents.popLast() {
      for index in dependent.owners.compactMap({ indexes[$0] })
      where candidates[index].reasonToKeep == nil {
        candidates[index].reasonToKeep = "it owns \(dependent.object.title), which is kept"
        dependents.append(candidates[index])
      }
    }
  }

  /// Lists all cluster-scoped objects, and those in the input's namespaces.
  private func scan(into found: inout Findings) async throws(StoreFailure) {
    let namespaces = applied.namespaces.union([options.namespace].compactMap(\.self)).sorted()
    for type in types {
      for namespace in type.isNamespaced ? namespaces : [""] {
        let collection = ObjectReference(type, namespace: namespace, name: "")
        do throws(APIError) { try admission.authorize("list", collection) } catch {
          let hint = error.code == 403 ? "; an apply set needs no right to list every resource" : ""
          var failure = ManifestError(file: "--prune", position: nil, message: error.message + hint)
          failure.code = error.code
          return found.errors.append(failure)
        }
        try await store.forEach(below: type.prefix(namespace: collection.namespace)) { record in
          guard applied.contains(record.key) else { return add(record, to: &found) }
          let owners = StoredValue(record.value).object?[path: "metadata", "ownerReferences"]
          if owners != nil || type.isCustom { found.spared.insert(record.key) }
        }
      }
    }
  }

  private func add(_ record: StoredRecord, to found: inout Findings) {
    guard let type = table.type(ofKey: record.key), let identity = type.identity(ofKey: record.key)
    else {
      let place = TerminalText.printable(ByteString(decoding: record.key))
      let text: ByteString = "not pruned, because its kind is not served"
      return found.warnings.append(ManifestError(file: place, position: nil, message: text))
    }
    let reference = ObjectReference(type, namespace: identity.namespace, name: identity.name)
    let stored = StoredValue(record.value)
    guard let object = stored.object else {
      return found.errors.append(
        ManifestError(reference, "nothing is pruned, because it cannot be read: \(stored.problem)"))
    }
    let isPostponed = options.membership?.postpones(record.key) == true
    let reason =
      ApplyRule.keep.mark(on: object).map { "\($0) keeps it" }
      ?? options.membership?.reasonToKeep(object, at: record.key)
    guard Self.isPrunable(object, at: record.key, options) else {
      let isApplied = Self.manifest(of: object, at: record.key, options) != nil
      // A kept object must not go with the controller that has taken it over.
      if isApplied || options.membership != nil, isPostponed || reason != nil {
        found.spared.insert(record.key)
      }
      // If it stayed a member, a rollback would write its old manifest over the controller's data.
      if isApplied, !isPostponed, !object.isTerminating, options.membership?.isRemoval == false {
        found.kept.append(
          (reference, "a controller has taken it over, and it goes with that owner"))
      }
      if isApplied, isPostponed, !object.isTerminating { found.postponed.append(reference) }
      return
    }

    found.spared.insert(record.key)
    if isPostponed { return found.postponed.append(reference) }
    let uid = object.string("metadata", "uid")
    if reason == nil, applied.owners.contains(uid) {
      return found.warnings.append(
        ManifestError(reference, "not pruned, because it owns objects of the input"))
    }
    found.candidates.append(
      Candidate(
        object: reference, uid: uid,
        owners: object.list("metadata", "ownerReferences").map { $0.string("uid") },
        reasonToKeep: reason))
  }

  /// Whether an apply wrote an object, and no controller has taken it over.
  static func isPrunable(_ object: Value, at key: Bytes, _ options: ImportOptions) -> Bool {
    guard !object.isTerminating, let manifest = manifest(of: object, at: key, options) else {
      return false
    }
    func hasController(_ value: Value) -> Bool {
      value.list("metadata", "ownerReferences").contains { $0["controller"] == true }
    }
    return !hasController(object) || hasController(manifest)
  }

  /// Returns nil unless an apply wrote an object, and it still has the labels that the import prunes by.
  private static func manifest(of object: Value, at key: Bytes, _ options: ImportOptions) -> Value?
  {
    guard options.prune?.matches(object) == true,
      options.membership != nil || !ApplySetLabel.isOn(object),
      let manifest = options.membership?.previous[key] ?? LastApplied.configuration(of: object)
    else { return nil }
    // Controllers copy labels and annotations to what they create, also into other namespaces.
    let namespaces = [manifest, object].map { $0.string("metadata", "namespace") }
    let isOwn =
      manifest["kind"] == object["kind"]
      && manifest[path: "metadata", "name"] == object[path: "metadata", "name"]
      && (namespaces.contains("") || namespaces[0] == namespaces[1])
    return isOwn ? manifest : nil
  }

  /// A CRD that `table` lacks, as when it serves no version. Its objects are still stored.
  private struct UnservedCRD {
    var name: ByteString
    var prefix: Bytes
  }

  private func unservedCRDs() async throws(StoreFailure) -> [UnservedCRD] {
    let root = ResourceType.customResourceDefinitions.prefix()
    var unserved: [UnservedCRD] = []
    try await store.forEach(below: root) { record in
      let name = ByteString(decoding: record.key.dropFirst(root.count))
      let plural = ByteString(name.prefix { $0 != "." })
      let group = ByteString(name.drop { $0 != "." }.dropFirst())
      let prefix = Bytes("\(ResourceType.root)\(group)/\(plural)/".utf8)
      if table.type(ofKey: prefix) == nil {
        unserved.append(UnservedCRD(name: name, prefix: prefix))
      }
    }
    return unserved
  }

  /// Returns why deleting a Namespace or a CRD would delete more than was asked for, if it would.
  private func reasonToKeep(
    _ container: ObjectReference, pruning pruned: Set<ByteString>, sparing spared: Set<Bytes>,
    _ unserved: [UnservedCRD]
  ) async throws(StoreFailure) -> ByteString? {
    let namespace = container.type.isA(.namespaces) ? container.name : nil
    if namespace != nil, namespace == options.membership?.parent.namespace {
      return "it holds the apply set"
    }
    for crd in unserved where namespace != nil || crd.name == container.name {
      let folder: Bytes = namespace.map { Bytes("\($0)/".utf8) } ?? []
      var isNeeded = false
      try await store.forEach(below: crd.prefix + folder) { record in
        isNeeded =
          isNeeded || !options.prunesContents
          || StoredValue(record.value).object.flatMap(ApplyRule.keep.mark) != nil
      }
      if isNeeded { return "it holds \(crd.name), which are not served" }
    }

    var holdsInput = false
    var keptType: ResourceType?
    var sparedType: ResourceType?
    var contents = pruned
    var others: [(type: ResourceType, owners: [ByteString])] = []
    for type in types
    where namespace == nil
      ? type.isCustom && type.qualifiedName == container.name : type.isNamespaced
    {
      try await store.forEach(below: type.prefix(namespace: namespace)) { record in
        holdsInput = holdsInput || applied.contains(record.key)
        guard let object = StoredValue(record.value).object else {
          return others.append((type, []))
        }
        let uid = object.string("metadata", "uid")
        contents.insert(uid)
        if !object.isTerminating, ApplyRule.keep.mark(on: object) != nil { keptType = type }
        let isRetained = options.membership?.retainsHook(at: record.key) == true
        if !object.isTerminating, isRetained || spared.contains(record.key) { sparedType = type }
        let isAutomatic =
          RuntimeState.reason(object, type) != nil
          || type.isA(.serviceAccounts) && object.string("metadata", "name") == "default"
        if isAutomatic && !LastApplied.isIn(object) || object.isTerminating || pruned.contains(uid)
        {
          return
        }
        others.append((type, object.list("metadata", "ownerReferences").map { $0.string("uid") }))
      }
    }

    if holdsInput { return "it holds objects of the input" }
    if let keptType { return "it holds \(keptType.qualifiedName) that are marked to be kept" }
    if let sparedType { return "it holds \(sparedType.qualifiedName) that are not pruned" }
    // A dependent goes with its owner, which is either pruned or found here too.
    guard !options.prunesContents,
      let other = others.first(where: { $0.owners.isEmpty || !contents.isSuperset(of: $0.owners) })
    else { return nil }
    // The objects of a CRD may be those of any team, so no message suggests their deletion.
    let advice: ByteString = namespace == nil ? "" : "; --prune-contents deletes them too"
    return "it holds other \(other.type.qualifiedName)" + advice
  }
}

extension Value {
  var isTerminating: Bool { self[path: "metadata", "deletionTimestamp"] != nil }
  var isDeletingDependents: Bool {
    isTerminating && !list("metadata", "finalizers").contains("orphan")
  }
}

extension ManifestError {
  /// Creates a message about an object that is in no file.
  init(_ object: ObjectReference, _ message: ByteString) {
    self.init(file: TerminalText.printable(object.place), position: nil, message: message)
  }
}
