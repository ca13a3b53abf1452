internal import APIMachinery
internal import Documents

extension Cells {
  static func phase(_ object: Value) -> String {
    isDeleted(object) ? "Terminating" : object.text("status", "phase", or: "Pending")
  }

  /// An annotation says it where the field did not exist yet.
  static func storageClass(_ object: Value) -> String {
    object.text(
      "metadata", "annotations", "volume.beta.kubernetes.io/storage-class",
      or: object.text("spec", "storageClassName"))
  }

  /// The modes' short names, each once, in the order of the API server.
  static func modes(_ modes: [Value]) -> String {
    let given = modes.compactMap(\.text)
    return [
      ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
      ("ReadWriteOncePod", "RWOP"),
    ].filter { given.contains($0.0) }.map(\.1).joined(separator: ",")
  }
}

extension RuleChecker {
  /// Resources that have a meaning of their own, and no domain in their name.
  static let containerResources: Set<String> = ["cpu", "ephemeral-storage", "memory"]

  static let standardResources: Set<String> = containerResources.union([
    "storage", "pods", "services", "replicationcontrollers", "resourcequotas", "secrets",
    "configmaps", "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
    "requests.cpu", "requests.memory", "requests.storage", "requests.ephemeral-storage",
    "limits.cpu", "limits.memory", "limits.ephemeral-storage",
  ])

  /// Those that are counted.
  static let counted: Set<String> = [
    "pods", "services", "replicationcontrollers", "resourcequotas", "secrets", "configmaps",
    "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
  ]

  /// Where a resource is named.
  enum ResourceUse: String {
    case container, quota
  }

  /// Whether a resource is one that others add, such as `example.com/gpu`.
  static func isExtended(_ name: String) -> Bool {
    name.utf8.contains(UInt8(ascii: "/")) && !name.contains("kubernetes.io/")
      && !name.hasPrefix("requests.")
  }

  static func isHugePages(_ name: String) -> Bool { name.hasPrefix("hugepages-") }

  /// Whether quotas know a resource by a name of its own, and not as one that others add or as the number of a kind's objects.
  static func isStandardQuotaResource(_ name: String) -> Bool {
    standardResources.contains(name) && name != "storage" || isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
  }

  mutating func checkResourceName(
    _ name: String, _ use: ResourceUse, at field: @autoclosure () -> String
  ) {
    if use == .container, Self.containerResources.contains(name) { return }
    let field = field()
    invalid(field, name, NameRules.errorMessages(qualifiedName: name))
    if name.contains("/") { return }
    let isStandard = Self.standardResources.contains(name) || Self.isHugePages(name)
    let isUsable =
      switch use {
      case .container: Self.containerResources.contains(name) || Self.isHugePages(name)
      case .quota: isStandard || name.hasPrefix("requests.hugepages-") || name.hasPrefix("count/")
      }
    if !isStandard, !isUsable {
      invalid(field, .string(name), "must be a standard resource type or fully qualified")
    }
    if !isUsable {
      let usage = use == .container ? "containers" : "quota"
      invalid(field, .string(name), "must be a standard resource for \(usage)")
    }
  }

  mutating func checkQuantity(
    _ value: Value, of name: String, at field: @autoclosure () -> String
  ) {
    guard let quantity = Quantity(value.text ?? "") else { return }
    if quantity.billionths < 0 {
      invalid(field(), value, "must be greater than or equal to 0")
    }
    if quantity.billionths % 1_000_000_000 != 0, Self.isExtended(name) || Self.counted.contains(name)
    {
      invalid(field(), value, "must be an integer")
    }
  }

  mutating func checkResources(_ resources: Value) {
    let limits = resources["limits"]?.object ?? Value.Object()
    let requests = resources["requests"]?.object ?? Value.Object()
    for (list, quantities) in [("limits", limits), ("requests", requests)] {
      for member in quantities.members {
        checkResourceName(member.name, .container, at: "\(list)[\(member.name)]")
        checkQuantity(member.value, of: member.name, at: "\(list)[\(member.name)]")
      }
    }
    for request in requests.members {
      var cannotExceed: Bool { Self.isExtended(request.name) || Self.isHugePages(request.name) }
      guard let limit = limits[request.name] else {
        if cannotExceed {
          required("limits", "Limit must be set for non overcommitable resources")
        }
        continue
      }
      guard let most = Quantity(limit.text ?? ""), let quantity = Quantity(request.value.text ?? "")
      else { continue }
      if quantity.billionths != most.billionths, cannotExceed {
        invalid(
          "requests", request.value, "must be equal to \(request.name) limit of \(most.canonical)")
      } else if quantity.billionths > most.billionths {
        invalid(
          "requests", request.value,
          "must be less than or equal to \(request.name) limit of \(most.canonical)")
      }
    }
    func isNamed(_ name: String) -> Bool { limits[name] != nil || requests[name] != nil }
    let hasHugePages =
      limits.members.contains { Self.isHugePages($0.name) }
      || requests.members.contains { Self.isHugePages($0.name) }
    if hasHugePages, !isNamed("cpu"), !isNamed("memory") {
      forbidden("", "HugePages require cpu or memory")
    }
  }

  static let sources = [
    "fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef",
  ]

  /// The fields of a volume that are no source of it.
  static let settings: Set<String> = [
    "name", "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
    "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName", "volumeMode",
  ]

  /// The order in which the API looks at sources; it blames the later ones. Others follow by their names.
  static let sourceOrder = ["emptyDir", "hostPath", "gitRepo"]

  mutating func checkVolumeSource(_ volume: Value, isPersistent: Bool) {
    let sources = (volume.object?.members ?? []).map(\.name)
      .filter { !Self.settings.contains($0) }
      .sorted {
        (Self.sourceOrder.firstIndex(of: $0) ?? 3, $0)
          < (Self.sourceOrder.firstIndex(of: $1) ?? 3, $1)
      }
    if sources.isEmpty { required("", "must specify a volume type") }
    for source in sources.dropFirst() {
      forbidden(source, "may not specify more than 1 volume type")
    }
  }

  static let accessModes = [
    "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod",
  ]

  mutating func checkAccessModes(_ spec: Value, _ detail: String) {
    let modes = spec["accessModes"]?.elements ?? []
    if modes.isEmpty { required("accessModes", detail) }
    check(spec["accessModes"], .listOf(Self.accessModes), at: "accessModes")
    if modes.contains("ReadWriteOncePod"), modes.count > 1 {
      forbidden("accessModes", "may not use ReadWriteOncePod with other access modes")
    }
  }

  /// Resources of its own that can be limited for the objects in a scope.
  static let limitable: [String: Set<String>] = {
    let ofPods: Set<String> = [
      "cpu", "limits.cpu", "limits.memory", "memory", "pods", "requests.cpu", "requests.memory",
    ]
    return [
      "BestEffort": ["pods"], "CrossNamespacePodAffinity": ofPods, "NotBestEffort": ofPods,
      "NotTerminating": ofPods, "PriorityClass": ofPods, "Terminating": ofPods,
      "VolumeAttributesClass": ["persistentvolumeclaims", "requests.storage"],
    ]
  }()

  /// Of the objects in a scope only some resources can be limited.
  mutating func checkResources(
    in scope: String, of spec: Value, _ field: String, shown text: String
  ) {
    guard let limitable = Self.limitable[scope] else { return }
    for member in spec["hard"]?.object?.members ?? []
    where Self.isStandardQuotaResource(member.name) && !limitable.contains(member.name) {
      invalid(field, shown: text, "unsupported scope applied to resource")
    }
  }

  /// What the contents of a ConfigMap or a Secret may have together.
  static let dataBytesMax = 1024 * 1024

  mutating func checkDataKey(_ name: String, in field: String) {
    let errorMessages = NameRules.errorMessages(dataKey: name)
    if !errorMessages.isEmpty { invalid("\(field)[\(name)]", name, errorMessages) }
  }
}

extension ResourceStrategy {
  func addFinalizer(_ object: inout Value.Object, _ finalizer: Value) {
    var metadata = object["metadata"]?.object ?? Value.Object()
    let finalizers = metadata["finalizers"]?.elements ?? []
    if finalizers.contains(finalizer) { return }
    metadata["finalizers"] = .array(finalizers + [finalizer])
    object["metadata"] = .object(metadata)
  }

  /// Keeps elements of a list that a manifest does not name.
  func keepSpecElements(
    _ object: inout Value.Object, _ field: String, of old: Value, where isKept: (Value) -> Bool
  ) {
    guard case .object(var spec)? = object["spec"] else { return }
    let elements = spec[field]?.elements ?? []
    let keys = Set(elements.map { $0["key"] })
    let kept = old.list("spec", field).filter { isKept($0) && !keys.contains($0["key"]) }
    if kept.isEmpty { return }
    spec[field] = .array(elements + kept)
    object["spec"] = .object(spec)
  }

  func validateImmutableData(_ old: Value, _ new: Value) -> [FieldError] {
    guard old["immutable"] == true else { return [] }
    var errors: [FieldError] = []
    if new["immutable"] != true {
      errors += forbiddenUpdate("immutable", "field is immutable when `immutable` is set")
    }
    for field in ["data", "binaryData"] where old[field] != new[field] {
      errors += forbiddenUpdate(field, "field is immutable when `immutable` is set")
    }
    return errors
  }
}
