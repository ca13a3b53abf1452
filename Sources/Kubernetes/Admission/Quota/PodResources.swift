internal import Documents

/// What a pod asks of its node, by the names that quotas have for it.
enum PodResources {
  /// Resources that quotas name as containers do, and also with `requests.` or `limits.` in front.
  private static let standard = ["cpu", "ephemeral-storage", "memory"]
  /// Of these each container has to say how much it needs if a quota is about them.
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

  /// What containers do not say though a quota is about it, and which containers; nil if nothing is missing.
  /// - Parameter isLimited: whether a quota is about a resource.
  static func missing(in pod: Value, where isLimited: (String) -> Bool) -> String? {
    // Then it says for the pod as a whole what it needs.
    let own = pod[path: "spec", "resources"]
    let ownNames = ["requests", "limits"].flatMap { ResourceList(own?[$0]).names }
    if ownNames.contains(where: isPodLevel) { return nil }
    let containers = pod.list("spec", "containers") + pod.list("spec", "initContainers")
    let errorMessages = required.filter(isLimited).compactMap { name -> String? in
      let list = name.hasPrefix("limits.") ? "limits" : "requests"
      let resource = String(name.split(separator: ".").last ?? "")
      let silent = containers.filter { $0[path: "resources", list, resource] == nil }
        .map { $0.text("name") }.sorted()
      return silent.isEmpty ? nil : "\(name) for: \(silent.joined(separator: ","))"
    }
    return errorMessages.isEmpty ? nil : "must specify " + errorMessages.joined(separator: "; ")
  }

  /// Whether a resource can be named for a pod as a whole.
  private static func isPodLevel(_ name: String) -> Bool {
    ["cpu", "memory"].contains(name) || name.hasPrefix("hugepages-")
  }

  // MARK: Containers

  /// What a pod needs, or may use at most: its containers together, or those before them if that is more.
  /// - Parameter list: `requests` or `limits`.
  private static func total(_ list: String, of pod: Value) -> ResourceList {
    let statuses =
      pod.list("status", "containerStatuses") + pod.list("status", "initContainerStatuses")
    let isInfeasible = pod.list("status", "conditions").contains {
      $0["type"] == "PodResizePending" && $0["reason"] == "Infeasible"
    }
    func share(of container: Value) -> ResourceList {
      let wanted = ResourceList(container[path: "resources", list])
      guard let status = statuses.first(where: { $0["name"] == container["name"] }),
        status["resources"] != nil
      else { return wanted }
      // What a container has counts until its node has taken it back.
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
      var amounts = share(of: container)
      if container["restartPolicy"] == "Always" {
        total.add(amounts)
        sidecars.add(amounts)
        amounts = sidecars
      } else {
        amounts.add(sidecars)
      }
      initPeak.raise(to: amounts)
    }
    total.raise(to: initPeak)
    let own = ResourceList(pod[path: "spec", "resources", list])
    for name in own.names where isPodLevel(name) { total[name] = own[name] }
    var overhead = ResourceList(pod[path: "spec", "overhead"])
    // Where nothing is limited, nothing becomes a limit.
    if list == "limits" { overhead = overhead.filter { (total[$0]?.billionths ?? 0) > 0 } }
    total.add(overhead)
    return total
  }
}
