internal import APIMachinery
internal import Controllers
internal import Environment
internal import LinuxEnvironment
internal import MVCC
internal import Member
internal import Primitives
internal import Registry
internal import ReplicaCore
internal import Serialization
internal import Synchronization

/// Has done what happens to objects after the answer, on a thread of its own, while this member leads its cluster.
///
/// What the controllers know is made anew for each leadership. So the next leader goes on wherever this one stopped, and
/// a member that follows holds nothing.
final class ControllerThread: Sendable {
  private let context: KubernetesContext
  private let cluster: ClusterDescription
  private let selection: ControllerSelection
  private let log: @Sendable (MemberNotice) -> Void
  private let wake = FutexSignal()
  private let isStopping = Atomic<Bool>(false)
  /// Steps of writes that go on here.
  private let waiting = Mutex(WaitingWork())
  private let thread = Mutex<MemberThread?>(nil)
  private let clock = LinuxClock()

  /// How often the thread looks whether the member leads, in seconds.
  private static let pollSeconds: Int64 = 1
  /// From one look at changes to the next: many that come one after the other cost forty looks a second, and nobody notices
  /// that something happens so much later.
  private static let batchInterval = Duration.milliseconds(25)
  /// For how long there is no such pause after a controller has written something: what follows from that is done at once.
  private static let fastFollowWindow = Duration.milliseconds(100)
  /// How long a step waits for what it has decided. Later: the controllers whose writes are still under way are passed over.
  private static let stepTimeout = Duration.seconds(1)
  /// Calls of the controllers until a new cluster has what users expect to find.
  private static let firstSteps = 4

  /// - Parameter cluster: what the controllers cannot find in the store.
  /// - Parameter log: hears of what fails.
  init(
    _ context: KubernetesContext, _ cluster: ClusterDescription, _ selection: ControllerSelection,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.context = context
    self.cluster = cluster
    self.selection = selection
    self.log = log
  }

  /// Begins; once.
  /// - Parameter onReady: called once, when the namespaces and accounts are there that every cluster has, or this member
  ///   does not lead.
  func start(onReady: @escaping @Sendable () -> Void) throws(MemberError) {
    context.countsQuotas.store(selection.countsQuotas, ordering: .releasing)
    let started = try MemberThread("keelson-kube") { [self] in run(onReady) }
    thread.withLock { $0 = started }
  }

  /// Gives up what is under way, and waits for the thread. To be called before the member stops.
  func stop() {
    context.countsQuotas.store(false, ordering: .releasing)
    isStopping.store(true, ordering: .releasing)
    wake.signal()
    thread.withLock { $0.take() }?.join()
  }

  private var isRunning: Bool { !isStopping.load(ordering: .acquiring) }

  private var isPaused: Bool {
    let key = ControllerPause.key
    return context.member.store.get(key, in: 0..<key.count).record.map { $0.lease != .none }
      ?? false
  }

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
      if context.member.isLeader, !wasPaused {
        do throws(StoreFailure) { try lead(&leases, signalReady) } catch {
          log(
            MemberNotice(
              .warning, "the controllers of Kubernetes' objects begin anew",
              [.init("reason", error.message)]))
        }
      } else {
        // What is not looked at for long tells nothing.
        leases = ControlPlaneLeases()
      }
      signalReady()
      sleep(seconds: Self.pollSeconds)
    }
    signalReady()
  }

  /// Waits for a signal or until the time is over, and does what came meanwhile.
  private func sleep(seconds: Int64) {
    if isRunning { wake.wait(timeoutNanoseconds: seconds * 1_000_000_000) }
    drainQueue()
  }

  // MARK: Leading

  /// Works until another member leads, the controllers are paused, or the thread is stopped.
  /// - Throws: if the store cannot be read, or has dropped changes that nobody has heard of here.
  private func lead(
    _ leases: inout ControlPlaneLeases, _ signalReady: () -> Void
  ) throws(StoreFailure) {
    let changes = try ControllerChangeFeed(context.member.watches, context.kinds) { [wake] in
      wake.signal()
    }
    defer { changes.close() }
    guard isUpToDate() else { return }
    let others = try observe(at: &leases)
    report(others)
    var controllers = ObjectControllers(cluster, selection, besides: others) { [context] in
      context.authenticator.keyring.sign($0)
    }
    if controllers.isEmpty {
      changes.close()
      signalReady()
      return try idle(&leases, while: others)
    }
    let writes = ControllerWrites { [self] write, completion in execute(write, completion) }
    defer { writes.stop() }
    var skipped: Set<String> = []
    var polledAt = RequestStamp.currentSeconds
    var fetchedAt = clock.now()
    var fastFollowEnd = fetchedAt + Self.fastFollowWindow
    var steps = 0
    var due = 0 as Int64?
    while isRunning, context.member.isLeader, !isPaused {
      drainQueue()
      if RequestStamp.currentSeconds != polledAt {
        polledAt = RequestStamp.currentSeconds
        if try hasChanged(others, &leases) { return }
      }
      if clock.now() >= fastFollowEnd {
        _ = wait(atMost: Self.batchInterval - (clock.now() - fetchedAt)) { false }
      }
      fetchedAt = clock.now()
      let changed = try changes.next(for: &controllers)
      let isAnyFree = !skipped.isSubset(of: writes.controllers)
      if changed.isEmpty, !isAnyFree, due.map({ $0 > RequestStamp.currentSeconds }) ?? true {
        if writes.controllers.isEmpty { signalReady() }
        sleep(seconds: Self.pollSeconds)
        continue
      }
      // Else an object that another leader has just taken may count as missing.
      guard isUpToDate() else { return }
      let view = try context.storeView()
      skipped = writes.controllers
      let step = try controllers.reconcile(
        view, changed: changed, at: .now, passingOver: skipped)
      writes.add(step.writes)
      _ = wait(atMost: Self.stepTimeout) { writes.controllers.isSubset(of: skipped) }
      if !step.writes.isEmpty || step.pauseSeconds == 0 {
        fastFollowEnd = clock.now() + Self.fastFollowWindow
      }
      due = step.pauseSeconds.map { $0 + RequestStamp.currentSeconds }
      if writes.controllers.isEmpty { steps += 1 }
      if steps == Self.firstSteps { signalReady() }
    }
  }

  /// Does nothing as long as other programs do all the work.
  private func idle(
    _ leases: inout ControlPlaneLeases, while others: OtherControlPlane
  ) throws(StoreFailure) {
    while isRunning, context.member.isLeader, try !hasChanged(others, &leases) {
      sleep(seconds: Self.pollSeconds)
    }
  }

  private func observe(
    at leases: inout ControlPlaneLeases
  ) throws(StoreFailure) -> OtherControlPlane {
    try leases.look(in: try context.storeView(), at: RequestStamp.currentSeconds)
  }

  /// Whether other programs do more or less than before.
  private func hasChanged(
    _ others: OtherControlPlane, _ leases: inout ControlPlaneLeases
  ) throws(StoreFailure) -> Bool {
    let found = try observe(at: &leases)
    if found == others { return false }
    if found == OtherControlPlane() {
      log(
        MemberNotice(
          .information, "no other control plane looks after Kubernetes' objects: this member does"))
    }
    return true
  }

  /// Says what is left to other programs.
  private func report(_ others: OtherControlPlane) {
    if others == OtherControlPlane() { return }
    log(
      MemberNotice(
        .information, "another control plane looks after Kubernetes' objects too",
        [
          .init("kube-apiserver", "\(others.hasServer)"),
          .init("kube-controller-manager", "\(others.hasControllerManager)"),
        ]))
  }

  /// Whether the store has everything that was acknowledged before the call.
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
    // The pause is stored before the first copied key, so this drops every write that was decided on a partial copy.
    if isPaused { return completion() }
    let threads = ObjectTransaction.Threads(
      execute: { self.perform($0) },
      read: { body in
        self.perform(body)
        return true
      })
    ObjectTransaction(write.write, of: write.type, in: context, on: threads) { outcome in
      if case .failure(let error) = outcome { self.report(error, write) }
      completion()
    }.run()
  }

  /// Tells of writes that failed, unless others were faster: those are decided anew.
  private func report(_ error: APIError, _ write: ControllerWrite) {
    if ["AlreadyExists", "Conflict", "NotFound"].contains(error.reason) { return }
    log(
      MemberNotice(
        .warning, "a controller's write failed; it is tried again",
        [
          .init("controller", write.controller),
          .init("key", String(decoding: write.write.key, as: UTF8.self)),
          .init("error", error.message),
        ]))
  }

  // MARK: Waiting

  /// Has something done on this thread.
  private func perform(_ body: @escaping @Sendable () -> Void) {
    waiting.withLock { $0.append(body) }
    wake.signal()
  }

  /// Does what others have left to this thread.
  private func drainQueue() { while let body = waiting.withLock({ $0.popFirst() }) { body() } }

  /// Does what comes until something is so; false if the thread is stopped or the time is over before that.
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

/// An answer that is waited for. Used on one thread.
private final class BarrierResult: @unchecked Sendable {
  /// Nil as long as there is none.
  var succeeded: Bool?
}
