internal import APIMachinery
internal import Documents

/// What may not change in an object that exists, because what follows from it has already been made.
enum UpdateRules {
  /// All that a new version changes and must not.
  /// - Parameter old: the object as it was, in the version and the form of the new one.
  static func errors(from old: Value, to new: Value, _ type: ResourceType) -> [FieldError] {
    var errors = addedFinalizers(old["metadata"], new["metadata"])
    if type.isCustom { return errors }
    let kind = type.groupedKind
    for rule in table[kind] ?? [] {
      let before = value(old, rule.path)
      let after = value(new, rule.path)
      if before == nil && rule.canBeSet || before == after { continue }
      errors.append(rule.error(after))
    }
    switch kind {
    case "/ConfigMap", "/Secret": errors += immutableData(old, new)
    case "/Pod": errors += pod(old, new)
    case "/PersistentVolume": errors += volume(old, new)
    case "/PersistentVolumeClaim": errors += claim(old, new)
    case "/ResourceQuota":
      let (before, after) = (old.list("spec", "scopes"), new.list("spec", "scopes"))
      if Set(before) != Set(after) {
        errors.append(Rule("spec.scopes").error(new[path: "spec", "scopes"]))
      }
    case "/Service": errors += service(old, new)
    case "apps/StatefulSet": errors += set(old, new)
    case "batch/Job": errors += job(old, new)
    case "rbac.authorization.k8s.io/RoleBinding", "rbac.authorization.k8s.io/ClusterRoleBinding":
      errors += binding(old, new)
    default: break
    }
    return errors
  }

  /// A field that stays as it is.
  private struct Rule: Sendable {
    var path: [String]
    var reason = FieldError.Reason.invalid
    /// Whether it may be given a first value.
    var canBeSet = false

    init(_ path: String, _ reason: FieldError.Reason = .invalid, canBeSet: Bool = false) {
      self.path = path.split(separator: ".").map(String.init)
      self.reason = reason
      self.canBeSet = canBeSet
    }

    func error(_ value: Value?) -> FieldError {
      FieldError(
        reason: reason, field: path.joined(separator: "."),
        message: reason == .forbidden
          ? "Forbidden: may not be changed in an update."
          : "Invalid value: \(FieldError.text(value)): field is immutable")
    }
  }

  private static let table: [String: [Rule]] = [
    "/Secret": [Rule("type")],
    "apps/Deployment": [Rule("spec.selector")], "apps/ReplicaSet": [Rule("spec.selector")],
    "apps/DaemonSet": [Rule("spec.selector")], "apps/ControllerRevision": [Rule("data")],
    "batch/Job": [
      Rule("spec.selector"), Rule("spec.completionMode"), Rule("spec.podFailurePolicy"),
      Rule("spec.backoffLimitPerIndex"), Rule("spec.successPolicy"), Rule("spec.managedBy"),
    ],
    "storage.k8s.io/StorageClass": [
      Rule("provisioner"), Rule("parameters"), Rule("reclaimPolicy"), Rule("volumeBindingMode"),
    ],
    "storage.k8s.io/VolumeAttributesClass": [
      Rule("driverName", .forbidden), Rule("parameters", .forbidden),
    ],
    "storage.k8s.io/VolumeAttachment": [Rule("spec")],
    "scheduling.k8s.io/PriorityClass": [
      Rule("value", .forbidden), Rule("preemptionPolicy", .forbidden),
    ],
    "networking.k8s.io/IngressClass": [Rule("spec.controller")],
    "networking.k8s.io/IPAddress": [Rule("spec.parentRef")],
    "discovery.k8s.io/EndpointSlice": [Rule("addressType")],
    "node.k8s.io/RuntimeClass": [Rule("handler")],
    "resource.k8s.io/ResourceClaim": [Rule("spec")],
    "resource.k8s.io/ResourceClaimTemplate": [Rule("spec")],
    "resource.k8s.io/ResourceSlice": [
      Rule("spec.pool.name"), Rule("spec.driver"), Rule("spec.nodeName"),
    ],
    "apiextensions.k8s.io/CustomResourceDefinition": [
      Rule("spec.group"), Rule("spec.scope"), Rule("spec.names.plural"), Rule("spec.names.kind"),
    ],
  ]

  private static func value(_ object: Value, _ path: [String]) -> Value? {
    var value = object
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value
  }

  private static func forbidden(
    _ field: String, _ detail: String, changed: [String] = []
  ) -> [FieldError] {
    let hint = changed.isEmpty ? "" : "; changed: \(changed.joined(separator: ", "))"
    return [
      FieldError(reason: .forbidden, field: field, message: "Forbidden: \(detail)", hint: hint)
    ]
  }

  /// The fields of a part of an object that differ, those that may left out.
  private static func differences(
    _ old: Value?, _ new: Value?, except changeable: Set<String>
  ) -> [String] {
    let names = Set(
      ((old?.object?.members ?? []) + (new?.object?.members ?? [])).map(\.name))
    return names.subtracting(changeable).filter { old?[$0] != new?[$0] }.sorted()
  }

  /// Whoever deletes an object waits for its finalizers: no more may come.
  private static func addedFinalizers(_ old: Value?, _ new: Value?) -> [FieldError] {
    guard old?["deletionTimestamp"] != nil else { return [] }
    let known = Set(old?["finalizers"]?.elements ?? [])
    let added = (new?["finalizers"]?.elements ?? []).filter { !known.contains($0) }
    if added.isEmpty { return [] }
    let names = added.map(FieldError.text).joined(separator: ", ")
    return forbidden(
      "metadata.finalizers",
      "no new finalizers can be added if the object is being deleted, found new finalizers "
        + "[]string{\(names)}")
  }

  // MARK: Kinds with rules of their own

  private static func immutableData(_ old: Value, _ new: Value) -> [FieldError] {
    guard old["immutable"] == true else { return [] }
    var errors: [FieldError] = []
    if new["immutable"] != true {
      errors += forbidden("immutable", "field is immutable when `immutable` is set")
    }
    for field in ["data", "binaryData"] where old[field] != new[field] {
      errors += forbidden(field, "field is immutable when `immutable` is set")
    }
    return errors
  }

  private static func pod(_ old: Value, _ new: Value) -> [FieldError] {
    var errors = mirrorAnnotation(old, new)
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
    var changed = differences(old["spec"], new["spec"], except: changeable)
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
      + forbidden(
        "spec",
        "pod updates may not change fields other than `spec.containers[*].image`,"
          + "`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only "
          + "additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be "
          + "set to 1 if it was previously negative)", changed: changed)
  }

  /// Whose pod it is never changes.
  private static func mirrorAnnotation(_ old: Value, _ new: Value) -> [FieldError] {
    let mark = ObjectRules.mirrorAnnotation
    let path = ["metadata", "annotations", mark]
    let before = value(old, path)
    if before == value(new, path) { return [] }
    return forbidden(
      "metadata.annotations[\(mark)]",
      "may not \(before == nil ? "add" : "remove or update") mirror pod annotation")
  }

  private static func volume(_ old: Value, _ new: Value) -> [FieldError] {
    let settings: Set = [
      "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
      "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName",
      "volumeMode",
    ]
    var errors: [FieldError] = []
    if !differences(old["spec"], new["spec"], except: settings).isEmpty {
      errors += forbidden(
        "spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation")
    }
    for rule in [Rule("spec.volumeMode"), Rule("spec.nodeAffinity", canBeSet: true)] {
      let before = value(old, rule.path)
      let after = value(new, rule.path)
      if before == after || before == nil && rule.canBeSet { continue }
      errors.append(rule.error(after))
    }
    return errors
  }

  private static func claim(_ old: Value, _ new: Value) -> [FieldError] {
    var changeable: Set = ["volumeAttributesClassName"]
    if old[path: "spec", "volumeName"] == nil { changeable.insert("volumeName") }
    if old[path: "spec", "storageClassName"] == nil { changeable.insert("storageClassName") }
    let size = { (claim: Value) in
      Quantity(claim[path: "spec", "resources", "requests", "storage"]?.text ?? "")?.billionths ?? 0
    }
    let isBound = old[path: "status", "phase"] == "Bound"
    if isBound { changeable.insert("resources") }
    if isBound, size(new) < size(old) {
      return forbidden(
        "spec.resources.requests.storage", "field can not be less than status.capacity")
    }
    let changed = differences(old["spec"], new["spec"], except: changeable)
    if changed.isEmpty { return [] }
    return forbidden(
      "spec",
      "spec is immutable after creation except resources.requests and volumeAttributesClassName for "
        + "bound claims", changed: changed)
  }

  private static func service(_ old: Value, _ new: Value) -> [FieldError] {
    var errors: [FieldError] = []
    if old["spec"]?.hasHealthCheckPort == true, new["spec"]?.hasHealthCheckPort == true,
      let before = old[path: "spec", "healthCheckNodePort"],
      before != new[path: "spec", "healthCheckNodePort"]
    {
      errors.append(.forbidden("spec.healthCheckNodePort", "field is immutable"))
    }
    guard new[path: "spec", "type"] != "ExternalName",
      let before = old[path: "spec", "clusterIP"], before != "",
      let after = new[path: "spec", "clusterIP"], after != before
    else { return errors }
    errors.append(
      FieldError(
        reason: .invalid, field: "spec.clusterIPs[0]",
        message: "Invalid value: [\(FieldError.text(after))]: may not change once set"))
    return errors
  }

  private static func set(_ old: Value, _ new: Value) -> [FieldError] {
    let changeable: Set = [
      "replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
      "persistentVolumeClaimRetentionPolicy", "minReadySeconds", "volumeClaimTemplates",
    ]
    var changed = differences(old["spec"], new["spec"], except: changeable)
    // A server books a status in claims, which nobody asked for.
    let claims = { (set: Value) in
      set.list("spec", "volumeClaimTemplates").map { claim -> Value in
        guard case .object(var object) = claim else { return claim }
        object["status"] = nil
        return .object(object)
      }
    }
    if claims(old) != claims(new) { changed.append("volumeClaimTemplates") }
    if changed.isEmpty { return [] }
    return forbidden(
      "spec",
      "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
        + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
        + "'minReadySeconds' are forbidden", changed: changed)
  }

  private static func binding(_ old: Value, _ new: Value) -> [FieldError] {
    if old["roleRef"] == new["roleRef"] { return [] }
    let role = InternalForm.text(new["roleRef"] ?? .emptyObject, as: .roleReference)
    return [
      FieldError(
        reason: .invalid, field: "roleRef", message: "Invalid value: \(role): cannot change roleRef"
      )
    ]
  }

  private static func job(_ old: Value, _ new: Value) -> [FieldError] {
    var errors: [FieldError] = []
    let before = old["spec"]
    let after = new["spec"]
    // The number of indexes may follow the number of pods.
    let isElastic =
      after?["completionMode"] == "Indexed" && after?["completions"] == after?["parallelism"]
    if before?["completions"] != after?["completions"], !isElastic {
      errors.append(Rule("spec.completions").error(after?["completions"]))
    }
    let isHeld = before?["suspend"] == true
    if before?["template"] != after?["template"], !isHeld {
      errors.append(Rule("spec.template").error(after?["template"]))
    }
    return errors
  }
}
