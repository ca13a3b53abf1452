internal import KeelsonReplicaCore

/// Why a write is made. It decides which limits of space the write may exceed (ADR 31).
package enum WritePurpose: String, Sendable {
  /// A rewrite or a copy of what was admitted before. It may exceed the limits of its groups.
  case maintenance
  /// A deletion or a revocation. It may also exceed the quota of the store.
  case essential

  func overrides(_ refusal: ProposalError) -> Bool { self == .essential || refusal != .noSpace }
}

/// What is known about the purpose of a write.
package enum WriteOrigin: Hashable, Sendable {
  /// The member or an administrator has stated the purpose.
  case declared(WritePurpose)
  /// An API server has planned the write, so no user has set its status or deletion timestamp.
  case apiServer
  /// A client has chosen every byte of the values.
  case client
}
