internal import APIMachinery
public import Documents

/// What an object counts for in the quotas of its namespace.
///
/// Source: https://kubernetes.io/docs/concepts/policy/resource-quotas.
public struct CountedObject: Equatable, Sendable {
  /// What counts as long as there is the object.
  private var permanentUsage = ResourceList()
  /// What it uses besides until it has ended.
  private var activeUsage = ResourceList()
  /// When it has ended in any case, in seconds since 1970; nil: nobody knows.
  private var endSeconds: Int64?
  /// The scopes that it is in.
  private var scopes: Set<String> = []
  /// The names of its classes, by the scopes that tell objects apart by them.
  private var classes: [String: [String]] = [:]

  /// - Parameter object: one of a countable type, with its defaults.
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

  /// Objects that only their number matters of.
  init(some count: Int, of type: ResourceType) {
    for name in type.countNames { permanentUsage[name] = Quantity(count) }
  }

  /// How much it uses at some time, by the names that quotas have for it.
  func amounts(at seconds: Int64) -> ResourceList {
    if activeUsage.isEmpty { return permanentUsage }
    if let endSeconds, seconds > endSeconds { return permanentUsage }
    var amounts = activeUsage
    amounts.add(permanentUsage)
    return amounts
  }

  /// Whether a quota is about it that is only about some objects.
  func matches(_ selector: QuotaSelector) -> Bool {
    guard let names = classes[selector.scope] else { return scopes.contains(selector.scope) }
    return switch selector.comparison {
    case "In": names.contains(where: selector.classes.contains)
    case "NotIn": names.isEmpty || !names.allSatisfy(selector.classes.contains)
    case "DoesNotExist": names.isEmpty
    default: !names.isEmpty
    }
  }

  // MARK: Services and claims

  /// Devices that a claim gets at most.
  private static let devicesMax = 32

  private mutating func read(devices claim: Value) {
    for request in claim.list("spec", "devices", "requests") {
      // One of them is granted, and nobody knows yet which. Older versions have no `exactly`.
      let alternatives = request.list("firstAvailable")
      var most = ResourceList()
      for item in alternatives.isEmpty ? [request["exactly"] ?? request] : alternatives {
        let count =
          switch item.text("allocationMode") {
          case "All": Self.devicesMax
          case "ExactCount": Int(item.number("count"))
          default: 0
          }
        let name = item.text("deviceClassName") + ResourceType.deviceClassSuffix
        most.raise(to: ResourceList(name, Quantity(count)))
      }
      permanentUsage.add(most)
    }
  }

  private mutating func read(service: Value) {
    let ports = service.list("spec", "ports")
    let type = service.text("spec", "type")
    if type == "LoadBalancer" { permanentUsage["services.loadbalancers"] = Quantity(1) }
    let hasChosenPorts =
      type == "LoadBalancer" && service[path: "spec", "allocateLoadBalancerNodePorts"] == false
    if hasChosenPorts || type == "LoadBalancer" || type == "NodePort" {
      let count = hasChosenPorts ? ports.count { $0.number("nodePort") != 0 } : ports.count
      permanentUsage["services.nodeports"] = Quantity(count)
    }
  }

  private mutating func read(claim: Value) {
    let asked = Quantity(claim.text("spec", "resources", "requests", "storage"))
    var storage = asked?.roundedUp
    if let granted = Quantity(claim.text("status", "allocatedResources", "storage")),
      let known = storage, granted.billionths > known.billionths
    {
      storage = granted.roundedUp
    }
    permanentUsage["requests.storage"] = storage
    let name = claim.text(
      "metadata", "annotations", "volume.beta.kubernetes.io/storage-class",
      or: claim.text("spec", "storageClassName"))
    if !name.isEmpty {
      let start = name + ResourceType.storageClassInfix
      permanentUsage[start + "persistentvolumeclaims"] = Quantity(1)
      permanentUsage[start + "requests.storage"] = storage
    }
    let names = [
      claim.text("spec", "volumeAttributesClassName"),
      claim.text("status", "currentVolumeAttributesClassName"),
      claim.text("status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
    ]
    classes["VolumeAttributesClass"] = names.filter { !$0.isEmpty }
  }

  // MARK: Pods

  private mutating func read(pod: Value) {
    scopes.insert(Self.hasDeadline(pod) ? "Terminating" : "NotTerminating")
    let isBestEffort = pod.text("status", "qosClass") == "BestEffort"
    scopes.insert(isBestEffort ? "BestEffort" : "NotBestEffort")
    if Self.hasCrossNamespaceAffinity(pod) { scopes.insert("CrossNamespacePodAffinity") }
    let name = pod.text("spec", "priorityClassName")
    classes["PriorityClass"] = name.isEmpty ? [] : [name]
    if ["Failed", "Succeeded"].contains(pod.text("status", "phase")) { return }
    if let end = Timestamp.seconds(pod.text("metadata", "deletionTimestamp")),
      let grace = pod[path: "metadata", "deletionGracePeriodSeconds"]?.integerValue
    {
      // A node that is lost does not say when its pods have ended.
      let (seconds, isNever) = end.addingReportingOverflow(grace)
      if !isNever { endSeconds = seconds }
    }
    activeUsage = PodResources.amounts(of: pod)
  }

  /// Whether a pod ends by itself.
  public static func hasDeadline(_ pod: Value) -> Bool {
    pod.number("spec", "activeDeadlineSeconds", or: -1) >= 0
  }

  /// Whether it matters for a pod's place where those of other namespaces are.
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

/// A scope that a quota names: it is about the objects in all of its scopes.
struct QuotaSelector: Sendable {
  var scope: String
  /// How their classes are compared with `classes`; other scopes have none.
  var comparison = "Exists"
  var classes: Set<String> = []
}
