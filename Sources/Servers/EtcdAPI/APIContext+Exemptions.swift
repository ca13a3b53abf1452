internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Writes that pass although the store, or a group of its keys, is full.
extension APIContext {
  /// The metadata key with which root states the `WritePurpose` of a transaction.
  private static let purposeHeader: ByteString = "keelson-write-purpose"

  /// Proposes a refused command again if its purpose allows that, and otherwise fails the call.
  func retryIfExempt(
    _ command: Command, by author: CommandAuthor, after refusal: ProposalError, _ call: ServerCall,
    _ completion: @escaping @Sendable (CommandResult) -> Void
  ) {
    guard refusal.isLackOfSpace, case .store(.transaction(let transaction)) = command else {
      return call.finish(CallStatus(refusal))
    }
    member.retryIfExempt(transaction, from: origin(of: call), by: author, after: refusal) {
      result in
      call.execute {
        switch result {
        case .success(let value): completion(value)
        case .failure(let error): call.finish(CallStatus(error))
        }
      }
    }
  }

  /// Trusts a caller only as far as it could remove the budgets anyway.
  func origin(of call: ServerCall) -> WriteOrigin {
    let stated = call.headers.first(named: Self.purposeHeader)
    if let purpose = stated.flatMap({ WritePurpose(rawValue: String($0)) }),
      access.refusal(of: .root, for: call) == nil
    {
      return .declared(purpose)
    }
    let allObjects = RequiredPermission.keys(.delete, .prefix(StorageGroup.objectRoot))
    return access.refusal(of: allObjects, for: call) == nil ? .apiServer : .client
  }
}
