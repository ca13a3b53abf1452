package import KeelsonRequests
package import KeelsonAPIMachinery
package import KeelsonPrimitives
package import KeelsonSerialization
internal import Synchronization

/// Reads the parameters of the bindings that match one write, each only once.
///
/// So the plans before and after a webhook's call see the same parameters.
package final class ParameterReader: Sendable {
  package struct Query: Hashable, Sendable {
    /// A key, or a prefix that ends with a slash.
    package let key: Bytes
    /// The records below a prefix that this does not select may be left out.
    package let selector: ObjectSelector

    package var isPrefix: Bool { key.last == UInt8(ascii: "/") }
  }

  /// What testing the labels of one record charges to the work budget.
  package static let stepsPerRecord = 100

  private let read: @Sendable (Query) -> Result<[StoredRecord], APIError>
  private let results = Mutex<[Query: [StoredRecord]]>([:])
  private let failure = Mutex<APIError?>(nil)

  /// - Parameter read: returns records in key order. It may block on disk I/O.
  package init(_ read: @escaping @Sendable (Query) -> Result<[StoredRecord], APIError>) {
    self.read = read
  }

  func records(for query: Query) throws(PolicyError) -> [StoredRecord] {
    if let known = results.withLock({ $0[query] }) { return known }
    do throws(APIError) {
      try checkReads()
      let records = try read(query).get()
      results.withLock { $0[query] = records }
      return records
    } catch {
      failure.withLock { $0 = error }
      throw PolicyError(error.message, canBeIgnored: false)
    }
  }

  /// Throws if a read has failed. That is the server's fault, whatever a `failurePolicy` says.
  func checkReads() throws(APIError) {
    if let error = failure.withLock({ $0 }) { throw error }
  }
}
