internal import Dispatch
internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonControllers
package import KeelsonDocuments
package import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
package import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import Synchronization

/// Ends the holds of volumes while this member is the leader (ADR 53).
///
/// It needs only the store, so it runs in the same way with the Kubernetes API and behind a
/// kube-apiserver. It reads no volume while nothing is held.
package final class VolumeHoldThread: Sendable {
  private let member: Member
  private let store: DecryptingStore
  /// The grace period of this member's Kubernetes API; zero if it holds nothing.
  private let ownGraceSeconds: Int64
  private let log: @Sendable (MemberNotice) -> Void
  private let onObstacle: @Sendable (String?) -> Void
  private let summary = Mutex<Value?>(nil)
  private let isStopping = Atomic(false)
  private let clock = LinuxClock()
  private let startTime = LinuxClock().now()

  private static let pollNanoseconds: Int64 = 1_000_000_000
  private static let author = ChangeAuthor(builtIn: "volume-hold")

  /// - Parameter onObstacle: receives, once a second, why some volumes cannot be released, or nil.
  package init(
    _ member: Member, _ encryption: StorageEncryption, graceSeconds: Int64,
    log: @escaping @Sendable (MemberNotice) -> Void,
    onObstacle: @escaping @Sendable (String?) -> Void
  ) {
    self.member = member
    store = DecryptingStore(member.store, encryption)
    ownGraceSeconds = graceSeconds
    self.log = log
    self.onObstacle = onObstacle
  }

  package func start() throws(MemberError) {
    _ = try MemberThread("keelson-volumes") { [self] in run() }
  }

  /// Starts no further work. It does not wait, because a write in flight ends only when the member stops.
  package func stop() { isStopping.store(true, ordering: .relaxed) }

  /// The held volumes for `status`; nil on a follower, and while the hold is off.
  ///
  /// Every user can read it, so it identifies the volumes only by their UIDs.
  package var report: Value? { summary.withLock { $0 } }

  private var isRunning: Bool { !isStopping.load(ordering: .relaxed) }

  private var now: Duration { clock.now() - startTime }

  private func run() {
    let pause = FutexSignal()
    var feed: VolumeFeed?
    while isRunning {
      do throws(StoreFailure) { onObstacle(try poll(&feed)) } catch {
        feed.take()?.close()
        summary.withLock { $0 = nil }
        onObstacle(String(error.message))
      }
      pause.wait(timeoutNanoseconds: Self.pollNanoseconds)
    }
    feed?.close()
  }

  /// Returns why some volumes cannot be released, if so.
  private func poll(_ feed: inout VolumeFeed?) throws(StoreFailure) -> String? {
    let policy = mayWrite ? try followPolicy() : nil
    let graceSeconds = max(ownGraceSeconds, policy?.graceSeconds ?? 0)
    guard mayWrite, graceSeconds > 0 else {
      feed.take()?.close()
      summary.withLock { $0 = nil }
      let isUnreadable = policy != nil && graceSeconds == 0
      return isUnreadable ? "the policy \(VolumeHoldPolicy.name) is encrypted or damaged" : nil
    }

    if feed?.isOutdated == true { feed.take()?.close() }
    let current = if let feed { feed } else { try VolumeFeed(store, member.watches) { now } }
    feed = current
    try current.catchUp { now }

    let unreadable = current.holds.unreadable.min { isOrdered($0, before: $1) }
    // No hold begins that this member could not end.
    if let policy, !policy.isBound, unreadable == nil { try bind(policy, creating: true) }
    publish(current.holds, graceSeconds)
    let refusal = annotate(current.holds.changes(after: .seconds(graceSeconds), at: now))
    return unreadable.map { "\(ByteString(decoding: $0)) is encrypted or damaged" } ?? refusal
  }

  /// A mirror's copy, and a store into which another is being copied, get no writes of their own.
  private var mayWrite: Bool {
    guard isRunning, member.isLeader, store.encryption.mismatch == nil else { return false }
    return !member.store.isMirrorCopy && !member.isPausedForMigration
  }

  private func publish(_ holds: VolumeHolds, _ graceSeconds: Int64) {
    let held = holds.held
    let time = now
    let next = held.prefix(KubernetesLimits.reportedVolumes).map { hold in
      let left = max(0, graceSeconds - (time - hold.since).components.seconds)
      return Value.object(["secondsLeft": .integer(left), "uid": .string(hold.volume.uid)])
    }
    let report = Value.object([
      "graceSeconds": .integer(graceSeconds), "held": .integer(Int64(held.count)),
      "next": .array(next),
    ])
    summary.withLock { $0 = report }
  }

  // MARK: Volumes

  /// Writes the changes, and returns the first refusal. What has failed is due again at the next poll.
  private func annotate(_ changes: [VolumeHolds.Change]) -> String? {
    var refusal: String?
    var written = 0
    for change in changes where written < KubernetesLimits.volumeReleasesPerPass && isRunning {
      let key = String(decoding: change.key, as: UTF8.self)
      do throws(APIError) {
        guard let record = try store.readRecord(change.key),
          let changes = try change.transaction(replacing: record, at: .now)
        else { continue }
        written += 1
        guard commit(try TransactionOperation(changes, in: store)) else { break }
        if change.annotation == nil { continue }
        log(MemberNotice(.information, "the hold of a volume has ended", [.init("key", key)]))
      } catch { refusal = refusal ?? "\(key): \(error.message)" }
    }
    return refusal
  }

  // MARK: The policy's binding

  private struct Policy {
    let revision: Revision
    /// Nil if the policy cannot be read.
    let graceSeconds: Int64?
    /// Zero if there is no binding.
    let bindingRevision: Revision

    var isBound: Bool { bindingRevision != .zero }

    var leaseSeconds: Int64 { min(graceSeconds ?? .max, KubernetesLimits.volumeHoldLeaseSeconds) }
  }

  /// Returns the policy, and renews its binding. A binding without a policy is deleted.
  private func followPolicy() throws(StoreFailure) -> Policy? {
    let binding = try record(VolumeHoldPolicy.bindingKey)
    guard let stored = try record(VolumeHoldPolicy.policyKey) else {
      guard binding != nil else { return nil }
      var transaction = TransactionOperation()
      transaction.comparisons = [Self.isUnchanged(VolumeHoldPolicy.policyKey, since: .zero)]
      transaction.success = [.deleteRange(.init(KeyRange(VolumeHoldPolicy.bindingKey)))]
      _ = commit(transaction)
      return nil
    }

    let policy = Policy(
      revision: stored.revision.main,
      graceSeconds: VolumeHoldPolicy.graceSeconds(of: VolumeFeed.object(of: stored, in: store)),
      bindingRevision: binding?.revision.main ?? .zero)
    guard let binding else { return policy }

    // An update through a kube-apiserver drops the lease, and a longer period needs a longer one.
    let seconds =
      binding.lease == .none ? 0 : try? wait { member.renewLease(binding.lease, completion: $0) }
    if let seconds, seconds < policy.leaseSeconds { try bind(policy, creating: false) }
    return policy
  }

  /// Puts the binding under a new lease. After a failure, the next poll tries again.
  private func bind(_ policy: Policy, creating: Bool) throws(StoreFailure) {
    // A policy that cannot be read may be encrypted, and a kube-apiserver might then refuse the binding.
    if creating, policy.graceSeconds == nil { return }
    let key = VolumeHoldPolicy.bindingKey
    var put = PutOperation(key: key, value: [])
    put.ignoresValue = !creating
    put.lease = member.makeLeaseID()
    do throws(APIError) {
      if creating { put.value = try store.encrypted(VolumeHoldPolicy.binding(at: .now), at: key) }
    } catch { throw StoreFailure(error.message, isFinal: false) }

    guard (try? propose(.grantLease(put.lease, seconds: policy.leaseSeconds))) != nil else {
      return
    }
    var transaction = TransactionOperation()
    transaction.comparisons = [
      Self.isUnchanged(key, since: policy.bindingRevision),
      Self.isUnchanged(VolumeHoldPolicy.policyKey, since: policy.revision),
    ]
    transaction.success = [.put(put)]
    if !commit(transaction) { _ = try? propose(.revokeLease(put.lease)) }
  }

  // MARK: The store

  private func record(_ key: Bytes) throws(StoreFailure) -> Record? {
    do throws(StoreError) {
      return try member.store.range(RangeOperation(KeyRange(key))).records.first
    } catch { throw StoreFailure(APIError(reading: error).message, isFinal: false) }
  }

  private static func isUnchanged(_ key: Bytes, since revision: Revision) -> Comparison {
    Comparison(KeyRange(key), .equal, .modRevision(revision.rawValue))
  }

  /// Returns whether the transaction was committed, and its comparisons held.
  private func commit(_ transaction: TransactionOperation) -> Bool {
    var result: CommandResult?
    do throws(ProposalError) { result = try propose(.transaction(transaction)) } catch {
      result = try? wait {
        member.retryIfExempt(
          transaction, from: .declared(.essential), by: member.administrator(for: Self.author),
          after: error, completion: $0)
      }
    }
    guard case .store(.transaction(let done))? = result else { return false }
    return done.succeeded
  }

  private func propose(_ command: StoreCommand) throws(ProposalError) -> CommandResult {
    try wait { completion in
      member.propose(.store(command), by: member.administrator(for: Self.author)) { result, _ in
        completion(result)
      }
    }
  }

  /// Blocks until a request to the member has completed.
  private func wait<Output: Sendable>(
    for request: (@escaping @Sendable (Result<Output, ProposalError>) -> Void) -> Void
  ) throws(ProposalError) -> Output {
    let outcome = Mutex<Result<Output, ProposalError>>(.failure(.stopped))
    let done = DispatchSemaphore(value: 0)
    request { result in
      outcome.withLock { $0 = result }
      done.signal()
    }
    done.wait()
    return try outcome.withLock { $0 }.get()
  }
}
