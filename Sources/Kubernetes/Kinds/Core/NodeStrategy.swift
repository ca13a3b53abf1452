internal import APIMachinery
internal import Documents

struct NodeStrategy: ResourceStrategy {
  var kinds: [String] { ["/Node"] }
  var cells: [String: Cell] { Cells.nodeCells }
  var keepsStatusOnCreate: Bool { true }

  /// Adds the `not-ready` taint to a new Node, like kube-apiserver's admission plugin `TaintNodesByCondition`.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    addSpecElement(
      ["key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"], to: &object, "taints")
  }

  func keepUnlistedElements(in object: inout Value.Object, of old: Value) {
    // Keep the taints that controllers set to report the node's state.
    keepSpecElements(&object, "taints", of: old) {
      $0.string("key").hasPrefix("node.kubernetes.io/")
    }
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    [("podCIDRs", "podCIDR"), ("providerID", "providerID")].compactMap { field, name in
      guard let before = old[path: "spec", field], before != new[path: "spec", field] else {
        return nil
      }
      return FieldError(
        reason: .forbidden, field: "spec." + field,
        message: "Forbidden: node updates may not change \(name) except from \"\" to valid")
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    guard object[path: "spec", "externalID"] != nil else { return [] }
    return ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    ["spec.unschedulable": SelectableField(paths: [["spec", "unschedulable"]], missing: "false")]
  }

  var computedDefaults: DefaultFunctions {
    [
      "core.v1.NodeSpec": { node, _ in
        if let range = node["podCIDR"], node["podCIDRs"] == nil {
          node["podCIDRs"] = .array([range])
        }
      },
      "core.v1.NodeStatus": { status, _ in
        if status["allocatable"] == nil { status["allocatable"] = status["capacity"] }
      },
    ]
  }

  var fieldRules: FieldRules {
    ["core.v1.Taint": ["key": .qualifiedName, "effect": .taintEffects]]
  }
  var typeRules: TypeChecks { ["core.v1.NodeSpec": { $0.checkNode($1) }] }

  private func addSpecElement(
    _ element: Value.Object, to object: inout Value.Object, _ field: String
  ) {
    var spec = object["spec"]?.object ?? Value.Object()
    let elements = spec[field]?.elements ?? []
    if elements.contains(.object(element)) { return }
    spec[field] = .array(elements + [.object(element)])
    object["spec"] = .object(spec)
  }
}

extension RuleChecker {
  mutating func checkNode(_ node: Value) {
    var seen: Set<[Value?]> = []
    for (index, taint) in (node["taints"]?.elements ?? []).enumerated()
    where !seen.insert([taint["key"], taint["effect"]]).inserted {
      duplicate("taints[\(index)]", taint)
    }
    for (index, range) in (node["podCIDRs"]?.elements ?? []).enumerated()
    where IPRange(range.string ?? "") == nil {
      invalid("podCIDRs[\(index)]", range, IPAddressText.rangeRule)
    }
  }
}

extension Cells {
  fileprivate static let nodeCells: [String: Cell] = [
    "Status": { object, _ in
      let ready = object.list("status", "conditions").first { $0.string("type") == "Ready" }
      let state =
        ready.map { $0.string("status") == "True" ? "Ready" : "NotReady" } ?? "Unknown"
      return object[path: "spec", "unschedulable"]?.boolValue == true
        ? state + ",SchedulingDisabled" : state
    },
    "Roles": { object, _ in
      let mark = "node-role.kubernetes.io/"
      var roles: Set<String> = []
      for label in object[path: "metadata", "labels"]?.object?.members ?? [] {
        if label.name.hasPrefix(mark), label.name.utf8.count > mark.utf8.count {
          roles.insert(String(label.name.dropFirst(mark.count)))
        } else if label.name == "kubernetes.io/role", let role = label.value.string, !role.isEmpty {
          roles.insert(role)
        }
      }
      return list(roles.sorted())
    },
    "Version": { object, _ in object.string("status", "nodeInfo", "kubeletVersion") },
    "Internal-IP": { object, _ in address(object, "InternalIP") },
    "External-IP": { object, _ in address(object, "ExternalIP") },
    "OS-Image": { object, _ in object.string("status", "nodeInfo", "osImage", or: unknown) },
    "Kernel-Version": { object, _ in
      object.string("status", "nodeInfo", "kernelVersion", or: unknown)
    },
    "Container-Runtime": { object, _ in
      object.string("status", "nodeInfo", "containerRuntimeVersion", or: unknown)
    },
  ]

  private static func address(_ node: Value, _ type: String) -> String {
    node.list("status", "addresses").first { $0.string("type") == type }?.string("address") ?? none
  }
}
