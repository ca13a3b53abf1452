internal import KeelsonAccess
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import SwiftProtobuf

/// One `Authenticate` call: verifies the password off the event loop, and issues a token. A simple token is replicated
/// through the log, so that all members accept it. A signed token needs no replication.
final class Login: Sendable {
  private let user: AccessName
  private let password: Bytes
  private let call: ServerCall
  private let context: APIContext
  /// The maximum number of password verifications. One is repeated if users or roles change while it runs.
  private static let attemptsMax = 8

  init(_ request: Etcdserverpb_AuthenticateRequest, _ call: ServerCall, _ context: APIContext) {
    user = AccessName(request.name)
    password = Bytes(request.password.utf8)
    self.call = call
    self.context = context
  }

  func start() { attempt(1) }

  private func attempt(_ number: Int) {
    if number > Self.attemptsMax { return call.finish(.authRevisionOld) }
    context.afterReadBarrier(for: call) { self.compare(number) }
  }

  private func compare(_ number: Int) {
    guard context.access.isEnabled else { return call.finish(.authenticationNotEnabled) }
    let (found, revision) = context.member.access.userAndRevision(user)
    // An unknown user, a user without a password and a wrong password get the same error after the same work, to
    // prevent user enumeration.
    context.authenticator.verify(
      password, against: found?.passwordHash, leastCost: context.access.hashCostMax,
      for: LoginSource(remoteAddress: call.peer.remoteAddress, user: user)
    ) { isRight in
      if isRight == true, self.context.authenticator.signsTokens {
        return self.sign(checkedAt: revision, number)
      }
      self.call.execute {
        switch isRight {
        case true?: self.issue(checkedAt: revision, number)
        case false?: self.call.finish(.authenticationFailed)
        case nil: self.call.finish(.tooManyRequests)
        }
      }
    }
  }

  private func issue(checkedAt revision: AuthRevision, _ number: Int) {
    let token = context.authenticator.makeTokenPrefix()
    let command = Command.issueToken(token, user: user, checkedAt: revision)
    context.member.propose(command) { result, _ in
      self.call.execute {
        switch result {
        case .success(.tokenIssued(let token)): self.respond(token)
        case .success(let other): self.call.finish(.mismatched(other))
        case .failure(.access(.revisionOld)): self.attempt(number + 1)
        case .failure(let error): self.call.finish(CallStatus(error))
        }
      }
    }
  }

  /// Signs the token on the thread that verified the password, because signing is similarly slow.
  private func sign(checkedAt revision: AuthRevision, _ number: Int) {
    let token: Bytes
    do throws(IdentityError) {
      token = try context.authenticator.signToken(
        for: user, at: revision, in: context.member.cluster)
    } catch {
      let status = CallStatus(.unknown, "\(error)")
      return call.execute { self.call.finish(status) }
    }
    call.execute {
      let present = self.context.member.access.userAndRevision(self.user)
      if present.revision == revision { self.respond(token) } else { self.attempt(number + 1) }
    }
  }

  private func respond(_ token: Bytes) {
    call.respond(
      Etcdserverpb_AuthenticateResponse.with {
        $0.header = context.header().message
        $0.token = String(decoding: token, as: UTF8.self)
      })
  }
}
