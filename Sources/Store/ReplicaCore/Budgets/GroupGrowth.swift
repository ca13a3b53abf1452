internal import KeelsonMVCC
internal import KeelsonPrimitives

/// What a command may do to the size of each group.
struct GroupGrowth {
  struct Change {
    /// What new and longer values add.
    var taken: Int64 = 0
    /// What deleted and shorter values release.
    var freed: Int64 = 0
    /// The size of all values. Each of them becomes history when it is replaced.
    var written: Int64 = 0

    static func + (left: Change, right: Change) -> Change {
      Change(
        taken: left.taken + right.taken, freed: left.freed + right.freed,
        written: left.written + right.written)
    }
  }

  /// The put of a Kubernetes Lease.
  struct LeaseWrite {
    /// The key of the Lease. New Leases share the prefix of their namespace, or each new name
    /// would get a rate of its own.
    let account: StorageGroup
    let bytes: Int64
  }

  private(set) var changes: [StorageGroup: Change] = [:]
  /// What the command takes in the whole store.
  private(set) var total: Int64 = 0
  /// The last Lease that the command writes.
  private(set) var lease: LeaseWrite?

  /// The most that a record takes besides its key and value.
  private static let recordOverheadBytes = 64

  /// The changes of narrow groups first, so that an error names the most precise cause.
  var sorted: [(key: StorageGroup, value: Change)] { changes.sorted { $0.key < $1.key } }

  init(_ command: Command, in store: Store, _ table: UsageTable) {
    switch command {
    case .store(.put(let put)): add(put, replacing: store.residentRecord(put.key), table)
    case .store(.transaction(let transaction)), .cleanup(let transaction):
      if transaction.failure.contains(where: \.containsPut) {
        add(eitherBranchOf: transaction, store, table)
      } else {
        add(transaction.success, store, table)
      }
    default: break
    }
  }

  private init(_ steps: [TransactionOperation.Step], in store: Store, _ table: UsageTable) {
    add(steps, store, table)
  }

  private mutating func add(
    _ steps: [TransactionOperation.Step], _ store: Store, _ table: UsageTable
  ) {
    var deleted: Set<Bytes> = []
    for step in steps {
      switch step {
      case .put(let put):
        add(put, replacing: deleted.contains(put.key) ? nil : store.residentRecord(put.key), table)
      case .deleteRange(let deletion) where deletion.keys.isSingleKey:
        let key = deletion.keys.key
        guard deleted.insert(key).inserted, let record = store.residentRecord(key) else { continue }
        add(Change(freed: StorageUsage(record).bytes), at: key, table)
      case .transaction(let nested): add(eitherBranchOf: nested, store, table)
      // The size of a range would cost a scan, so its deletion frees nothing in advance.
      case .deleteRange, .range: break
      }
    }
  }

  /// The branch is not known before the transaction is applied. So the larger one counts, and
  /// neither frees anything.
  private mutating func add(
    eitherBranchOf transaction: TransactionOperation, _ store: Store, _ table: UsageTable
  ) {
    let success = GroupGrowth(transaction.success, in: store, table)
    let failure = GroupGrowth(transaction.failure, in: store, table)
    let larger = success.changes.merging(failure.changes) {
      Change(taken: max($0.taken, $1.taken), written: max($0.written, $1.written))
    }
    let certain = larger.mapValues { Change(taken: $0.taken, written: $0.written) }
    changes.merge(certain, uniquingKeysWith: +)
    total += max(success.total, failure.total)
  }

  private mutating func add(_ put: PutOperation, replacing former: Record?, _ table: UsageTable) {
    let valueBytes = put.ignoresValue ? former?.valueCount ?? 0 : put.value.count
    let recordBytes = put.key.count + valueBytes + Self.recordOverheadBytes
    let added = Int64(former.map { valueBytes - $0.valueCount } ?? recordBytes)
    let change = Change(taken: max(0, added), freed: max(0, -added), written: Int64(recordBytes))
    add(change, at: put.key, table)

    if let namespace = Self.namespacePrefix(ofLease: put.key) {
      let account = StorageGroup(prefix: former == nil ? Bytes(namespace) : put.key)
      lease = LeaseWrite(account: account, bytes: change.written)
    }
  }

  private mutating func add(_ change: Change, at key: Bytes, _ table: UsageTable) {
    var groups = table.groups(of: key)
    if key.starts(with: StorageBudgets.ownKeys) {
      // The budget of a prefix such as `/` must not cover the budgets themselves.
      groups.removeAll { !$0.isCountedByDefault }
    } else if !key.starts(with: StorageGroup.objectRoot) {
      groups.append(.rawKeys)
    } else if groups[0].prefix == StorageBudgets.quotaPrefix {
      // A ResourceQuota must stay writable, or its namespace's budget could not be raised.
      groups.removeAll { $0.prefix == nil }
    }

    total += change.taken
    for group in groups {
      changes[group] = changes[group, default: Change()] + change
    }
  }

  /// Returns a key without its name if it ends with `leases/NAMESPACE/NAME`, under any `--etcd-prefix`.
  private static func namespacePrefix(ofLease key: Bytes) -> ArraySlice<UInt8>? {
    let segments = key.split(separator: UInt8(ascii: "/"))
    guard let name = segments.last, segments.dropLast(2).last?.elementsEqual("leases".utf8) == true
    else { return nil }
    return key[..<name.startIndex]
  }
}
