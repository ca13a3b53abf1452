public import KeelsonPrimitives

/// An entry in the wait queue for a name, which is the basis of locks and elections.
///
/// The layout is etcd's: a key `NAME/LEASE`, with the lease ID in hexadecimal and the lease attached. The lowest
/// creation revision is first. So a queue can be shared with etcd's client, `etcdctl lock` and `elect`, and the Lock
/// and Election services.
///
/// A holder that was paused beyond its TTL does not know that it has been replaced. To guard against that, send
/// `revision` with each request as a fencing token, and have the resource reject a lower one than it has seen.
public struct QueuePlace: Sendable, Hashable {
  /// The name of the lock or election.
  public var name: Bytes
  /// The entry's key, which is attached to the lease.
  public var key: Bytes
  /// The lease whose expiry removes the entry.
  public var lease: LeaseID
  /// The revision that created the key. It orders the queue, and is the holder's fencing token.
  public var revision: Revision
  /// The revision at which the entry was observed to be first.
  public var heldRevision: Revision
}

extension StoreClient {
  /// Joins the queue for a name, and waits until this lease is first. Call it once per name and lease.
  ///
  /// Most programs should use `withLock` or `withLeadership`: here the caller must keep the lease alive and detect its
  /// loss. Cancelling the task leaves the queue. Revoke the lease after leaving, because a hung server may still apply
  /// a request that was retried elsewhere, which would recreate the key until the lease expires.
  ///
  /// ```swift
  /// try await client.withLease { held in
  ///   let place = try await client.waitForTurn("/locks/backup", lease: held.lease)
  ///   // …
  ///   try await client.giveUp(place)
  /// }
  /// ```
  /// - Parameters:
  ///   - name: the prefix of the queue's keys.
  ///   - value: the value of the entry's key, such as a leader's address.
  ///   - lease: the lease whose end removes the entry.
  /// - Throws: `leaseNotFound` as soon as the lease has expired.
  public func waitForTurn(
    _ name: some BytesConvertible, value: Bytes = [], lease: LeaseID
  ) async throws(KeelsonError) -> QueuePlace {
    let prefix = name.storedBytes + [UInt8(ascii: "/")]
    let key = prefix + Bytes(String(UInt64(bitPattern: lease.rawValue), radix: 16).utf8)
    // The transaction is idempotent: a retry finds the key.
    let taken = try await commitShielded(
      Transaction()
        .when(.created(key, .equal, .zero))
        .then(.put(PutRequest(key, value, lease: lease)))
        .otherwise(.range(RangeRequest(.key(key)))), repeating: .idempotent)
    var place = QueuePlace(
      name: name.storedBytes, key: key, lease: lease, revision: taken.header.revision,
      heldRevision: taken.header.revision)
    if !taken.succeeded, case .range(let range)? = taken.results.first,
      let record = range.records.first
    {
      place.revision = record.createRevision
    }
    do throws(KeelsonError) {
      place.heldRevision = try await waitUntilFirst(place, prefix)
      return place
    } catch {
      let given = place
      await evenIfCancelled { _ = try? await self.giveUp(given) }
      throw error
    }
  }

  /// Leaves the queue, which passes the lock to the next waiter.
  public func giveUp(_ place: QueuePlace) async throws(KeelsonError) {
    _ = try await commit(
      Transaction()
        .when(.created(place.key, .equal, place.revision))
        .then(.delete(DeleteRequest(.key(place.key)))), repeating: .idempotent)
  }

  /// Returns a response with the first entry in the queue for a name, or with no record if the queue is empty.
  public func firstInLine(
    _ name: some BytesConvertible
  ) async throws(KeelsonError) -> RangeResponse {
    var request = RangeRequest(.prefix(name.storedBytes + [UInt8(ascii: "/")]))
    request.sortOrder = .ascending
    request.sortTarget = .created
    request.limit = 1
    return try await range(request)
  }

  /// Waits until an entry is first in the queue, and returns the revision at which it is.
  /// - Throws: `leaseNotFound` if the entry itself is deleted.
  private func waitUntilFirst(
    _ place: QueuePlace, _ prefix: Bytes
  ) async throws(KeelsonError) -> Revision {
    var before = RangeRequest(.prefix(prefix))
    before.sortOrder = .descending
    before.sortTarget = .created
    before.limit = 1
    before.maxCreateRevision = Revision(place.revision.rawValue - 1)
    while true {
      let response = try await commit(
        Transaction().then(.range(RangeRequest(.key(place.key))), .range(before)))
      let records = response.results.map { result in
        if case .range(let range) = result { range.records.first } else { KeyValue?.none }
      }
      guard records.first??.createRevision == place.revision else { throw .leaseNotFound }
      guard let other = records.last ?? nil else { return response.header.revision }
      try await waitForDeletion(
        ofAnyOf: [other.key, place.key], from: response.header.revision.next)
    }
  }
}
