public import APIMachinery
public import Documents

/// What an API server makes of an object beyond its defaults when it is created or changed, kind by kind.
public enum ObjectStrategy {
  /// Completes a new object, which has its identity and its defaults.
  /// - Parameter now: the time, as objects write it.
  public static func prepareNew(_ object: inout Value.Object, _ type: ResourceType, now: Value) {
    switch type.groupedKind {
    case "/Node":
      add(["key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"], to: &object, "taints")
    case "/PersistentVolume":
      hold(&object, by: "kubernetes.io/pv-protection")
      setStatus(&object, "lastPhaseTransitionTime", now)
    case "/PersistentVolumeClaim":
      hold(&object, by: "kubernetes.io/pvc-protection")
      settleSource(&object)
    case "/Pod": prepare(pod: &object, now: now)
    case "/Service": ServiceAddresses.complete(&object)
    case "apps/DaemonSet": countTemplate(&object, 1)
    case "batch/Job":
      JobSelector.generate(&object)
      JobSelector.shareLabels(&object)
    case "apiextensions.k8s.io/CustomResourceDefinition": accept(definition: &object, now: now)
    default: break
    }
  }

  /// Completes an object that replaces another.
  public static func prepareChanged(
    _ object: inout Value.Object, _ type: ResourceType, from old: Value, now: Value
  ) {
    switch type.groupedKind {
    case "/PersistentVolumeClaim": settleSource(&object)
    case "/Pod": keepTolerations(&object, of: old)
    case "certificates.k8s.io/CertificateSigningRequest": object["spec"] = old["spec"]
    case "/Service":
      ServiceAddresses.keep(&object, from: old)
      ServiceAddresses.complete(&object)
    case "apps/DaemonSet":
      let count = Int64(old[path: "metadata", "annotations", templateCount]?.text ?? "") ?? 1
      let isSame = object["spec"]?["template"] == old[path: "spec", "template"]
      countTemplate(&object, isSame ? count : count &+ 1)
    case "batch/Job":
      // One that was stored without a selector would never find its pods.
      if old[path: "spec", "selector"] == nil { JobSelector.generate(&object) }
      JobSelector.shareLabels(&object)
    case "apiextensions.k8s.io/CustomResourceDefinition":
      if old["status"]?["acceptedNames"] == nil { accept(definition: &object, now: now) }
      keepVersions(&object)
    default: break
    }
  }

  /// Keeps what a manifest of one of these kinds does not know, though it may name the whole list.
  public static func keepUnnamed(_ object: inout Value.Object, _ type: ResourceType, of old: Value)
  {
    switch type.groupedKind {
    case "/Node":
      // What controllers say of the node's state.
      keep(&object, "taints", of: old) { $0.text("key").hasPrefix("node.kubernetes.io/") }
    case "/Pod": keepTolerations(&object, of: old)
    default: break
    }
  }

  /// Admission puts these back whenever they are missing.
  private static func keepTolerations(_ pod: inout Value.Object, of old: Value) {
    keep(&pod, "tolerations", of: old) {
      ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].contains($0.text("key"))
    }
  }

  private static let templateCount = "deprecated.daemonset.template.generation"

  private static func countTemplate(_ object: inout Value.Object, _ count: Int64) {
    var metadata = object["metadata"]?.object ?? Value.Object()
    var annotations = metadata["annotations"]?.object ?? Value.Object()
    annotations[templateCount] = .string(String(count))
    metadata["annotations"] = .object(annotations)
    object["metadata"] = .object(metadata)
  }

  private static func hold(_ object: inout Value.Object, by finalizer: Value) {
    var metadata = object["metadata"]?.object ?? Value.Object()
    let finalizers = metadata["finalizers"]?.elements ?? []
    if finalizers.contains(finalizer) { return }
    metadata["finalizers"] = .array(finalizers + [finalizer])
    object["metadata"] = .object(metadata)
  }

  private static func setStatus(_ object: inout Value.Object, _ field: String, _ value: Value) {
    var status = object["status"]?.object ?? Value.Object()
    status[field] = value
    object["status"] = .object(status)
  }

  private static func add(
    _ element: Value.Object, to object: inout Value.Object, _ field: String
  ) {
    var spec = object["spec"]?.object ?? Value.Object()
    let elements = spec[field]?.elements ?? []
    if elements.contains(.object(element)) { return }
    spec[field] = .array(elements + [.object(element)])
    object["spec"] = .object(spec)
  }

  /// Keeps elements of a list that a manifest does not name.
  private static func keep(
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

  /// A claim's source is kept in an old and in a new field, and only some kinds fit the old one.
  private static func settleSource(_ object: inout Value.Object) {
    guard case .object(var spec)? = object["spec"] else { return }
    func isKnown(_ source: Value?) -> Bool {
      switch (source?["apiGroup"]?.text ?? "", source?["kind"]?.text) {
      case ("", "PersistentVolumeClaim"), ("snapshot.storage.k8s.io", "VolumeSnapshot"): true
      default: false
      }
    }
    if spec["dataSource"] != nil, !isKnown(spec["dataSource"]) { spec["dataSource"] = nil }
    if spec["dataSourceRef"] == nil, let source = spec["dataSource"] {
      spec["dataSourceRef"] = source
    } else if spec["dataSource"] == nil, let source = spec["dataSourceRef"],
      source["namespace"] == nil, isKnown(source)
    {
      spec["dataSource"] = source
    }
    object["spec"] = .object(spec)
  }

  // MARK: Pods

  private static func prepare(pod: inout Value.Object, now: Value) {
    setStatus(&pod, "qosClass", .string(qualityOfService(pod["spec"])))
    readProfiles(&pod)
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

  /// AppArmor's profiles were annotations before they were fields.
  private static func readProfiles(_ pod: inout Value.Object) {
    let prefix = "container.apparmor.security.beta.kubernetes.io/"
    let annotations = (pod["metadata"]?["annotations"]?.object?.members ?? [])
      .filter { $0.name.hasPrefix(prefix) }
    guard !annotations.isEmpty, case .object(var spec)? = pod["spec"] else { return }
    for list in ["initContainers", "containers"] {
      guard let containers = spec[list]?.elements else { continue }
      spec[list] = .array(
        containers.map { container in
          let name = prefix + container.text("name")
          guard case .object(var object) = container,
            let text = annotations.first(where: { $0.name == name })?.value.text,
            let profile = profile(text)
          else { return container }
          var context = object["securityContext"]?.object ?? Value.Object()
          if context["appArmorProfile"] == nil { context["appArmorProfile"] = .object(profile) }
          object["securityContext"] = .object(context)
          return .object(object)
        })
    }
    pod["spec"] = .object(spec)
  }

  private static func profile(_ text: String) -> Value.Object? {
    switch text {
    case "runtime/default": return ["type": "RuntimeDefault"]
    case "unconfined": return ["type": "Unconfined"]
    default:
      guard text.hasPrefix("localhost/") else { return nil }
      return ["type": "Localhost", "localhostProfile": .string(String(text.dropFirst(10)))]
    }
  }

  /// How a node treats a pod when memory gets short: by whether it says what it needs, and no more.
  private static func qualityOfService(_ spec: Value?) -> String {
    var parts = (spec?["containers"]?.elements ?? []) + (spec?["initContainers"]?.elements ?? [])
    if let own = spec?["resources"], own != .emptyObject { parts = [.object(["resources": own])] }
    var isGuaranteed = true
    var asksForAny = false
    for part in parts {
      for name in ["cpu", "memory"] {
        let request = part[path: "resources", "requests", name]?.text
        let limit = part[path: "resources", "limits", name]?.text
        if request != nil || limit != nil { asksForAny = true }
        if limit == nil || limit != request { isGuaranteed = false }
      }
    }
    return asksForAny ? (isGuaranteed ? "Guaranteed" : "Burstable") : "BestEffort"
  }

  // MARK: Definitions

  /// Once an object was stored in a version, there may be objects in it.
  private static func keepVersions(_ definition: inout Value.Object) {
    let stored = storedVersions(definition["spec"])
    let known = definition["status"]?["storedVersions"]?.elements ?? []
    let added = stored.filter { !known.contains($0) }
    if !added.isEmpty { setStatus(&definition, "storedVersions", .array(known + added)) }
  }

  private static func storedVersions(_ spec: Value?) -> [Value] {
    (spec?["versions"]?.elements ?? []).filter { $0["storage"] == true }.compactMap { $0["name"] }
  }

  /// A definition whose names nobody else has is served at once.
  private static func accept(definition: inout Value.Object, now: Value) {
    func condition(_ type: Value, _ reason: Value, _ message: Value) -> Value {
      .object([
        "type": type, "status": "True", "lastTransitionTime": now, "reason": reason,
        "message": message,
      ])
    }
    definition["status"] = .object([
      "conditions": .array([
        condition("NamesAccepted", "NoConflicts", "no conflicts found"),
        condition("Established", "InitialNamesAccepted", "the initial names have been accepted"),
      ]),
      "acceptedNames": definition["spec"]?["names"] ?? .emptyObject,
      "storedVersions": .array(storedVersions(definition["spec"])),
    ])
  }
}

/// The parts of a service that depend on the cluster's addresses.
enum ServiceAddresses {
  /// Fills in what follows from the addresses that a service names. One that names none is one of IPv4, as on a server with
  /// one range of IPv4; which address it gets is for an API server to say.
  static func complete(_ service: inout Value.Object) {
    guard case .object(var spec)? = service["spec"], spec["type"] != "ExternalName" else { return }
    let address = spec["clusterIP"] ?? spec["clusterIPs"]?.elements?.first
    if let address, address != "" {
      spec["clusterIP"] = address
      if spec["clusterIPs"] == nil { spec["clusterIPs"] = .array([address]) }
    }
    let isHeadless = address == "None"
    let isOpen = isHeadless && spec["selector"] == nil
    if spec["ipFamilyPolicy"] == nil {
      spec["ipFamilyPolicy"] = isOpen ? "RequireDualStack" : "SingleStack"
    }
    if spec["ipFamilies"] == nil {
      var named: [Value] = []
      for address in (spec["clusterIPs"]?.elements ?? []).compactMap({ IPAddress($0.text ?? "") }) {
        let family: Value = address.isVersion6 ? "IPv6" : "IPv4"
        if !named.contains(family) { named.append(family) }
      }
      let hasBoth = spec["ipFamilyPolicy"] == "RequireDualStack"
      spec["ipFamilies"] = .array(!named.isEmpty ? named : hasBoth ? ["IPv4", "IPv6"] : ["IPv4"])
    }
    service["spec"] = .object(spec)
  }

  /// Takes away what a service needed while it was reached from outside, and nobody changed since.
  private static func dropAccess(_ spec: inout Value.Object, from old: Value) {
    let isReached = spec["type"] == "NodePort" || spec["type"] == "LoadBalancer"
    if !isReached {
      let given = Set((old["ports"]?.elements ?? []).compactMap { $0["nodePort"] })
      if let ports = spec["ports"]?.elements {
        spec["ports"] = .array(
          ports.map { port in
            guard case .object(var object) = port, let number = object["nodePort"],
              given.contains(number)
            else { return port }
            object["nodePort"] = nil
            return .object(object)
          })
      }
    }
    var fields: [String] = []
    if !isReached, (spec["externalIPs"]?.elements ?? []).isEmpty {
      fields = ["externalTrafficPolicy"]
    }
    if spec["type"] != "LoadBalancer" {
      fields += ["allocateLoadBalancerNodePorts", "loadBalancerClass", "healthCheckNodePort"]
    } else if spec["externalTrafficPolicy"] != "Local" {
      fields += ["healthCheckNodePort"]
    }
    for field in fields where spec[field] == old[field] { spec[field] = nil }
  }

  /// Keeps what a server has given a service and its manifest does not name.
  static func keep(_ service: inout Value.Object, from old: Value) {
    guard case .object(var spec)? = service["spec"], let before = old["spec"] else { return }
    // The single address is the first of the list: whoever changes only one of them means both.
    if let address = spec["clusterIP"], address != before["clusterIP"],
      let list = spec["clusterIPs"]?.elements, spec["clusterIPs"] == before["clusterIPs"]
    {
      spec["clusterIPs"] = .array([address] + list.dropFirst())
    }
    if spec["type"] == "ExternalName" {
      for field in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"] { spec[field] = nil }
    } else if spec["clusterIP"] == nil {
      for field in ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"] {
        spec[field] = before[field]
      }
    }
    dropAccess(&spec, from: before)
    if spec["type"] == "NodePort" || spec["type"] == "LoadBalancer" {
      let given = Dictionary(
        (before["ports"]?.elements ?? []).map { ([$0["port"], $0["protocol"]], $0["nodePort"]) }
      ) { first, _ in first }
      spec["ports"] = .array(
        (spec["ports"]?.elements ?? []).map { port in
          guard case .object(var object) = port, object["nodePort"] == nil else { return port }
          object["nodePort"] = given[[object["port"], object["protocol"]]] ?? nil
          return .object(object)
        })
    }
    if spec["healthCheckNodePort"] == nil, Value.object(spec).hasHealthCheckPort {
      spec["healthCheckNodePort"] = before["healthCheckNodePort"]
    }
    service["spec"] = .object(spec)
  }
}
