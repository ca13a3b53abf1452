internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Recomputes the usage in the status of ResourceQuotas.
///
/// Admission charges objects that are created through the Kubernetes API. This controller handles new and changed
/// quotas, deleted and finished objects, and objects written through the etcd API.
struct QuotaController: ObjectController {
  static let names = ["resourcequota", "resourcequota-controller"]

  /// The state of a namespace that has quotas.
  private struct Namespace: Sendable {
    var quotas: [Bytes] = []
    let counter = QuotaCounter()
    /// Whether a recount is already scheduled.
    var isPending = false
  }

  private static let type = ResourceType.resourceQuotas
  /// The delay before a recount for a change that admission has probably charged already.
  private static let delaySeconds: Int64 = 5
  /// The resync interval, which also retries a failed recount.
  private static let pauseSeconds: Int64 = 60
  /// A recount is delayed by one second per this number of objects, so that other controllers get time to run.
  private static let objectsPerSecond = 20_000
  /// The number of objects from which the deletions of one second share a recount.
  private static let batchedObjects = 5_000

  private var namespaces: [ByteString: Namespace] = [:]

  func watches(_ type: ResourceType) -> Bool { type.isCountable }

  func isAffected(by object: ObservedObject) -> Bool {
    if object.type.storagePath == Self.type.storagePath { return true }
    if namespaces.isEmpty { return false }
    guard let namespace = object.namespace.flatMap({ namespaces[$0] }) else { return false }
    return !namespace.isPending || Self.releasesQuota(object)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.storagePath == Self.type.storagePath { return observe(quota: object, &queue) }
    // Objects from the initial scan are counted when their quota is observed.
    guard !namespaces.isEmpty, let now = object.changeSeconds, let name = object.namespace,
      let namespace = namespaces[name]
    else { return }
    let releasesQuota = Self.releasesQuota(object)
    if !releasesQuota, namespace.isPending { return }
    let delay = Self.delay(releasesQuota: releasesQuota, size: namespace.counter.size)
    for quota in namespace.quotas { queue.add(quota, at: now + delay) }
    namespaces[name]?.isPending = true
  }

  /// Returns the seconds until a recount. `size` is the number of objects to count.
  static func delay(releasesQuota: Bool, size: Int) -> Int64 {
    let releaseDelay: Int64 = size < batchedObjects ? 0 : 1
    return max(releasesQuota ? releaseDelay : delaySeconds, Int64(size / objectsPerSecond))
  }

  private mutating func observe(quota object: ObservedObject, _ queue: inout WorkQueue) {
    guard let name = object.namespace else { return }
    guard let record = object.record else {
      namespaces[name]?.quotas.removeAll { $0 == object.key }
      if namespaces[name]?.quotas.isEmpty ?? false { namespaces[name] = nil }
      return
    }
    let isKnown = namespaces[name]?.quotas.contains(object.key) ?? false
    if !isKnown { namespaces[name, default: Namespace()].quotas.append(object.key) }
    if !isKnown || Quota(record)?.isCounted == false { queue.add(object.key) }
  }

  private static let storedPod = StoredForm(.builtIn("pods"))
  private static let phase = MessageLookup(["status", "phase"], of: .builtIn("pods"))

  /// A cheap check for a deleted object or a finished pod.
  private static func releasesQuota(_ object: ObservedObject) -> Bool {
    guard let record = object.record else { return true }
    guard object.type.isA(.pods), let phase,
      let pod = storedPod.flatMap({ StoredMessage(record.value, $0) })
    else { return false }
    return ["Failed", "Succeeded"].contains(phase.text(in: pod))
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let record = try view.record(key), let quota = Quota(record),
      let name = Self.type.identity(ofKey: key)?.namespace, let counter = namespaces[name]?.counter
    else { return }
    // A recount blocks creation in the namespace, so fill the cache first to keep it short.
    guard try counter.prepare(for: quota, in: name, of: view, &pass) else {
      return pass.requeue(after: 0)
    }
    // The recount runs later, and any change from now on schedules another.
    namespaces[name]?.isPending = false
    pass.count(record, by: counter)
    pass.requeue(after: Self.pauseSeconds)
  }
}
