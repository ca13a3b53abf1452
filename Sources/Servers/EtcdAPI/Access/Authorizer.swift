internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Authenticates and authorizes all calls of the etcd API. The caller is identified by a token or a certificate, and
/// checked against etcd's users and roles or, for the keys of Kubernetes objects, against RBAC.
///
/// With authentication disabled and no RBAC rules, each check is one atomic load and a branch.
final class Authorizer: Sendable {
  private let access: AccessStore
  private let member: Member
  private let store: Store
  private let cluster: ClusterID
  /// The Kubernetes RBAC rules, which replace etcd's permissions for some keys even with authentication disabled.
  private let rules: (any KeyAuthorizerSource)?
  private let revocations: (any CertificateRevocations)?
  private let authenticator: Authenticator
  private let invalidatedTokens = InvalidatedTokens()
  private let wereRootKeysSeen = Atomic<Bool>(false)
  private let hashCost = Mutex<(generation: UInt64, cost: Int)>((.max, 0))

  init(
    member: Member, authenticator: Authenticator, streams: OpenStreams,
    rules: (any KeyAuthorizerSource)?, revocations: (any CertificateRevocations)?
  ) {
    self.member = member
    self.rules = rules
    self.revocations = revocations
    access = member.access
    store = member.store
    cluster = member.cluster
    self.authenticator = authenticator
    member.observeAccess { [tokens = authenticator.simpleTokens, invalidatedTokens] notice in
      switch notice {
      case .tokenIssued(let token, let user): tokens.assign(token, to: user)
      case .changed(let void):
        switch void {
        case .of(let user): tokens.void(user)
        case .all: tokens.invalidateAll()
        case .none: break
        }
        // Count the invalidation after removing the tokens, so that an old token cannot pass as newer than the
        // invalidation.
        invalidatedTokens.note(void)
        streams.accessChanged()
      }
    }
  }

  /// Whether etcd authentication is enabled.
  var isEnabled: Bool { access.isEnabled }

  /// Whether any authorization applies.
  var isChecking: Bool { rules != nil || access.isEnabled || revocations?.isEmpty == false }

  /// A counter that increases with every change of users, roles and revocations. It increases again when the resulting token
  /// invalidation arrives slightly later, so that authorization decisions made in between are repeated.
  var generation: UInt64 {
    access.generation &+ invalidatedTokens.count &+ (revocations?.generation ?? 0)
  }

  /// The highest bcrypt cost of any user's password hash, cached until users or roles change.
  var hashCostMax: Int {
    let generation = generation
    return hashCost.withLock { known in
      if known.generation != generation {
        let users = access.snapshot
        let costs = users.userNames.compactMap { users.user($0)?.passwordHash }
          .compactMap(PasswordHash.cost)
        known = (generation, costs.max() ?? 0)
      }
      return known.cost
    }
  }

  // MARK: Authentication

  /// Returns the subject against which a call's requests are authorized.
  ///
  /// - Throws: `invalidAuthToken` for a forged, unknown or expired token. `authRevisionOld` for a signed token issued
  ///   before the last change of users and roles, because it could otherwise outlive its user's password.
  func subject(of call: ServerCall) throws(CallStatus) -> Subject {
    guard isChecking else { return access.subject(nil) }
    return try subject(of: try proof(of: call), for: call)
  }

  private func subject(
    of proof: VerifiedCaller?, for call: ServerCall
  ) throws(CallStatus) -> Subject {
    let subject = try proof.map { (proof) throws(CallStatus) in try self.subject(of: proof) }
    return held(subject ?? access.subject(nil), proof, for: call)
  }

  /// Which access to the keys reserved for the root user requires root: writes, and reads too once Kubernetes secrets
  /// are stored.
  private var rootKeys: RootKeys.Protection {
    if !isEnabled { return .none }
    if wereRootKeysSeen.load(ordering: .relaxed) { return .all }
    let hasSecrets = RootKeys.secrets.contains { store.get($0, in: 0..<$0.count).record != nil }
    guard hasSecrets else { return .writing }
    wereRootKeysSeen.store(true, ordering: .relaxed)
    return .all
  }

  /// Returns the subject, restricted by the RBAC rules and by the protection of the keys reserved for root.
  private func held(
    _ subject: Subject, _ proof: VerifiedCaller?, for call: ServerCall
  ) -> Subject {
    var subject = subject
    subject.rootKeys = rootKeys
    guard let rules else { return subject }
    return subject.held(
      to: rules.authority(
        over: ByteString(proof?.user.description ?? ""), in: Self.groups(of: proof, for: call)))
  }

  /// Returns the groups in the client certificate, if the caller was authenticated by it.
  private static func groups(of proof: VerifiedCaller?, for call: ServerCall) -> [ByteString] {
    guard let proof, !proof.isToken, let certificate = call.peer.certificates.first else {
      return []
    }
    return CertificateSubject.user(certificate)?.groups ?? []
  }

  /// Returns the caller's identity without authorizing it: an empty name if it is anonymous, and nil if its credentials
  /// are invalid.
  func identity(of call: ServerCall) -> (user: ByteString, groups: [ByteString])? {
    do throws(CallStatus) {
      let proof = try proof(of: call)
      return (
        (proof?.user.description).map(ByteString.init) ?? "", Self.groups(of: proof, for: call)
      )
    } catch { return nil }
  }

  /// Returns in whose turn a call's reads run. Thread-safe.
  func flow(of call: ServerCall) -> FairQueue.Flow {
    guard isChecking, let proof = try? proof(of: call) else { return .shared }
    return FairQueue.Flow(user: ByteString(decoding: proof.user.bytes))
  }

  private func subject(of proof: VerifiedCaller) throws(CallStatus) -> Subject {
    guard let revision = proof.revision else { return access.subject(user: proof.user) }
    let subject = access.subject(Caller(user: proof.user, revision: revision))
    if subject.isOutdated { throw CallStatus(AccessError.revisionOld) }
    return subject
  }

  /// Verifies the caller's credentials. A token takes precedence over a certificate, as in etcd, but only with
  /// authentication enabled.
  private func proof(of call: ServerCall) throws(CallStatus) -> VerifiedCaller? {
    try checkCertificate(of: call)
    if isEnabled, let token = Self.token(of: call) {
      guard let proof = authenticator.proof(ofToken: token, in: cluster) else {
        throw .invalidAuthToken
      }
      return proof
    }
    guard let certificate = call.peer.certificates.first,
      // A gateway in front of the server presents its own certificate, not the client's.
      call.headers.first(named: "grpcgateway-accept") == nil
    else { return nil }
    return authenticator.proof(ofCertificate: certificate)
  }

  private func checkCertificate(of call: ServerCall) throws(CallStatus) {
    guard let revocations, let certificate = call.peer.certificates.first,
      revocations.contains(certificate: certificate)
    else { return }
    throw CallStatus(.unauthenticated, "etcdserver: the client certificate is revoked")
  }

  /// Returns whether a call's token may depend on log entries that this member has not applied: a simple token that it
  /// does not know, or one that was signed for newer users and roles.
  func mayLagBehindToken(of call: ServerCall) -> Bool {
    guard isEnabled, !member.servesReadsLocally, let token = Self.token(of: call) else {
      return false
    }
    guard let proof = authenticator.proof(ofToken: token, in: cluster) else {
      return !authenticator.signsTokens
    }
    return proof.revision.map { $0 > access.revision } ?? false
  }

  private static func token(of call: ServerCall) -> ByteString? {
    guard
      let text = call.headers.first(named: "token") ?? call.headers.first(named: "authorization")
    else { return nil }
    return text.hasPrefix(ByteString(bearer)) ? ByteString(text.dropFirst(bearer.count)) : text
  }

  private static let bearer = "Bearer "

  // MARK: Authorization

  /// Throws the client's error unless the caller has the permission.
  func check(_ demand: RequiredPermission, for call: ServerCall) throws(CallStatus) {
    if !isChecking { return }
    try subject(of: call).allow { (subject) throws(AccessError) in try subject.check(demand) }
  }

  /// Returns the error status if the caller lacks the permission, and otherwise nil.
  func refusal(of demand: RequiredPermission, for call: ServerCall) -> CallStatus? {
    do throws(CallStatus) {
      try check(demand, for: call)
      return nil
    } catch { return error }
  }

  /// Authorizes a command, and returns the user to record in its Raft log entry.
  func author(of command: Command, for call: ServerCall) throws(CallStatus) -> CommandAuthor {
    if !isChecking { return .unknown }
    let subject = try subject(of: call)
    try subject.allow { (subject) throws(AccessError) in try subject.check(command, in: store) }
    guard isEnabled, var caller = subject.caller else { return .unknown }
    if let rules { caller.preauthorizedKeys = rules.keys }
    return .user(caller)
  }

  // MARK: Long-running calls

  /// The permission that a long-running call needs for its whole duration.
  enum OngoingDemand {
    case permission(RequiredPermission)
    case transaction(TransactionOperation)

    static func read(_ keys: KeyRange) -> OngoingDemand { .permission(.read(keys)) }
  }

  /// A granted permission that must be rechecked while a call runs, as for a watch.
  struct OngoingPermission {
    fileprivate let demand: OngoingDemand
    /// The authorized user, or nil for an anonymous caller.
    fileprivate let user: AccessName?
    /// The token invalidation count when the caller's token was verified. Nil if it used no token.
    fileprivate let invalidations: UInt64?
    fileprivate var generation: UInt64
  }

  /// Authorizes a long-running call, and returns the permission that `renew` rechecks later.
  func allowOngoing(_ demand: OngoingDemand, for call: ServerCall) throws(CallStatus)
    -> OngoingPermission
  {
    // Read the counters before the check, so that the first renewal sees any concurrent change.
    let (generation, invalidations) = (generation, invalidatedTokens.count)
    guard isChecking else {
      return OngoingPermission(
        demand: demand, user: nil, invalidations: nil, generation: generation)
    }
    let proof = try proof(of: call)
    try check(demand, by: try subject(of: proof, for: call))
    return OngoingPermission(
      demand: demand, user: proof?.user,
      invalidations: proof?.isToken == true ? invalidations : nil,
      generation: generation)
  }

  /// Rechecks a permission if users or roles have changed. The caller keeps its identity unless its token was
  /// invalidated, as by a password change. A caller admitted while authentication was disabled must now authenticate.
  ///
  /// Cost if nothing has changed: two atomic loads.
  func renew(_ ongoingPermission: inout OngoingPermission, for call: ServerCall) throws(CallStatus)
  {
    if ongoingPermission.generation == generation { return }
    // Ignore the error for stale RBAC rules: the data already read was authorized, and pending changes can apply at a
    // later check.
    do throws(CallStatus) { try reauthorize(&ongoingPermission, for: call) } catch {
      if error != .undecided { throw error }
    }
  }

  func renew(
    _ ongoingPermission: inout OngoingPermission?, for call: ServerCall
  ) throws(CallStatus) {
    guard var needed = ongoingPermission else { return }
    try renew(&needed, for: call)
    ongoingPermission = needed
  }

  private func reauthorize(
    _ ongoingPermission: inout OngoingPermission, for call: ServerCall
  ) throws(CallStatus) {
    let generation = generation
    guard isChecking else {
      ongoingPermission.generation = generation
      return
    }
    try checkCertificate(of: call)
    guard let user = ongoingPermission.user else {
      ongoingPermission = try allowOngoing(ongoingPermission.demand, for: call)
      return
    }
    if let invalidations = ongoingPermission.invalidations,
      invalidatedTokens.includes(tokensOf: user, since: invalidations)
    {
      throw .invalidAuthToken
    }
    let proof = VerifiedCaller(user: user, isToken: ongoingPermission.invalidations != nil)
    try check(ongoingPermission.demand, by: held(access.subject(user: user), proof, for: call))
    ongoingPermission.generation = generation
  }

  private func check(_ demand: OngoingDemand, by subject: Subject) throws(CallStatus) {
    try subject.allow { (subject) throws(AccessError) in
      switch demand {
      case .permission(let permission): try subject.check(permission)
      case .transaction(let transaction):
        try subject.check(.store(.transaction(transaction)), in: store)
        // Require a login even for a transaction without keys, because it reveals the revision.
        try subject.check(.login)
      }
    }
  }

  // MARK: Changes that do not raise the generation

  /// Checks whether watch events may be delivered. Root-only keys may have been created since the watch was authorized,
  /// and RBAC rules may have changed.
  /// - Parameter revision: the revision of the last event.
  /// - Throws: `undecided` if the RBAC rules must be refreshed first.
  func allow(
    _ events: [WatchEvent], by ongoingPermission: inout OngoingPermission,
    through revision: Revision, for call: ServerCall
  ) throws(CallStatus) {
    if isEnabled, case .permission(.keys(_, let keys)) = ongoingPermission.demand,
      RootKeys.lie(in: keys),
      events.contains(where: { RootKeys.all.contains($0.record.key) })
    {
      var root = OngoingPermission(
        demand: .permission(.root), user: ongoingPermission.user,
        invalidations: ongoingPermission.invalidations, generation: ongoingPermission.generation)
      try reauthorize(&root, for: call)
    }
    guard let rules else { return }
    guard rules.isUpToDate(through: revision) else { throw .undecided }
    try reauthorize(&ongoingPermission, for: call)
  }

  /// The error that makes calls wait for a refresh of the RBAC rules; nil if the rules are up to date.
  var delay: CallStatus? { rules?.isUpToDate(through: .zero) ?? true ? nil : .undecided }

  /// Refreshes the RBAC rules. May block.
  /// - Returns: false if they cannot be read.
  func readRules(through revision: Revision = .zero) -> Bool {
    rules?.refresh(through: revision) ?? true
  }
}

extension Subject {
  /// Runs a check, and converts its error to a gRPC status.
  fileprivate func allow(
    _ check: (Subject) throws(AccessError) -> Void
  ) throws(CallStatus) {
    do throws(AccessError) { try check(self) } catch { throw CallStatus(error) }
  }
}
