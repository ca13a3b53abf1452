public import KeelsonPrimitives

/// A registered instance of a service: a key `SERVICE/INSTANCE` with a lease, whose value is usually its address.
public struct Registration: Sendable, Hashable {
  /// The service's name.
  public var service: Bytes
  /// The instance's key.
  public var key: Bytes
  /// The lease whose expiry removes the instance.
  public var lease: LeaseID
  /// The revision of the registration.
  public var revision: Revision
}

extension StoreClient {
  /// Registers an instance of a service until its lease expires. The caller keeps the lease alive.
  ///
  /// ```swift
  /// try await client.withLease { held in
  ///   _ = try await client.register(
  ///     "/services/web", instance: "web-1", value: "10.0.0.1:8080", lease: held.lease)
  ///   try await server.run()
  /// }
  /// ```
  /// - Parameters:
  ///   - service: the prefix of the service's keys.
  ///   - instance: the instance's name, unique within the service.
  ///   - value: the value to publish, such as an address.
  ///   - replacing: whether to overwrite an existing instance, such as that of an earlier process whose lease
  ///     has not expired yet.
  ///   - lease: the lease whose end removes the instance.
  /// - Throws: `failedPrecondition` if the instance is already registered.
  public func register(
    _ service: some BytesConvertible, instance: some BytesConvertible,
    value: some BytesConvertible, lease: LeaseID, replacing: Bool = false
  ) async throws(KeelsonError) -> Registration {
    let key = service.storedBytes + [UInt8(ascii: "/")] + instance.storedBytes
    let put = Operation.put(PutRequest(key, value, lease: lease))
    let absence = Condition.created(key, .equal, .zero)
    let response = try await commit(
      replacing ? Transaction().then(put) : Transaction().when(absence).then(put))
    guard response.succeeded else {
      throw KeelsonError(
        .failedPrecondition,
        "\(String(decoding: key, as: UTF8.self)) is registered already; choose another instance, or"
          + " replace it")
    }
    return Registration(
      service: service.storedBytes, key: key, lease: lease, revision: response.header.revision)
  }

  /// Unregisters an instance, unless it has been replaced.
  /// - Returns: whether this call removed it.
  @discardableResult
  public func unregister(_ registration: Registration) async throws(KeelsonError) -> Bool {
    try await commit(
      Transaction()
        .when(
          .lease(registration.key, .equal, registration.lease),
          .created(registration.key, .greater, .zero)
        )
        .then(.delete(DeleteRequest(.key(registration.key))))
    ).succeeded
  }
}
