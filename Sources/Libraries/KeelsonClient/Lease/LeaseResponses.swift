package import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// A lease that was granted.
public struct LeaseGrantResponse: Sendable, Hashable {
  package var message: Etcdserverpb_LeaseGrantResponse

  package init(_ message: Etcdserverpb_LeaseGrantResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The lease ID.
  public var lease: LeaseID { LeaseID(message.id) }
  /// The granted TTL in seconds, which may be longer than requested.
  public var ttlSeconds: Int64 { message.ttl }
}

/// A lease that was revoked.
public struct LeaseRevokeResponse: Sendable, Hashable {
  package var message: Etcdserverpb_LeaseRevokeResponse

  package init(_ message: Etcdserverpb_LeaseRevokeResponse) { self.message = message }

  /// The response header. Its revision is that of the deletion of the lease's keys.
  public var header: ResponseHeader { ResponseHeader(message.header) }
}

/// A renewal of a lease.
public struct LeaseRenewal: Sendable, Hashable {
  package var message: Etcdserverpb_LeaseKeepAliveResponse

  package init(_ message: Etcdserverpb_LeaseKeepAliveResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The lease ID.
  public var lease: LeaseID { LeaseID(message.id) }
  /// The new TTL in seconds.
  public var ttlSeconds: Int64 { message.ttl }
}

/// The remaining TTL of a lease.
public struct LeaseTimeToLiveResponse: Sendable, Hashable {
  package var message: Etcdserverpb_LeaseTimeToLiveResponse

  package init(_ message: Etcdserverpb_LeaseTimeToLiveResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The lease ID.
  public var lease: LeaseID { LeaseID(message.id) }
  /// The remaining TTL in seconds; negative if the lease does not exist.
  public var remainingSeconds: Int64 { message.ttl }
  /// The TTL in seconds that a renewal resets the lease to.
  public var grantedSeconds: Int64 { message.grantedTtl }
  /// Whether the lease exists.
  public var exists: Bool { message.ttl > 0 || message.grantedTtl > 0 }
  /// The keys attached to the lease, if requested.
  public var keys: [Bytes] { message.keys.map { Bytes($0) } }
}

/// All leases of the store.
public struct LeasesResponse: Sendable, Hashable {
  package var message: Etcdserverpb_LeaseLeasesResponse

  package init(_ message: Etcdserverpb_LeaseLeasesResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The lease IDs.
  public var leases: [LeaseID] { message.leases.map { LeaseID($0.id) } }
}
