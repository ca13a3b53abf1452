internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// The history of a running store since its last compaction, through the etcd API.
package struct EtcdHistory: RecordHistory {
  let store: KeelsonStore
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
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func pass(_ record: KeyValue, isCompacted: Bool = false) async throws {
      // Each lookup is a request, and a prefix can have very many old objects and Lease updates.
      let isRoutine = ResourceTable.kubernetes.type(ofKey: record.key).map(ObjectChange.isRoutine)
      let looksUp = keys.contains(record.key) || !isCompacted && isRoutine != true
      let time = looksUp ? try await time(of: record.modRevision) : nil
      let author = looksUp ? try await author(of: record) : nil
      try body(
        RecordVersion(
          StoredRecord(record), number: record.version, isCompacted: isCompacted, time: time,
          author: author))
    }
    // Only a watch has the changes below a prefix in the order in which a list of changes shows them.
    if !keys.contains(where: { $0.last == Self.slash }), let first = keys.first,
      try await hasIndex(probing: first)
    {
      let oldest = try await client.historyStart().revision
      compacted = oldest > Revision(1) ? oldest : .zero
      for key in keys where compacted != .zero {
        try await forEach(at: key, revision: compacted) { try await pass($0, isCompacted: true) }
      }
      try await forEachIndexed(of: keys, after: oldest, through: Revision(.max)) {
        try await pass($0)
      }
      return compacted
    }

    let oldVersion = try await oldEtcdVersion()
    // An old etcd sends all its history for each watch, so one watch serves all keys.
    let groups = oldVersion == nil || keys.isEmpty ? keys.map { [$0] } : [keys]
    for group in groups {
      let now = try await client.range(RangeRequest(.key(group[0])))
      let lastWrite = group.count == 1 ? now.records.first?.modRevision : nil
      let last = lastWrite ?? now.header.revision
      do {
        try await follow(group, from: Revision(1), to: last, oldVersion) { try await pass($0) }
      } catch let error as KeelsonError where error.code == .compacted {
        compacted = error.compactRevision
        for key in group {
          try await forEach(at: key, revision: compacted) { try await pass($0, isCompacted: true) }
        }
        try await follow(group, from: compacted.next, to: last, oldVersion) { try await pass($0) }
      }
    }
    return compacted
  }

  package func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await follow(
      [prefix], from: revisions.lowerBound, to: revisions.upperBound, oldEtcdVersion()
    ) {
      body(StoredRecord($0))
    }
  }

  package func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) async throws -> Revision {
    guard let first = keys.first else { return start }
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func pass(_ pair: KeyValue) async throws {
      let record = StoredRecord(pair)
      if isWanted(record) {
        try await body(record, author(of: pair))
      }
    }
    if try await hasIndex(probing: first) {
      return try await forEachIndexed(of: keys, after: start, through: last ?? Revision(.max)) {
        try await pass($0)
      }
    }

    // The server reads all its history for each watch, so one watch serves all keys.
    let scope = KeyScope(keys)
    let watched = Self.folder(of: keys)
    let current = try await client.range(RangeRequest(.key(watched))).header.revision
    let end = min(current, last ?? current)
    try await follow([watched], from: start.next, to: end, oldEtcdVersion()) {
      if scope.covers($0.key) { try await pass($0) }
    }
    return end
  }

  package func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    guard let first = keys.first, try await hasIndex(probing: first) else {
      return try await records(at: keys, revision: revision, where: isWanted)
    }
    var records: [StoredRecord] = []
    try await forEachIndexed(of: keys, after: revision, through: nil) {
      let record = StoredRecord($0)
      if isWanted(record) { records.append(record) }
    }
    return records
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
    do throws(KeelsonError) {
      let revision: Revision? =
        switch moment {
        case .revision(let revision): revision
        case .time(let time, _): try await client.revision(at: time)
        }
      guard let revision else { return nil }
      do throws(KeelsonError) {
        _ = try await client.get(store.stored(Bytes(ResourceType.root.utf8)), revision: revision)
      } catch {
        // The user may read only some objects, and learns about a compaction there.
        guard error.code == .permissionDenied else { throw error }
      }
      return revision
    } catch {
      if error.code == .compacted { return nil }
      guard error.code == .unimplemented else { throw error }
      throw SourceFailure(
        "the server does not record times; use --revision, or --backup-target with its mirror's backups"
      )
    }
  }

  package func hasTime(of revision: Revision) async throws -> Bool {
    try await client.time(of: revision) != nil
  }

  private func time(of revision: Revision) async throws(KeelsonError) -> Duration? {
    guard readsTimes else { return nil }
    do { return try await client.time(of: revision) } catch {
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

  /// Whether the server finds versions by their keys, which etcd and release 0.4.0 do not.
  private func hasIndex(probing key: Bytes) async throws(KeelsonError) -> Bool {
    do {
      _ = try await client.versions(
        of: .key(key), after: Revision(.max), through: nil, continuing: nil)
      return true
    } catch {
      // A role may cover the keys below a prefix, and not the prefix as a key.
      guard error.code == .unimplemented || error.code == .permissionDenied else { throw error }
      return error.code == .permissionDenied
    }
  }

  /// - Parameter last: nil for the replaced versions.
  /// - Returns: the last revision that was read.
  @discardableResult
  private func forEachIndexed(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    _ body: (KeyValue) async throws -> Void
  ) async throws -> Revision {
    var end: Revision?
    for key in keys {
      var previous: KeyValue?
      repeat {
        let page = try await client.versions(
          of: Self.selection(key), after: start, through: end ?? last, continuing: previous)
        // All pages must end at the same revision, although different members may serve them.
        let readable = page.header.revision
        end = end ?? last.map { min($0, readable) }
        guard readable >= end ?? readable else {
          throw SourceFailure("a member is still applying a large deletion; try again")
        }

        let records = page.records
        for record in records { try await body(record) }
        previous = page.hasMore ? records.last : nil
      } while previous != nil
    }
    return end ?? start
  }

  /// Returns the only key, or the longest prefix that all keys have.
  private static func folder(of keys: [Bytes]) -> Bytes {
    guard keys.count > 1 else { return keys[0] }
    let common = keys.reduce(keys[0][...]) { common, key in
      common.prefix(zip(common, key).prefix { $0 == $1 }.count)
    }
    return Bytes(common.prefix(through: common.lastIndex(of: slash) ?? 0))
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

  /// Returns the server's version if its progress notifications can overtake events, or else nil.
  private func oldEtcdVersion() async throws(KeelsonError) -> String? {
    do {
      let version = try await client.status().version
      return ProgressOrdering(serverVersion: version) == .afterEvents ? nil : version
    } catch {
      // Those releases report their status to every user.
      guard error.code == .permissionDenied else { throw error }
      return nil
    }
  }

  private func follow(
    _ keys: [Bytes], from first: Revision, to last: Revision, _ oldVersion: String?,
    _ body: (KeyValue) async throws -> Void
  ) async throws {
    guard let oldVersion else {
      for key in keys {
        try await follow(key, from: first, to: last, body)
      }
      return
    }

    let exact = Set(keys)
    let prefixes = keys.filter { $0.last == Self.slash }
    do {
      try await followAllKeys(from: first, to: last) { record in
        let key = record.key
        guard exact.contains(key) || prefixes.contains(where: { key.starts(with: $0) }) else {
          return
        }
        try await body(record)
      }
    } catch let error as KeelsonError where error.code == .permissionDenied {
      throw SourceFailure(
        "the history of etcd \(oldVersion) needs read access to all keys;"
          + " that of 3.4.31, 3.5.13 and later releases does not")
    }
  }

  /// Needs no progress notification, because each revision after the first changes some key.
  private func followAllKeys(
    from first: Revision, to last: Revision, _ body: (KeyValue) async throws -> Void
  ) async throws {
    guard first <= last, last > Revision(1) else { return }
    // A watch from the compacted revision would silently lack the deletions of that revision.
    let start = Revision(max(1, first.rawValue - 1))
    for try await response in client.watch(.all, from: start) {
      let records = response.events.map(\.record)
      for record in records where (first...last).contains(record.modRevision) {
        try await body(record)
      }
      if let newest = records.last, newest.modRevision >= last { return }
    }
    throw SourceFailure("the watch of the history has ended early")
  }

  private func follow(
    _ key: Bytes, from first: Revision, to last: Revision, _ body: (KeyValue) async throws -> Void
  ) async throws {
    if first > last { return }
    var request = WatchRequest(Self.selection(key), startRevision: first)
    request.announcesCreation = true
    let watch = client.watch(request)
    for try await response in watch {
      if response.isProgress, watch.progressOrdering == .mayOvertakeEvents {
        throw SourceFailure(
          "only some members run an etcd before 3.4.31 or 3.5.13: give --endpoints one member")
      }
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
