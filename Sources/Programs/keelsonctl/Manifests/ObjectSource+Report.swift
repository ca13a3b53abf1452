internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

extension AtomicRequest {
  /// Parses the parameters that a command's flags have produced.
  init(flags query: ObjectSource.Query) throws(Failure) {
    do throws(APIError) { try self.init(query.map { .init(ByteString($0), ByteString($1)) }) } catch
    {
      throw .badArguments(String(error.message))
    }
  }
}

extension ObjectSource {
  /// Applies files, and passes each object and error to `report`.
  func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int = 16, report: ApplyReport
  ) async throws -> ApplyResult {
    defer { report.finish() }
    let result = try await reporting(query) {
      try await apply(files, query, concurrency: concurrency) { report.take($0) }
    }
    report.take(result)
    return result
  }

  /// Returns the result of a dry run, and prints nothing.
  func preview(_ files: [any ManifestFile], _ query: Query) async throws -> ApplyResult {
    try await reporting(query) { try await apply(files, query, concurrency: 16) { _ in } }
  }

  /// Returns the versions of an apply set, oldest first.
  func versions(_ query: Query) async throws -> [ApplySetVersion] {
    try await report(query).list("versions").map { .init($0) }
  }

  /// Returns a response of `ApplySetReport`.
  func report(_ query: Query) async throws -> Value {
    try await reporting(query) { try await applySets(query) }
  }

  /// Returns why the etcd API cannot be reached, if so. A plan reports that as a server error.
  private func connectionError(behind error: APIError) async -> (any Error)? {
    guard error.code >= 500, let store = (self as? StoreSource)?.store as? KeelsonStore else {
      return nil
    }
    do { _ = try await store.client.isServing(timeout: .after(.seconds(1))) } catch {
      return error.code == .connectionFailed ? error : nil
    }
    return nil
  }

  private func reporting<Result>(_ query: Query, _ body: () async throws -> Result) async throws
    -> Result
  {
    _ = try AtomicRequest(flags: query)
    do { return try await body() } catch let error as APIError {
      let advice: Advice? = error.reason == "NotFound" ? .missingSet : nil
      throw Failure(
        .error, String(TerminalText.printable(error.message)),
        cause: await connectionError(behind: error) ?? error, advice: advice)
    } catch let error as SourceFailure where error.reason == "NotFound" {
      // A missing object of the set is part of the result, so this is the set itself.
      throw Failure(.error, error.description, cause: error, advice: .missingSet)
    } catch let error as SourceError { throw Failure(.inputOutput, error.message) }
  }
}
