internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// The history of a running store since its last compaction, through the etcd API.
package struct EtcdHistory: RecordHistory {
  private let store: KeelsonStore
  private let readsTimes: Bool

  private var client: StoreClient { store.client }
  private static let slash = UInt8(ascii: "/")

  /// - Parameter readsTimes: whether versions get their times, which takes a request for each.
  package init(_ store: KeelsonStore, readsTimes: Bool = false) {
    (self.store, self.readsTimes) = (store, readsTimes)
  }

  package func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) async throws
    -> Revision
  {
    var compacted = Revision.zero
    func pass(_ record: KeyValue, isCompacted: Bool = false) async throws {
      // Each lookup is a request, and a prefix can have very many old objects and Lease updates.
      let isRoutine = ResourceTable.kubernetes.type(ofKey: record.key).map(ObjectChange.isRoutine)
      let looksUp = keys.contains(record.key) || !isCompacted && isRoutine != true
      let seconds = looksUp ? try await seconds(of: record.modRevision) : nil
      let author = looksUp ? try await author(of: record) : nil
      try body(
        RecordVersion(
          StoredRecord(record), number: record.version, isCompacted: isCompacted, seconds: seconds,
          author: author))
    }
    for key in keys {
      let now = try await client.range(RangeRequest(.key(key)))
      let last = now.records.first?.modRevision ?? now.header.revision
      do { try await follow(key, from: Revision(1), to: last) { try await pass($0) } } catch let
        error
        as KeelsonError where error.code == .compacted
      {
        compacted = error.compactRevision
        try await forEach(at: key, revision: compacted) { try await pass($0, isCompacted: true) }
        try await follow(key, from: compacted.next, to: last) { try await pass($0) }
      }
    }
    return compacted
  }

  package func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await follow(prefix, from: revisions.lowerBound, to: revisions.upperBound) {
      body(StoredRecord($0))
    }
  }

  package func records(
    at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  )
    async throws -> [StoredRecord]
  {
    var records: [StoredRecord] = []
    for key in keys {
      try await forEach(at: key, revision: revision ?? .zero) {
        let record = StoredRecord($0)
        if isWanted(record) { records.append(record) }
      }
    }
    return records
  }

  package func revision(at moment: PastMoment) async throws -> Revision? {
    do {
      let revision: Revision? =
        switch moment {
        case .revision(let revision): revision
        case .time(let time, _): try await client.revision(at: time)
        }
      guard let revision else { return nil }
      do throws(KeelsonError) {
        _ = try await client.get(store.stored(Bytes(ResourceType.root.utf8)), revision: revision)
      } catch  where error.code == .permissionDenied {
        // The user may read only some objects, and learns about a compaction there.
      }
      return revision
    } catch  where error.code == .compacted {
      return nil
    } catch  where error.code == .unimplemented {
      throw SourceFailure("--at: the server does not record times; use --revision")
    }
  }

  private func seconds(of revision: Revision) async throws(KeelsonError) -> Int64? {
    guard readsTimes else { return nil }
    do { return try await client.time(of: revision)?.components.seconds } catch {
      if error.code == .unimplemented { return nil }
      throw error
    }
  }

  private func author(of record: KeyValue) async throws(KeelsonError) -> ChangeAuthor? {
    do { return try await client.author(of: record.key, at: record.modRevision) } catch {
      if error.code == .unimplemented { return nil }
      throw error
    }
  }

  private static func selection(_ key: Bytes) -> KeySelection {
    key.last == slash ? .prefix(key) : .key(key)
  }

  private func forEach(at key: Bytes, revision: Revision, _ body: (KeyValue) async throws -> Void)
    async throws
  {
    var request = RangeRequest(Self.selection(key), revision: revision)
    request.limit = Int64(RecordPages<KeelsonStore>.pageRecords)
    while true {
      let page = try await client.range(request)
      for record in page.records { try await body(record) }
      guard page.hasMore, let last = page.records.last else { return }
      request.keys.key = last.key + [0]
      if request.revision == .zero { request.revision = page.header.revision }
    }
  }

  private func follow(
    _ key: Bytes, from first: Revision, to last: Revision, _ body: (KeyValue) async throws -> Void
  ) async throws {
    if first > last { return }
    var request = WatchRequest(Self.selection(key), startRevision: first)
    request.announcesCreation = true
    let watch = client.watch(request)
    for try await response in watch {
      if response.isProgress, response.header.revision >= last { return }
      for event in response.events {
        if event.record.modRevision > last { return }
        try await body(event.record)
        if event.record.modRevision == last, key.last != Self.slash { return }
      }
      // Only a progress notification shows that no more events follow.
      await watch.requestProgress()
    }
    throw SourceFailure("the watch of the history has ended early")
  }
}
