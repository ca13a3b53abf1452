internal import APIMachinery
internal import Documents

struct PodStrategy: ResourceStrategy {
  var kinds: [String] { ["/Pod"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.podCells }
  var useOfNameInDNS: String? { "the Pod's hostname" }

  private static let appArmorPrefix = "container.apparmor.security.beta.kubernetes.io/"

  func prepareForCreate(_ pod: inout Value.Object, now: Value) {
    setStatus(&pod, "qosClass", .string(qualityOfService(pod["spec"])))
    convertAppArmorAnnotations(&pod)
    guard pod["spec"]?["schedulingGates"] != nil else { return }
    setStatus(
      &pod, "conditions",
      .array([
        .object([
          "type": "PodScheduled", "status": "False", "reason": "SchedulingGated",
          "lastTransitionTime": now,
          "message": "Scheduling is blocked due to non-empty scheduling gates",
        ])
      ]))
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    keepTolerations(&object, of: old)
    if object["status"]?["qosClass"] == nil, let qosClass = old[path: "status", "qosClass"] {
      setStatus(&object, "qosClass", qosClass)
    }
  }

  func keepUnlistedElements(in object: inout Value.Object, of old: Value) {
    keepTolerations(&object, of: old)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var errors = validateAnnotations(old, new)
    let before = old[path: "spec", "activeDeadlineSeconds"]?.integerValue
    let after = new[path: "spec", "activeDeadlineSeconds"]?.integerValue
    if let before, after ?? .max > before {
      errors.append(
        FieldError(
          reason: .invalid, field: "spec.activeDeadlineSeconds",
          message:
            "Invalid value: \(after.map(String.init) ?? "null"): must be less than or equal to "
            + "previous value"))
    }
    let changeable: Set = [
      "activeDeadlineSeconds", "tolerations", "containers", "initContainers", "schedulingGates",
    ]
    var changed = changedFields(old["spec"], new["spec"], except: changeable)
    let tolerations = new.list("spec", "tolerations")
    if !old.list("spec", "tolerations").allSatisfy(tolerations.contains) {
      changed.append("tolerations")
    }
    for list in ["containers", "initContainers"] {
      func fixed(_ pod: Value) -> [Value] {
        pod.list("spec", list).map { container in
          guard case .object(var object) = container else { return container }
          object["image"] = nil
          return .object(object)
        }
      }
      if fixed(old) != fixed(new) { changed.append(list) }
    }
    if changed.isEmpty { return errors }
    return errors
      + forbiddenUpdate(
        "spec",
        "pod updates may not change fields other than `spec.containers[*].image`,"
          + "`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only "
          + "additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be "
          + "set to 1 if it was previously negative)", changed: changed)
  }

  func resetFields(for subresource: String) -> [[String]]? {
    subresource == "status"
      ? [["spec"], ["metadata", "deletionTimestamp"], ["metadata", "ownerReferences"]] : nil
  }

  func merge(_ subresource: String, of proposed: Value, into old: Value, now: Value) -> Value? {
    switch subresource {
    case "ephemeralcontainers":
      old.with(
        "spec", old["spec"]?.with("ephemeralContainers", proposed["spec"]?["ephemeralContainers"]))
    case "resize": resized(old, proposed)
    default: nil
    }
  }

  func specFields(writtenBy subresource: String) -> [String] {
    switch subresource {
    case "ephemeralcontainers": ["ephemeralContainers"]
    case "resize": ["containers", "initContainers"]
    default: []
    }
  }

  func validate(_ subresource: String, from old: Value, to new: Value) -> [FieldError] {
    switch subresource {
    case "ephemeralcontainers": validateEphemeralContainers(from: old, to: new)
    case "status": validateAnnotations(old, new)
    default: []
    }
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? { Self.selectorFields }

  /// Built once, because every kubelet selects pods.
  private static let selectorFields = PodStrategy().selectable(
    "spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName",
    "status.phase", "status.podIP", "status.nominatedNodeName"
  ).merging([
    "spec.host": SelectableField(paths: [["spec", "nodeName"]]),
    "spec.hostNetwork": SelectableField(paths: [["spec", "hostNetwork"]], missing: "false"),
    // kube-apiserver accepts this field selector, but always treats the field as empty.
    "status.podIPs": SelectableField(paths: []),
  ]) { $1 }

  var marksCompletedRows: Bool { true }

  func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    guard let terminating = terminating(object, context) else { return .unchanged }
    let pod = context.withFinalizers(terminating)
    let isPending =
      !context.finalizers.isEmpty || pod.number("metadata", "deletionGracePeriodSeconds") > 0
    return isPending ? .pending(pod) : .immediate(pod)
  }

  /// Starts or shortens a pod's graceful deletion; nil if it is terminating and the grace period does not shrink.
  private func terminating(_ pod: Value, _ context: DeletionContext) -> Value? {
    let requested = context.gracePeriodSeconds.map { $0 < 0 ? 1 : $0 }
    if let end = pod[path: "metadata", "deletionTimestamp"]?.string {
      let granted = pod.number("metadata", "deletionGracePeriodSeconds")
      if granted == 0 { return pod }
      guard let requested, requested < granted, let seconds = Timestamp.seconds(end) else {
        return nil
      }
      let times = Timestamp.range
      // The start of the deletion cannot be derived from a deletionTimestamp that was capped at the maximum time.
      let isKnown = times.lowerBound..<times.upperBound ~= seconds
      return pod.withMetadata {
        $0["deletionTimestamp"] =
          isKnown
          ? .string(Timestamp.text(seconds - min(granted - requested, seconds - times.lowerBound)))
          : context.time(after: requested)
        $0["deletionGracePeriodSeconds"] = .integer(requested)
      }
    }
    let isRunning =
      !pod.string("spec", "nodeName").isEmpty
      && !["Succeeded", "Failed"].contains(pod.string("status", "phase"))
    let own = pod.number("spec", "terminationGracePeriodSeconds")
    let grace = isRunning ? requested ?? (own < 0 ? 1 : own) : 0
    return pod.withMetadata { metadata in
      metadata["deletionTimestamp"] = context.time(after: grace)
      metadata["deletionGracePeriodSeconds"] = .integer(grace)
      if let generation = metadata["generation"]?.integerValue {
        metadata["generation"] = .integer(generation &+ 1)
      }
    }
  }

  /// Rejects the removal or modification of existing ephemeral containers.
  private func validateEphemeralContainers(from old: Value, to new: Value) -> [FieldError] {
    let containers = byName(new.list("spec", "ephemeralContainers"))
    return old.list("spec", "ephemeralContainers").compactMap { container in
      let name = container.string("name")
      let found = containers[name]
      if found == container { return nil }
      return .forbidden(
        "spec.ephemeralContainers",
        "existing ephemeral containers \"\(name)\" may not be "
          + (found == nil ? "removed" : "changed") + "\n")
    }
  }

  private func byName(_ containers: [Value]) -> [String: Value] {
    Dictionary(containers.map { ($0.string("name"), $0) }) { first, _ in first }
  }

  /// Applies a write to the `resize` subresource, which changes only `resources` and `resizePolicy`.
  private func resized(_ old: Value, _ proposed: Value) -> Value {
    guard var spec = old["spec"] else { return old }
    for list in ["containers", "initContainers"] {
      guard let containers = spec[list]?.elements else { continue }
      let wanted = byName(proposed.list("spec", list))
      spec = spec.with(
        list,
        .array(
          containers.map { container in
            guard let new = wanted[container.string("name")] else { return container }
            return container.with("resources", new["resources"])
              .with("resizePolicy", new["resizePolicy"])
          }))
    }
    return old.with("spec", spec)
  }

  /// Restores the tolerations that the admission plugin `DefaultTolerationSeconds` would add again.
  private func keepTolerations(_ pod: inout Value.Object, of old: Value) {
    keepSpecElements(&pod, "tolerations", of: old) {
      ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].contains($0.string("key"))
    }
  }

  /// Copies the legacy AppArmor annotations to `securityContext.appArmorProfile`.
  private func convertAppArmorAnnotations(_ pod: inout Value.Object) {
    let prefix = Self.appArmorPrefix
    let annotations = (pod["metadata"]?["annotations"]?.object?.members ?? [])
      .filter { $0.name.hasPrefix(prefix) }
    guard !annotations.isEmpty, case .object(var spec)? = pod["spec"] else { return }
    for list in ["initContainers", "containers"] {
      guard let containers = spec[list]?.elements else { continue }
      spec[list] = .array(
        containers.map { container in
          let name = prefix + container.string("name")
          guard case .object(var object) = container,
            let text = annotations.first(where: { $0.name == name })?.value.string,
            let profile = appArmorProfile(text)
          else { return container }
          var context = object["securityContext"]?.object ?? Value.Object()
          if context["appArmorProfile"] == nil { context["appArmorProfile"] = .object(profile) }
          object["securityContext"] = .object(context)
          return .object(object)
        })
    }
    pod["spec"] = .object(spec)
  }

  private func appArmorProfile(_ text: String) -> Value.Object? {
    switch text {
    case "runtime/default": return ["type": "RuntimeDefault"]
    case "unconfined": return ["type": "Unconfined"]
    default:
      guard text.hasPrefix("localhost/") else { return nil }
      return ["type": "Localhost", "localhostProfile": .string(String(text.dropFirst(10)))]
    }
  }

  /// Computes a pod's QoS class from its CPU and memory requests and limits.
  private func qualityOfService(_ spec: Value?) -> String {
    var parts = (spec?["containers"]?.elements ?? []) + (spec?["initContainers"]?.elements ?? [])
    if let own = spec?["resources"], own != .emptyObject { parts = [.object(["resources": own])] }
    var isGuaranteed = true
    var hasResources = false
    for part in parts {
      for name in ["cpu", "memory"] {
        let request = part[path: "resources", "requests", name]?.string
        let limit = part[path: "resources", "limits", name]?.string
        if request != nil || limit != nil { hasResources = true }
        if limit == nil || limit != request { isGuaranteed = false }
      }
    }
    return hasResources ? (isGuaranteed ? "Guaranteed" : "Burstable") : "BestEffort"
  }

  /// Rejects adding, changing or removing the mirror pod annotation and the AppArmor annotations.
  private func validateAnnotations(_ old: Value, _ new: Value) -> [FieldError] {
    let (before, after) = (
      old[path: "metadata", "annotations"], new[path: "metadata", "annotations"]
    )
    if before == after { return [] }
    let changed = (before?.object?.members ?? []).filter { after?[$0.name] != $0.value }.map {
      ($0.name, "remove or update")
    }
    let added = (after?.object?.members ?? []).filter { before?[$0.name] == nil }.map {
      ($0.name, "add")
    }
    return (changed + added).flatMap { name, action -> [FieldError] in
      let isMirror = name == PodTemplates.mirrorAnnotation
      guard isMirror || name.hasPrefix(Self.appArmorPrefix) else { return [] }
      return forbiddenUpdate(
        "metadata.annotations[\(name)]",
        "may not \(action) \(isMirror ? "mirror pod annotation" : "AppArmor annotations")")
    }
  }
}
