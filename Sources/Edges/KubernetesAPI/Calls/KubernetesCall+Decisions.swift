internal import APIMachinery
internal import Authorization
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives

/// Who may do what, and what has to be known before that is decided.
extension KubernetesCall {
  /// Whether it can be decided now what the requester may do.
  /// - Parameter revision: up to which roles have to be known.
  func mayDecide(through revision: Revision = .zero) -> Bool {
    if isUnlimited { return true }
    return context.roles?.isUpToDate(through: revision) ?? true
      && (!dependsOnPods || context.nodes?.isUpToDate(through: revision) ?? true)
  }

  /// Whether a kubelet's request waits until it is known what is on the node, and is then worked on anew.
  ///
  /// A pod may have been given to the node a moment ago, by way of another member: nothing that it needs is refused before
  /// this one knows of everything that was acknowledged.
  /// - Parameter wanted: what the request wants; not evaluated for those who are no kubelets.
  func awaitsPods(
    for wanted: @autoclosure () -> AuthorizationAttributes, _ kinds: ServedKinds.Version
  ) -> Bool {
    guard !isUnlimited, !dependsOnPods, let nodes = context.nodes else { return false }
    if let impersonation {
      // In whose name it counts is found out later.
      if !impersonation.mayBeNode { return false }
    } else {
      guard let node = sender.node else { return false }
      let access = wanted()
      if !NodeRules(access, of: node).dependsOnPods { return false }
      dependsOnPods = true
      if nodes.isUpToDate(), context.authority.allows(access, to: sender) { return false }
    }
    dependsOnPods = true
    let goOn: @Sendable () -> Void = {
      self.answering { () throws(APIError) in try self.route(kinds) }
    }
    if context.member.servesReadsAlone {
      decideAgain(through: context.member.store.currentRevision, goOn)
    } else {
      afterReadBarrier(goOn)
    }
    return true
  }

  /// Runs `body` when everything is known here that decides what somebody may do.
  func knowing(
    _ subject: UserInfo, _ body: @escaping @Sendable () throws(APIError) -> Void
  ) throws(APIError) {
    let nodes = subject.node == nil ? nil : context.nodes
    if context.roles?.isUpToDate() ?? true, nodes?.isUpToDate() ?? true { return try body() }
    afterReading(nodes, through: .zero) { self.answering(unless: $0, body) }
  }

  /// Runs `body` on the event loop if the requester may have that done by the roles and revocations as of a revision. When the
  /// request came, this member may have had older ones.
  func decideAgain(through revision: Revision, _ body: @escaping @Sendable () -> Void) {
    let decide: @Sendable () throws(APIError) -> Void = { () throws(APIError) in
      if let access = self.access { try self.authorize(access) }
      body()
    }
    answering { () throws(APIError) in
      if try mayDecideAgain(through: revision) { return try decide() }
      readRules(through: revision) { self.answering(unless: $0, decide) }
    }
  }

  /// Runs `body` on the event loop when it can be decided what the requester may do.
  func afterReadingRules(_ body: @escaping @Sendable () throws(APIError) -> Void) {
    let nodes = dependsOnPods ? context.nodes : nil
    afterReading(nodes, through: .zero) { self.answering(unless: $0, body) }
  }

  private func answering(unless error: APIError?, _ body: () throws(APIError) -> Void) {
    if let error { refuse(error) } else { answering(body) }
  }

  /// Calls `body` on the event loop when roles, and what is on nodes if that matters, are known up to a revision, or with the
  /// reason why they are not.
  private func afterReading(
    _ nodes: StoredNodes?, through revision: Revision,
    _ body: @escaping @Sendable (APIError?) -> Void
  ) {
    guard let roles = context.roles else { return responder.perform { body(nil) } }
    let threads = IndexThreads(
      readers: context.readers, isStopping: { [streams = context.streams] in streams.isClosed },
      pause: { [responder] seconds, body in
        responder.perform { responder.schedule(afterSeconds: seconds, body) }
      })
    let asked = RequestTimes.now
    let end: @Sendable (APIError?) -> Void = { error in
      self.responder.perform {
        self.times.add(.queue, since: asked)
        body(error)
      }
    }
    roles.afterReading(through: revision, on: threads) { error in
      guard error == nil, let nodes else { return end(error) }
      nodes.afterReading(through: revision, on: threads, end)
    }
  }

  // MARK: Answers that last

  /// Has it looked at again, before more is told, whether the sender's token counts.
  func doubtSender() { isInDoubt = true }

  /// Whether it can be decided now if the requester may be told more.
  /// - Parameter revision: up to which roles have to be known.
  /// - Throws: if that counts no longer by which the sender was known.
  func mayDecideAgain(through revision: Revision) throws(APIError) -> Bool {
    guard try isSenderKnown(isLast: false) else { return false }
    return mayDecide(through: revision)
  }

  /// Has all read that decides about that.
  /// - Parameter body: called on the event loop; with an error also if that counts no longer by which the sender was known.
  func readRules(
    through revision: Revision, _ body: @escaping @Sendable (APIError?) -> Void
  ) {
    let nodes = dependsOnPods ? context.nodes : nil
    let read: @Sendable () -> Void = {
      if self.isUnlimited { return body(nil) }
      self.afterReading(nodes, through: revision, body)
    }
    do throws(APIError) { if try isSenderKnown(isLast: false) { return read() } } catch {
      return body(error)
    }
    let asked = RequestTimes.now
    let isTaken = context.readers.run {
      self.times.add(.queue, since: asked)
      do throws(APIError) {
        // A server that stops waits for all that is in the queue.
        if self.context.streams.isClosed { throw .stopping }
        _ = try self.isSenderKnown(isLast: true)
        self.responder.execute(read)
      } catch { self.responder.execute { body(error) } }
    }
    if !isTaken { body(.tooManyRequests) }
  }

  /// Certificates are looked at each time, which costs nearly nothing, and tokens when somebody doubts them.
  private func isSenderKnown(isLast: Bool) throws(APIError) -> Bool {
    if !isInDoubt, request.peer.certificates.isEmpty { return true }
    guard try context.clients.checkAgain(request, from: sender, isLast: isLast) else {
      return false
    }
    isInDoubt = false
    return true
  }

  func authorize(_ wanted: @autoclosure () -> AuthorizationAttributes) throws(APIError) {
    // Nobody asks what it is.
    if isUnlimited, audit == nil { return }
    let access = wanted()
    do throws(APIError) { try decide(access) } catch {
      audit?.decide(false, access, for: requester, by: context.authority)
      throw error
    }
    audit?.decide(true, access, for: requester, by: context.authority)
    self.access = access
  }

  /// Decides whether the requester may still do what was asked for, by the roles that are known now.
  func decide() throws(APIError) {
    if !isUnlimited, let access { try decide(access) }
  }

  private func decide(_ access: AuthorizationAttributes) throws(APIError) {
    impersonated = nil
    if isUnlimited { return }
    if let impersonation {
      impersonated = try impersonation.requester(for: access, from: sender, context.authority)
      audit?.impersonate(requester)
    }
    // Nobody gets objects who has not said who he is, whatever roles say.
    if requester.isAnonymous, access.path == nil { throw access.refusal(of: requester.name) }
    try context.authority.check(access, for: requester)
  }
}
