internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Decides which keys a list must read, and which events a watch must get.
struct ListQuery: Sendable {
  /// The keys of all objects that the request may select, from its continue token on.
  let keys: KeyRange
  /// The prefix of `keys`.
  private let prefix: Bytes
  private let type: ResourceType
  private let isClusterWide: Bool
  private let selector: ObjectSelector
  /// Whether the request names no single object, and selects objects as they are stored: a webhook may change any field.
  private let mayUseIndex: Bool
  private let isContinuation: Bool

  init(_ type: ResourceType, _ path: ObjectPath, _ options: ListOptions) {
    self.type = type
    selector = options.selector
    let namespace = type.isNamespaced ? path.namespace ?? selector.singleNamespace : nil
    let name = namespace != nil || !type.isNamespaced ? selector.singleName : nil
    prefix = type.prefix(namespace: namespace)
    isClusterWide = namespace == nil
    let expectsWebhook =
      type.conversion != nil && type.apiVersion(path.resource.version) != type.storageVersion
    mayUseIndex = name == nil && !expectsWebhook && !selector.selectsAll
    isContinuation = options.start != nil
    var keys = name.map { KeyRange(type.key(namespace: namespace, name: $0)) } ?? .prefix(prefix)
    if let start = options.start?.key(prefix: type.prefix(namespace: path.namespace)),
      isOrdered(keys.key, before: start), let end = keys.upperBound
    {
      keys = KeyRange(isOrdered(start, before: end) ? start : end, end: end)
    }
    self.keys = keys
  }

  /// Opens the records at a revision, which is zero for the current one. They must still be matched with the selector.
  /// - Parameter retry: called, on any thread, after an index was built for the request. If nil, the request does not wait.
  /// - Returns: the records and their number, or nil if `retry` will be called.
  func open(
    at revision: Revision, showing visibility: Visibility?, in context: ReadContext,
    retry: SelectorIndexes.Waiter?
  ) throws(APIError) -> (records: ListSource, count: Int)? {
    let store = context.store.caching(in: context.decryptedRecords)
    let indexed = revision == .zero ? store.raw.currentRevision : revision
    if let visible = VisibleKeys(visibility, of: type) {
      return try open(visible.ranges(in: keys), at: indexed, in: store)
    }
    switch lookUp(at: indexed, in: context, retry: retry) {
    case .waiting: return nil
    case .candidates(let found):
      let sorted = found.lazy.filter(keys.contains).sorted { isOrdered($0, before: $1) }
      let read = RetainedRead(of: sorted.map { KeyRange($0) }, at: indexed, in: store.raw)
      return (.keys(sorted[...], read, store), sorted.count)
    case .unavailable: return try open([keys], at: revision, in: store)
    }
  }

  /// Opens parts of the keys. No other key is read or counted.
  private func open(
    _ ranges: [KeyRange], at revision: Revision, in store: DecryptingStore
  ) throws(APIError) -> (records: ListSource, count: Int) {
    var (revision, count) = (revision, 0)
    for keys in ranges {
      var operation = RangeOperation(keys)
      operation.revision = revision
      do throws(StoreError) {
        let cursor = try store.raw.cursor(operation)
        (revision, count) = (cursor.revision, count + cursor.count)
      } catch { throw APIError(reading: error, isContinuation: isContinuation) }
    }
    let read = RetainedRead(of: ranges, at: revision, in: store.raw)
    return (.ranges(ranges[...], read, type.isCustom ? store.covering(prefix) : store), count)
  }

  /// Returns the current records if they are few, small and in memory. Returns nil if the list needs
  /// a reader thread.
  /// - Parameter isCheapToEncode: whether the response is made directly from stored protobuf.
  func smallResult(
    in context: ReadContext, isCheapToEncode: Bool
  ) -> (records: ListSource, count: Int)? {
    let store = context.store
    if keys.isSingleKey { return singleObject(in: store) }
    guard mayUseIndex, isCheapToEncode, !isContinuation, store.covering(prefix) == nil else {
      return nil
    }
    let revision = store.raw.currentRevision
    guard revision <= store.raw.completeRevision,
      let found = context.selectorIndexes.quickLookUp(
        selector, below: prefix, at: revision, maximum: SizeThreshold.inlineListObjects)
    else { return nil }
    var (records, size) = ([Record](), 0)
    records.reserveCapacity(found.count)
    for key in found.sorted(by: { isOrdered($0, before: $1) }) {
      // An object that is missing or newer was perhaps still there at the revision.
      guard let record = store.raw.get(key, in: key.indices).record,
        record.revision.main <= revision, !record.lacksValue, !store.mayLackDefaults(record)
      else { return nil }
      size += record.valueCount
      if size > SizeThreshold.inlineCopy { return nil }
      records.append(record)
    }
    return (.records(records[...], at: revision), records.count)
  }

  private func singleObject(in store: DecryptingStore) -> (records: ListSource, count: Int)? {
    let (record, revision) = store.raw.get(keys.key, in: 0..<keys.key.count)
    guard let record else { return (.records([], at: revision), 0) }
    guard record.valueCount <= SizeThreshold.inlineRead, let record = store.resident(record) else {
      return nil
    }
    return (.records([record], at: revision), 1)
  }

  /// Returns the partitions that contain all objects which a watch selects, or nil if its selector has no equality.
  func partition(in store: DecryptingStore) -> (scope: ChangeJournals.Scope, values: Set<Bytes>)? {
    func scope(_ fields: [SelectorField]) -> ChangeJournals.Scope {
      let maxBytes = type.isCustom ? SizeThreshold.classifiedJSON : SizeThreshold.classifiedProtobuf
      return ChangeJournals.Scope(
        prefix: type.prefix(namespace: nil),
        classifier: ObjectClassifier(fields: fields, maxBytes: maxBytes, store: store))
    }
    if keys.isSingleKey { return (scope([]), [keys.key]) }
    guard mayUseIndex else { return nil }

    // Any of the equalities may be the selective one, so the partitions combine them.
    var fields: [SelectorField] = []
    var partitions: [Bytes] = [[]]
    for (field, values) in selector.equalities where fields.count < SizeThreshold.watchedFields {
      guard partitions.count * values.count <= SizeThreshold.watchedValues else { continue }
      fields.append(field)
      partitions = partitions.flatMap { name in
        values.map { ObjectClassifier.partition(name, narrowedBy: $0) }
      }
    }
    return fields.isEmpty ? nil : (scope(fields), Set(partitions))
  }

  private func lookUp(
    at revision: Revision, in context: ReadContext, retry: SelectorIndexes.Waiter?
  ) -> SelectorIndexes.Lookup {
    let store = context.store.raw
    let minimum =
      type.conversion == nil ? SizeThreshold.indexedObjects : SizeThreshold.indexedCostlyObjects
    guard mayUseIndex, revision >= store.compactedRevision, revision <= store.completeRevision,
      let count = store.count(below: prefix), count >= minimum
    else { return .unavailable }
    // Reading a key by itself, and sorting it, costs several times as much as reading the next one in a scan.
    let maximum = min(count / 4, SizeThreshold.indexCandidates)
    return context.selectorIndexes.lookUp(
      selector, below: prefix, isClusterWide: isClusterWide, at: revision, maximum: maximum,
      waiter: retry)
  }
}
