internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// The quota usage and quota scopes of one object.
///
/// Source: https://kubernetes.io/docs/concepts/policy/resource-quotas.
public struct CountedObject: Equatable, Sendable {
  /// The usage that counts as long as the object exists.
  private var permanentUsage = ResourceList()
  /// The additional usage of a pod that has not terminated.
  private var activeUsage = ResourceList()
  /// When a deleted pod's grace period ends, in seconds since 1970.
  private var endSeconds: Int64?
  private var scopes: Set<ByteString> = []
  /// The object's class names by scope, such as `PriorityClass`.
  private var classes: [ByteString: [ByteString]] = [:]

  /// Computes the usage of an object, which must be defaulted and of a countable type.
  init(_ object: Value, _ type: ResourceType) {
    self.init(some: 1, of: type)
    switch type {
    case .pods: read(pod: Pod(object))
    case .persistentVolumeClaims: read(claim: PersistentVolumeClaim(object))
    case .services: read(service: Service(object))
    case .resourceClaims: read(devices: ResourceClaim(object))
    default: break
    }
  }

  /// Creates the usage of `count` objects that are charged only by number.
  init(some count: Int, of type: ResourceType) {
    for name in type.countNames { permanentUsage[name] = Quantity(count) }
  }

  /// Returns the usage at `seconds` since 1970, by quota resource name.
  func amounts(at seconds: Int64) -> ResourceList {
    if activeUsage.isEmpty { return permanentUsage }
    if let endSeconds, seconds > endSeconds { return permanentUsage }
    var amounts = activeUsage
    amounts.add(permanentUsage)
    return amounts
  }

  func matches(_ selector: QuotaSelector) -> Bool {
    guard let names = classes[selector.scope] else { return scopes.contains(selector.scope) }
    return switch selector.comparison {
    case "In": names.contains(where: selector.classes.contains)
    case "NotIn": names.isEmpty || !names.allSatisfy(selector.classes.contains)
    case "DoesNotExist": names.isEmpty
    default: !names.isEmpty
    }
  }

  /// The maximum number of devices in one allocation.
  private static let devicesMax = 32

  private mutating func read(devices claim: ResourceClaim) {
    for request in claim.spec.devices.requests {
      // The device alternative is not chosen yet, so charge the largest. Older API versions have no `exactly`.
      let alternatives = request.firstAvailable
      var most = ResourceList()
      for item in alternatives.isEmpty
        ? [DeviceSubRequest(request[\.exactly] ?? request.raw)] : alternatives
      {
        let count =
          switch item.allocationMode {
          case .all: Self.devicesMax
          case .exactCount: Int(item.count)
          default: 0
          }
        let name = item.text(\.deviceClassName) + ResourceType.deviceClassSuffix
        most.raise(to: ResourceList(name, Quantity(count)))
      }
      permanentUsage.add(most)
    }
  }

  private mutating func read(service: Service) {
    let ports = service.spec.ports
    let type = service.spec.type
    if type == .loadBalancer { permanentUsage["services.loadbalancers"] = Quantity(1) }
    let hasChosenPorts =
      type == .loadBalancer && service.spec[\.allocateLoadBalancerNodePorts] == false
    if hasChosenPorts || type == .loadBalancer || type == .nodePort {
      let count = hasChosenPorts ? ports.count { $0.nodePort != 0 } : ports.count
      permanentUsage["services.nodeports"] = Quantity(count)
    }
  }

  private mutating func read(claim: PersistentVolumeClaim) {
    let requested = Quantity(claim.spec.resources.requests.raw.string("storage"))
    var storage = requested?.roundedUp
    if let granted = Quantity(claim.status.allocatedResources.raw.string("storage")),
      let known = storage, granted.billionths > known.billionths
    {
      storage = granted.roundedUp
    }
    permanentUsage["requests.storage"] = storage
    let name = claim.metadata.annotations.raw.string(
      "volume.beta.kubernetes.io/storage-class",
      or: claim.spec.text(\.storageClassName))
    if !name.isEmpty {
      let start = name + ResourceType.storageClassInfix
      permanentUsage[start + "persistentvolumeclaims"] = Quantity(1)
      permanentUsage[start + "requests.storage"] = storage
    }
    let names = [
      claim.spec.text(\.volumeAttributesClassName),
      claim.status.text(\.currentVolumeAttributesClassName),
      claim.status.text(\.modifyVolumeStatus?.targetVolumeAttributesClassName),
    ]
    classes["VolumeAttributesClass"] = names.filter { !$0.isEmpty }
  }

  private mutating func read(pod: Pod) {
    scopes.insert(Self.hasDeadline(pod.raw) ? "Terminating" : "NotTerminating")
    let isBestEffort = pod.status.qosClass == .bestEffort
    scopes.insert(isBestEffort ? "BestEffort" : "NotBestEffort")
    if Self.hasCrossNamespaceAffinity(pod) { scopes.insert("CrossNamespacePodAffinity") }
    let name = pod.spec.text(\.priorityClassName)
    classes["PriorityClass"] = name.isEmpty ? [] : [name]
    if [.failed, .succeeded].contains(pod.status.phase) { return }
    if let end = Timestamp.seconds(pod.metadata.text(\.deletionTimestamp)),
      let grace = pod.metadata[\.deletionGracePeriodSeconds]?.integerValue
    {
      // Stop charging a deleted pod after its grace period, because a lost node never reports its termination.
      let (seconds, isNever) = end.addingReportingOverflow(grace)
      if !isNever { endSeconds = seconds }
    }
    activeUsage = PodResources.amounts(of: pod)
  }

  public static func hasDeadline(_ pod: Value) -> Bool {
    Pod(pod).spec[\.activeDeadlineSeconds]?.integerValue ?? -1 >= 0
  }

  private static func hasCrossNamespaceAffinity(_ pod: Pod) -> Bool {
    guard let all = pod.spec.affinity else { return false }
    return [all.podAffinity, all.podAntiAffinity?.as(PodAffinity.self)].contains { affinity in
      guard let affinity else { return false }
      let terms =
        affinity.requiredDuringSchedulingIgnoredDuringExecution
        + affinity.preferredDuringSchedulingIgnoredDuringExecution.map(\.podAffinityTerm)
      return terms.contains { !$0.namespaces.isEmpty || $0[\.namespaceSelector] != nil }
    }
  }
}

/// One scope of a quota. An object must match all of a quota's scopes.
struct QuotaSelector: Hashable, Sendable {
  var scope: ByteString
  /// The scope selector's operator, which applies only to scopes with classes.
  var comparison = "Exists"
  var classes: Set<ByteString> = []
}
