internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The state that lists and watches share.
final class ReadContext: Sendable {
  let member: Member
  let store: DecryptingStore
  let kinds: ResourceTableCache
  let streams: OpenStreams
  let events = EncodedEventCache()
  let convertedRecords = ConvertedRecordCache()
  let decryptedRecords = ListCache<Record>()
  let tableRows = ListCache<TableRow>()
  /// One group of watches for each event loop.
  let watchGroups = PerLoop { loop in
    // Count each event as 8 µs of the time slice, because writing it to one client takes several microseconds.
    WatchGroup(execute: loop.execute, executeInNextSlice: loop.executeInNextSlice) {
      loop.isTimeSliceExpired(after: 8 * $0)
    }
  }
  let selectorIndexes: SelectorIndexes
  let journals = ChangeJournals()
  /// Calls conversion webhooks for reads. It has its own limits, so that reads cannot starve writes.
  let webhooks: WebhookClient
  private let metrics: RequestMetrics
  private let log: @Sendable (MemberNotice) -> Void
  private let decodeErrorLogLimit = LogRateLimiter()
  private let revisionWindow: Duration?

  /// The oldest revision that clients may read.
  ///
  /// The store keeps more, but RBAC knows only today's permissions, so a new right would reach far into the past.
  var oldestReadableRevision: Revision {
    revisionWindow.flatMap(member.revision(olderThan:)) ?? .zero
  }

  init(
    _ member: Member, _ store: DecryptingStore, _ kinds: ResourceTableCache,
    _ metrics: RequestMetrics, revisionWindow: Duration?,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.member = member
    self.store = store
    self.kinds = kinds
    self.metrics = metrics
    self.revisionWindow = revisionWindow
    self.log = log
    streams = metrics.streams
    selectorIndexes = SelectorIndexes(store, member.readers) { [streams] in streams.isClosed }
    webhooks = WebhookClient(store, metrics.webhooks, member, for: .response)

    // Without a leader, a watch would get no events, and its informer would serve stale objects.
    member.observeAvailability { [streams] isAvailable in
      streams.refuseWatches(with: isAvailable ? nil : .noLeader)
      if !isAvailable { streams.endWatches() }
    }
    member.observeQuarantine { [streams] in streams.endWatches() }
  }

  /// Counts and logs a decoding error. The log names the key, because a list that fails midway cannot report it.
  func noteIfUndecodable(_ error: APIError) {
    guard error.reason == APIError.undecodableReason, let details = error.details else { return }
    metrics.decodeErrors.note(group: details.group, resource: details.kind)
    guard decodeErrorLogLimit.take() != nil else { return }
    log(
      MemberNotice(.warning, "a stored object cannot be decoded", [.init("error", error.message)]))
  }
}
