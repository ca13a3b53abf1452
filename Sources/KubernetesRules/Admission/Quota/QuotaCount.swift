public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization
internal import Synchronization

/// A thread-safe `QuotaCount`, shared by the quotas of one namespace.
public final class QuotaCounter: Sendable {
  private let count = Mutex(QuotaCount())

  public init() {}

  public var size: Int { count.withLock { $0.size } }

  public func used(
    by quota: Quota, in namespace: ByteString, of view: some StoreView, at stamp: RequestStamp
  ) throws(StoreFailure) -> ResourceList {
    try count.withLock { (count) throws(StoreFailure) in
      try count.used(by: quota, in: namespace, of: view, at: stamp.seconds)
    }
  }

  /// Caches object usage up to the read limit of `pass`, to speed up the first recount. Returns true when done.
  public func prepare(
    for quota: Quota, in namespace: ByteString, of view: some StoreView,
    _ pass: inout some ReadBudget
  ) throws(StoreFailure) -> Bool {
    try count.withLock { (count) throws(StoreFailure) in
      try count.prepare(for: quota, in: namespace, of: view, &pass)
    }
  }
}

/// Computes the quota usage of a namespace, decoding each object once per revision. The cache takes about 100 bytes per
/// Pod, Service, PVC and ResourceClaim.
public struct QuotaCount: Sendable {
  /// A usage value shared by adjacent objects with equal usage.
  private final class Share: Sendable {
    let object: CountedObject

    init(_ object: CountedObject) { self.object = object }
  }

  private struct Entry {
    var key: Bytes
    var revision: Revision
    var share: Share
  }

  private struct Kind {
    /// The cached usage of each object, sorted by key.
    var objects: [Entry] = []
    /// The key at which `prepare` continues; nil when all objects are cached.
    var position: Bytes?

    /// Caches the usage of an object, unless it cannot be decoded.
    mutating func append(_ record: StoredRecord, _ type: ResourceType) {
      guard let object = StoredValue(record.value).object else { return }
      let counted = CountedObject(object, type)
      // Share the previous entry's usage if it is equal, as is usual for pods from the same template.
      var share = objects.last?.share
      if share?.object != counted { share = nil }
      objects.append(
        Entry(key: record.key, revision: record.modRevision, share: share ?? Share(counted)))
    }
  }

  private var kinds: [ByteString: Kind] = [:]

  var size: Int { kinds.values.reduce(0) { $0 + $1.objects.count } }

  /// Returns the number of objects that a recount must decode, without decoding any.
  public static func size(
    of quota: Quota, in namespace: ByteString, of view: some StoreView
  ) throws(StoreFailure) -> Int {
    var size = 0
    for type in view.kinds.types where type.isMeasured && quota.tracks(type) {
      size += try view.count(below: type.prefix(namespace: namespace))
    }
    return size
  }

  mutating func used(
    by quota: Quota, in namespace: ByteString, of view: some StoreView, at seconds: Int64
  ) throws(StoreFailure) -> ResourceList {
    var used = ResourceList()
    let names = quota.specHard.names
    for name in names where Quota.isCountable(name) { used[name] = Quantity(0) }
    for type in view.kinds.types where quota.tracks(type) {
      let prefix = type.prefix(namespace: namespace)
      if type.isMeasured {
        let kind = try refresh(type, below: prefix, of: view)
        used.add(Self.total(kind.objects, for: quota, at: seconds))
      } else if quota.selectors.isEmpty {
        let count = try view.count(below: prefix)
        used.add(CountedObject(some: count, of: type).amounts(at: seconds))
      }
    }
    if quota.storageBudget != nil, let bytes = view.storedBytes(in: namespace) {
      used[Quota.storageName] = Quantity("\((bytes + 1_023) / 1_024)Ki")
    }
    return used.filter(names.contains)
  }

  private static func total(
    _ objects: [Entry], for quota: Quota, at seconds: Int64
  ) -> ResourceList {
    var total = ResourceList()
    var start = 0
    for end in 1..<(objects.count + 1) {
      if end < objects.count, objects[end].share === objects[start].share { continue }
      let object = objects[start].share.object
      if quota.selectors.allSatisfy(object.matches) {
        total.add(object.amounts(at: seconds).times(end - start))
      }
      start = end
    }
    return total
  }

  /// Updates the cache for one type, decoding only the objects that changed.
  private mutating func refresh(
    _ type: ResourceType, below prefix: Bytes, of view: some StoreView
  ) throws(StoreFailure) -> Kind {
    let changes = try view.lastChanges(below: prefix)
    let former = kinds.removeValue(forKey: type.plural)?.objects ?? []
    var kind = Kind()
    kind.objects.reserveCapacity(changes.count)
    var index = 0
    for (key, revision) in changes {
      while index < former.count, isOrdered(former[index].key, before: key) { index += 1 }
      if index < former.count, former[index].revision == revision, former[index].key == key {
        kind.objects.append(former[index])
      } else if let record = try view.record(key) {
        kind.append(record, type)
      }
    }
    kinds[type.plural] = kind
    return kind
  }

  /// Caches the usage of more objects, up to the read limit. Returns false if some remain.
  mutating func prepare(
    for quota: Quota, in namespace: ByteString, of view: some StoreView,
    _ pass: inout some ReadBudget
  ) throws(StoreFailure) -> Bool {
    for type in view.kinds.types where type.isMeasured && quota.tracks(type) {
      let prefix = type.prefix(namespace: namespace)
      while let position = kinds[type.plural, default: Kind(position: prefix)].position {
        if pass.room == 0 { return false }
        let page = try view.records(prefix: prefix, from: position, limit: pass.room)
        pass.spend(page.records.count)
        var kind = kinds.removeValue(forKey: type.plural) ?? Kind()
        for record in page.records { kind.append(record, type) }
        kind.position = page.nextKey
        kinds[type.plural] = kind
      }
    }
    return true
  }
}
