internal import APIMachinery
internal import Documents
internal import Primitives
internal import Registry
public import Serialization

/// What recovering past objects would do to the live store.
public struct RecoveryPlan: Sendable {
  public enum Action: Hashable, Sendable {
    case create
    case overwrite
    /// The live object equals the past one.
    case unchanged
    /// The object still exists and has changed, and is left as it is.
    case keep
    case conflict(String)
  }

  public struct Item: Sendable {
    let past: PastObject
    var live: StoredRecord?
    public internal(set) var action = Action.create

    public var title: String { past.type.title(of: past.name) }
    public var namespace: String? { past.namespace }
    public var isWritten: Bool { action == .create || action == .overwrite }

    var isConflict: Bool { if case .conflict = action { true } else { false } }

    /// The changes from the live object to the past one as a unified diff, with Secret data masked.
    public var difference: String {
      func yaml(_ record: StoredRecord?) -> String {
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
  public private(set) var notes: [String] = []

  private static let volumes = ResourceType.builtIn("persistentvolumes")

  /// Compares the objects that a search has found with the store.
  /// - Parameter overwrites: whether live objects that differ are replaced.
  public init(_ search: RecoverySearch, in store: some WritableObjectStore, overwrites: Bool)
    async throws(StoreFailure)
  {
    items = search.objects.sorted { isOrdered($0.record.key, before: $1.record.key) }.map {
      Item(past: $0)
    }
    let required = items.flatMap { item in
      [Self.namespaceKey(of: item), Self.volumeKey(of: item)]
        + (item.past.metadata?.owners ?? []).map {
          Self.key(of: $0, in: item.namespace, search.table)
        }
    }
    var live = try await store.admissionRecords(Array(Set(required.compactMap(\.self))))
    for item in items where live[item.past.record.key]?.modRevision == .zero {
      live[item.past.record.key] = nil
    }
    for record in try await store.records(at: items.map(\.past.record.key)) {
      live[record.key] = record
    }
    for index in items.indices {
      items[index].live = live[items[index].past.record.key]
      items[index].action = Self.action(for: items[index], overwrites: overwrites)
    }
    checkContainers(live)
    if items.contains(where: { $0.isWritten && $0.past.type.isA(.services) }),
      var allocator = try await store.allocator()
    {
      for index in items.indices where items[index].isWritten {
        _ = items[index].reclaim(from: &allocator, at: RequestStamp(seconds: 0, random: 0))
      }
    }
    checkOwners(live, search.table)
    notes =
      volumeNotes(live)
      + search.lostCRDs.sorted().map {
        "the \($0) are left out, because their CRD is gone; name crd/\($0) too"
      }
  }

  private static func action(for item: Item, overwrites: Bool) -> Action {
    guard let live = item.live else { return .create }
    if live.value == item.past.record.value { return .unchanged }
    let metadata = ObjectMetadata(live.value)
    if metadata?.isDeleted == true,
      item.past.type.isA(.namespaces) || item.past.type.isA(.customResourceDefinitions)
    {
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

  /// Rejects objects whose namespace or CRD is missing or being deleted.
  private mutating func checkContainers(_ live: [Bytes: StoredRecord]) {
    let created = Set(items.filter(\.isWritten).map(\.past.record.key))
    for (index, item) in items.enumerated() where item.isWritten {
      let crd = ResourceType.customResourceDefinitions.key(
        namespace: nil, name: item.past.type.qualifiedName)
      if item.past.type.isTerminating
        || live[crd].flatMap({ ObjectMetadata($0.value) })?.isDeleted == true
      {
        items[index].action = .conflict("its CRD is being deleted")
      }
      guard let key = Self.namespaceKey(of: item), !created.contains(key) else { continue }
      if let record = live[key] {
        if ObjectMetadata(record.value)?.isDeleted == true {
          items[index].action = .conflict("its namespace is being deleted")
        }
      } else {
        items[index].action = .conflict(
          "its namespace is gone; recover namespace/\(item.namespace ?? "")")
      }
    }
  }

  /// Rejects objects that the garbage collector would delete at once.
  private mutating func checkOwners(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    var isSettled = false
    while !isSettled {
      isSettled = true
      let written = Set(items.filter(\.isWritten).compactMap(\.past.metadata?.uid))
      for (index, item) in items.enumerated() where item.isWritten {
        guard let owners = item.past.metadata?.owners, let first = owners.first else { continue }
        let hasOwner = owners.contains { owner in
          guard !written.contains(owner.uid),
            let key = Self.key(of: owner, in: item.namespace, table)
          else { return true }
          return live[key].map { ObjectMetadata($0.value).map { $0.uid == owner.uid } ?? true }
            ?? false
        }
        if hasOwner { continue }
        items[index].action = .conflict(
          "its owner \(first.kind.lowercased())/\(first.name) is gone, so it would be collected")
        isSettled = false
      }
    }
  }

  private func volumeNotes(_ live: [Bytes: StoredRecord]) -> [String] {
    let written = Set(items.filter(\.isWritten).map(\.past.record.key))
    return items.filter(\.isWritten).compactMap { item in
      guard let key = Self.volumeKey(of: item), !written.contains(key) else { return nil }
      let volume =
        "\(Self.volumes.title(of: Self.volumes.identity(ofKey: key)?.name ?? "")) of \(item.title)"
      guard let object = live[key].map({ StoredValue($0.value).object ?? .emptyObject }) else {
        return "\(volume) has been deleted, and probably its data too"
      }
      if object.string("spec", "claimRef", "uid") != item.past.metadata?.uid {
        return "\(volume) is not bound to this claim"
      }
      let phase = object.string("status", "phase")
      return phase == "Bound" ? nil : "\(volume) is \(phase); check that it is bound again"
    }
  }

  private static func namespaceKey(of item: Item) -> Bytes? {
    item.namespace.map { ResourceType.namespaces.key(namespace: nil, name: $0) }
  }

  private static func volumeKey(of item: Item) -> Bytes? {
    guard item.past.type.isA(.persistentVolumeClaims) else { return nil }
    let name = StoredValue(item.past.record.value).object?.string("spec", "volumeName") ?? ""
    return name.isEmpty || name.hasSuffix("/") ? nil : volumes.key(namespace: nil, name: name)
  }

  /// Returns an owner's key, or nil if the garbage collector cannot resolve it either.
  private static func key(
    of owner: ObjectMetadata.Owner, in namespace: String?, _ table: ResourceTable
  ) -> Bytes? {
    let group = ResourceTable.groupAndVersion(owner.apiVersion).group
    guard let type = table.types(inGroup: group).first(where: { $0.kind == owner.kind }),
      !type.isNamespaced || namespace != nil,
      !owner.name.isEmpty, !owner.name.hasSuffix("/")
    else { return nil }
    return type.key(namespace: namespace, name: owner.name)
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
