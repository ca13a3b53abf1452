internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
public import KeelsonPrimitives
internal import KeelsonRegistry
public import KeelsonSerialization
public import KeelsonStoredObjects

/// What recovering past objects would do to the live store.
public struct RecoveryPlan: Sendable {
  public enum Action: Hashable, Sendable {
    case create
    case overwrite
    /// The live object equals the past one.
    case unchanged
    /// The object still exists and has changed, and is left as it is.
    case keep
    case conflict(ByteString)
  }

  public struct Item: Sendable {
    var past: PastObject
    /// The reclaim policy that a volume had, if it is written with `Retain` instead.
    var formerReclaimPolicy: ByteString?
    package let deletedBy: ChangeAuthor?
    var live: StoredRecord?
    public internal(set) var action = Action.create

    public var title: ByteString { past.type.title(of: past.name) }
    public var namespace: ByteString? { past.namespace }
    package var reference: ObjectReference {
      ObjectReference(past.type, namespace: past.namespace, name: past.name)
    }
    /// The revision at which the past object was written.
    package var revision: Revision { past.record.modRevision }
    /// Whether its transaction has been committed.
    package internal(set) var isCommitted = false
    var liveUID: ByteString? { live.flatMap { ObjectMetadata($0.value)?.uid } }
    /// Whether it brings back an object that has been deleted.
    var isRevived: Bool {
      action == .create || action == .overwrite && liveUID != past.metadata?.uid
    }
    /// Whether it overwrites another object of its name, which controllers take for a deletion.
    var isReplacement: Bool { action == .overwrite && isRevived }
    /// Whether the live object depends on a replaced one, and may be deleted before it is overwritten.
    var mayBeCollected = false
    /// Whether deleting the live object loses dependents or contents that its overwrite would keep.
    var mustStayLive: Bool { action == .overwrite && (!isReplacement || past.isContainer) }
    public var isWritten: Bool { action == .create || action == .overwrite }

    /// The changes from the live object to the past one as a unified diff, with Secret data masked.
    public var difference: ByteString {
      func yaml(_ record: StoredRecord?) -> ByteString {
        guard let stored = record.map({ StoredValue($0.value) }) else { return "" }
        return stored.object.map { ObjectDifference.shown($0).yaml } ?? "(\(stored.name))\n"
      }
      return LineDiff.unified(
        yaml(live), yaml(past.record), oldName: "LIVE/\(title)", newName: "RECOVERED/\(title)")
    }
  }

  /// The objects, in key order.
  public internal(set) var items: [Item]
  /// What the user may have to repair by hand.
  public internal(set) var notes: [ByteString] = []
  /// What is lost or left out, apart from the conflicts.
  package internal(set) var omissions: [ByteString] = []
  /// The indexes of the items to write, by transaction.
  var batches: [[Int]] = []
  /// The indexes of the items that must stay live, but lose their owners before their transaction.
  var endangered: [Int] = []
  /// The versions that may have to follow their parents, by the parents' indexes in `items`.
  var pendingVersions: [Int: PastVersions] = [:]
  /// Whether an object that is left out, or cannot be read, may be the dependent of an item.
  private var hasUnknownDependents = false

  /// Compares the objects that a search has found with the store.
  /// - Parameter overwrites: whether live objects that differ are replaced.
  /// - Parameter membersDecrypt: whether the members are known to have the key of a value that is still encrypted.
  public init(
    _ search: RecoverySearch, in store: some WritableObjectStore, overwrites: Bool,
    membersDecrypt: (StoredRecord) -> Bool
  )
    async throws(StoreFailure)
  {
    items = search.objects.sorted { isOrdered($0.record.key, before: $1.record.key) }.map {
      Item(past: $0, deletedBy: search.deleters[$0.record.key])
    }
    let live = try await liveRecords(in: store, search.pastTable)
    let alreadyPending = DependencyGraph(complete: live.values, search.pastTable).forecast()
    for index in items.indices {
      items[index].live = live[items[index].past.record.key]
      let isHarmless = items[index].retainVolume(among: live, alreadyPending)
      items[index].action = Self.action(for: items[index], overwrites: overwrites)
      if !isHarmless, items[index].isWritten {
        items[index].action = .conflict(
          "it cannot be decoded, and its reclaim policy could erase its data; give --encryption-provider-config"
        )
      }
    }
    await planVersions(search, in: store, overwrites: overwrites)
    try await checkEncryption(search, in: store, membersDecrypt)
    try await checkCRDNames(in: store)
    checkAPIVersions(live)
    checkNamespaceUIDs()
    if !overwrites { checkBindings(live) }
    checkContainers(live)
    if items.contains(where: { $0.isWritten && $0.past.type.isA(.services) }),
      var allocator = try await store.allocator()
    {
      for index in items.indices where items[index].isWritten {
        _ = items[index].reclaim(from: &allocator, at: RequestStamp(seconds: 0, random: 0))
      }
    }
    checkDependencies(live, search.pastTable)
    try await orderWrites(to: store, live, search.pastTable)

    let planned = records(afterWritingTo: live)
    let pending = DependencyGraph(complete: planned.values, search.pastTable).forecast()
    noteRetainedVolumes(planned, pending)
    checkClaims(planned, pending)
    note(pending)
    noteReusedNamespaces(planned)
    noteLifetimes(search.pastTable)
    omissions += search.lostCRDs.sorted().map {
      "the \($0) are left out, because their CRD is gone; name crd/\($0) too"
    }
  }

  /// Reads the items' keys, their volumes and claims, and all that these depend on at any depth.
  private func liveRecords(in store: some WritableObjectStore, _ table: ResourceTable)
    async throws(StoreFailure) -> [Bytes: StoredRecord]
  {
    func parents(of record: StoredRecord) -> [Bytes] {
      DependencyNode(record, table)?.dependencies.compactMap(\.key) ?? []
    }

    let past = items.map(\.past.record)
    var live = try await store.recordsByKey(at: past.map(\.key))
    var read = Set(past.map(\.key))
    var wanted = items.compactMap(Self.volumeKey) + items.compactMap(Self.claimKey)
    wanted += (past + live.values).flatMap(parents)
    while !wanted.isEmpty {
      let records = try await store.admissionRecords(wanted.filter { read.insert($0).inserted })
      live.merge(records) { first, _ in first }
      wanted = records.values.flatMap(parents)
    }
    return live
  }

  func records(afterWritingTo live: [Bytes: StoredRecord]) -> [Bytes: StoredRecord] {
    var planned = live
    for item in items where item.isWritten { planned[item.past.record.key] = item.past.record }
    return planned
  }

  /// A checksum of which versions are written, and how.
  package var digest: ByteString {
    let checksum = items.filter(\.isWritten).reduce(0 as UInt32) {
      let write: ByteString = " \($1.revision) \($1.action == .create)\($1.liveUID ?? "")\n"
      return CRC32C.checksum($1.past.record.key + write.utf8, continuing: $0)
    }
    return ByteString(checksum, radix: 16)
  }

  /// The keys of the owners that return with their UIDs, and of their dependents.
  package var revivedOwnership: Set<Bytes> {
    let revived = items.filter { $0.isRevived && $0.past.metadata != nil }
    // A later command that recovers such a dependent could not tell that its owner had been deleted.
    if hasUnknownDependents { return Set(revived.map(\.past.record.key)) }

    let keys = Dictionary(revived.map { ($0.past.metadata?.uid ?? "", $0.past.record.key) }) {
      first, _ in first
    }
    return Set(
      items.flatMap { item -> [Bytes] in
        let owners = (item.past.metadata?.owners ?? []).compactMap { keys[$0.uid] }
        return owners.isEmpty ? [] : owners + [item.past.record.key]
      })
  }

  /// Rejects values that the members could not read. One of them would fail every list of its kind.
  private mutating func checkEncryption(
    _ search: RecoverySearch, in store: some WritableObjectStore,
    _ membersDecrypt: (StoredRecord) -> Bool
  ) async throws(StoreFailure) {
    let advice = "give an --encryption-provider-config that has its key"
    for (index, item) in items.enumerated() where item.isWritten {
      let record = item.past.record
      if record.isEncrypted, case .encrypted(let key) = StoredValue(record.value),
        !membersDecrypt(record)
      {
        items[index].action = .conflict("it cannot be decrypted (\(key)); \(advice)")
        continue
      }
      do throws(StoreFailure) { try await store.checkWriting(record.value, at: record.key) } catch {
        if error.isFinal { throw error }
        items[index].action = .conflict(error.message)
      }
    }
    if items.contains(where: { $0.isWritten && $0.past.record.isEncrypted }) {
      notes.append(
        "without --encryption-provider-config, the owners and the deletionTimestamp of encrypted objects are not checked"
          + ", and apply sets among them return without their versions"
      )
    }

    let undecided = search.undecided.subtracting(items.map(\.past.record.key))
    let gone = undecided.subtracting(try await store.records(at: Array(undecided)).map(\.key))
    hasUnknownDependents =
      !gone.isEmpty || !search.lostCRDs.isEmpty || items.contains(where: \.past.record.isEncrypted)
    for key in gone.sorted(by: { isOrdered($0, before: $1) }) {
      guard let type = search.table.type(ofKey: key), let identity = type.identity(ofKey: key)
      else { continue }
      let place = identity.namespace.map { " in \($0)" } ?? ""
      omissions.append(
        "\(type.title(of: identity.name))\(place) is gone too and may belong here, but cannot be decrypted; \(advice)"
      )
    }
  }

  private static func action(for item: Item, overwrites: Bool) -> Action {
    guard let live = item.live else { return .create }
    if live.value == item.past.record.value { return .unchanged }
    let metadata = ObjectMetadata(live.value)
    if metadata?.isDeleted == true, item.past.isContainer {
      // Its controller has deletions in flight, which would hit the recovered contents.
      return .conflict("it is still being deleted; wait until it is gone")
    }
    if overwrites { return .overwrite }
    if metadata?.isDeleted == true {
      return .conflict("it is being deleted; --overwrite replaces it")
    }
    if metadata?.uid != item.past.metadata?.uid {
      return .conflict("another object has its name; --overwrite replaces it")
    }
    return item.past.isNamed
      ? .conflict("it exists and has changed; --overwrite replaces it") : .keep
  }

  /// Notes the objects that may go sooner, or stay longer, than a user expects.
  private mutating func noteLifetimes(_ table: ResourceTable) {
    for item in items where item.isWritten {
      let owners = item.past.metadata?.owners ?? []
      guard let owner = owners.first,
        owners.allSatisfy({ Dependency(on: $0, in: item.namespace, table).key == nil })
      else { continue }
      notes.append(
        "\(item.title) has an owner of the unknown kind \(owner.kind), and may be collected when that kind is installed"
      )
    }
    if items.contains(where: { $0.isWritten && $0.past.type.isEvent }) {
      notes.append("a kube-apiserver does not let recovered Events expire")
    }
  }
}

extension RecoveryPlan.Item {
  /// Claims a Service's ClusterIPs and NodePorts, and returns the records for that. If they are in use, it is a conflict.
  mutating func reclaim(from allocator: inout ServiceAllocator, at stamp: RequestStamp)
    -> [RelatedRecord]
  {
    guard past.type.isA(.services), let service = StoredValue(past.record.value).object else {
      return []
    }
    do throws(APIError) {
      return try allocator.reclaim(
        service, replacing: live.flatMap { StoredValue($0.value).object }, at: stamp)
    } catch {
      action = .conflict(error.explanation)
      return []
    }
  }
}
