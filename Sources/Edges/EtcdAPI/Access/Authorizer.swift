internal import Access
internal import HTTPTransport
internal import Identity
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// The one place that decides whether a call may do what it asks for: who calls, by token or certificate, and
/// what follows from the replicated users and roles, and for some keys from other rules.
///
/// While authentication is off, and no other rules count, every check is one atomic load and a branch.
final class Authorizer: Sendable {
  private let access: AccessStore
  private let member: Member
  private let store: Store
  private let cluster: ClusterID
  /// The rules that count for some keys in place of users' permissions, whether or not authentication is on; nil: none do.
  private let rules: (any KeyAuthoritySource)?
  private let authenticator: Authenticator
  private let voidedTokens = InvalidatedTokens()
  private let wereRootKeysSeen = Atomic<Bool>(false)
  private let hashCost = Mutex<(generation: UInt64, cost: Int)>((.max, 0))

  init(
    member: Member, authenticator: Authenticator, streams: OpenStreams,
    rules: (any KeyAuthoritySource)?, onChange: @escaping @Sendable () -> Void
  ) {
    self.member = member
    self.rules = rules
    access = member.access
    store = member.store
    cluster = member.cluster
    self.authenticator = authenticator
    member.observeAccess { [tokens = authenticator.simpleTokens, voidedTokens] notice in
      switch notice {
      case .tokenIssued(let token, let user): tokens.assign(token, to: user)
      case .changed(let void):
        switch void {
        case .of(let user): tokens.void(user)
        case .all: tokens.voidAll()
        case .none: break
        }
        // After the tokens are gone, so that none that still counted is taken for a later one.
        voidedTokens.note(void)
        streams.accessChanged()
        onChange()
      }
    }
  }

  /// Whether permissions count.
  var isEnabled: Bool { access.isEnabled }

  /// Whether anything has to be checked.
  var isChecking: Bool { rules != nil || access.isEnabled }

  /// A number that differs after every change of users and roles, and once more when tokens have become void with it: that
  /// is told a little later, and what was decided in between has to be decided again. Neither part ever gets smaller.
  var generation: UInt64 { access.generation &+ voidedTokens.count }

  /// The cost of the costliest hash of a password; looked for once after each change of users.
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

  // MARK: Who

  /// What decides about a call's requests.
  ///
  /// - Throws: `invalidAuthToken` for a token that is forged, unknown or has ended; `authRevisionOld` for a signed one
  ///   from before a change of users and roles, whatever is asked for: it would outlive its user's password.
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

  /// For what some keys take root. Where nobody serves the Kubernetes API, whoever may read all keys reads all.
  private var rootKeys: RootKeys.Protection {
    if !isEnabled { return .none }
    if wereRootKeysSeen.load(ordering: .relaxed) { return .all }
    let hasSecrets = RootKeys.secrets.contains { store.get($0, in: 0..<$0.count).record != nil }
    guard hasSecrets else { return .writing }
    wereRootKeysSeen.store(true, ordering: .relaxed)
    return .all
  }

  /// Holds a caller to other rules where they count.
  private func held(
    _ subject: Subject, _ proof: VerifiedCaller?, for call: ServerCall
  ) -> Subject {
    var subject = subject
    subject.rootKeys = rootKeys
    guard let rules else { return subject }
    return subject.held(
      to: rules.authority(
        over: proof?.user.description ?? "", in: Self.groups(of: proof, for: call)))
  }

  /// The groups that are written in the certificate by which somebody is known.
  private static func groups(of proof: VerifiedCaller?, for call: ServerCall) -> [String] {
    guard let proof, !proof.isToken, let certificate = call.peer.certificates.first else {
      return []
    }
    return CertificateSubject.user(certificate)?.groups ?? []
  }

  /// Who calls, whatever he may do: an empty name if he has not said so, and nil if his proof does not count.
  func identity(of call: ServerCall) -> (user: String, groups: [String])? {
    do throws(CallStatus) {
      let proof = try proof(of: call)
      return (proof?.user.description ?? "", Self.groups(of: proof, for: call))
    } catch { return nil }
  }

  private func subject(of proof: VerifiedCaller) throws(CallStatus) -> Subject {
    guard let revision = proof.revision else { return access.subject(user: proof.user) }
    let subject = access.subject(Caller(user: proof.user, revision: revision))
    if subject.isOutdated { throw CallStatus(AccessError.revisionOld) }
    return subject
  }

  /// A token counts before a certificate, as in etcd. While authentication is off there are none.
  private func proof(of call: ServerCall) throws(CallStatus) -> VerifiedCaller? {
    if isEnabled,
      let text = call.headers.first(named: "token") ?? call.headers.first(named: "authorization")
    {
      let token = text.hasPrefix(Self.bearer) ? String(text.dropFirst(Self.bearer.count)) : text
      guard let proof = authenticator.proof(ofToken: token, in: cluster) else {
        throw .invalidAuthToken
      }
      return proof
    }
    guard let certificate = call.peer.certificates.first,
      // A gateway in front of the server shows its own certificate, not that of who asks.
      call.headers.first(named: "grpcgateway-accept") == nil
    else { return nil }
    return authenticator.proof(ofCertificate: certificate)
  }

  private static let bearer = "Bearer "

  // MARK: What

  /// Throws what the client is told unless it may do what is demanded.
  func check(_ demand: RequiredPermission, for call: ServerCall) throws(CallStatus) {
    if !isChecking { return }
    try subject(of: call).allow { (subject) throws(AccessError) in try subject.check(demand) }
  }

  /// What the client is told if it may not do what is demanded, or nil.
  func refusal(of demand: RequiredPermission, for call: ServerCall) -> CallStatus? {
    do throws(CallStatus) {
      try check(demand, for: call)
      return nil
    } catch { return error }
  }

  /// Who wants a command, for its entry in the log; throws what the client is told if it may not.
  func author(of command: Command, for call: ServerCall) throws(CallStatus) -> CommandAuthor {
    if !isChecking { return .unknown }
    let subject = try subject(of: call)
    try subject.allow { (subject) throws(AccessError) in try subject.check(command, in: store) }
    guard isEnabled, var caller = subject.caller else { return .unknown }
    // Members of earlier releases would not know what that means: until all are of this one, permissions have to allow it.
    if let rules, member.level >= .instances { caller.decidedKeys = rules.keys }
    return .user(caller)
  }

  // MARK: For as long as a call lasts

  /// What a call does as long as it lasts.
  enum OngoingDemand {
    case permission(RequiredPermission)
    /// What a transaction needs.
    case transaction(TransactionOperation)

    /// To read all of these keys.
    static func read(_ keys: KeyRange) -> OngoingDemand { .permission(.read(keys)) }
  }

  /// A permission that a call goes on needing, such as a watch's.
  struct OngoingPermission {
    fileprivate let demand: OngoingDemand
    /// Who was permitted; nil if nobody had to be.
    fileprivate let user: AccessName?
    /// How many times tokens had been made void before the caller's was taken; nil if it was no token.
    fileprivate let voidings: UInt64?
    fileprivate var generation: UInt64
  }

  /// Checks a demand that is to be renewed later.
  func allowOngoing(_ demand: OngoingDemand, for call: ServerCall) throws(CallStatus)
    -> OngoingPermission
  {
    // Before the check: what changes during it is seen by the first renewal.
    let (generation, voidings) = (generation, voidedTokens.count)
    guard isChecking else {
      return OngoingPermission(demand: demand, user: nil, voidings: nil, generation: generation)
    }
    let proof = try proof(of: call)
    try check(demand, by: try subject(of: proof, for: call))
    return OngoingPermission(
      demand: demand, user: proof?.user, voidings: proof?.isToken == true ? voidings : nil,
      generation: generation)
  }

  /// Checks a standing permission again if users or roles have changed since. The caller stays who it proved to
  /// be, until the password changes that its token was given for; one that had to prove nothing, because
  /// authentication was off, has to now.
  ///
  /// Cost while nothing has changed: two atomic loads.
  func renew(_ ongoingPermission: inout OngoingPermission, for call: ServerCall) throws(CallStatus)
  {
    if ongoingPermission.generation == generation { return }
    // What was read was there when it was allowed: rules that are yet to be read may count later.
    do throws(CallStatus) { try decideAgain(&ongoingPermission, for: call) } catch {
      if error != .undecided { throw error }
    }
  }

  /// The same for a call that may need none.
  func renew(
    _ ongoingPermission: inout OngoingPermission?, for call: ServerCall
  ) throws(CallStatus) {
    guard var needed = ongoingPermission else { return }
    try renew(&needed, for: call)
    ongoingPermission = needed
  }

  private func decideAgain(
    _ ongoingPermission: inout OngoingPermission, for call: ServerCall
  ) throws(CallStatus) {
    let generation = generation
    guard isChecking else {
      ongoingPermission.generation = generation
      return
    }
    guard let user = ongoingPermission.user else {
      ongoingPermission = try allowOngoing(ongoingPermission.demand, for: call)
      return
    }
    if let voidings = ongoingPermission.voidings,
      voidedTokens.includes(tokensOf: user, since: voidings)
    {
      throw .invalidAuthToken
    }
    let proof = VerifiedCaller(user: user, isToken: ongoingPermission.voidings != nil)
    try check(ongoingPermission.demand, by: held(access.subject(user: user), proof, for: call))
    ongoingPermission.generation = generation
  }

  private func check(_ demand: OngoingDemand, by subject: Subject) throws(CallStatus) {
    try subject.allow { (subject) throws(AccessError) in
      switch demand {
      case .permission(let permission): try subject.check(permission)
      case .transaction(let transaction):
        try subject.check(.store(.transaction(transaction)), in: store)
        // One without keys still tells the revision.
        try subject.check(.login)
      }
    }
  }

  // MARK: What counts without a new generation

  /// Checks whether events may be told to a call: keys that take root may have come after its permission, and other rules
  /// than users' permissions may have changed.
  /// - Parameter revision: that of the last event.
  /// - Throws: `undecided` if changes of the rules have to be read first.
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
        voidings: ongoingPermission.voidings, generation: ongoingPermission.generation)
      try decideAgain(&root, for: call)
    }
    guard let rules else { return }
    guard rules.isUpToDate(through: revision) else { throw .undecided }
    try decideAgain(&ongoingPermission, for: call)
  }

  /// Why calls have to wait until changes of other rules have been read; nil if they need not.
  var delay: CallStatus? { rules?.isUpToDate(through: .zero) ?? true ? nil : .undecided }

  /// Reads changes of other rules. It may take long.
  /// - Returns: false if they cannot be read.
  func readRules(through revision: Revision = .zero) -> Bool {
    rules?.refresh(through: revision) ?? true
  }
}

extension Subject {
  /// Runs a check, and turns its refusal into what the client is told.
  fileprivate func allow(
    _ check: (Subject) throws(AccessError) -> Void
  ) throws(CallStatus) {
    do throws(AccessError) { try check(self) } catch { throw CallStatus(error) }
  }
}
