package import KeelsonAPIMachinery
internal import KeelsonAuthentication
package import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
package import KeelsonPrimitives
package import KeelsonRequests
internal import Synchronization

/// Caches discovery or OpenAPI documents until CRDs change. The largest takes more than a second to build.
///
/// Documents are built one at a time, which leaves reader threads for other requests. Concurrent requests for the same
/// document share one build.
package final class DocumentCache: Sendable {
  /// Runs slow work. Returns false if the queue is full or the server is shutting down.
  package typealias Threads = @Sendable (@escaping @Sendable () -> Void) -> Bool
  package typealias Completion = @Sendable (Result<Document, APIError>) -> Void

  package struct Document: Sendable {
    package var response: DocumentResponse
    /// The gzipped body, or nil if the body is too small to compress.
    package var compressed: Bytes?
  }

  private struct Key: Hashable {
    var document: APIDocument
    var form: ByteString
    var extensions: [ExtensionVersion]
  }

  /// A pending build, and the requests that wait for it.
  private struct Job {
    let key: Key
    let kinds: ResourceTable
    var completions: [Completion]
  }

  private enum Lookup {
    case ready(Result<Document, APIError>)
    case first
    case queued
  }

  private struct State {
    var kinds = ResourceTable.kubernetes
    var documents: [Key: Document] = [:]
    /// The size of the documents other than OpenAPI v2.
    var byteCount = 0
    /// The queue of document builds. The first one is running.
    var jobs: [Job] = []

    mutating func reset(_ new: ResourceTable) {
      kinds = new
      documents = [:]
      byteCount = 0
    }
  }

  /// The size above which the cache is cleared. OpenAPI v2 is exempt: it has only two forms, and
  /// each is about as large as all CRDs together.
  private static let bytesMax = 32 * 1024 * 1024
  private static let overheadBytes = 512

  private let serverAddress: ByteString
  private let run: Threads
  private let fragments = OpenAPIFragmentCache()
  private let groups = DiscoveryGroupCache()
  private let state = Mutex(State())

  package init(serverAddress: ByteString, _ run: @escaping Threads) {
    self.serverAddress = serverAddress
    self.run = run
  }

  /// The size of the cached documents and their keys.
  package var byteCount: Int {
    state.withLock { $0.documents.reduce(0) { $0 + Self.byteCount(of: $1.value, $1.key) } }
  }

  /// Returns a document if it is cached and at hand. Cheap enough for an event loop.
  package func cached(
    _ document: APIDocument, accept: ByteString, _ kinds: ResourceTable,
    extensions: [ExtensionVersion]
  ) -> Document? {
    let key = Key(document: document, form: document.form(accept: accept), extensions: extensions)
    return state.withLockIfAvailable { $0.kinds.isCopy(of: kinds) ? $0.documents[key] : nil } ?? nil
  }

  /// Passes a document to `completion`: immediately if it is cached, and otherwise after its build. Call it on a reader
  /// thread, because comparing resource tables can be slow.
  package func get(
    _ document: APIDocument, accept: ByteString, _ kinds: ResourceTable,
    extensions: [ExtensionVersion] = [],
    _ completion: @escaping Completion
  ) {
    let key = Key(document: document, form: document.form(accept: accept), extensions: extensions)
    let lookup = state.withLock { state -> Lookup in
      if state.kinds == kinds { state.kinds = kinds } else { state.reset(kinds) }
      if let cached = state.documents[key] { return .ready(.success(cached)) }
      if state.jobs.reduce(0, { $0 + $1.completions.count })
        >= KubernetesLimits.waitingObjectReads
      {
        return .ready(.failure(.tooManyRequests))
      }
      if let job = state.jobs.firstIndex(where: { $0.key == key && $0.kinds == kinds }) {
        state.jobs[job].completions.append(completion)
        return .queued
      }
      state.jobs.append(Job(key: key, kinds: kinds, completions: [completion]))
      return state.jobs.count == 1 ? .first : .queued
    }
    switch lookup {
    case .ready(let result): completion(result)
    case .first: scheduleNext()
    case .queued: break
    }
  }

  /// Frees the documents and schemas of deleted CRDs now, because no request may follow.
  package func removeResources(notIn kinds: ResourceTable) {
    state.withLock { $0.reset(kinds) }
    fragments.removeFragments(notIn: kinds)
    groups.removeGroups(notIn: kinds)
  }

  /// Schedules the first pending build. If the reader queue is full, all waiting requests get 429.
  private func scheduleNext() {
    if run({ self.buildFirst() }) { return }
    let jobs = state.withLock { state in
      defer { state.jobs = [] }
      return state.jobs
    }
    for completion in jobs.flatMap(\.completions) { completion(.failure(.tooManyRequests)) }
  }

  private func buildFirst() {
    guard let job = state.withLock({ $0.jobs.first }) else { return }
    let result = Result { () throws(APIError) in try document(job.key, job.kinds) }
    let (completions, hasMore) = state.withLock { state in
      if case .success(let document) = result, state.kinds == job.kinds {
        Self.insert(document, as: job.key, in: &state)
      }
      return (state.jobs.removeFirst().completions, !state.jobs.isEmpty)
    }
    for completion in completions { completion(result) }
    if hasMore { scheduleNext() }
  }

  private func document(_ key: Key, _ kinds: ResourceTable) throws(APIError) -> Document {
    var documents = APIDocuments(
      kinds, serverAddress: serverAddress,
      otherPaths: ["/healthz", "/livez", "/metrics", "/metrics/slis", "/readyz"]
        + IssuerDocument.allCases.map(\.rawValue),
      fragments: fragments)
    documents.extensions = key.extensions
    documents.groupCache = groups
    let response = try documents.response(key.document, accept: key.form)
    let isLong = response.body.count >= SizeThreshold.compression
    return Document(
      response: response,
      compressed: isLong ? GzipStream().compress(response.body, isLast: true) : nil)
  }

  private static func insert(_ document: Document, as key: Key, in state: inout State) {
    if state.byteCount > bytesMax {
      state.documents = state.documents.filter { $0.key.document == .openAPIv2 }
      state.byteCount = 0
    }
    if !key.extensions.isEmpty {
      state.documents = state.documents.filter { [[], key.extensions].contains($0.key.extensions) }
    }
    state.documents[key] = document
    if key.document != .openAPIv2 {
      state.byteCount += byteCount(of: document, key)
    }
  }

  private static func byteCount(of document: Document, _ key: Key) -> Int {
    // Count the cache key too, because it comes from the client's `Accept` header and may be long.
    document.response.body.count + (document.compressed?.count ?? 0) + key.form.utf8.count
      + overheadBytes
  }
}
