public import KeelsonPrimitives

/// A held barrier, which blocks its waiters until it is released.
///
/// The layout is that of etcd's recipe: the barrier is held while its key exists.
public struct BarrierHold: Sendable, Hashable {
  /// The barrier's key.
  public var name: Bytes
  /// The revision that created the key.
  public var revision: Revision
}

extension StoreClient {
  /// Holds a barrier, which blocks waiters until it is released or its optional lease expires.
  ///
  /// ```swift
  /// let hold = try await client.holdBarrier("/barriers/migration")
  /// try await client.releaseBarrier(hold)
  /// ```
  /// - Parameters:
  ///   - name: the barrier's key.
  ///   - value: the value of the barrier's key, such as a reason.
  ///   - lease: a lease whose end releases the barrier.
  /// - Throws: `failedPrecondition` if it is held already.
  public func holdBarrier(
    _ name: some BytesConvertible, value: Bytes = [], lease: LeaseID = .none
  ) async throws(KeelsonError) -> BarrierHold {
    let key = name.storedBytes
    let taken = try await commit(
      Transaction()
        .when(.created(key, .equal, .zero))
        .then(.put(PutRequest(key, value, lease: lease))))
    guard taken.succeeded else {
      let text = String(decoding: key, as: UTF8.self)
      throw KeelsonError(
        .failedPrecondition, "the barrier \(text) is held already; release it first")
    }
    return BarrierHold(name: key, revision: taken.header.revision)
  }

  /// Releases a barrier, unless it has since been released and held again.
  /// - Returns: whether this call released it.
  @discardableResult
  public func releaseBarrier(_ hold: BarrierHold) async throws(KeelsonError) -> Bool {
    try await commit(
      Transaction()
        .when(.created(hold.name, .equal, hold.revision))
        .then(.delete(DeleteRequest(.key(hold.name))))
    ).succeeded
  }

  /// Releases a barrier, regardless of its holder.
  /// - Returns: whether it was held.
  @discardableResult
  public func releaseBarrier(
    _ name: some BytesConvertible
  ) async throws(KeelsonError) -> Bool {
    try await delete(.key(name)).deleted > 0
  }

  /// Waits until a barrier is not held.
  /// - Returns: a revision at which the barrier was not held.
  @discardableResult
  public func waitForBarrier(
    _ name: some BytesConvertible
  ) async throws(KeelsonError) -> Revision {
    let key = name.storedBytes
    while true {
      let response = try await range(RangeRequest(.key(key)))
      if response.records.isEmpty { return response.header.revision }
      try await waitForDeletion(of: key, from: response.header.revision.next)
    }
  }
}
