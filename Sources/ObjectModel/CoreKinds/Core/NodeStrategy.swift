internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct NodeStrategy: SubresourceStrategy, SelectorStrategy, RequestStrategy {
  typealias Object = Node

  static let traits = KindTraits {
    $0.warnsOnEveryUpdate = true
    $0.keepsStatusOnCreate = true
    $0.unreadByStatus = [(\Node.status.images).fieldNames]
  }

  func prepareForCreate(_ node: inout Node, now: ByteString) {
    prepareForUpdate(&node, from: Node(), now: now)
  }

  /// Drops the fields of dynamic kubelet configuration, which Kubernetes has removed.
  func prepareForUpdate(_ node: inout Node, from old: Node, now: ByteString) {
    if node.spec.configSource != nil, old.spec.configSource == nil { node.spec.configSource = nil }
    if node.status.config != nil, old.status.config == nil { node.status.config = nil }
  }

  /// Keeps the taints that controllers set to report the node's state.
  func keepUnlistedElements(in node: inout Node, of old: Node) {
    let keys = Set(node.spec.taints.map(\.key))
    let kept = old.spec.taints.filter {
      $0.key.hasPrefix("node.kubernetes.io/") && !keys.contains($0.key)
    }
    if node.spec.isPresent, !kept.isEmpty { node.spec.taints += kept }
  }

  func validateUpdate(from old: Node, to new: Node, _ checker: inout RuleChecker) {
    let (before, spec) = (old.spec, new.spec)
    func forbid(_ field: AnyKeyPath, _ name: ByteString) {
      checker.forbidden(field, "node updates may not change \(name) except from \"\" to valid")
    }
    if !before.podCIDRs.isEmpty, before.podCIDRs != spec.podCIDRs {
      forbid(\Node.spec.podCIDRs, "podCIDR")
    }
    if !before.providerID.isEmpty, before.providerID != spec.providerID {
      forbid(\Node.spec.providerID, "providerID")
    }
    if before.externalID != spec.externalID {
      checker.forbidden(\Node.spec.externalID, "may not be updated")
    }
  }

  func validate(
    _ subresource: ByteString, from old: Node, to new: Node, _ checker: inout RuleChecker
  ) {
    if subresource == "status" { checker.checkNodeStatus(of: new, replacing: old.status) }
  }

  func warnings(for node: Node, replacing old: Node?) -> [ByteString] {
    if node.spec.externalID.isEmpty { return [] }
    return ["\(\Node.spec.externalID): this field is deprecated, and is unused by Kubernetes"]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["\(\Node.spec.unschedulable)": SelectableField(\Node.spec.unschedulable, missing: "false")]
  }

  static let typeRules: [TypeRule] = [
    .computedDefaults(NodeSpec.self) { spec, _ in
      // `podCIDR` is the first element of `podCIDRs`, and wins if they disagree.
      let (range, first) = (spec.podCIDR, spec.podCIDRs.first ?? "")
      if range == first { return }
      if range.isEmpty { spec.podCIDR = first } else { spec.podCIDRs = [range] }
    },
    .computedDefaults(NodeStatus.self, inputs: [\.allocatable, \.capacity]) { status, _ in
      if status.allocatable.isEmpty { status.allocatable = status.capacity }
    },
    .fields(Taint.self, also: ConfigMapNodeConfigSource.self, replacesSchema: true),
    .check(Node.self) { $0.checkNode($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkNode(_ node: Node) {
    // kube-apiserver reports taints and the swap capacity below `metadata`.
    if !node.spec.taints.isEmpty { inside(\Node.metadata) { $0.checkNodeTaints(node.spec) } }
    if isNew {
      checkNodeStatus(of: node, replacing: NodeStatus(.null))
      if let capacity = node.status.nodeInfo.swap?.capacity {
        check(capacity.raw, .positive, at: "\(\Node.metadata).nodeSwapStatus.capacity")
      }
    }
    checkPodCIDRs(node.spec.podCIDRs)
  }

  private mutating func checkNodeTaints(_ spec: NodeSpec) {
    var seen: Set<[ByteString]> = []
    each(\.taints, of: spec) { checker, _, taint in
      checker.check(\.key, of: taint, .qualifiedName)
      let messages = NameRules.errorMessages(labelValue: taint.value)
      if !messages.isEmpty { checker.invalid(\.value, of: taint, messages.joined(separator: ";")) }
      checker.requireChoice(\.effect, of: taint, ["NoSchedule", "PreferNoSchedule", "NoExecute"])
      if !seen.insert([taint.key, taint.effect.rawValue]).inserted {
        checker.report(
          .duplicate, "",
          "Duplicate value: \(FieldError.text(taint.raw)): taints must be unique by key and effect pair"
        )
      }
    }
  }

  private mutating func checkPodCIDRs(_ texts: ListView<ByteString>) {
    let field = \Node.spec.podCIDRs
    var families: [ByteString?] = []
    each(field, of: Node(root)) { families.append($0.checkStrictRange($2, at: "")?.address.family) }
    if texts.count < 2 { return }
    if let index = families.firstIndex(of: nil) {
      report(
        .internalError, field,
        "Internal error: invalid PodCIDRs. failed to check with dual stack with error:"
          + "invalid CIDR[\(index)]: <nil> (invalid CIDR address: \(texts[index]))")
    }
    if families != ["IPv4", "IPv6"], families != ["IPv6", "IPv4"] {
      invalid(field, texts.raw, "may specify no more than one CIDR for each IP family")
    }
  }

  /// Validates the fields that differ from the stored status, because kubelets rarely change any of them.
  fileprivate mutating func checkNodeStatus(of node: Node, replacing old: NodeStatus) {
    func checkQuantities(_ amounts: MapView<Value>, at field: AnyKeyPath) {
      for (name, amount) in amounts { checkQuantity(amount, of: name, at: "\(field).\(name)") }
    }
    let status = node.status
    if status.capacity != old.capacity {
      checkQuantities(status.capacity, at: \Node.status.capacity)
    }
    if status.allocatable != old.allocatable {
      checkQuantities(status.allocatable, at: \Node.status.allocatable)
    }
    if status.declaredFeatures != old.declaredFeatures {
      each(\.status.declaredFeatures, of: node) {
        $0.checkDeclaredFeature($2, after: $1 > 0 ? status.declaredFeatures[$1 - 1] : nil)
      }
    }
    if old.isPresent, status.addresses != old.addresses {
      rejectRepeats(status.addresses.values, in: \Node.status.addresses)
    }
  }

  private mutating func checkDeclaredFeature(_ name: ByteString, after previous: ByteString?) {
    if name == previous {
      duplicate("", .string(name))
    } else if let previous, name < previous {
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

extension NodeStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Node>] = [
    "Status": { node, _ in
      let ready = node.status.conditions.first { $0.type == "Ready" }
      let state = ready.map { $0.status == "True" ? "Ready" : "NotReady" } ?? "Unknown"
      return node.spec.unschedulable ? state + ",SchedulingDisabled" : state
    },
    "Roles": { node, _ in
      let mark = "node-role.kubernetes.io/"
      var roles: Set = [node.metadata.labels["kubernetes.io/role"] ?? ""]
      for key in node.metadata.labels.keys where key.hasPrefix(mark) {
        roles.insert(ByteString(key.dropFirst(mark.count)))
      }
      return Cells.list(roles.subtracting([""]).sorted())
    },
    "Version": { node, _ in node.status.nodeInfo.kubeletVersion },
    "Internal-IP": { node, _ in address(node, "InternalIP") },
    "External-IP": { node, _ in address(node, "ExternalIP") },
    "OS-Image": { node, _ in Cells.text(node.status.nodeInfo.osImage, or: Cells.unknown) },
    "Kernel-Version": { node, _ in
      Cells.text(node.status.nodeInfo.kernelVersion, or: Cells.unknown)
    },
    "Container-Runtime": { node, _ in
      Cells.text(node.status.nodeInfo.containerRuntimeVersion, or: Cells.unknown)
    },
  ]

  private static func address(_ node: Node, _ type: ByteString) -> ByteString {
    node.status.addresses.first { $0.type == type }?.address ?? Cells.none
  }
}
