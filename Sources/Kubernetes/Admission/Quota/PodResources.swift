internal import Documents
internal import Primitives

/// Computes a pod's usage by quota resource name.
enum PodResources {
  /// Resources that a quota can name directly, or with the prefix `requests.` or `limits.`.
  private static let standard = ["cpu", "ephemeral-storage", "memory"]
  /// If a quota limits one of these, every container must specify it.
  private static let required = [
    "cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory",
  ]

  static func amounts(of pod: Value) -> ResourceList {
    var amounts = ResourceList()
    amounts["pods"] = Quantity(1)
    let requests = total("requests", of: pod)
    for name in requests.names {
      if standard.contains(name) || name.hasPrefix("hugepages-") { amounts[name] = requests[name] }
      amounts["requests.\(name)"] = requests[name]
    }
    let limits = total("limits", of: pod)
    for name in standard { amounts["limits.\(name)"] = limits[name] }
    return amounts
  }

  /// Returns an error message naming the limited resources that containers omit, or nil if there are none.
  static func missing(in pod: Value, where isLimited: (ByteString) -> Bool) -> ByteString? {
    // Pod-level resources replace the per-container requirement.
    let own = pod[path: "spec", "resources"]
    let ownNames = ["requests", "limits"].flatMap { ResourceList(own?[$0]).names }
    if ownNames.contains(where: isPodLevel) { return nil }
    let containers = pod.list("spec", "containers") + pod.list("spec", "initContainers")
    let errorMessages = required.filter(isLimited).compactMap { name -> ByteString? in
      let list = name.hasPrefix("limits.") ? "limits" : "requests"
      let resource = ByteString(name.split(separator: ".").last ?? "")
      let silent = containers.filter { $0[path: "resources", list, resource] == nil }
        .map { $0.string("name") }.sorted()
      return silent.isEmpty ? nil : "\(name) for: \(silent.joined(separator: ","))"
    }
    return errorMessages.isEmpty ? nil : "must specify " + errorMessages.joined(separator: "; ")
  }

  private static func isPodLevel(_ name: ByteString) -> Bool {
    ["cpu", "memory"].contains(name) || name.hasPrefix("hugepages-")
  }

  /// Returns a pod's effective `requests` or `limits`: the sum over its containers, or the init peak if that is
  /// greater.
  private static func total(_ list: ByteString, of pod: Value) -> ResourceList {
    let all = pod.list("status", "containerStatuses") + pod.list("status", "initContainerStatuses")
    let statuses = Dictionary(all.map { ($0["name"], $0) }) { first, _ in first }
    let isInfeasible = pod.list("status", "conditions").contains {
      $0["type"] == "PodResizePending" && $0["reason"] == "Infeasible"
    }
    func share(of container: Value) -> ResourceList {
      let wanted = ResourceList(container[path: "resources", list])
      guard let status = statuses[container["name"]],
        status["resources"] != nil
      else { return wanted }
      // During a resize, the old resources count until the node has released them.
      var amounts = isInfeasible ? ResourceList() : wanted
      amounts.raise(to: ResourceList(status[path: "resources", list]))
      if list == "requests" { amounts.raise(to: ResourceList(status["allocatedResources"])) }
      return amounts
    }
    var total = ResourceList()
    for container in pod.list("spec", "containers") { total.add(share(of: container)) }
    var initPeak = ResourceList()
    var sidecars = ResourceList()
    for container in pod.list("spec", "initContainers") {
      let own = share(of: container)
      // Only the container's own resources can reach a new peak.
      var running = own
      for name in own.names {
        if let amount = sidecars[name] { running.add(ResourceList(name, amount)) }
      }
      initPeak.raise(to: running)
      if container["restartPolicy"] == "Always" {
        total.add(own)
        sidecars.add(own)
      }
    }
    total.raise(to: initPeak)
    let own = ResourceList(pod[path: "spec", "resources", list])
    for name in own.names where isPodLevel(name) { total[name] = own[name] }
    var overhead = ResourceList(pod[path: "spec", "overhead"])
    // Overhead is added only to limits that are set.
    if list == "limits" { overhead = overhead.filter { (total[$0]?.billionths ?? 0) > 0 } }
    total.add(overhead)
    return total
  }
}
