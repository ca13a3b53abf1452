public import APIMachinery
public import Primitives
public import Registry
public import Serialization

/// All that happens to objects after the answer: what a kube-controller-manager and a kube-apiserver do by themselves.
///
/// The leader of a cluster has one, made anew whenever it becomes the leader, loses changes, or cannot read the store. It
/// goes through the store once, in bounded steps, and from then on looks at what changes.
public struct ObjectControllers: Sendable {
  private struct Entry {
    var controller: any ObjectController
    var queue = WorkQueue()

    init(_ controller: any ObjectController) {
      self.controller = controller
      controller.begin(&queue)
    }

    /// What it is called in messages.
    var name: String { type(of: controller).names[0] }

    mutating func observe(_ object: ObservedObject) { controller.observe(object, &queue) }
  }

  private var entries: [Entry]
  private var scan = StoreScan()
  /// Who hears of which objects.
  private var subscribers = KindSubscribers()
  /// The same for the kinds that were known in the last call: the end of the last objects of a kind is heard of together with
  /// that of its definition.
  private var formerSubscribers = KindSubscribers()

  /// Bytes of a record that count as much as reading it does.
  private static let bytesPerRecord = 4_096

  /// - Parameter cluster: what the controllers cannot find in the store.
  /// - Parameter selection: which of them run.
  /// - Parameter others: the programs that do a part of it.
  /// - Parameter signer: signs the tokens that lie in Secrets; nil: none are made.
  public init(
    _ cluster: ClusterDescription, _ selection: ControllerSelection = ControllerSelection(),
    alongside others: OtherControlPlane = OtherControlPlane(), signer: TokenSigner? = nil
  ) {
    let all: [any ObjectController] = [
      SystemObjects(cluster), DefaultRoles(), RoleAggregation(), NamespaceController(),
      CRDController(), ServiceAccountController(), RootCertificatePublisher(cluster),
      GarbageCollector(), EventExpiry(), FinishedJobExpiry(), PVCProtection(), PVProtection(),
      CertificateSigner(cluster), SigningRequestExpiry(), StoredTokenController(cluster, signer),
      QuotaController(),
    ]
    entries = all.filter {
      selection.includes(type(of: $0)) && others.allows(type(of: $0))
    }.map(Entry.init)
  }

  // MARK: What changes

  /// Whether there are no controllers, since others do all the work.
  public var isEmpty: Bool { entries.isEmpty }

  /// Learns which kinds there are; to be called before `concerns` is asked for changes that may have made new ones.
  public mutating func updateKinds(_ kinds: ResourceTable) {
    if subscribers.kinds != kinds {
      subscribers = KindSubscribers(kinds, subscribers: subscribers(of:))
    }
  }

  /// Whether a change may make a difference to a controller. It is asked for every change of the store, of which most make
  /// none: those need not be handed to `reconcile`.
  /// - Parameter value: reads what the change left at the key; nil: nothing.
  public func concerns(_ key: Bytes, _ value: () -> Bytes?) -> Bool {
    guard let found = subscription(of: key), !found.subscribers.isEmpty else { return false }
    let record = value().map { StoredRecord(key: key, value: $0, modRevision: .zero) }
    let object = ObservedObject(
      type: found.type, key: key, record: record, kinds: subscribers.kinds ?? .kubernetes)
    return found.subscribers.contains { entries[$0].controller.isAffected(by: object) }
  }

  private func subscription(of key: Bytes) -> KindSubscribers.Entry? {
    subscribers.entry(of: key) ?? formerSubscribers.entry(of: key)
  }

  /// Decides what is to be written now. Bounded: for each controller about a thousand records are read, besides those that
  /// have changed; of them a few thousand should be handed in at once.
  ///
  /// - Parameter view: the store.
  /// - Parameter changed: the keys of the objects that were created, changed or deleted since the last call, by the last
  ///   step's writes as well; in the first call since the controllers were made. Keys of anything else are passed over, and
  ///   those may be left out of which `concerns` says so.
  /// - Parameter stamp: the time, and random bits that are others in each call.
  /// - Parameter busy: the names of controllers whose last writes are not done yet: they hear of changes, and decide nothing
  ///   before they are called without that.
  /// - Throws: what the view throws. Afterwards new controllers have to be made.
  public mutating func reconcile(
    _ view: some StoreView, changed: [Bytes], at stamp: RequestStamp,
    skipping busy: Set<String> = []
  ) throws(StoreFailure) -> ControllerStep {
    let kinds = view.kinds
    updateKinds(kinds)
    for key in changed {
      guard let found = subscription(of: key), !found.subscribers.isEmpty else { continue }
      let object = ObservedObject(
        type: found.type, key: key, record: try view.record(key), kinds: kinds,
        changeSeconds: stamp.seconds)
      notify(object, found.subscribers)
    }
    formerSubscribers = subscribers
    try continueScan(in: view)
    var step = ControllerStep()
    for index in entries.indices where busy.isEmpty || !busy.contains(entries[index].name) {
      try run(index, view, stamp.numbered(index), &step)
    }
    if !scan.isComplete { step.pauseSeconds = 0 }
    return step
  }

  /// The controllers that hear of the objects of a kind, by their numbers.
  private func subscribers(of type: ResourceType) -> [Int] {
    entries.indices.filter { entries[$0].controller.watches(type) }
  }

  private mutating func notify(_ object: ObservedObject, _ subscribers: [Int]) {
    for index in subscribers { entries[index].observe(object) }
  }

  /// Looks at further objects that were there before the first call.
  private mutating func continueScan(in view: some StoreView) throws(StoreFailure) {
    var room = ControllerPass.recordsMax
    while !scan.isComplete, room > 0 {
      let objects = try scan.next(in: view) { type in
        entries.contains { $0.controller.watches(type) }
      }
      room -= 1
      guard let type = objects.first?.type else { continue }
      let indices = subscribers(of: type)
      for object in objects {
        room -= 1 + (object.record?.value.count ?? 0) / Self.bytesPerRecord
        notify(object, indices)
      }
    }
  }

  private mutating func run(
    _ index: Int, _ view: some StoreView, _ stamp: RequestStamp, _ step: inout ControllerStep
  ) throws(StoreFailure) {
    // After most changes most controllers have nothing to do.
    if entries[index].queue.isIdle { return }
    let kind = type(of: entries[index].controller)
    var pass = ControllerPass(
      stamp, view.kinds, kind.isPartOfAPIServer ? ControllerPass.server : "kube-controller-manager",
      scan)
    var finished: [(key: Bytes, isWritten: Bool, pause: Int64?)] = []
    while pass.room > 0, let key = entries[index].queue.next(at: stamp.seconds) {
      let count = pass.writes.count
      pass.spend(1)
      try entries[index].controller.reconcile(key, in: view, &pass)
      for other in pass.takeEnqueued() { entries[index].queue.add(other) }
      finished.append((key, pass.writes.count > count, pass.takeRequeueDelay()))
    }
    // Not before the end: what is looked at again waits for the writes.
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

/// What controllers have decided in one call.
public struct ControllerStep: Sendable {
  /// What is to be written, for each controller one after the other. Whatever fails is left: it is decided anew if it still
  /// makes sense.
  public var writes: [ControllerWrite] = []
  /// After how many seconds controllers want to be called though nothing has changed; 0: as soon as the writes are done;
  /// nil: only if something changes.
  public var pauseSeconds: Int64?
}

/// Something that a controller wants to have written.
public struct ControllerWrite: Sendable {
  /// Which one, for messages.
  public var controller: String
  /// The kind of the object.
  public var type: ResourceType
  /// What is to be written.
  public var write: WriteRequest
}
