internal import Synchronization

/// Records the times whose age a cell has formatted, which shows how the cell depends on the clock.
package final class AgeLog: Sendable {
  private let starts = Mutex<[Int64]>([])

  package init() {}

  func append(_ start: Int64) {
    starts.withLock { $0.append(start) }
  }

  /// Returns the times since the last call, in seconds since 1970.
  package func take() -> [Int64] {
    starts.withLock { exchange(&$0, with: []) }
  }
}
