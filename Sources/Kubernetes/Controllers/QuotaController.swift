internal import APIMachinery
internal import Admission
internal import Primitives
internal import Serialization

/// Says in ResourceQuotas how much the objects of their namespaces use.
///
/// Whoever creates an object through the Kubernetes API counts it with that. So this is about quotas that are new or have
/// changed, about objects that are gone or finished, and about those that were written past the API.
struct QuotaController: ObjectController {
  static let names = ["resourcequota", "resourcequota-controller"]

  /// A namespace that has quotas.
  private struct Namespace: Sendable {
    /// Their keys.
    var quotas: [Bytes] = []
    let counter = QuotaCounter()
    /// Whether they will be looked at soon in any case.
    var isPending = false
  }

  private static let type = ResourceType.resourceQuotas
  /// From a change that is probably counted until somebody counts again.
  private static let delaySeconds: Int64 = 5
  /// From one count to the next if nothing changes: the last one may have failed.
  private static let pauseSeconds: Int64 = 60
  /// Objects of a namespace for each of which so many the next count waits a second longer, so that much is left of the
  /// thread's time.
  private static let objectsPerSecond = 20_000

  private var namespaces: [String: Namespace] = [:]

  func watches(_ type: ResourceType) -> Bool { type.isCountable }

  func isAffected(by object: ObservedObject) -> Bool {
    if object.type.storagePath == Self.type.storagePath { return true }
    if namespaces.isEmpty { return false }
    guard let namespace = object.namespace.flatMap({ namespaces[$0] }) else { return false }
    return !namespace.isPending || Self.releasesQuota(object)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.storagePath == Self.type.storagePath { return observe(quota: object, &queue) }
    // What was there before is counted when its quota is heard of.
    guard !namespaces.isEmpty, let now = object.changeSeconds, let name = object.namespace,
      let namespace = namespaces[name]
    else { return }
    let releasesQuota = Self.releasesQuota(object)
    if !releasesQuota, namespace.isPending { return }
    let delay = Self.delay(releasesQuota: releasesQuota, size: namespace.counter.size)
    for quota in namespace.quotas { queue.add(quota, at: now + delay) }
    namespaces[name]?.isPending = true
  }

  /// After how many seconds a change is counted.
  /// - Parameter size: objects that are counted with it.
  static func delay(releasesQuota: Bool, size: Int) -> Int64 {
    max(releasesQuota ? 0 : delaySeconds, Int64(size / objectsPerSecond))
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

  /// Whether an object uses nothing any more, as far as that is seen at a glance.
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
    // Nothing is created in the namespace while somebody counts. So that must not take long, however much is in there.
    guard try counter.prepare(for: quota, in: name, of: view, &pass) else {
      return pass.requeue(after: 0)
    }
    // It is counted later: what changes from here on is heard of.
    namespaces[name]?.isPending = false
    pass.count(record, by: counter)
    pass.requeue(after: Self.pauseSeconds)
  }
}
