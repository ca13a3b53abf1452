internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Applies the defaults and bounds of LimitRanges.
enum LimitRanger {
  private static let annotation = "kubernetes.io/limit-ranger"

  /// Returns the pod with default requests and limits, and an annotation that lists them.
  static func defaulted(_ pod: Value, _ ranges: [Value]) -> Value {
    var pod = pod
    for range in ranges {
      var notes: [ByteString] = []
      for item in LimitRange(range).spec.limits where item.type == "Container" {
        pod = defaulted(pod, item, &notes)
      }
      if notes.isEmpty { continue }
      pod.metadata.annotations[annotation] =
        "LimitRanger plugin set: " + notes.joined(separator: "; ")
    }
    return pod
  }

  private static func defaulted(_ pod: Value, _ item: LimitRangeItem, _ notes: inout [ByteString])
    -> Value
  {
    var spec = Pod(pod).spec
    guard case .object = spec.raw else { return pod }
    for (list, title) in [(\PodSpec.containers, "container"), (\.initContainers, "init container")]
    {
      guard let containers = spec[list]?.elements else { continue }
      var completed: [Value] = []
      for var container in containers.map(Container.init(raw:)) {
        var resources = container.resources.isEmpty ? ResourceRequirements() : container.resources
        for (field, source, word) in [
          (\ResourceRequirements.requests, item.defaultRequest, "request"),
          (\.limits, item.default, "limit"),
        ] {
          var amounts = resources[field]?.object ?? Value.Object()
          let count = source.count
          guard WorkBudget.spend(steps: 50 + count * (100 + amounts.count / 4)) else { return pod }
          let added = source.object.members.filter { amounts[$0.name] == nil }
          if added.isEmpty { continue }
          guard WorkBudget.spend(bytes: 64 * added.count) else { return pod }
          for member in added { amounts[member.name] = member.value }
          resources[field] = .object(amounts)
          let note =
            added.map(\.name).joined(separator: ", ") + " \(word) for \(title) "
            + container.text(\.name)
          if WorkBudget.spend(bytes: note.utf8.count) { notes.append(note) }
        }
        container.resources = resources
        completed.append(container.raw)
      }
      spec[list] = .array(completed)
    }
    return Pod(pod).changed { $0.spec = spec }.raw
  }

  private struct Amounts {
    var requests = ResourceList()
    var limits = ResourceList()

    /// Computes a pod's totals: the sum over its containers, or the largest init container if that is greater.
    init(ofPod containers: [Amounts], _ first: [Amounts]) {
      for amounts in containers {
        requests.add(amounts.requests)
        limits.add(amounts.limits)
      }
      for amounts in first {
        requests.raise(to: amounts.requests)
        limits.raise(to: amounts.limits)
      }
    }

    init(_ resources: ResourceRequirements) {
      (requests, limits) = (
        ResourceList(resources.requests.raw), ResourceList(resources.limits.raw)
      )
    }
  }

  /// Returns the object's violations of the ranges, in kube-apiserver's wording.
  static func errorMessages(about object: Value, _ type: ResourceType, _ ranges: [Value])
    -> [ByteString]
  {
    let items = ranges.flatMap { LimitRange($0).spec.limits }
    if items.isEmpty { return [] }
    switch type {
    case .pods:
      let main = Pod(object).spec.containers.map { Amounts($0.resources) }
      let first = Pod(object).spec.initContainers.map { Amounts($0.resources) }
      let total = Amounts(ofPod: main, first)
      return items.flatMap { item -> [ByteString] in
        if WorkBudget.isExceeded { return [] }
        switch item.type {
        case "Container":
          return (main + first).flatMap { errorMessages($0, item, "Container") }
        case "Pod": return errorMessages(total, item, "Pod")
        default: return []
        }
      }
    case .persistentVolumeClaims:
      let amounts = Amounts(
        PersistentVolumeClaim(object).spec.resources.as(ResourceRequirements.self))
      return items.filter { $0.type == "PersistentVolumeClaim" }.flatMap {
        errorMessages(ofClaim: amounts, $0)
      }
    default: return []
    }
  }

  private static func errorMessages(
    _ amounts: Amounts, _ item: LimitRangeItem, _ title: ByteString
  ) -> [ByteString] {
    let bounds = item.raw.object?.members.reduce(1) { $0 + ($1.value.object?.count ?? 0) } ?? 1
    guard WorkBudget.spend(steps: 100 * bounds) else { return [] }
    var errorMessages: [ByteString] = []
    defer { WorkBudget.charge(bytes: errorMessages.reduce(0) { $0 + $1.utf8.count }) }
    let (requests, limits) = (("request", amounts.requests), ("limit", amounts.limits))
    errorMessages += violations(of: item.min, "minimum", by: <, in: [requests, limits], title)
    for member in item.maxLimitRequestRatio.object.members {
      guard let bound = Quantity(member.value.string ?? "") else { continue }
      let start =
        "\(member.name) max limit to request ratio per \(title) is \(bound.canonical), but "
      let request = amounts.requests[member.name]?.billionths ?? 0
      let limit = amounts.limits[member.name]?.billionths ?? 0
      if request == 0 {
        errorMessages.append("\(start)no request is specified or request is 0")
      } else if limit == 0 {
        errorMessages.append("\(start)no limit is specified or limit is 0")
      } else if Double(limit) / Double(request) > Double(bound.billionths) / 1e9 {
        let ratio = (Double(limit) / Double(request) * 1e6).rounded()
        let millionths = Int128(exactly: ratio) ?? .max
        let fraction = ByteString(millionths.magnitude % 1_000_000)
        errorMessages.append(
          "\(start)provided ratio is \(millionths / 1_000_000)."
            + ByteString(repeating: "0", count: 6 - fraction.utf8.count) + fraction)
      }
    }
    errorMessages += violations(of: item.max, "maximum", by: >, in: [limits, requests], title)
    return errorMessages
  }

  private static func errorMessages(ofClaim amounts: Amounts, _ item: LimitRangeItem)
    -> [ByteString]
  {
    if amounts.requests["storage"] == nil { return [] }
    let (lists, title) = ([("request", amounts.requests)], item.type)
    let (least, most) = (item.min.raw.string("storage"), item.max.raw.string("storage"))
    return violations(of: ["storage": least.raw], "minimum", by: <, in: lists, title)
      + violations(of: ["storage": most.raw], "maximum", by: >, in: lists, title)
  }

  /// Reports, for each bound, the first list that is beyond it. The first list must have the resource.
  private static func violations(
    of bounds: MapView<Value>, _ word: ByteString, by isBeyond: (Int128, Int128) -> Bool,
    in lists: [(ByteString, ResourceList)], _ title: ByteString
  ) -> [ByteString] {
    bounds.compactMap { name, value in
      guard let bound = Quantity(value.string ?? "") else { return nil }
      let start = "\(word) \(name) usage per \(title) is \(bound.canonical)"
      if lists[0].1[name] == nil { return "\(start).  No \(lists[0].0) is specified" }
      for (noun, list) in lists {
        guard let amount = list[name], isBeyond(amount.billionths, bound.billionths) else {
          continue
        }
        return "\(start), but \(noun) is \(amount.canonical)"
      }
      return nil
    }
  }
}
