internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Computes a pod's usage by quota resource name.
enum PodResources {
  /// Resources that a quota can name directly, or with the prefix `requests.` or `limits.`.
  private static let standard = ["cpu", "ephemeral-storage", "memory"]
  /// If a quota limits one of these, every container must specify it.
  private static let required = [
    "cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory",
  ]

  static func amounts(of pod: Pod) -> ResourceList {
    var amounts = ResourceList()
    amounts["pods"] = Quantity(1)
    let requests = total(\.requests, of: pod)
    for name in requests.names {
      if standard.contains(name) || name.hasPrefix("hugepages-") { amounts[name] = requests[name] }
      amounts["requests.\(name)"] = requests[name]
    }
    let limits = total(\.limits, of: pod)
    for name in standard { amounts["limits.\(name)"] = limits[name] }
    return amounts
  }

  /// Returns an error message naming the limited resources that containers omit, or nil if there are none.
  static func missing(in pod: Value, where isLimited: (ByteString) -> Bool) -> ByteString? {
    // Pod-level resources replace the per-container requirement.
    let pod = Pod(pod)
    let ownNames = [\ResourceRequirements.requests, \.limits].flatMap {
      ResourceList(pod.spec.resources?[$0]).names
    }
    if ownNames.contains(where: ContainerResources.isPodLevel) { return nil }
    let containers = pod.spec.containers + pod.spec.initContainers
    let errorMessages = required.filter(isLimited).compactMap { name -> ByteString? in
      let list: ResourceRequirements.Field = name.hasPrefix("limits.") ? \.limits : \.requests
      let resource = ByteString(name.split(separator: ".").last ?? "")
      let silent = containers.filter { $0.resources[list]?[resource] == nil }
        .map { $0.text(\.name) }.sorted()
      return silent.isEmpty ? nil : "\(name) for: \(silent.joined(separator: ","))"
    }
    return errorMessages.isEmpty ? nil : "must specify " + errorMessages.joined(separator: "; ")
  }

  /// Returns a pod's effective `requests` or `limits`: the sum over its containers, or the init peak if that is
  /// greater.
  private static func total(_ list: PartialKeyPath<ResourceRequirements>, of pod: Pod)
    -> ResourceList
  {
    let isLimit = list.fieldPath == (\ResourceRequirements.limits).fieldPath
    let all = pod.status.containerStatuses + pod.status.initContainerStatuses
    let statuses = Dictionary(all.map { ($0[\.name], $0) }) { first, _ in first }
    let isInfeasible = pod.status.conditions.contains {
      $0.type == "PodResizePending" && $0.reason == "Infeasible"
    }
    func share(of container: Container) -> ResourceList {
      let wanted = ResourceList(container.resources[list])
      guard let status = statuses[container[\.name]],
        status[\.resources] != nil
      else { return wanted }
      // During a resize, the old resources count until the node has released them.
      var amounts = isInfeasible ? ResourceList() : wanted
      amounts.raise(to: ResourceList(status.resources?[list]))
      if !isLimit { amounts.raise(to: ResourceList(status[\.allocatedResources])) }
      return amounts
    }
    var total = ResourceList()
    for container in pod.spec.containers { total.add(share(of: container)) }
    var initPeak = ResourceList()
    var sidecars = ResourceList()
    for container in pod.spec.initContainers {
      let own = share(of: container)
      // Only the container's own resources can reach a new peak.
      var running = own
      for name in own.names {
        if let amount = sidecars[name] { running.add(ResourceList(name, amount)) }
      }
      initPeak.raise(to: running)
      if container.restartPolicy == "Always" {
        total.add(own)
        sidecars.add(own)
      }
    }
    total.raise(to: initPeak)
    let own = ResourceList(pod.spec.resources?[list])
    for name in own.names where ContainerResources.isPodLevel(name) { total[name] = own[name] }
    var overhead = ResourceList(pod.spec[\.overhead])
    // Overhead is added only to limits that are set.
    if isLimit { overhead = overhead.filter { (total[$0]?.billionths ?? 0) > 0 } }
    total.add(overhead)
    return total
  }
}
