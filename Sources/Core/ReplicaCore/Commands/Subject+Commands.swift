public import Access
public import MVCC
public import Primitives

/// What commands need their author to be allowed: decided here for every door, when a command is proposed and
/// again when it is applied.
extension Subject {
  /// Throws unless the caller may have a command carried out.
  ///
  /// - Parameter store: tells which keys hang on leases. Cost: for a lease, a search for each of its keys.
  public func check(_ command: Command, in store: Store) throws(AccessError) {
    if isUnrestricted { return }
    switch command {
    case .store(let change): try check(change, in: store)
    case .cleanup(let transaction): try check(transaction, in: store)
    case .alarm: try check(.maintenance(.alarm))
    case .access, .memberPeerURLs, .membership, .timeMark, .startTimeline: try check(.root)
    // What members do by themselves; and who asks for a token has shown a password instead.
    case .issueToken, .memberAttributes, .memberInstance, .leaseExpire: break
    }
  }

  private func check(_ change: StoreCommand, in store: Store) throws(AccessError) {
    switch change {
    case .put(let put): try check(put, in: store)
    case .deleteRange(let deletion): try check(deletion)
    case .transaction(let transaction): try check(transaction, in: store)
    case .compact: try check(.maintenance(.compact))
    case .grantLease: try check(.login)
    case .revokeLease(let lease): try checkWrites(of: lease, in: store)
    case .checkpointLeases: break
    }
  }

  /// A key that hangs on a lease goes when the lease ends: whoever puts a further key on it gets a say in that,
  /// and so needs to be allowed to delete all of them.
  /// - Parameter isThere: whether the key is there before; nil if nobody knows.
  private func check(
    _ put: PutOperation, isThere: Bool? = nil, in store: Store
  ) throws(AccessError) {
    let keys = KeyRange(put.key)
    let value = put.ignoresValue ? nil : put.value
    try check(.keys(.write(isThere: isThere, value: value), keys))
    if put.lease != .none {
      // Permissions make no difference between writing and deleting.
      if hasAuthority { try check(.keys(.delete, keys)) }
      try checkWrites(of: put.lease, in: store)
    }
    if put.returnsPrevious { try check(.read(keys)) }
  }

  private func check(_ deletion: DeleteRangeOperation) throws(AccessError) {
    try check(.keys(.delete, deletion.keys))
    if deletion.returnsPrevious { try check(.read(deletion.keys)) }
  }

  /// Both branches are checked, nested transactions too: whether one runs would tell about keys.
  private func check(_ transaction: TransactionOperation, in store: Store) throws(AccessError) {
    // Permissions make no difference between reading a key and depending on it, nor between new keys and others.
    let conditions = hasAuthority ? WriteConditions(transaction) : WriteConditions()
    for comparison in transaction.comparisons {
      let use: KeyUse = conditions.areOf(comparison) ? .condition : .read
      try check(.keys(use, comparison.keys))
    }
    for step in transaction.success { try check(step, conditions, in: store) }
    for step in transaction.failure { try check(step, WriteConditions(), in: store) }
  }

  private func check(
    _ step: TransactionOperation.Step, _ conditions: WriteConditions, in store: Store
  ) throws(AccessError) {
    switch step {
    case .range(let range): try check(.read(range.keys))
    case .put(let put): try check(put, isThere: conditions.presence[put.key], in: store)
    case .deleteRange(let deletion): try check(deletion)
    case .transaction(let nested): try check(nested, in: store)
    }
  }

  /// Throws unless the caller has logged in, and owns a lease or may write every key of it. Whoever puts a key on
  /// somebody's lease leaves it to them when that goes; else one key of a stranger's would take the lease away from them.
  ///
  /// - Parameter most: keys to look at, for who must not be held up by a lease with very many.
  /// - Returns: false if it has more, and nothing is decided.
  @discardableResult
  public func checkWrites(
    of lease: LeaseID, in store: Store, atMost most: Int = .max
  ) throws(AccessError) -> Bool {
    try check(.login)
    if let caller, !caller.user.isEmpty, store.lease(lease)?.owner == caller.user.bytes {
      return true
    }
    if mayUseAll(.delete) { return true }
    return try checkKeys(of: lease, .delete, in: store, atMost: most)
  }

  /// Throws unless the caller has logged in and may read every key of a lease.
  public func checkReads(of lease: LeaseID, in store: Store) throws(AccessError) {
    try checkReads(of: [lease], in: store)
  }

  /// Throws unless the caller has logged in and may read every key of some leases.
  public func checkReads(of leases: [LeaseID], in store: Store) throws(AccessError) {
    try check(.login)
    if mayUseAll(.read) { return }
    for lease in leases { _ = try checkKeys(of: lease, .read, in: store, atMost: .max) }
  }

  /// Whether the caller may use all keys so, as root may: then those of a lease need not be looked at.
  private func mayUseAll(_ use: KeyUse) -> Bool {
    // Other rules tell the use of a range from that of a key: who may delete all objects at once may not delete one.
    if hasAuthority { return false }
    do throws(AccessError) {
      try check(.keys(use, .prefix([])))
      return true
    } catch { return false }
  }

  private func checkKeys(
    of lease: LeaseID, _ use: KeyUse, in store: Store, atMost most: Int
  ) throws(AccessError) -> Bool {
    var refusal: AccessError?
    var count = 0
    let isAllowed = store.everyKey(of: lease) { key in
      count += 1
      if count > most { return false }
      do throws(AccessError) {
        try check(.keys(use, KeyRange(key)))
        return true
      } catch {
        refusal = error
        return false
      }
    }
    if !isAllowed, count <= most, let refusal { throw refusal }
    return isAllowed
  }
}

/// What the conditions of a transaction say of the keys that its first branch writes.
private struct WriteConditions {
  /// Whether keys are there when the branch runs, as far as that is known.
  private(set) var presence: [Bytes: Bool] = [:]
  /// The keys that the branch writes by themselves.
  private var written: Set<Bytes> = []

  /// Nothing is known.
  init() {}

  init(_ transaction: TransactionOperation) {
    for comparison in transaction.comparisons {
      guard let isThere = Self.presence(in: comparison) else { continue }
      presence[comparison.keys.key] = isThere
    }
    if presence.isEmpty { return }
    for step in transaction.success {
      switch step {
      case .put(let put): written.insert(put.key)
      case .deleteRange(let deletion) where deletion.keys.isSingleKey:
        written.insert(deletion.keys.key)
      case .deleteRange, .range, .transaction: break
      }
    }
  }

  /// Whether a comparison asks for no more than that a key which is written has a certain revision: whoever may write it
  /// learns that anyway.
  func areOf(_ comparison: Comparison) -> Bool {
    !written.isEmpty && Self.presence(in: comparison) != nil
      && written.contains(comparison.keys.key)
  }

  /// Whether a key is there if a comparison of its numbers holds; nil if it compares something else.
  private static func presence(in comparison: Comparison) -> Bool? {
    guard comparison.keys.isSingleKey, comparison.relation == .equal else { return nil }
    switch comparison.target {
    case .version(let number), .createRevision(let number), .modRevision(let number):
      return number != 0
    case .value, .lease: return nil
    }
  }
}

extension Command {
  /// Whether nobody but a user, or the member by name, may want this while authentication is on.
  var needsAuthor: Bool {
    switch self {
    case .store(.checkpointLeases), .alarm, .memberAttributes, .memberInstance, .leaseExpire,
      .issueToken:
      false
    case .store, .access, .memberPeerURLs, .membership, .timeMark, .startTimeline, .cleanup: true
    }
  }
}
