internal import KeelsonAccess
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Authorization at apply time, and applying changes to users and roles.
extension Replica {
  /// Returns why an entry must be rejected, or nil. Users, roles and the keys of leases may have changed since the
  /// entry was proposed, so everything is checked again.
  func refusal(of command: Command, by author: CommandAuthor) -> AccessError? {
    switch author {
    case .member: return nil
    case .unknown: if !command.needsAuthor { return nil }
    case .user: break
    case .attributed(let proposer, _): return refusal(of: command, by: proposer)
    }
    do throws(AccessError) {
      try access.subject(author.caller).check(command, in: store)
      return nil
    } catch {
      return error
    }
  }

  func apply(
    _ change: AccessChange, at index: LogIndex, into effects: inout [ReplicaEffect]
  ) -> Result<CommandResult, ProposalError> {
    switch access.apply(change) {
    case .failure(let error): return .failure(.access(error))
    case .success(let outcome):
      if !outcome.isEmpty {
        AccessTable.put(outcome, of: access.snapshot, into: &batch)
        if configuration.keepsJournal {
          journal(
            StateChange.all(in: outcome, of: access.snapshot), at: index,
            after: store.appliedRevision)
        }
        effects.append(.accessChanged(outcome.voidTokens))
      }
      return .success(.accessChanged)
    }
  }

  /// Issues a token. It embeds the entry's index, so any member can tell whether it has applied the token yet.
  func issue(
    _ token: Bytes, to user: AccessName, checkedAt revision: AuthRevision, at index: LogIndex,
    into effects: inout [ReplicaEffect]
  ) -> Result<CommandResult, ProposalError> {
    do throws(AccessError) {
      try access.checkToken(of: user, checkedAt: revision)
    } catch {
      return .failure(.access(error))
    }
    let token = token + Bytes(".\(index)".utf8)
    if index > replayEnd { effects.append(.tokenIssued(token, user: user)) }
    return .success(.tokenIssued(token))
  }
}
