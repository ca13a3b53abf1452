internal import Authorization
internal import APITypes
internal import APIMachinery
internal import Documents
internal import Primitives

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
      pod = pod.changingMetadata {
        $0[\.annotations] = ($0[\.annotations] ?? .emptyObject)
          .with(annotation, .string("LimitRanger plugin set: " + notes.joined(separator: "; ")))
      }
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
    var requests: [ByteString: Quantity] = [:]
    var limits: [ByteString: Quantity] = [:]

    /// Computes a pod's totals: the sum over its containers, or the largest init container if that is greater.
    init(ofPod containers: [Amounts], _ first: [Amounts]) {
      let lists: [WritableKeyPath<Amounts, [ByteString: Quantity]>] = [\.requests, \.limits]
      for list in lists {
        for amounts in containers {
          self[keyPath: list].merge(amounts[keyPath: list]) { $0.adding($1) }
        }
        for amounts in first {
          self[keyPath: list].merge(amounts[keyPath: list]) {
            $0.billionths < $1.billionths ? $1 : $0
          }
        }
      }
    }

    init(_ resources: ResourceRequirements) {
      for member in resources.requests.object.members {
        requests[member.name] = Quantity(member.value.string ?? "")
      }
      for member in resources.limits.object.members {
        limits[member.name] = Quantity(member.value.string ?? "")
      }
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
    for member in item.min.object.members {
      guard let bound = Quantity(member.value.string ?? "") else { continue }
      let start = "minimum \(member.name) usage per \(title) is \(bound.canonical)"
      if let request = amounts.requests[member.name] {
        if request.billionths < bound.billionths {
          errorMessages.append("\(start), but request is \(request.canonical)")
        } else if let limit = amounts.limits[member.name], limit.billionths < bound.billionths {
          errorMessages.append("\(start), but limit is \(limit.canonical)")
        }
      } else {
        errorMessages.append("\(start).  No request is specified")
      }
    }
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
    for member in item.max.object.members {
      guard let bound = Quantity(member.value.string ?? "") else { continue }
      let start = "maximum \(member.name) usage per \(title) is \(bound.canonical)"
      if let limit = amounts.limits[member.name] {
        if limit.billionths > bound.billionths {
          errorMessages.append("\(start), but limit is \(limit.canonical)")
        } else if let request = amounts.requests[member.name], request.billionths > bound.billionths
        {
          errorMessages.append("\(start), but request is \(request.canonical)")
        }
      } else {
        errorMessages.append("\(start).  No limit is specified")
      }
    }
    return errorMessages
  }

  private static func errorMessages(ofClaim amounts: Amounts, _ item: LimitRangeItem)
    -> [ByteString]
  {
    guard let request = amounts.requests["storage"] else { return [] }
    var errorMessages: [ByteString] = []
    for (bounds, word) in [(item.min, "minimum"), (item.max, "maximum")] {
      guard let bound = Quantity(bounds.raw.string("storage")) else { continue }
      let isKept =
        word == "minimum"
        ? request.billionths >= bound.billionths : request.billionths <= bound.billionths
      if isKept { continue }
      errorMessages.append(
        "\(word) storage usage per PersistentVolumeClaim is \(bound.canonical), but request is "
          + request.canonical)
    }
    return errorMessages
  }
}
