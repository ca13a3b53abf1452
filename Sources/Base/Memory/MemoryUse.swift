/// What a request holds memory for. Each use has its own queue, and may have a part of the budget
/// to itself.
package enum MemoryUse: Int, CaseIterable, Sendable {
  /// A large request body, from its first bytes until the response.
  case body
  /// The body of a request that waits for other clients, as for a lock. It must not block their
  /// requests.
  case parked
  /// The decoded forms of a write, until it is committed.
  case write
  /// A read, until its client has received the response.
  case response
  /// An atomic apply, an undo or a recovery.
  case plan

  /// Returns the bytes that no other use can take, so that slow readers or a long plan cannot stop
  /// writes.
  func ownBytes(of capacity: Int) -> Int {
    switch self {
    case .body: capacity / 8
    case .write, .response: capacity / 16
    case .parked, .plan: 0
    }
  }

  /// Returns the bytes that several holders may have together, or nil if only the budget limits
  /// them.
  ///
  /// A request keeps its body while it waits for more memory. If bodies could fill the budget, all
  /// would wait.
  func ceiling(of capacity: Int) -> Int? {
    self == .body || self == .parked ? capacity / 8 : nil
  }
}
