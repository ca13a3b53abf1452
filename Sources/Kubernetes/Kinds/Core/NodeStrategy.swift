internal import APIMachinery
internal import Documents
internal import Primitives

struct NodeStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Node"] }
  var cells: [ByteString: Cell] { Cells.nodeCells }
  var warnsOnEveryUpdate: Bool { true }
  var keepsStatusOnCreate: Bool { true }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    dropDynamicConfiguration(&object, nil)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    dropDynamicConfiguration(&object, old)
  }

  /// Drops the fields of dynamic kubelet configuration, which Kubernetes has removed.
  private func dropDynamicConfiguration(_ object: inout Value.Object, _ old: Value?) {
    drop(disabled: "configSource", in: "spec", of: &object, old)
    drop(disabled: "config", in: "status", of: &object, old)
  }

  func keepUnlistedElements(in object: inout Value.Object, of old: Value) {
    // Keep the taints that controllers set to report the node's state.
    keepSpecElements(&object, "taints", of: old) {
      $0.string("key").hasPrefix("node.kubernetes.io/")
    }
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var errors: [FieldError] = []
    for (field, name) in [("podCIDRs", "podCIDR"), ("providerID", "providerID")] {
      guard let before = old[path: "spec", field], before != new[path: "spec", field] else {
        continue
      }
      errors += forbiddenUpdate(
        "spec." + field, "node updates may not change \(name) except from \"\" to valid")
    }
    if old[path: "spec", "externalID"] != new[path: "spec", "externalID"] {
      errors += forbiddenUpdate("spec.externalID", "may not be updated")
    }
    return errors
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    guard subresource == "status", let status = new["status"] else { return [] }
    return RuleChecker.collect(new) { $0.checkNodeStatus(status, replacing: old["status"]) }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    guard object[path: "spec", "externalID"] != nil else { return [] }
    return ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["spec.unschedulable": SelectableField(paths: [["spec", "unschedulable"]], missing: "false")]
  }

  var computedDefaults: DefaultFunctions {
    [
      "core.v1.NodeSpec": { node, _ in
        // `podCIDR` is the first element of `podCIDRs`, and wins if they disagree.
        let first = node["podCIDRs"]?.elements?.first
        if let range = node["podCIDR"] {
          if range != first { node["podCIDRs"] = .array([range]) }
        } else if let first, first != "" {
          node["podCIDR"] = first
        }
      },
      "core.v1.NodeStatus": { status, _ in
        if status["allocatable"] == nil { status["allocatable"] = status["capacity"] }
      },
    ]
  }

  var fieldRules: FieldRules { ["core.v1.Taint core.v1.ConfigMapNodeConfigSource": ["*": .custom]] }
  var typeChecks: TypeChecks { ["core.v1.Node": { $0.checkNode($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkNode(_ node: Value) {
    var seen: Set<[Value?]> = []
    // kube-apiserver reports taints and the swap capacity below `metadata`.
    each("metadata.taints", in: node.list("spec", "taints")) { checker, taint in
      checker.check(taint["key"], .qualifiedName, at: "key")
      let messages = NameRules.errorMessages(labelValue: taint.string("value"))
      if !messages.isEmpty {
        checker.invalid("value", taint["value"], messages.joined(separator: ";"))
      }
      checker.require(strings: "effect", of: taint)
      checker.check(
        taint["effect"], .oneOf(["NoSchedule", "PreferNoSchedule", "NoExecute"]), at: "effect")
      if !seen.insert([taint["key"], taint["effect"]]).inserted {
        checker.report(
          .duplicate, "",
          "Duplicate value: \(FieldError.text(taint)): taints must be unique by key and effect pair"
        )
      }
    }
    if isNew, let status = node["status"] {
      checkNodeStatus(status, replacing: nil)
      if let capacity = status[path: "nodeInfo", "swap", "capacity"] {
        check(capacity, .positive, at: "metadata.nodeSwapStatus.capacity")
      }
    }
    checkPodCIDRs(node.list("spec", "podCIDRs"))
  }

  private mutating func checkPodCIDRs(_ texts: [Value]) {
    var families: [Value?] = []
    each("spec.podCIDRs", in: texts) {
      families.append($0.checkStrictRange($1.string ?? "", at: "")?.address.family)
    }
    if texts.count < 2 { return }
    if let index = families.firstIndex(of: nil) {
      report(
        .internalError, "spec.podCIDRs",
        "Internal error: invalid PodCIDRs. failed to check with dual stack with error:"
          + "invalid CIDR[\(index)]: <nil> (invalid CIDR address: \(texts[index].string ?? ""))")
    }
    if families != ["IPv4", "IPv6"], families != ["IPv6", "IPv4"] {
      invalid(
        "spec.podCIDRs", .array(texts), "may specify no more than one CIDR for each IP family")
    }
  }

  /// Validates the fields that differ from the stored status, because kubelets rarely change any of them.
  fileprivate mutating func checkNodeStatus(_ status: Value, replacing old: Value?) {
    func changed(_ field: ByteString) -> Value? {
      status[field] == old?[field] ? nil : status[field]
    }
    for member in changed("capacity")?.object?.members ?? [] {
      checkQuantity(member.value, of: member.name, at: "status.capacity.\(member.name)")
    }
    for member in changed("allocatable")?.object?.members ?? [] {
      checkQuantity(member.value, of: member.name, at: "status.allocatable.\(member.name)")
    }
    var previous: ByteString?
    each("status.declaredFeatures", in: changed("declaredFeatures")?.elements ?? []) {
      $0.checkDeclaredFeature($1.string ?? "", after: previous)
      previous = $1.string
    }
    guard old != nil, let addresses = changed("addresses")?.elements else { return }
    var seen: Set<Value> = []
    each("status.addresses", in: addresses) {
      if !seen.insert($1).inserted { $0.duplicate("", $1) }
    }
  }

  private mutating func checkDeclaredFeature(_ name: ByteString, after previous: ByteString?) {
    if let previous, name.utf8.elementsEqual(previous.utf8) {
      duplicate("", .string(name))
    } else if let previous, name.utf8.lexicographicallyPrecedes(previous.utf8) {
      invalid("", .string(name), "list must be sorted alphabetically")
    }
    let isWellFormed = name.split(separator: "/", omittingEmptySubsequences: false).allSatisfy {
      $0.first?.isASCIILetter == true && $0.allSatisfy { $0.isASCIIAlphanumeric }
    }
    let isTooLong = name.utf8.count > 253
    if isWellFormed, name.first?.isASCIIUppercase == true, !isTooLong { return }
    let rule =
      isTooLong
      ? "must be no more than 253 characters"
      : "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., "
        + "MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes"
    invalid("", .string(name), "invalid feature name \(FieldError.text(.string(name))): \(rule)")
  }
}

extension Cells {
  fileprivate static let nodeCells: [ByteString: Cell] = [
    "Status": { object, _ in
      let ready = object.list("status", "conditions").first { $0.string("type") == "Ready" }
      let state =
        ready.map { $0.string("status") == "True" ? "Ready" : "NotReady" } ?? "Unknown"
      return object[path: "spec", "unschedulable"]?.boolValue == true
        ? state + ",SchedulingDisabled" : state
    },
    "Roles": { object, _ in
      let mark = "node-role.kubernetes.io/"
      var roles: Set<ByteString> = []
      for label in object[path: "metadata", "labels"]?.object?.members ?? [] {
        if label.name.hasPrefix(mark), label.name.utf8.count > mark.utf8.count {
          roles.insert(ByteString(label.name.dropFirst(mark.count)))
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

  private static func address(_ node: Value, _ type: ByteString) -> ByteString {
    node.list("status", "addresses").first { $0.string("type") == type }?.string("address") ?? none
  }
}
