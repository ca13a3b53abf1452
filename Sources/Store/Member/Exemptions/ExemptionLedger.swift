internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Bounds what exempt updates add to each object, so that they are no way around a budget.
///
/// The bound is for each object, so the updates of one cannot prevent the deletion of another.
struct ExemptionLedger {
  /// An update that a lack of space has refused.
  struct Update {
    let record: Record
    let newByteCount: Int
    let effect: UpdateEffect
  }

  private struct Account: Hashable {
    let key: Bytes
    let createRevision: Revision
    let isStatus: Bool
  }

  private struct Balance {
    var bytes = 0
    var updates = 0
    /// The size of the value with the growth of the last exempt update.
    var valueBytes = 0
    /// The revision that this update was to replace.
    var revision = Revision.zero
  }

  private static let accountsMax = 100_000
  private var balances: [Account: Balance] = [:]

  /// Charges an update to its object, and returns whether it is exempt from the refusal.
  mutating func grant(
    _ update: Update, from origin: WriteOrigin, against refusal: ProposalError, isDryRun: Bool
  ) -> Bool {
    let kind = update.effect.kind
    guard kind.overrides(refusal) else { return false }
    // An API server sets the timestamp once, in a request that carries no data.
    if kind == .startsDeletion, origin == .apiServer { return true }

    let record = update.record
    let isStatus = if case .status = kind { origin == .apiServer } else { false }
    let account = Account(
      key: record.key, createRevision: record.createRevision, isStatus: isStatus)
    let last = balances[account] ?? Balance()
    var balance = last
    // The value may have shrunk since, or the last update may have failed.
    balance.bytes = max(0, balance.bytes - max(0, balance.valueBytes - record.valueCount))

    let ownBytes = record.valueCount - balance.bytes
    // Bookkeeping leaves most of the allowance to the steps of a deletion.
    let allowance = ReplicaLimits.exemptUpdateBytes / (kind == .bookkeeping ? 4 : 1)
    let bytesMax = isStatus ? ReplicaLimits.exemptStatusBytes : min(ownBytes, allowance)
    balance.bytes += max(0, update.effect.growth)
    balance.valueBytes = max(record.valueCount, update.newByteCount)
    balance.revision = record.revision.main
    guard update.effect.growth <= 0 || balance.bytes <= bytesMax else { return false }

    // Each update adds history, whatever it does to the size of the object.
    if refusal.isThrottling || refusal == .noSpace, !isStatus {
      balance.updates += 1
      guard balance.updates <= ReplicaLimits.exemptUpdates else { return false }
    }

    // An update of an older revision will fail.
    if isDryRun || balance.revision < last.revision { return true }
    if balance.revision == last.revision, balance.valueBytes < last.valueBytes {
      // Any of several concurrent updates may win, so the largest stays charged.
      balance.bytes = last.bytes
      balance.valueBytes = last.valueBytes
    }
    if balances.count >= Self.accountsMax { balances = [:] }
    balances[account] = balance
    return true
  }
}

extension UpdateEffect.Kind {
  fileprivate func overrides(_ refusal: ProposalError) -> Bool {
    switch self {
    case .startsDeletion, .removal, .unreadable: true
    case .status(let isForDeletion): isForDeletion || refusal != .noSpace
    case .bookkeeping: refusal != .noSpace && !refusal.isThrottling
    }
  }
}

extension ProposalError {
  fileprivate var isThrottling: Bool { if case .throttled = self { true } else { false } }
}
