internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Recognizes the commands of the etcd API whose author is recorded.
extension Command {
  /// Returns whether the command may change a Kubernetes object other than a Lease or an Event.
  func changesObjects(in store: Store) -> Bool {
    switch self {
    case .store(.put(let put)): put.changesObject(in: store)
    case .store(.deleteRange(let deletion)): deletion.keys.mayHoldObjects
    case .store(.transaction(let transaction)), .cleanup(let transaction):
      transaction.changesObjects(in: store)
    // A lease can have too many keys to look at.
    case .store(.revokeLease): true
    default: false
    }
  }
}

extension TransactionOperation {
  fileprivate func changesObjects(in store: Store) -> Bool {
    func changes(_ step: Step) -> Bool {
      switch step {
      case .put(let put): put.changesObject(in: store)
      case .deleteRange(let deletion): deletion.keys.mayHoldObjects
      case .transaction(let nested): nested.changesObjects(in: store)
      case .range: false
      }
    }
    return success.contains(where: changes) || failure.contains(where: changes)
  }
}

extension PutOperation {
  fileprivate func changesObject(in store: Store) -> Bool {
    /// Objects are stored as JSON, or after `k8s` as protobuf or encrypted.
    func isObject(_ value: UnsafeRawBufferPointer) -> Bool {
      unsafe value.first == UInt8(ascii: "{") || value.starts(with: "k8s".utf8)
    }
    guard KeyRange.mayHoldObject(key) else { return false }
    return unsafe value.withUnsafeBytes(isObject) || store.value(of: key, maySatisfy: isObject)
  }
}

extension KeyRange {
  private static let objects = KeyRange.prefix(StorageGroup.objectRoot)
  private static let routinePrefixes = ["leases/", "events/", "masterleases/"].map {
    StorageGroup.objectRoot + $0.utf8
  }

  fileprivate static func mayHoldObject(_ key: Bytes) -> Bool {
    unsafe key.withUnsafeBytes { key in
      unsafe key.begins(with: objects.key)
        && !routinePrefixes.contains { unsafe key.begins(with: $0) }
    }
  }

  fileprivate var mayHoldObjects: Bool {
    if isSingleKey { return Self.mayHoldObject(key) }
    return isOrdered(key, before: Self.objects.end)
      && (isOpen || isOrdered(Self.objects.key, before: end))
  }
}
