internal import APIMachinery
public import Documents
internal import Primitives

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
    case .pods: read(pod: object)
    case .persistentVolumeClaims: read(claim: object)
    case .services: read(service: object)
    case .resourceClaims: read(devices: object)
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

  private mutating func read(devices claim: Value) {
    for request in claim.list("spec", "devices", "requests") {
      // The device alternative is not chosen yet, so charge the largest. Older API versions have no `exactly`.
      let alternatives = request.list("firstAvailable")
      var most = ResourceList()
      for item in alternatives.isEmpty ? [request["exactly"] ?? request] : alternatives {
        let count =
          switch item.string("allocationMode") {
          case "All": Self.devicesMax
          case "ExactCount": Int(item.number("count"))
          default: 0
          }
        let name = item.string("deviceClassName") + ResourceType.deviceClassSuffix
        most.raise(to: ResourceList(name, Quantity(count)))
      }
      permanentUsage.add(most)
    }
  }

  private mutating func read(service: Value) {
    let ports = service.list("spec", "ports")
    let type = service.string("spec", "type")
    if type == "LoadBalancer" { permanentUsage["services.loadbalancers"] = Quantity(1) }
    let hasChosenPorts =
      type == "LoadBalancer" && service[path: "spec", "allocateLoadBalancerNodePorts"] == false
    if hasChosenPorts || type == "LoadBalancer" || type == "NodePort" {
      let count = hasChosenPorts ? ports.count { $0.number("nodePort") != 0 } : ports.count
      permanentUsage["services.nodeports"] = Quantity(count)
    }
  }

  private mutating func read(claim: Value) {
    let requested = Quantity(claim.string("spec", "resources", "requests", "storage"))
    var storage = requested?.roundedUp
    if let granted = Quantity(claim.string("status", "allocatedResources", "storage")),
      let known = storage, granted.billionths > known.billionths
    {
      storage = granted.roundedUp
    }
    permanentUsage["requests.storage"] = storage
    let name = claim.string(
      "metadata", "annotations", "volume.beta.kubernetes.io/storage-class",
      or: claim.string("spec", "storageClassName"))
    if !name.isEmpty {
      let start = name + ResourceType.storageClassInfix
      permanentUsage[start + "persistentvolumeclaims"] = Quantity(1)
      permanentUsage[start + "requests.storage"] = storage
    }
    let names = [
      claim.string("spec", "volumeAttributesClassName"),
      claim.string("status", "currentVolumeAttributesClassName"),
      claim.string("status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
    ]
    classes["VolumeAttributesClass"] = names.filter { !$0.isEmpty }
  }

  private mutating func read(pod: Value) {
    scopes.insert(Self.hasDeadline(pod) ? "Terminating" : "NotTerminating")
    let isBestEffort = pod.string("status", "qosClass") == "BestEffort"
    scopes.insert(isBestEffort ? "BestEffort" : "NotBestEffort")
    if Self.hasCrossNamespaceAffinity(pod) { scopes.insert("CrossNamespacePodAffinity") }
    let name = pod.string("spec", "priorityClassName")
    classes["PriorityClass"] = name.isEmpty ? [] : [name]
    if ["Failed", "Succeeded"].contains(pod.string("status", "phase")) { return }
    if let end = Timestamp.seconds(pod.string("metadata", "deletionTimestamp")),
      let grace = pod[path: "metadata", "deletionGracePeriodSeconds"]?.integerValue
    {
      // Stop charging a deleted pod after its grace period, because a lost node never reports its termination.
      let (seconds, isNever) = end.addingReportingOverflow(grace)
      if !isNever { endSeconds = seconds }
    }
    activeUsage = PodResources.amounts(of: pod)
  }

  public static func hasDeadline(_ pod: Value) -> Bool {
    pod.number("spec", "activeDeadlineSeconds", or: -1) >= 0
  }

  private static func hasCrossNamespaceAffinity(_ pod: Value) -> Bool {
    ["podAffinity", "podAntiAffinity"].contains { kind in
      let affinity = pod[path: "spec", "affinity", kind]
      let preferred = affinity?.list("preferredDuringSchedulingIgnoredDuringExecution") ?? []
      let terms =
        (affinity?.list("requiredDuringSchedulingIgnoredDuringExecution") ?? [])
        + preferred.compactMap { $0["podAffinityTerm"] }
      return terms.contains { !$0.list("namespaces").isEmpty || $0["namespaceSelector"] != nil }
    }
  }
}

/// One scope of a quota. An object must match all of a quota's scopes.
struct QuotaSelector: Sendable {
  var scope: ByteString
  /// The scope selector's operator, which applies only to scopes with classes.
  var comparison = "Exists"
  var classes: Set<ByteString> = []
}
