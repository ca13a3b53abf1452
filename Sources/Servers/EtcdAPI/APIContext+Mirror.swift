internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// What a mirror's copy refuses (ADR 35).
extension APIContext {
  /// An ordinary store pays for the lookup only until its first write.
  var isMirrorCopy: Bool {
    if isOrdinaryStore.load(ordering: .relaxed) { return false }
    let isUsed = member.store.currentRevision >= MirrorKeys.firstRevision
    if member.store.isMirrorCopy { return true }
    isOrdinaryStore.store(isUsed, ordering: .relaxed)
    return false
  }

  /// Returns whether a command could give the copy a state that its source never had.
  func isForeignWrite(_ command: Command) -> Bool {
    switch command {
    case .store(.put): return true
    // This deletion turns a restored snapshot of the copy into an ordinary store.
    case .store(.deleteRange(let deletion)): return deletion.keys != .prefix(MirrorKeys.prefix)
    case .store(.transaction(let transaction)):
      guard transaction.failure.isEmpty, case .put(let put) = transaction.success.last else {
        return true
      }
      return put.key != MirrorKeys.state
    case .store(.revokeLease(let lease)): return !member.store.everyKey(of: lease) { _ in false }
    default: return false
    }
  }

  /// Returns whether the caller cannot tell which times of a copy are those of its source.
  func hidesUnseenPeriods(from call: ServerCall) -> Bool {
    isMirrorCopy && access.refusal(of: .read(.prefix(MirrorKeys.prefix)), for: call) != nil
  }
}

extension CallStatus {
  static let foreignWrite = CallStatus(
    .failedPrecondition,
    "this store is a mirror's copy: write to its source. Only if it was restored from a snapshot"
      + " of the copy, run `del --prefix /keelson/kubernetes/mirror/` on it")
  static let unseenPeriodsHidden = CallStatus(
    .failedPrecondition,
    "this store is a mirror's copy: its history needs read access to /keelson/kubernetes/mirror/")
}
