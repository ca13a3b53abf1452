internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Predicts which live objects controllers delete during a recovery, if they react at once.
struct CollectorModel {
  private var dependentsByUID: [ByteString: [PastObject]] = [:]
  private var goneUIDs: Set<ByteString> = []
  private var writtenKeys: Set<Bytes> = []
  private var deletedKeys: Set<Bytes> = []

  init(_ live: [PastObject]) {
    for object in live {
      for uid in object.parentUIDs { dependentsByUID[uid, default: []].append(object) }
    }
  }

  /// Returns the keys of the objects that are deleted once no object has one of these UIDs.
  func deletions(afterRemoving uids: [ByteString]) -> Set<Bytes> {
    var state = self
    state.remove(uids)
    return state.deletedKeys
  }

  /// Returns the keys of the objects that are deleted before a transaction overwrites them.
  func deletions(during transactions: [[RecoveryPlan.Item]]) -> Set<Bytes> {
    var state = self
    for items in transactions {
      state.writtenKeys.formUnion(items.map(\.past.record.key))
      state.remove(items.filter(\.isReplacement).compactMap(\.liveUID))
    }
    return state.deletedKeys
  }

  private mutating func remove(_ uids: [ByteString]) {
    var pending = uids
    while let uid = pending.popLast() {
      guard goneUIDs.insert(uid).inserted else { continue }
      for object in dependentsByUID[uid] ?? []
      where !writtenKeys.contains(object.record.key) && object.isDeleted(with: goneUIDs) {
        deletedKeys.insert(object.record.key)
        if let own = object.metadata?.uid { pending.append(own) }
      }
    }
  }
}

extension PastObject {
  /// The UIDs of its owners and, for a token, of its ServiceAccount.
  var parentUIDs: [ByteString] {
    let owners = (metadata?.owners ?? []).map(\.uid)
    guard let account = TokenAccount(of: record, type) else { return owners }
    return owners + [account.uid]
  }

  /// Whether a controller deletes it once no object has one of these UIDs.
  fileprivate func isDeleted(with uids: Set<ByteString>) -> Bool {
    let owners = metadata?.owners ?? []
    if !owners.isEmpty, owners.allSatisfy({ uids.contains($0.uid) }) { return true }
    return TokenAccount(of: record, type).map { uids.contains($0.uid) } ?? false
  }
}
