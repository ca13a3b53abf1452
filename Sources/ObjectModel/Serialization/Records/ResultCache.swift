internal import KeelsonPrimitives
internal import Synchronization

/// Caches small results by a 64-bit hash of all that they depend on, and is cleared when it is full.
///
/// Each process has a random hash key, so clients cannot construct collisions.
package final class ResultCache<Result: Sendable>: Sendable {
  private let results = Mutex<[Int: Result]>([:])
  private let countMax: Int

  package init(countMax: Int) { self.countMax = countMax }

  /// Returns the result for the inputs that were fed to a hasher. `compute` runs without a lock.
  package func result(for inputs: Hasher, _ compute: () -> Result) -> Result {
    let key = inputs.finalize()
    if let known = results.withLock({ $0[key] }) { return known }
    let result = compute()
    results.withLock { results in
      if results.count >= countMax { results = [:] }
      results[key] = result
    }
    return result
  }
}

extension Hasher {
  /// Starts with the key and the revision of a record.
  package init(_ record: StoredRecord) {
    self.init()
    combine(record.modRevision)
    combine(record.key.count)
    unsafe record.key.withUnsafeBytes { unsafe combine(bytes: $0) }
  }
}
