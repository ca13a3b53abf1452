package import KeelsonPrimitives

/// Joins the admission reviews of a kube-apiserver to its writes (ADR 59).
///
/// Every write of an observed user follows a review that explains it. So a write is a user's if
/// only that user's reviews explain it, and if no review can have been lost. Times are those of a
/// monotonic clock.
package struct ReviewLedger: Sendable {
  private struct Entry {
    let review: AdmissionReview
    let time: Duration
  }

  private struct Generation {
    let start: Duration
    var entries: [ReplacedVersion: [Entry]] = [:]
    var count = 0
  }

  private static let validity = Duration.seconds(AuthorLimits.reviewValidSeconds)

  /// The reviews whose writes have not come, in the current and the previous generation. Most never
  /// come, but a slow one must not pass for the equal write of a later request.
  private var generations: [Generation]
  private var lastSignOfLife: Duration
  private var lastLoss: Duration
  private let capacity: Int

  /// Reviews before the start are lost.
  package init(start: Duration, capacity: Int = AuthorLimits.waitingReviews) {
    generations = [Generation(start: start), Generation(start: start)]
    lastSignOfLife = start
    lastLoss = start
    self.capacity = capacity
  }

  package var count: Int { generations[0].count + generations[1].count }

  /// Notes that the webhook can respond. Call it more often than kube-apiserver's timeout.
  package mutating func noteAlive(at now: Duration) {
    if hasStalled(at: now) {
      lastLoss = now
    }
    lastSignOfLife = now

    if now - generations[0].start >= .seconds(AuthorLimits.requestSeconds) {
      startGeneration(at: now)
    }
  }

  package mutating func noteLoss(at now: Duration) { lastLoss = now }

  /// Whether it has all recent reviews.
  package func isComplete(at now: Duration) -> Bool {
    !hasStalled(at: now) && now - lastLoss > Self.validity
  }

  package mutating func add(_ review: AdmissionReview, at now: Duration) {
    guard review.mayBeStored else { return }
    if generations[0].count >= capacity / 2 {
      if generations[1].count > 0 {
        lastLoss = now
      }
      startGeneration(at: now)
    }
    generations[0].entries[review.replaced, default: []].append(Entry(review: review, time: now))
    generations[0].count += 1
  }

  /// Whether a write is worth decoding.
  package func awaitsWrite(to version: ReplacedVersion) -> Bool {
    generations.contains { $0.entries[version] != nil }
  }

  /// Returns the author of a write, and forgets its review. Nil if the write is not certainly one user's.
  package mutating func author(of write: ObservedWrite, at now: Duration) -> ChangeAuthor? {
    var matches: [(generation: Int, index: Int, entry: Entry)] = []
    for (number, generation) in generations.enumerated() {
      for (index, entry) in generation.entries[write.replaced, default: []].enumerated()
      where entry.review.explains(write) {
        matches.append((number, index, entry))
      }
    }
    guard let newest = matches.max(by: { $0.entry.time < $1.entry.time }) else { return nil }
    let review = newest.entry.review
    guard matches.allSatisfy({ $0.entry.review.author == review.author }) else { return nil }

    // An old review may be that of a denied request, whose write the control plane now makes.
    let isFresh = now - newest.entry.time <= Self.validity
    guard review.vouches(for: write),
      review.isUnique(for: write) || isFresh && isComplete(at: now)
    else { return nil }

    var rest = generations[newest.generation].entries[write.replaced, default: []]
    rest.remove(at: newest.index)
    generations[newest.generation].entries[write.replaced] = rest.isEmpty ? nil : rest
    generations[newest.generation].count -= 1
    return review.author
  }

  /// kube-apiserver goes on without a webhook that has not responded in time.
  private func hasStalled(at now: Duration) -> Bool {
    now - lastSignOfLife >= .seconds(AuthorLimits.authorWebhookSeconds)
  }

  private mutating func startGeneration(at now: Duration) {
    generations = [Generation(start: now), generations[0]]
  }
}
