import KeelsonMemory

@testable import KeelsonHTTPServer

extension MemoryBudget {
  /// Creates a budget that more unsent bytes crowd.
  convenience init(unsentBytesMax: Int) { self.init(capacity: min(unsentBytesMax, .max / 4) * 4) }
}

extension RequestBudget {
  /// Creates a budget in which bodies may have `limit` bytes together.
  init(limit: Int) { self.init(MemoryBudget(capacity: min(limit, .max / 8) * 8)) }

  var heldBytes: Int { memory.bytes(of: .body) }

  func isAwaited() -> Bool { memory.statistics.waiting > 0 }
}
