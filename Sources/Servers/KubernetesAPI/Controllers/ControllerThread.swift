internal import DequeModule
internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonControllers
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// Runs the controllers on a dedicated thread while this member is the leader.
///
/// Their state is rebuilt from the store whenever leadership starts, so the next leader continues where this one
/// stopped, and followers hold no state.
final class ControllerThread: Sendable {
  private let context: KubernetesContext
  private let cluster: Mutex<ClusterDescription>
  /// The number of changes to `cluster`.
  private let clusterChanges = Atomic<Int>(0)
  private let selection: ControllerSelection
  private let log: @Sendable (MemberNotice) -> Void
  private let wake = FutexSignal()
  private let isStopping = Atomic<Bool>(false)
  /// Closures that other threads have queued to run on the controller thread.
  private let waiting = Mutex(Deque<@Sendable () -> Void>())
  private let thread = Mutex<MemberThread?>(nil)
  private let clock = LinuxClock()
  /// When the thread last finished a reconcile step, or found nothing to do.
  private let progress = Mutex(LinuxClock().now())

  /// The interval for checking whether this member is the leader.
  private static let pollSeconds: Int64 = 1
  /// The minimum interval between reads of the change feed, which limits a busy cluster to forty reads a second.
  private static let batchInterval = Duration.milliseconds(25)
  /// How long `batchInterval` is skipped after a controller's write, so that follow-up work runs immediately.
  private static let fastFollowWindow = Duration.milliseconds(100)
  /// How long a reconcile step waits for its writes. Controllers with unfinished writes are then skipped.
  private static let stepTimeout = Duration.seconds(1)
  /// How long the controllers must run without a restart before their steps count as progress.
  private static let stableAfter = Duration.seconds(30)
  /// The number of reconcile steps after which a new cluster has its default objects.
  private static let firstSteps = 4
  /// How long readiness waits for the first writes. A webhook can hold them up, and only a ready member lets users repair it.
  private static let firstWritesTimeout = Duration.seconds(15)

  /// - Parameter cluster: the configuration that controllers cannot read from the store.
  init(
    _ context: KubernetesContext, _ cluster: ClusterDescription, _ selection: ControllerSelection,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.context = context
    self.cluster = Mutex(cluster)
    self.selection = selection
    self.log = log
  }

  /// Starts the controller thread. Call it once.
  /// - Parameter onReady: called once, when the default namespaces and service accounts exist, or this member is not
  ///   the leader.
  func start(onReady: @escaping @Sendable () -> Void) throws(MemberError) {
    context.writes.countsQuotas.store(selection.countsQuotas, ordering: .releasing)
    let started = try MemberThread("keelson-kube") { [self] in run(onReady) }
    thread.withLock { $0 = started }
  }

  /// Abandons the work in progress, and joins the controller thread. Call it before the member stops.
  func stop() {
    context.writes.countsQuotas.store(false, ordering: .releasing)
    isStopping.store(true, ordering: .releasing)
    wake.signal()
    thread.withLock { $0.take() }?.join()
  }

  var delay: Duration { progress.withLock { clock.now() - $0 } }

  private func noteProgress() { progress.withLock { $0 = clock.now() } }

  func replaceAuthorities(_ authorities: CABundle) { restart { $0.use(authorities) } }

  /// Keeps this member from listing itself in the `kubernetes` Service while it leads.
  func withdrawEndpoint() { restart { $0.serverAddresses = [] } }

  private func restart(after change: (inout ClusterDescription) -> Void) {
    cluster.withLock { change(&$0) }
    clusterChanges.add(1, ordering: .releasing)
    wake.signal()
  }

  /// A number that grows when the controllers must start over: `cluster` has changed, or objects have become readable.
  private var generation: Int {
    clusterChanges.load(ordering: .acquiring) + context.store.encryption.generation
  }

  /// Whether this member leads, and can read and write what the others do.
  private var mayLead: Bool { context.member.isLeader && context.store.encryption.mismatch == nil }

  private var isRunning: Bool { !isStopping.load(ordering: .acquiring) }

  private var isPaused: Bool { context.isPausedForMigration }

  private func run(_ onReady: @escaping @Sendable () -> Void) {
    var onReady: (@Sendable () -> Void)? = onReady
    func signalReady() {
      onReady?()
      onReady = nil
    }
    var leases = ControlPlaneLeases()
    var wasPaused = false
    while isRunning {
      if wasPaused != isPaused {
        wasPaused.toggle()
        log(
          MemberNotice(
            .information,
            wasPaused ? "the controllers are paused for a migration" : "the controllers resume"))
      }
      if mayLead, !wasPaused {
        do throws(StoreFailure) { try lead(&leases, signalReady) } catch {
          log(
            MemberNotice(
              .warning, "the Kubernetes controllers are restarting",
              [.init("reason", error.message)]))
        }
      } else {
        // Forget the other control planes' leader election Leases, because a follower does not poll them.
        leases = ControlPlaneLeases()
        noteProgress()
      }
      signalReady()
      sleep(seconds: Self.pollSeconds)
    }
    signalReady()
  }

  /// Waits for a signal or the timeout, and then runs the queued closures.
  private func sleep(seconds: Int64) {
    if isRunning { wake.wait(timeoutNanoseconds: seconds * 1_000_000_000) }
    drainQueue()
  }

  // MARK: Leading

  /// Reconciles until leadership is lost, or the controllers are paused or stopped.
  /// - Throws: if the store cannot be read, or watch events were lost.
  private func lead(
    _ leases: inout ControlPlaneLeases, _ signalReady: () -> Void
  ) throws(StoreFailure) {
    let first = generation
    var changes = try ControllerChangeFeed(context.store.withoutDefaults, context.member.watches) {
      [wake] in
      wake.signal()
    }
    defer { changes.close() }
    guard isUpToDate() else { return }
    let others = try observe(at: &leases)
    report(others)
    let sign: TokenSigner = { [context] claims in
      context.access.authenticator.keyring.sign(claims).flatMap {
        context.monitoring.auditLog?.record(IssuedCredential(claims: claims)) == false ? nil : $0
      }
    }
    // Tokens in Secrets never expire, which an external signer does not allow.
    let signer = context.access.authenticator.keyring.hasExternalSigner ? nil : sign
    var controllers = ObjectControllers(
      cluster.withLock { $0 }, selection, alongside: others, signer: signer
    ) { [context, log] in
      context.recordSigned($0, log: log)
    }
    controllers.keyGuard = CrashGuard.controller
    controllers.extensions = context.aggregator
    if controllers.isEmpty {
      changes.close()
      signalReady()
      return try idle(&leases, while: others)
    }
    let writes = ControllerWrites { [self] write, completion in execute(write, completion) }
    defer { writes.stop() }
    var skipped: Set<ByteString> = []
    var polledAt = RequestStamp.currentSeconds
    let startedAt = clock.now()
    var fetchedAt = startedAt
    var fastFollowEnd = fetchedAt + Self.fastFollowWindow
    var servers: [Revision] = []
    var steps = 0
    var due = 0 as Int64?
    while isRunning, mayLead, !isPaused, generation == first {
      drainQueue()
      if clock.now() - startedAt > Self.firstWritesTimeout { signalReady() }
      var changed: [Bytes] = []
      if RequestStamp.currentSeconds != polledAt {
        polledAt = RequestStamp.currentSeconds
        if try hasChanged(others, &leases) { return }
        let present = try context.writes.storeView().lastChanges(below: ServerRecord.prefix).map(
          \.revision)
        if exchange(&servers, with: present) != present { changed = ObjectControllers.endpointKeys }
      }
      if clock.now() >= fastFollowEnd {
        _ = wait(atMost: Self.batchInterval - (clock.now() - fetchedAt)) { false }
      }
      fetchedAt = clock.now()
      changed += try changes.next(for: controllers)
      let isAnyFree = !skipped.isSubset(of: writes.controllers)
      if changed.isEmpty, !isAnyFree, due.map({ $0 > RequestStamp.currentSeconds }) ?? true {
        if writes.controllers.isEmpty { signalReady() }
        noteProgress()
        sleep(seconds: Self.pollSeconds)
        continue
      }
      // Without a read barrier, an object that a new leader has just created could appear to be missing.
      guard isUpToDate() else { return }
      let view = try context.writes.storeView()
      skipped = writes.controllers
      let step = try controllers.reconcile(
        view, changed: changed, through: changes.revision, at: .now, skipping: skipped)
      writes.add(step.writes)
      _ = wait(atMost: Self.stepTimeout) { writes.controllers.isSubset(of: skipped) }
      if !step.writes.isEmpty || step.pauseSeconds == 0 {
        fastFollowEnd = clock.now() + Self.fastFollowWindow
      }
      due = step.pauseSeconds.map { $0 + RequestStamp.currentSeconds }
      if writes.controllers.isEmpty { steps += 1 }
      // A scan that fails midway repeats its first steps forever, which is not progress.
      if clock.now() - startedAt > Self.stableAfter { noteProgress() }
      if steps == Self.firstSteps { signalReady() }
    }
  }

  /// Sleeps while another control plane runs all the controllers.
  private func idle(
    _ leases: inout ControlPlaneLeases, while others: OtherControlPlane
  ) throws(StoreFailure) {
    while isRunning, context.member.isLeader, try !hasChanged(others, &leases) {
      noteProgress()
      sleep(seconds: Self.pollSeconds)
    }
  }

  private func observe(
    at leases: inout ControlPlaneLeases
  ) throws(StoreFailure) -> OtherControlPlane {
    try leases.poll(in: try context.writes.storeView(), at: RequestStamp.currentSeconds)
  }

  /// Returns whether another control plane's components have appeared or disappeared.
  private func hasChanged(
    _ others: OtherControlPlane, _ leases: inout ControlPlaneLeases
  ) throws(StoreFailure) -> Bool {
    let found = try observe(at: &leases)
    if found == others { return false }
    if found == OtherControlPlane() {
      log(
        MemberNotice(
          .information, "no other control plane is active: this member runs the controllers"))
    }
    return true
  }

  /// Logs which components of another control plane are active.
  private func report(_ others: OtherControlPlane) {
    if others == OtherControlPlane() { return }
    log(
      MemberNotice(
        .information, "another control plane is active",
        [
          .init("kube-apiserver", "\(others.hasAPIServer)"),
          .init("kube-controller-manager", "\(others.hasControllerManager)"),
        ]))
  }

  /// Waits for a read barrier, and returns whether it succeeded.
  private func isUpToDate() -> Bool {
    if context.member.servesReadsLocally { return true }
    let barrier = BarrierResult()
    context.member.linearizableRead { result in
      let succeeded = if case .success = result { true } else { false }
      self.perform { barrier.succeeded = succeeded }
    }
    return wait { barrier.succeeded != nil } && barrier.succeeded == true
  }

  // MARK: Writing

  private func execute(_ write: ControllerWrite, _ completion: @escaping () -> Void) {
    // A migration pauses the controllers before it copies keys, so this drops every write based on a partial copy.
    if isPaused { return completion() }
    let threads = ObjectTransaction.Threads(
      execute: { self.perform($0) },
      read: { body in
        self.perform(body)
        return true
      })
    var request = write.write
    request.builtInAuthor = write.controller
    ObjectTransaction(request, of: write.type, in: context.writes, on: threads).run { outcome in
      if case .failure(let error) = outcome { self.report(error, write) }
      completion()
    }
  }

  /// Logs a failed write, unless it lost a race or its key is skipped.
  private func report(_ error: APIError, _ write: ControllerWrite) {
    if ["AlreadyExists", "Conflict", "NotFound"].contains(error.reason) || error == .skippedKey {
      return
    }
    context.monitoring.metrics.controllerWriteFailures.add(1, ordering: .relaxed)
    log(
      MemberNotice(
        .warning, "a controller's write failed and will be retried",
        [
          .init("controller", write.controller),
          .init("key", String(decoding: write.write.key, as: UTF8.self)),
          .init("error", error.message),
        ]))
  }

  // MARK: Waiting

  /// Queues `body` for the controller thread.
  private func perform(_ body: @escaping @Sendable () -> Void) {
    waiting.withLock { $0.append(body) }
    wake.signal()
  }

  private func drainQueue() { while let body = waiting.withLock({ $0.popFirst() }) { body() } }

  /// Runs queued closures until `condition` holds. Returns false on timeout, or if the controllers are stopped.
  private func wait(atMost time: Duration? = nil, until condition: () -> Bool) -> Bool {
    let end = time.map { clock.now() + $0 }
    while isRunning {
      drainQueue()
      if condition() { return true }
      let left = end.map { ($0 - clock.now()).saturatingNanoseconds }
      if let left, left <= 0 { return false }
      wake.wait(timeoutNanoseconds: left)
    }
    return false
  }
}

extension ClusterDescription {
  mutating func use(_ authorities: CABundle) {
    rootCertificates = ByteString(decoding: authorities.published)
    clientCAs = ByteString(decoding: authorities.otherClientCAs + authorities.clientCAs)
    signer = authorities.clientSigner
    proxyCertificates = ByteString(decoding: FrontProxy.certificates(of: authorities))
  }
}

/// The outcome of a read barrier. `@unchecked Sendable`: confined to the controller thread.
private final class BarrierResult: @unchecked Sendable {
  /// Nil while the barrier is pending.
  var succeeded: Bool?
}
