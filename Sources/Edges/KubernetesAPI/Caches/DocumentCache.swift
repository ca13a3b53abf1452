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
    var answer: DocumentResponse
    /// The body for clients that take it compressed; nil if that is not worth it.
    var compressed: Bytes?
  }

  private struct Key: Hashable {
    var document: APIDocument
    var form: String
  }

  /// A document that is to be made, and who waits for it.
  private struct Order {
    let key: Key
    let kinds: ResourceTable
    var completions: [Completion]
  }

  /// Where somebody stands who asks for a document.
  private enum Place {
    case answered(Result<Document, APIError>)
    case first
    case behindOthers
  }

  private struct State {
    var kinds = ResourceTable.kubernetes
    var documents: [Key: Document] = [:]
    var byteCount = 0
    /// The first one is being made.
    var orders: [Order] = []

    mutating func forget(_ new: ResourceTable) {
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
  func answer(
    _ document: APIDocument, accept: String, _ kinds: ResourceTable,
    _ completion: @escaping Completion
  ) {
    let key = Key(document: document, form: document.form(accept: accept))
    let place = state.withLock { state -> Place in
      if state.kinds != kinds { state.forget(kinds) }
      if let kept = state.documents[key] { return .answered(.success(kept)) }
      if state.orders.reduce(0, { $0 + $1.completions.count })
        >= KubernetesLimits.waitingObjectReads
      {
        return .answered(.failure(.tooManyRequests))
      }
      if let order = state.orders.firstIndex(where: { $0.key == key && $0.kinds == kinds }) {
        state.orders[order].completions.append(completion)
        return .behindOthers
      }
      state.orders.append(Order(key: key, kinds: kinds, completions: [completion]))
      return state.orders.count == 1 ? .first : .behindOthers
    }
    switch place {
    case .answered(let result): completion(result)
    case .first: makeNext()
    case .behindOthers: break
    }
  }

  /// Has the first document made that is wanted; if there is no thread for that, nobody gets any.
  private func makeNext() {
    if run({ self.make() }) { return }
    let orders = state.withLock { state in
      defer { state.orders = [] }
      return state.orders
    }
    for completion in orders.flatMap(\.completions) { completion(.failure(.tooManyRequests)) }
  }

  private func make() {
    guard let order = state.withLock({ $0.orders.first }) else { return }
    let made = Result { () throws(APIError) in try document(order.key, order.kinds) }
    let (completions, goesOn) = state.withLock { state in
      if case .success(let document) = made, state.kinds == order.kinds {
        Self.keep(document, as: order.key, in: &state)
      }
      return (state.orders.removeFirst().completions, !state.orders.isEmpty)
    }
    for completion in completions { completion(made) }
    if goesOn { makeNext() }
  }

  private func document(_ key: Key, _ kinds: ResourceTable) throws(APIError) -> Document {
    let documents = APIDocuments(
      kinds, serverAddress: serverAddress,
      otherPaths: ["/healthz", "/livez", "/readyz"] + IssuerDocument.allCases.map(\.rawValue))
    let answer = try documents.answer(key.document, accept: key.form)
    let isLong = answer.body.count >= SizeThreshold.compression
    return Document(
      answer: answer, compressed: isLong ? GzipStream().compress(answer.body, isLast: true) : nil)
  }

  private static func keep(_ document: Document, as key: Key, in state: inout State) {
    if state.byteCount > bytesMax { state.forget(state.kinds) }
    state.documents[key] = document
    // What clients accept is theirs to say, and may be long.
    state.byteCount +=
      document.answer.body.count + (document.compressed?.count ?? 0) + key.form.utf8.count
      + overheadBytes
  }
}
