internal import KeelsonPrimitives
internal import Synchronization

/// Freeing the memory of values and recent changes that clients do not use
/// (docs/adr/0014-values-behind-the-start.md).
extension Store {
  /// The interval at which the owner calls `beginPeriod`.
  package static let periodDuration = Duration.seconds(15)

  /// Ages the use of all keys. Afterwards, `releaseValues` and `evictValues` free what has become
  /// unused.
  package func beginPeriod() {
    let lastStart = state.withLock { state in
      let last = state.period
      state.period = UsePeriod(number: last.number + 1, start: state.revision)
      state.unusedSweep.request()
      return last.start
    }
    if configuration.smallStoreBytes != nil { recent.setAged(through: lastStart) }
  }

  func keepsUnusedValues(_ state: borrowing StoreState) -> Bool {
    state.newest.liveBytes <= configuration.smallStoreBytes ?? .max
  }
}

/// The unit of time in which the use of keys is measured.
struct UsePeriod: Sendable {
  var number: UInt32 = 1
  /// The store's revision when the period began.
  var start = Revision.zero
}

extension StoreState {
  /// Counts a read of a value in memory. `Store.keep` counts that of an evicted one.
  @inline(__always)
  func noteRead(of record: Record?) {
    guard let record, !record.lacksValue else { return }
    record.use.note(in: period.number)
  }
}

/// The position of the sweep over all keys that evicts unused values. One runs in each period, and
/// whenever the store's memory has grown by an eighth, so its cost for each write is constant.
struct UnusedValueSweep: Sendable {
  private static let growthBytesMin = 8 << 20

  /// The key to resume from. Nil between sweeps.
  private var next: Bytes?
  /// The store's memory at the end of the last sweep.
  private var sweptBytes = 0

  mutating func request() { next = next ?? [] }

  /// Returns the key at which to continue, or nil if no sweep is due.
  func start(_ bytes: Int) -> Bytes? {
    let hasGrown = bytes - sweptBytes > max(Self.growthBytesMin, sweptBytes / 8)
    return next ?? (hasGrown ? [] : nil)
  }

  mutating func note(_ next: Bytes?, _ bytes: Int) {
    self.next = next
    sweptBytes = bytes
  }
}
