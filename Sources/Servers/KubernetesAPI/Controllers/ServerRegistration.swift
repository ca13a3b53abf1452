internal import KeelsonControllers
internal import KeelsonEncryption
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Keeps this member's `ServerRecord` in the store while it is ready. Renewing a lease writes no revision.
final class ServerRegistration: Sendable {
  private let context: KubernetesContext
  private let key: Bytes
  /// The lease of the record: `.none` before the first, and nil after `withdraw`.
  private let lease = Mutex<LeaseID?>(LeaseID.none)

  private static let leaseSeconds: Int64 = 15
  private static let renewalInterval = Duration.seconds(2)
  private static let withdrawalTimeout = Duration.seconds(1)

  init(_ context: KubernetesContext) {
    self.context = context
    key = ServerRecord.key(of: context.member.id)
  }

  /// Registers and renews until `withdraw` is called. A failure is retried at the next interval.
  func run(_ record: ServerRecord) async {
    let member = context.member
    while let current = lease.withLock({ $0 }) {
      let isRegistered =
        current != .none && member.store.get(key, in: key.indices).record?.lease == current
      // The leader lists itself, so a single member needs no record.
      if member.members.count > 1, member.hasLeader, !member.isQuarantined {
        if context.store.encryption.mismatch != nil {
          if isRegistered { _ = await commit(.revokeLease(current)) }
        } else if isRegistered {
          member.renewLease(current) { _ in }
        } else {
          await register(record)
        }
      }
      try? await Task.sleep(for: Self.renewalInterval)
    }
  }

  private func register(_ record: ServerRecord) async {
    let new = context.member.makeLeaseID()
    guard await commit(.grantLease(new, seconds: Self.leaseSeconds)) else { return }
    let isWanted = lease.withLock { lease in
      if lease != nil { lease = new }
      return lease != nil
    }
    var put = PutOperation(key: key, value: record.encoded)
    put.lease = new
    if isWanted { _ = await commit(.put(put)) }
  }

  /// Removes the record, so that the member leaves the `kubernetes` Service before its lease expires.
  func withdraw() async {
    guard let current = lease.withLock({ $0.take() }), current != .none, context.member.hasLeader
    else { return }
    let (done, signal) = AsyncStream.makeStream(of: Void.self)
    context.member.propose(.store(.revokeLease(current)), by: context.member.administrator) {
      _, _ in
      signal.finish()
    }
    Task {
      try? await Task.sleep(for: Self.withdrawalTimeout)
      signal.finish()
    }
    for await _ in done {}
  }

  private func commit(_ command: StoreCommand) async -> Bool {
    await withCheckedContinuation { continuation in
      context.member.propose(.store(command), by: context.member.administrator) { result, _ in
        continuation.resume(returning: (try? result.get()) != nil)
      }
    }
  }
}
