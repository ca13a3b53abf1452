internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds out whether a running kube-controller-manager would delete recovered objects again.
///
/// Its garbage collector caches the UIDs of deleted owners as absent, and does not drop one when the owner returns. It
/// deletes a dependent whenever it has a reason to examine it, which may be days later. So no order of writes is safe,
/// but only a process that became the leader after the deletions.
struct ControllerManagerCheck {
  let store: any WritableObjectStore
  let history: DecryptedHistory

  static let advice = """
    nothing was written: the running kube-controller-manager remembers the deleted owners as absent, \
    and would delete their dependents again. Restart it, wait until the Lease \
    kube-system/kube-controller-manager has a new holder, and repeat the command. --force skips this check
    """

  static let warning: ByteString = """
    warning: restart kube-controller-manager, unless you know that these objects had no owners or \
    dependents when they were deleted. It remembers deleted owners as absent, and deletes their dependents
    """

  private static let leaseKey = ResourceType.builtIn("leases").key(
    namespace: "kube-system", name: "kube-controller-manager")
  /// A holder renews its Lease every two seconds.
  private static let renewalWait = Duration.seconds(5)

  /// Returns whether the current manager may have seen the deletion of one of these keys.
  /// - Parameter owners: keys that count only if the history shows their deletion.
  func remembersDeletion(of keys: Set<Bytes>, orOf owners: Set<Bytes>) async throws -> Bool {
    let all = keys.union(owners)
    guard !all.isEmpty, let lease = try await store.record(Self.leaseKey, revision: .zero),
      try await isHeld(lease)
    else { return false }
    guard let holder = Self.holder(of: lease) else { return !keys.isEmpty }

    var acquired: Revision?
    let compacted = try await history.forEachVersion(of: [Self.leaseKey]) {
      if acquired == nil, Self.holder(of: $0.record) == holder { acquired = $0.record.modRevision }
    }
    guard let acquired else { return true }
    // If the revision before is compacted, the manager is older than the history.
    if !keys.isEmpty,
      try await history.revision(at: .revision(Revision(max(1, acquired.rawValue - 1)))) == nil
    {
      return true
    }

    let first = max(acquired, compacted.next)
    let last = try await store.records(
      prefix: Self.leaseKey, from: Self.leaseKey, limit: 1, revision: .zero
    ).revision
    if last < first { return false }
    var hasSeenDeletion = false
    try await history.forEachChange(
      below: Bytes(ResourceType.root.utf8), in: first...last
    ) {
      if $0.value.isEmpty, all.contains($0.key) { hasSeenDeletion = true }
    }
    return hasSeenDeletion
  }

  /// Each process has its own identity. Nil if the Lease cannot be decoded.
  private static func holder(of lease: StoredRecord) -> ByteString? {
    StoredValue(lease.value).object?.string("spec", "holderIdentity")
  }

  private func isHeld(_ lease: StoredRecord) async throws -> Bool {
    if Self.holder(of: lease) == "" { return false }
    if let spec = StoredValue(lease.value).object?["spec"],
      let renewed = Timestamp.seconds(spec.string("renewTime")),
      renewed &+ spec.number("leaseDurationSeconds") > LinuxClock().wallTime().seconds
    {
      return true
    }
    // This machine's clock may be ahead of the holder's.
    try await Task.sleep(for: Self.renewalWait)
    return try await store.record(Self.leaseKey, revision: .zero)?.modRevision != lease.modRevision
  }
}
