internal import KeelsonEtcdProtocol
internal import KeelsonHTTPTransport
public import KeelsonPrimitives

extension StoreClient {
  /// Grants a lease.
  /// - Parameters:
  ///   - seconds: the TTL.
  ///   - lease: the ID to use; `.none` lets the server choose.
  ///   - timeout: how long the call may take.
  /// - Throws: `leaseExists`, or `invalidArgument` if the TTL is too large.
  public func grantLease(
    seconds: Int64, lease: LeaseID = .none, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> LeaseGrantResponse {
    var request = Etcdserverpb_LeaseGrantRequest()
    request.ttl = seconds
    request.id = lease.rawValue
    let begin = ContinuousClock.now
    let response: Etcdserverpb_LeaseGrantResponse = try await call(
      Method.leaseGrant, request, repeating: .unsent, needsLeader: true, timeout: timeout)
    if !response.error.isEmpty {
      throw KeelsonError(serverText: response.error, otherwise: .failedPrecondition)
    }
    renewals.note(LeaseID(response.id), seconds: response.ttl, from: begin)
    return LeaseGrantResponse(response)
  }

  /// Revokes a lease, which deletes its keys.
  /// - Throws: `leaseNotFound`.
  @discardableResult
  public func revokeLease(
    _ lease: LeaseID, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> LeaseRevokeResponse {
    var request = Etcdserverpb_LeaseRevokeRequest()
    request.id = lease.rawValue
    return LeaseRevokeResponse(
      try await call(
        Method.leaseRevoke, request, repeating: .unsent, needsLeader: true, timeout: timeout))
  }

  /// Revokes a lease on a best-effort basis, even if the task is cancelled.
  func endLease(_ lease: LeaseID) async {
    var request = Etcdserverpb_LeaseRevokeRequest()
    request.id = lease.rawValue
    let message = request
    await evenIfCancelled {
      let _: Etcdserverpb_LeaseRevokeResponse? = try? await self.call(
        Method.leaseRevoke, message, repeating: .idempotent, needsLeader: true, timeout: .standard)
    }
  }

  /// Returns a lease's remaining TTL, and optionally its keys.
  public func timeToLive(
    of lease: LeaseID, includingKeys: Bool = false, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> LeaseTimeToLiveResponse {
    var request = Etcdserverpb_LeaseTimeToLiveRequest()
    request.id = lease.rawValue
    request.keys = includingKeys
    return LeaseTimeToLiveResponse(
      try await call(Method.leaseTimeToLive, request, repeating: .always, timeout: timeout))
  }

  /// Lists all leases.
  public func leases(timeout: Timeout = .standard) async throws(KeelsonError) -> LeasesResponse {
    LeasesResponse(
      try await call(
        Method.leases, Etcdserverpb_LeaseLeasesRequest(), repeating: .always, timeout: timeout))
  }

  /// Renews a lease once.
  /// - Throws: `leaseNotFound`.
  public func renewLeaseOnce(
    _ lease: LeaseID, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> LeaseRenewal {
    var request = Etcdserverpb_LeaseKeepAliveRequest()
    request.id = lease.rawValue
    let begin = ContinuousClock.now
    // A stream with one request and one response looks like a unary call on the wire.
    let renewal = LeaseRenewal(
      try await call(
        Method.leaseKeepAlive, request, repeating: .idempotent, needsLeader: true,
        timeout: timeout))
    guard renewal.ttlSeconds > 0 else { throw .leaseNotFound }
    renewals.note(lease, seconds: renewal.ttlSeconds, from: begin)
    return renewal
  }

  /// Renews a lease in the background, three times per TTL, until the result is released.
  ///
  /// All leases of a client share one stream. The client fails over if a member does not respond within a sixth of the
  /// TTL. The sequence throws `leaseNotFound` when the lease is gone, or when its TTL has elapsed since the last
  /// acknowledged renewal was sent, which is before a server expires it. If this client did not grant the lease and no
  /// server responds, it throws `unavailable` after the request timeout.
  ///
  /// ```swift
  /// let grant = try await client.grantLease(seconds: 10)
  /// for try await renewal in client.keepAlive(grant.lease) { print(renewal.ttlSeconds) }
  /// ```
  /// Prefer `withLease` for work that depends on the lease: it cancels the work when the lease is lost.
  public func keepAlive(_ lease: LeaseID) -> LeaseRenewals {
    LeaseRenewals(lease: lease, renewer: renewals)
  }
}

extension KeelsonError {
  static let leaseNotFound = KeelsonError(
    .leaseNotFound, "etcdserver: requested lease not found")
}

/// The renewals of one lease. Renewal continues while this value, a copy or an iterator of it exists.
public struct LeaseRenewals: AsyncSequence, Sendable {
  private let subscription: LeaseRenewer.Subscription

  init(lease: LeaseID, renewer: LeaseRenewer) {
    subscription = LeaseRenewer.Subscription(lease: lease, renewer: renewer)
  }

  /// Returns an iterator. Only the latest 16 unread renewals are buffered, and each is delivered to only one iterator.
  public func makeAsyncIterator() -> Iterator { Iterator(subscription: subscription) }

  /// An iterator over the renewals.
  public struct Iterator: AsyncIteratorProtocol {
    private let subscription: LeaseRenewer.Subscription

    init(subscription: LeaseRenewer.Subscription) { self.subscription = subscription }

    /// Returns the next renewal; nil when the task is cancelled or the client is shut down.
    public mutating func next() async throws(KeelsonError) -> LeaseRenewal? {
      try await subscription.mailbox.next()
    }

    /// Returns the next renewal; nil when the task is cancelled or the client is shut down.
    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(KeelsonError) -> LeaseRenewal? { try await next() }
  }
}
