internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// Creates the ServiceCIDR `kubernetes`, and extends it when the flags add a second IP family.
struct DefaultServiceCIDR: ObjectController {
  static let names = ["default-service-cidr"]
  static let isPartOfAPIServer = true

  let flags: ServiceRanges.Flags

  func watches(_ type: ResourceType) -> Bool { type.isA(ServiceRanges.type) }

  func begin(_ queue: inout WorkQueue) { queue.add(ServiceRanges.defaultKey) }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.key == ServiceRanges.defaultKey { queue.add(object.key) }
  }

  mutating func reconcile(_ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    func object(_ cidrs: [ByteString]) -> Value {
      ServiceCIDR { $0.spec[\.cidrs] = .array(cidrs.map(Value.string)) }.raw
    }
    let type = ServiceRanges.type
    guard let record = try view.record(key) else {
      let cidrs = try ServiceRanges(in: view, flags).defaults
      return pass.create(type, in: nil, object(cidrs).changingMetadata { $0.name = "kubernetes" })
    }
    guard let stored = try? record.object(type, in: type.storageVersion) else { return }
    if flags.cidrs.count == 2, ServiceRanges.cidrs(of: stored) == [flags.cidrs[0]] {
      pass.patch(record, type, object(flags.cidrs))
    } else if ServiceCIDR(stored).status.conditions.isEmpty {
      var conditions = StatusConditions(of: stored, time: pass.time)
      conditions.set("Ready", true, "", "Kubernetes default Service CIDR is ready")
      pass.replace("status", type, conditions.applied(to: stored))
    }
  }
}

/// Marks ServiceCIDRs as ready, and delays the deletion of one until no Service depends on it.
///
/// Source: https://kubernetes.io/docs/tasks/network/extend-service-ip-ranges.
struct ServiceCIDRProtection: ObjectController {
  static let names = ["service-cidr-controller"]

  private static let finalizer = "networking.k8s.io/service-cidr-finalizer"
  /// The interval between checks of a terminating ServiceCIDR. The first waits for allocations that are in flight.
  private static let checkSeconds: Int64 = 5

  func watches(_ type: ResourceType) -> Bool { type.isA(ServiceRanges.type) }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    queue.add(object.key)
  }

  mutating func reconcile(_ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    let type = ServiceRanges.type
    guard let record = try view.record(key),
      let stored = try? record.object(type, in: type.storageVersion)
    else { return }
    // `DefaultServiceCIDR` writes first, so that the two do not conflict.
    if key == ServiceRanges.defaultKey, ServiceCIDR(stored).status.conditions.isEmpty { return }
    let finalizers = stored.metadata.finalizers.values
    let isProtected = finalizers.contains(.string(Self.finalizer))
    var conditions = StatusConditions(of: stored, time: pass.time)
    if let deleted = Timestamp.seconds(stored.metadata.text(\.deletionTimestamp)) {
      guard isProtected else { return }
      pass.requeue(after: Self.checkSeconds)
      guard try isNeeded(stored, in: view) else {
        if pass.stamp.seconds >= deleted + Self.checkSeconds {
          pass.release(record, type, from: Self.finalizer)
        }
        return
      }
      conditions.set(
        "Ready", false, "Terminating",
        "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR"
      )
    } else if !isProtected {
      return pass.set(\.finalizers, to: finalizers + [.string(Self.finalizer)], of: record, type)
    } else if !conditions.isTrue("Ready") {
      conditions.set("Ready", true, "", "Kubernetes Service CIDR is ready")
    }
    let described = conditions.applied(to: stored)
    if described != stored { pass.replace("status", type, described) }
  }

  /// Whether an allocated address lies in a terminating ServiceCIDR, and in none that stays.
  private func isNeeded(_ object: Value, in view: some StoreView) throws(StoreFailure) -> Bool {
    let own = ServiceRanges.cidrs(of: object).compactMap(IPRange.init)
    let others = try ServiceRanges(in: view).usable.compactMap(IPRange.init)
    return try view.lastChanges(below: ServiceAllocator.addressPrefix).contains { key, _ in
      guard let address = ServiceAllocator.type.identity(ofKey: key).flatMap({ IPAddress($0.name) })
      else { return false }
      return own.contains { $0.contains(address) } && !others.contains { $0.contains(address) }
    }
  }
}

extension ServiceRanges {
  init(in view: some StoreView, _ flags: Flags = Flags()) throws(StoreFailure) {
    var records = try view.records(below: Self.type.prefix())
    for key in Self.recordKeys.dropLast() {
      if let record = try view.record(key) { records.append(record) }
    }
    self.init(records, flags)
  }
}
