internal import APIMachinery
internal import Authorization
internal import Encoding
internal import HTTPTransport
internal import Primitives
internal import Requests
internal import Synchronization

/// Keeps the documents about the API until definitions change: the longest takes more than a second to make.
///
/// They are made one after the other, so that there are threads for those who want objects, however many want documents.
/// Who asks for one that is being made gets it together with the first who did.
final class DocumentCache: Sendable {
  /// Runs something that takes long; false if too much of that waits, or the server stops.
  typealias Threads = @Sendable (@escaping @Sendable () -> Void) -> Bool
  typealias Completion = @Sendable (Result<Document, APIError>) -> Void

  /// A document that is kept.
  struct Document: Sendable {
    var response: DocumentResponse
    /// The body for clients that take it compressed; nil if that is not worth it.
    var compressed: Bytes?
  }

  private struct Key: Hashable {
    var document: APIDocument
    var form: String
  }

  /// A document that is to be made, and who waits for it.
  private struct Job {
    let key: Key
    let kinds: ResourceTable
    var completions: [Completion]
  }

  /// Where somebody stands who asks for a document.
  private enum Lookup {
    case ready(Result<Document, APIError>)
    case first
    case queued
  }

  private struct State {
    var kinds = ResourceTable.kubernetes
    var documents: [Key: Document] = [:]
    var byteCount = 0
    /// The first one is being made.
    var jobs: [Job] = []

    mutating func reset(_ new: ResourceTable) {
      kinds = new
      documents = [:]
      byteCount = 0
    }
  }

  /// Bytes of documents that are kept; of more, all are made again.
  private static let bytesMax = 32 * 1024 * 1024
  private static let overheadBytes = 512

  private let serverAddress: String
  private let run: Threads
  private let state = Mutex(State())

  init(serverAddress: String, _ run: @escaping Threads) {
    self.serverAddress = serverAddress
    self.run = run
  }

  /// Bytes of documents that are kept, and of what they are found by.
  var byteCount: Int { state.withLock { $0.byteCount } }

  /// Hands a document over: at once if it is kept, else on a thread that may take long. On such a one itself: to compare
  /// kinds takes a while when they have changed.
  func get(
    _ document: APIDocument, accept: String, _ kinds: ResourceTable,
    _ completion: @escaping Completion
  ) {
    let key = Key(document: document, form: document.form(accept: accept))
    let lookup = state.withLock { state -> Lookup in
      if state.kinds != kinds { state.reset(kinds) }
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

  /// Has the first document made that is wanted; if there is no thread for that, nobody gets any.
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
    let documents = APIDocuments(
      kinds, serverAddress: serverAddress,
      otherPaths: ["/healthz", "/livez", "/readyz"] + IssuerDocument.allCases.map(\.rawValue))
    let response = try documents.answer(key.document, accept: key.form)
    let isLong = response.body.count >= SizeThreshold.compression
    return Document(
      response: response,
      compressed: isLong ? GzipStream().compress(response.body, isLast: true) : nil)
  }

  private static func insert(_ document: Document, as key: Key, in state: inout State) {
    if state.byteCount > bytesMax { state.reset(state.kinds) }
    state.documents[key] = document
    // What clients accept is theirs to say, and may be long.
    state.byteCount +=
      document.response.body.count + (document.compressed?.count ?? 0) + key.form.utf8.count
      + overheadBytes
  }
}
