/// When a key was last read or overwritten, in the store's periods (`Store.beginPeriod`).
///
/// A key is *in use* after two uses in a short time. So its creation, and a single scan of the store,
/// keep no value in memory.
struct KeyUse: Sendable {
  /// The periods for which a use counts. Ten minutes cover the status updates of a node.
  static let periods: UInt32 = 40

  /// The period of the last use, or 0 without one.
  private var last: UInt32 = 0
  private var isRepeated = false

  mutating func note(in period: UInt32) {
    isRepeated = isRecent(in: period)
    last = period
  }

  func isInUse(in period: UInt32) -> Bool { isRepeated && isRecent(in: period) }

  private func isRecent(in period: UInt32) -> Bool { last != 0 && period &- last <= Self.periods }
}
