public import KeelsonAPIMachinery
public import KeelsonPrimitives
public import KeelsonRegistry
public import KeelsonSerialization

/// Runs the built-in controllers, which do background work of kube-controller-manager and kube-apiserver.
///
/// The leader creates a new instance when it is elected, misses changes, or fails to read the store. The instance scans
/// the store once in bounded steps, and then follows changes.
public struct ObjectControllers: Sendable {
  private struct Entry {
    var controller: any ObjectController
    var queue = WorkQueue()

    init(_ controller: any ObjectController) {
      self.controller = controller
      controller.begin(&queue)
    }

    var name: ByteString { type(of: controller).names[0] }

    mutating func observe(_ object: ObservedObject) { controller.observe(object, &queue) }

    mutating func observe(_ change: StoredKinds.Change, in kinds: StoredKinds) {
      controller.observe(kinds: change.names, in: kinds, &queue)
    }
  }

  package var keyGuard: any KeyGuard = NoKeyGuard()
  /// Nil if requests are not proxied.
  package var extensions: (any ExtensionAPIs)?
  private var entries: [Entry]
  private var scan = StoreScan()
  private var kinds = StoredKinds()
  private let builtIn: KindSubscribers
  /// The indices of the controllers that watch custom resources. These differ only in their scope.
  private var customSubscribers: [Bool: [Int]] = [:]

  private static let crdPrefix = ResourceType.customResourceDefinitions.prefix()

  /// The number of bytes that count as one additional record in the initial scan's budget.
  private static let bytesPerRecord = 4_096

  /// Creates the enabled controllers, except those whose work the external components in `others` do.
  /// - Parameter signer: signs legacy service account tokens; nil disables them.
  public init(
    _ cluster: ClusterDescription, _ selection: ControllerSelection = ControllerSelection(),
    alongside others: OtherControlPlane = OtherControlPlane(), signer: TokenSigner? = nil,
    audit: @escaping CertificateAudit = { _ in true }
  ) {
    let all: [any ObjectController] = [
      ObjectMigration(cluster),
      SystemObjects(cluster), DefaultRoles(), RoleAggregation(), NamespaceController(),
      CRDController(), ServiceAccountController(), RootCertificatePublisher(cluster),
      GarbageCollector(), EventExpiry(lifetimeSeconds: selection.eventSeconds), FinishedJobExpiry(),
      PVCProtection(), PVProtection(),
      VACProtection(),
      CertificateSigner(cluster, yields: selection.yieldsSigning, audit), SigningRequestExpiry(),
      StoredTokenController(cluster, signer),
      QuotaController(), DefaultServiceCIDR(flags: cluster.serviceRanges), ServiceCIDRProtection(),
      APIServiceController(),
    ]
    let active = all.filter { selection.includes(type(of: $0)) && others.allows(type(of: $0)) }
    func subscribers(of type: ResourceType) -> [Int] {
      active.indices.filter { active[$0].watches(type) }
    }
    entries = active.map(Entry.init)
    builtIn = KindSubscribers(.kubernetes, subscribers: subscribers(of:))
    for type in StoredKinds.placeholders {
      customSubscribers[type.isNamespaced] = subscribers(of: type)
    }
    scan.start(
      ResourceTable.kubernetes.types.filter {
        $0.isA(.customResourceDefinitions) || !subscribers(of: $0).isEmpty
      })
  }

  /// The keys to pass as changed when a `ServerRecord` has changed.
  public static var endpointKeys: [Bytes] { SystemObjects.endpointKeys }

  /// Whether no controller is active, because external components do all the work.
  public var isEmpty: Bool { entries.isEmpty }

  /// Whether a change may affect any controller. Most changes do not, and need not be passed to `reconcile`.
  /// - Parameter value: returns the new value, or nil for a deletion.
  public func concerns(_ key: Bytes, _ value: () -> Bytes?) -> Bool {
    guard let found = subscription(of: key), !isEmpty else { return false }
    if found.type.isA(.customResourceDefinitions) { return true }
    if found.subscribers.isEmpty { return false }
    let record = value().map { StoredRecord(key: key, value: $0, modRevision: .zero) }
    let object = ObservedObject(
      type: found.type, key: key, record: record, kinds: kinds)
    return keyGuard.run(for: key) {
      found.subscribers.contains { entries[$0].controller.isAffected(by: object) }
    } ?? false
  }

  private func subscription(of key: Bytes) -> (type: ResourceType, subscribers: [Int])? {
    if let entry = builtIn.entry(of: key) { return (entry.type, entry.subscribers) }
    return kinds.customType(ofKey: key).map { ($0, customSubscribers[$0.isNamespaced] ?? []) }
  }

  /// Runs one bounded step, and returns the writes to execute. Each controller reads about a thousand records in
  /// addition to the changed ones.
  /// - Parameter changed: the keys changed since the last call or since initialization, including by the controllers'
  ///   own writes. Pass at most a few thousand at once. Keys that `concerns` rejects may be omitted.
  /// - Parameter revision: the revision up to which all changes have been passed; nil if the view has no later ones.
  /// - Parameter stamp: the time, and random bits that differ in each call.
  /// - Parameter busy: the controllers with writes still in flight. They observe changes, but do not reconcile.
  /// - Throws: the view's errors, after which this instance must be replaced.
  public mutating func reconcile(
    _ view: some StoreView, changed: [Bytes], through revision: Revision? = nil,
    at stamp: RequestStamp, skipping busy: Set<ByteString> = []
  ) throws(StoreFailure) -> ControllerStep {
    // CRDs come first, because they determine how the other objects' keys and owner references are resolved.
    for isCRD in [true, false] {
      for key in changed where key.starts(with: Self.crdPrefix) == isCRD {
        notify(key, try view.record(key), at: stamp.seconds)
      }
    }
    try continueScan(in: view)
    var step = ControllerStep()
    for index in entries.indices where busy.isEmpty || !busy.contains(entries[index].name) {
      try run(index, view, revision, stamp.numbered(index), &step)
    }
    if !scan.isComplete { step.pauseSeconds = 0 }
    return step
  }

  private mutating func notify(_ key: Bytes, _ record: StoredRecord?, at seconds: Int64?) {
    _ = keyGuard.run(for: key) { observe(key, record, at: seconds) }
  }

  private mutating func observe(_ key: Bytes, _ record: StoredRecord?, at seconds: Int64?) {
    guard let found = subscription(of: key) else { return }
    if found.type.isA(.customResourceDefinitions), let change = kinds.update(key, record) {
      scan.add(change.prefix)
      for index in entries.indices { entries[index].observe(change, in: kinds) }
    }
    let object = ObservedObject(
      type: found.type, key: key, record: record, kinds: kinds, changeSeconds: seconds)
    for index in found.subscribers { entries[index].observe(object) }
  }

  /// Advances the scan by one bounded step.
  private mutating func continueScan(in view: some StoreView) throws(StoreFailure) {
    var room = ControllerPass.recordsMax
    while !scan.isComplete, room > 0 {
      room -= 1
      for record in try scan.next(in: view, kinds) {
        room -= 1 + record.value.count / Self.bytesPerRecord
        notify(record.key, record, at: nil)
      }
    }
  }

  private mutating func run(
    _ index: Int, _ view: some StoreView, _ revision: Revision?, _ stamp: RequestStamp,
    _ step: inout ControllerStep
  ) throws(StoreFailure) {
    // Most changes leave most controllers idle.
    if entries[index].queue.isIdle { return }
    let kind = type(of: entries[index].controller)
    var pass = ControllerPass(
      stamp: stamp, kinds: view.kinds, storedKinds: kinds,
      program: kind.isPartOfAPIServer ? ControllerPass.server : "kube-controller-manager",
      scan: scan, observedRevision: revision, extensions: extensions)
    var finished: [(key: Bytes, isWritten: Bool, pause: Int64?)] = []
    while pass.room > 0, let key = entries[index].queue.next(at: stamp.seconds) {
      let count = pass.writes.count
      pass.spend(1)
      _ = try keyGuard.run(for: key) { () throws(StoreFailure) in
        try entries[index].controller.reconcile(key, in: view, &pass)
      }
      for other in pass.takeEnqueued() { entries[index].queue.add(other) }
      finished.append((key, pass.writes.count > count, pass.takeRequeueDelay()))
    }
    // Requeue only after the loop, so that no key is reconciled again before its writes are executed.
    for item in finished {
      entries[index].queue.finish(
        item.key, isWritten: item.isWritten, pause: item.pause, at: stamp.seconds)
    }
    step.writes += pass.writes.map {
      ControllerWrite(controller: entries[index].name, type: $0.type, write: $0.write)
    }
    var pause = entries[index].queue.nextSeconds.map { max(0, $0 - stamp.seconds) }
    if !entries[index].queue.isEmpty { pause = 0 }
    if let pause { step.pauseSeconds = min(step.pauseSeconds ?? pause, pause) }
  }
}

/// The result of one call to `ObjectControllers.reconcile`.
public struct ControllerStep: Sendable {
  /// The writes in order for each controller. A failed write can be dropped, because its object is reconciled again.
  public var writes: [ControllerWrite] = []
  /// The delay until the next call if nothing changes. Zero means after the writes finish, and nil means no deadline.
  public var pauseSeconds: Int64?
}

public struct ControllerWrite: Sendable {
  public var controller: ByteString
  public var type: ResourceType
  public var write: WriteRequest
}
