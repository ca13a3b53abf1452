internal import KeelsonAuthors
internal import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonMVCC
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import Synchronization

/// Hears the admission reviews of the kube-apiserver on this machine, and names the authors of its
/// transactions (ADR 59).
package final class AuthorObserver: Sendable {
  private let store: Store
  /// Nil while the webhook does not listen.
  private let ledger = Mutex<ReviewLedger?>(nil)
  private let start = ContinuousClock.now

  /// A review has two objects, and its decoded form is several times as large as its text.
  private static let limits = {
    var limits = DocumentLimits()
    limits.nodes = 500_000
    return limits
  }()

  package init(_ store: Store) { self.store = store }

  private var now: Duration { .now - start }

  func begin() { ledger.withLock { $0 = ReviewLedger(start: now) } }

  func end() { ledger.withLock { $0 = nil } }

  func noteAlive() { ledger.withLock { $0?.noteAlive(at: now) } }

  /// Returns the user for whom a client makes a transaction, if that is certain.
  package func author(of transaction: TransactionOperation, from client: PeerIdentity)
    -> ChangeAuthor?
  {
    guard let (replaced, value) = transaction.singleWrite,
      ledger.withLock({ $0?.awaitsWrite(to: replaced) }) == true, client.isOnThisMachine
    else { return nil }

    let write: ObservedWrite
    switch value.map(StoredValue.init) {
    case nil: write = ObservedWrite(replacing: replaced, by: nil)
    case .encrypted?: write = ObservedWrite(encrypting: replaced)
    case let stored?:
      guard let object = stored.object else { return nil }
      write = ObservedWrite(replacing: replaced, by: object)
    }
    return ledger.withLock { $0?.author(of: write, at: now) }
  }

  /// Whether a probe may be confirmed: its creation once all reviews arrive, and its deletion if the
  /// creation has got its author.
  private func confirms(_ review: AdmissionReview) -> Bool {
    guard review.isDryRun, review.replaced.key == AuthorWebhook.probeKey else { return false }
    let revision = review.replaced.revision
    if revision == .zero { return ledger.withLock { $0?.isComplete(at: now) } == true }
    return (try? store.author(of: revision))?.isObserved == true
  }
}

extension AuthorObserver: HTTPHandler {
  package func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    let document = try? Value(json: request.body, limits: Self.limits)
    guard let review = document.flatMap(AdmissionReview.init) else {
      // Only a review that is too large to decode can hide a write.
      if document == nil, !request.body.isEmpty {
        ledger.withLock { $0?.noteLoss(at: now) }
      }
      return responder.respond(status: 400, body: Bytes("an AdmissionReview is expected\n".utf8))
    }

    ledger.withLock { $0?.add(review, at: now) }
    let response = review.response(denial: confirms(review) ? AuthorWebhook.confirmation : nil)
    responder.respond(
      status: 200, headers: [("content-type", "application/json")], body: response.json)
  }
}

extension TransactionOperation {
  /// The write of a transaction in kube-apiserver's form. A deletion has no value.
  fileprivate var singleWrite: (ReplacedVersion, value: Bytes?)? {
    guard comparisons.count == 1, success.count == 1, let comparison = comparisons.first,
      comparison.keys.isSingleKey, comparison.relation == .equal,
      case .modRevision(let revision) = comparison.target
    else { return nil }

    let replaced = ReplacedVersion(key: comparison.keys.key, revision: Revision(revision))
    switch success[0] {
    case .put(let put) where put.key == replaced.key: return (replaced, put.value)
    case .deleteRange(let deletion) where deletion.keys == comparison.keys: return (replaced, nil)
    default: return nil
    }
  }
}

extension PeerIdentity {
  /// The kube-apiserver of another machine sends its reviews to another member.
  fileprivate var isOnThisMachine: Bool {
    remoteAddress.isEmpty || ["127.", "[::1]"].contains(where: remoteAddress.hasPrefix)
  }
}
