internal import KeelsonEtcdReplay
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// The cluster's log, as far as any member has it.
struct MergedLog {
  struct Item {
    let member: Int
    let place: LogSalvage.Place

    var index: LogIndex { place.index }
  }

  /// In the order of their indexes, which may have gaps.
  private(set) var items: [Item] = []
  private let logs: [LogSalvage]

  private static let comparedEntries = 64

  init(_ logs: [LogSalvage]) {
    self.logs = logs
    // Only the last leader's followers have no entries that were overwritten elsewhere.
    let lastTerm = logs.compactMap(\.entries.last?.term).max()
    var all: [Item] = []
    for (member, log) in logs.enumerated() {
      let isCurrent = log.entries.last?.term == lastTerm
      for place in log.entries where isCurrent || place.index <= log.commit {
        all.append(Item(member: member, place: place))
      }
    }
    if logs.count > 1 {
      all.sort { ($0.index, $1.place.term) < ($1.index, $0.place.term) }
    }

    for item in all {
      if let last = items.last, last.index == item.index || last.place.term > item.place.term {
        continue
      }
      items.append(item)
    }
  }

  var lastIndex: LogIndex { items.last?.index ?? .zero }

  func entry(at position: Int) throws(SnapshotError) -> EtcdLogEntry {
    try logs[items[position].member].entry(at: items[position].place)
  }

  /// Whether the members agree on their last committed entries. Those of a restored cluster have the IDs
  /// of the former one.
  func isOfOneHistory() throws(SnapshotError) -> Bool {
    for (member, log) in logs.enumerated() where logs.count > 1 {
      for place in log.entries.lazy.filter({ $0.index <= log.commit }).suffix(Self.comparedEntries)
      {
        let position = items.indices.partitioningIndex { items[$0].index >= place.index }
        guard position < items.count, items[position].index == place.index,
          items[position].member != member
        else { continue }
        if try entry(at: position).data != log.entry(at: place).data { return false }
      }
    }
    return true
  }

  /// Whether it has every entry after an index.
  func isContinuous(after index: LogIndex) -> Bool {
    index >= lastIndex
      || items.count { $0.index > index } == lastIndex.rawValue - index.rawValue
  }

  /// Whether a database at a position can belong to this log. A restore starts the indexes anew.
  func fits(_ state: SnapshotState) -> Bool {
    guard let next = items.first(where: { $0.index >= state.consistentIndex }) else {
      let isCut = !logs.contains { $0.hasItsEnd || $0.followsRestore }
      return items.last.map { isCut && $0.place.term <= state.term } ?? true
    }
    // etcd 3.4 stores no term.
    if state.term == .zero { return true }
    return next.index == state.consistentIndex
      ? next.place.term == state.term : next.place.term >= state.term
  }

  /// Returns the index of the entry that wrote the databases' last record, unless one up to an index can have.
  func indexOfLastRecord(in stored: StoredVersions, after index: LogIndex) throws -> LogIndex? {
    guard let (key, record) = stored.newest.max(by: { $0.value.revision < $1.value.revision })
    else { return nil }
    func writes(_ position: Int) throws -> Bool {
      try entry(at: position).change?.canWrite(record, at: key) == true
    }

    let split = items.indices.partitioningIndex { items[$0].index > index }
    guard try (0..<split).last(where: writes) == nil else { return nil }
    return try (split..<items.count).first(where: writes).map { items[$0].index }
  }

  func value(at position: Int, put number: Int) throws -> Bytes {
    guard case let puts = try entry(at: position).change?.transaction?.puts ?? [],
      number < puts.count
    else { throw SnapshotError.failed(detail: "the log has changed while it was read") }
    return puts[number].value
  }
}

extension EtcdLogEntry {
  /// Nil unless it is a request for keys or leases.
  var change: StoreCommand? {
    guard kind == .request, case .store(let change)? = try? InternalRequest(decoding: data).command
    else { return nil }
    return change
  }
}

extension StoreCommand {
  /// A write to keys in the form that covers all.
  var transaction: TransactionOperation? {
    var whole = TransactionOperation()
    switch self {
    case .transaction(let transaction): return transaction
    case .put(let put): whole.success = [.put(put)]
    case .deleteRange(let deletion): whole.success = [.deleteRange(deletion)]
    default: return nil
    }
    return whole
  }

  fileprivate func canWrite(_ record: StoredVersions.Copy, at key: Bytes) -> Bool {
    if case .revokeLease(let lease) = self {
      return record.version == nil && record.former?.lease == lease
    }
    guard let transaction else { return false }
    let expected = transaction.comparisons.filter { $0.keys.key == key }.compactMap(
      \.expectedRevision)

    return expected.allSatisfy { record.former?.revision ?? 0 <= $0 && $0 < record.revision }
      && transaction.steps.contains { step in
        switch step {
        case .put(let put): put.key == key && .init(put.value) == record.version?.value
        case .deleteRange(let deletion): record.version == nil && deletion.keys.contains(key)
        case .range, .transaction: false
        }
      }
  }
}

extension TransactionOperation {
  /// The steps of both branches, at any depth.
  var steps: [Step] {
    (success + failure).flatMap { step in
      if case .transaction(let nested) = step { nested.steps } else { [step] }
    }
  }

  var puts: [PutOperation] {
    steps.compactMap { if case .put(let put) = $0 { put } else { nil } }
  }
}
