package import KeelsonSerialization

extension Failure {
  package init(ofStore failure: StoreFailure) { self.init(.error, failure.message, cause: failure) }
}

/// Runs `body`, and converts a `StoreFailure` to a `Failure`.
package func mappingFailure<Result>(
  _ body: () async throws(StoreFailure) -> Result
) async throws(Failure) -> Result {
  do throws(StoreFailure) {
    return try await body()
  } catch {
    throw Failure(ofStore: error)
  }
}
