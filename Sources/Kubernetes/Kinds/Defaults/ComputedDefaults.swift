internal import APIMachinery
internal import Documents

/// Defaults that depend on other fields, type by type, and fields that an API server drops since their features are off
/// unless somebody turns them on.
enum ComputedDefaults {
  typealias Computation = @Sendable (inout Value.Object, ObjectDefaults.Root) -> Void

  /// In the order of the schema's types; nil where nothing is computed.
  static let byPlace: [Computation?] = {
    var computations: [String: Computation] = [:]
    for (name, computation) in table { computations[KubernetesSchema.fullName(name)] = computation }
    return KubernetesSchema.shared.types.map { computations[$0.name] }
  }()

  /// The full names of the types that the table knows.
  static var names: [String] { table.map { KubernetesSchema.fullName($0.key) } }

  private static let table: KeyValuePairs<String, Computation> = [
    "core.v1.Container": { container, _ in
      pullPolicy(&container, "imagePullPolicy", "image")
      dropStopSignal(&container)
    },
    "core.v1.EphemeralContainer": { container, _ in
      pullPolicy(&container, "imagePullPolicy", "image")
    },
    "core.v1.ImageVolumeSource": { image, _ in pullPolicy(&image, "pullPolicy", "reference") },
    "core.v1.ResourceRequirements": { resources, root in
      if root == .pod { requestLimits(&resources) }
    },
    "core.v1.PodSpec": { pod, root in fillPod(&pod, isPod: root == .pod) },
    "core.v1.Volume": { volume, _ in
      if volume.count == (volume["name"] == nil ? 0 : 1) { volume["emptyDir"] = .emptyObject }
    },
    "core.v1.LimitRangeItem": { item, _ in fillLimits(&item) },
    "core.v1.NodeSpec": { node, _ in
      if let range = node["podCIDR"], node["podCIDRs"] == nil { node["podCIDRs"] = .array([range]) }
    },
    "core.v1.PodStatus": { status, _ in
      // The single address is the first of the list, and counts where they differ.
      if let address = status["podIP"], status["podIPs"]?.elements?.first?["ip"] != address {
        status["podIPs"] = .array([.object(["ip": address])])
      }
    },
    "core.v1.LoadBalancerIngress": { ingress, _ in
      if ingress["ip"] != nil, ingress["ipMode"] == nil { ingress["ipMode"] = "VIP" }
    },
    "core.v1.ReplicationController": { controller, _ in fillController(&controller) },
    "core.v1.ServiceSpec": { service, _ in ServiceDefaults.fill(&service) },
    "apps.v1.DeploymentStrategy": { strategy, _ in
      fillRollingUpdate(&strategy, ["maxSurge": "25%", "maxUnavailable": "25%"])
    },
    "apps.v1.DaemonSetUpdateStrategy": { strategy, _ in
      fillRollingUpdate(&strategy, ["maxSurge": 0, "maxUnavailable": 1])
    },
    "apps.v1.RollingUpdateStatefulSetStrategy": { update, _ in update["maxUnavailable"] = nil },
    "apps.v1.StatefulSetUpdateStrategy": { strategy, _ in
      fillRollingUpdate(&strategy, ["partition": 0])
    },
    "apps.v1.StatefulSetSpec": { set, _ in nameClaims(&set) },
    "autoscaling.v1.HorizontalPodAutoscaler": { scaler, _ in HPAConversion.fillTarget(&scaler) },
    "autoscaling.v2.HorizontalPodAutoscalerSpec": { spec, _ in HPADefaults.fill(&spec) },
    "batch.v1.JobSpec": { job, root in if root == .job { fillJob(&job) } },
    "coordination.v1.LeaseSpec": { lease, _ in
      for field in ["strategy", "preferredHolder"] { lease[field] = nil }
    },
    "networking.v1.NetworkPolicySpec": { policy, _ in
      if policy["policyTypes"] != nil { return }
      policy["policyTypes"] = .array(policy["egress"] == nil ? ["Ingress"] : ["Ingress", "Egress"])
    },
    "rbac.v1.Subject": { subject, _ in
      if subject["apiGroup"] == nil, ["User", "Group"].contains(subject["kind"]?.text) {
        subject["apiGroup"] = "rbac.authorization.k8s.io"
      }
    },
    "resource.v1.ExactDeviceRequest": { request, _ in fillDeviceCount(&request) },
    "resource.v1.DeviceSubRequest": { request, _ in fillDeviceCount(&request) },
    "apiextensions.v1.CustomResourceDefinitionNames": { names, _ in
      guard let kind = names["kind"]?.text, !kind.isEmpty else { return }
      if names["singular"] == nil { names["singular"] = .string(kind.lowercased()) }
      if names["listKind"] == nil { names["listKind"] = .string(kind + "List") }
    },
  ]

  /// Images without a tag, or with `latest`, are pulled anew each time.
  private static func pullPolicy(
    _ object: inout Value.Object, _ field: String, _ imageField: String
  ) {
    guard object[field] == nil, let image = object[imageField]?.text else { return }
    object[field] = isPinned(image) ? "IfNotPresent" : "Always"
  }

  private static func isPinned(_ image: String) -> Bool {
    var image = image
    return image.withUTF8 { bytes in
      if unsafe bytes.contains(UInt8(ascii: "@")) { return true }
      // The tag is behind the first colon of the last part of the path.
      var end = bytes.count
      while unsafe end > 0 && bytes[end - 1] == UInt8(ascii: "/") { end -= 1 }
      var start = end
      while unsafe start > 0 && bytes[start - 1] != UInt8(ascii: "/") { start -= 1 }
      while unsafe start < end && bytes[start] == UInt8(ascii: ":") { start += 1 }
      while unsafe start < end && bytes[start] != UInt8(ascii: ":") { start += 1 }
      return unsafe end - start > 1 && !bytes[(start + 1)..<end].elementsEqual("latest".utf8)
    }
  }

  /// What a container may use at most is what it asks for, unless it says how much.
  private static func requestLimits(_ resources: inout Value.Object) {
    guard let limits = resources["limits"]?.object else { return }
    var requests = resources["requests"]?.object ?? Value.Object()
    for limit in limits.members where requests[limit.name] == nil {
      requests[limit.name] = limit.value
    }
    resources["requests"] = .object(requests)
  }

  private static func dropStopSignal(_ container: inout Value.Object) {
    guard case .object(var lifecycle)? = container["lifecycle"], lifecycle["stopSignal"] != nil
    else { return }
    lifecycle["stopSignal"] = nil
    container["lifecycle"] = lifecycle.isEmpty ? nil : .object(lifecycle)
  }

  private static func fillPod(_ pod: inout Value.Object, isPod: Bool) {
    // The old name of the field is kept equal to the new one.
    if let account = pod["serviceAccountName"] ?? pod["serviceAccount"] {
      for name in ["serviceAccountName", "serviceAccount"]
      where pod[name]?.isIdentical(to: account) != true {
        pod[name] = account
      }
    }
    guard isPod else { return }
    if pod["hostNetwork"] == true {
      for list in ["containers", "initContainers"] {
        guard let containers = pod[list]?.elements else { continue }
        pod[list] = .array(containers.map(withHostPorts))
      }
    }
    if let seconds = pod["terminationGracePeriodSeconds"]?.integerValue, seconds < 0 {
      pod["terminationGracePeriodSeconds"] = 1
    }
  }

  private static func withHostPorts(_ container: Value) -> Value {
    guard case .object(var object) = container, let ports = object["ports"]?.elements else {
      return container
    }
    object["ports"] = .array(
      ports.map { port in
        guard case .object(var port) = port, port["hostPort"] == nil else { return port }
        port["hostPort"] = port["containerPort"]
        return .object(port)
      })
    return .object(object)
  }

  /// For containers, what is not said follows from what is.
  private static func fillLimits(_ item: inout Value.Object) {
    guard item["type"] == "Container" else { return }
    func fill(_ field: String, from other: String) {
      guard let source = item[other]?.object else { return }
      var amounts = item[field]?.object ?? Value.Object()
      for member in source.members where amounts[member.name] == nil {
        amounts[member.name] = member.value
      }
      if !amounts.isEmpty { item[field] = .object(amounts) }
    }
    fill("default", from: "max")
    fill("defaultRequest", from: "default")
    fill("defaultRequest", from: "min")
  }

  private static func fillController(_ controller: inout Value.Object) {
    guard case .object(var spec)? = controller["spec"],
      let labels = spec["template"]?[path: "metadata", "labels"]
    else { return }
    if spec["selector"] == nil { spec["selector"] = labels }
    controller["spec"] = .object(spec)
    guard case .object(var metadata)? = controller["metadata"], metadata["labels"] == nil else {
      return
    }
    metadata["labels"] = labels
    controller["metadata"] = .object(metadata)
  }

  private static func fillRollingUpdate(_ strategy: inout Value.Object, _ fields: Value.Object) {
    guard strategy["type"] == "RollingUpdate" else { return }
    var update = strategy["rollingUpdate"]?.object ?? Value.Object()
    for field in fields.members where update[field.name] == nil { update[field.name] = field.value }
    strategy["rollingUpdate"] = .object(update)
  }

  /// Claims say their kind, which the API server tells inside of a stateful set as well.
  private static func nameClaims(_ set: inout Value.Object) {
    guard let claims = set["volumeClaimTemplates"]?.elements else { return }
    set["volumeClaimTemplates"] = .array(
      claims.map { claim in
        guard case .object(var object) = claim else { return claim }
        object["apiVersion"] = "v1"
        object["kind"] = "PersistentVolumeClaim"
        return .object(object)
      })
  }

  private static func fillJob(_ job: inout Value.Object) {
    if job["completions"] == nil, job["parallelism"] == nil { job["completions"] = 1 }
    let defaults: Value.Object = [
      "parallelism": 1, "backoffLimit": job["backoffLimitPerIndex"] == nil ? 6 : 2_147_483_647,
      "completionMode": "NonIndexed", "suspend": .bool(false), "manualSelector": .bool(false),
      "podReplacementPolicy": job["podFailurePolicy"] == nil ? "TerminatingOrFailed" : "Failed",
    ]
    for field in defaults.members where job[field.name] == nil { job[field.name] = field.value }
  }

  private static func fillDeviceCount(_ request: inout Value.Object) {
    if request["allocationMode"] == nil { request["allocationMode"] = "ExactCount" }
    if request["allocationMode"] == "ExactCount", request["count"] == nil { request["count"] = 1 }
  }
}

/// What is filled in on services.
enum ServiceDefaults {
  static func fill(_ service: inout Value.Object) {
    let kind = service["type"]
    if kind == "ExternalName" {
      service["internalTrafficPolicy"] = nil
    } else if kind == "NodePort" || kind == "LoadBalancer", service["externalTrafficPolicy"] == nil
    {
      service["externalTrafficPolicy"] = "Cluster"
    }
    if kind == "LoadBalancer", service["allocateLoadBalancerNodePorts"] == nil {
      service["allocateLoadBalancerNodePorts"] = .bool(true)
    }
    if service["sessionAffinity"] == "ClientIP", service["sessionAffinityConfig"] == nil {
      service["sessionAffinityConfig"] = .object([
        "clientIP": .object(["timeoutSeconds": 10_800])
      ])
    }
    guard let ports = service["ports"]?.elements else { return }
    service["ports"] = .array(
      ports.map { port in
        guard case .object(var object) = port,
          object["targetPort"] == nil
            || object["targetPort"] == 0 || object["targetPort"] == ""
        else { return port }
        object["targetPort"] = object["port"]
        return .object(object)
      })
  }
}

/// What is filled in on horizontal scalers.
enum HPADefaults {
  static func fill(_ spec: inout Value.Object) {
    if spec["metrics"] == nil {
      spec["metrics"] = .array([
        .object([
          "type": "Resource",
          "resource": .object([
            "name": "cpu",
            "target": .object(["type": "Utilization", "averageUtilization": 80]),
          ]),
        ])
      ])
    }
    guard case .object(var behavior)? = spec["behavior"] else { return }
    for (name, defaults) in [("scaleUp", up), ("scaleDown", down)] {
      var rules = behavior[name]?.object ?? Value.Object()
      for field in defaults.members where rules[field.name] == nil {
        rules[field.name] = field.value
      }
      behavior[name] = .object(rules)
    }
    spec["behavior"] = .object(behavior)
  }

  private static let doubling = Value.object(["type": "Percent", "value": 100, "periodSeconds": 15])
  private static let up: Value.Object = [
    "stabilizationWindowSeconds": 0, "selectPolicy": "Max",
    "policies": .array([
      .object(["type": "Pods", "value": 4, "periodSeconds": 15]), doubling,
    ]),
  ]
  private static let down: Value.Object = ["selectPolicy": "Max", "policies": .array([doubling])]
}
