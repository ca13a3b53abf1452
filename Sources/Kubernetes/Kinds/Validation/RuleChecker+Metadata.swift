internal import APIMachinery
internal import Documents

/// What the API server asks of every object's metadata, and of labels and selectors wherever they stand.
extension RuleChecker {
  /// Bytes that all annotations of an object may have.
  private static let annotationBytesMax = LastApplied.annotationBytesMax

  mutating func checkMetadata(_ type: ResourceType) {
    let metadata = root["metadata"] ?? .emptyObject
    let name = metadata["name"]?.text ?? ""
    if name.isEmpty {
      required("metadata.name", "name or generateName is required")
    } else {
      invalid(
        "metadata.name", name, NameRules.errorMessages(name: name, rule: NameRules.rule(for: type)))
    }
    if kind == "batch/CronJob", name.utf8.count > 52 {
      invalid("metadata.name", .string(name), "must be no more than 52 characters")
    }
    // A Job's labels are those of its pods, where it has none of its own; there they are checked.
    let labels = metadata["labels"]
    if labels != root[path: "spec", "template", "metadata", "labels"] || kind != "batch/Job" {
      checkLabels(labels, at: "metadata.labels")
    }
    checkAnnotations(metadata["annotations"], at: "metadata.annotations")
    for (index, finalizer) in (metadata["finalizers"]?.elements ?? []).enumerated() {
      let text = finalizer.text ?? ""
      invalid("metadata.finalizers[\(index)]", text, NameRules.errorMessages(qualifiedName: text))
    }
    checkOwners(metadata["ownerReferences"]?.elements ?? [])
    if kind == "/Namespace" { checkSecurityLevels(metadata["labels"]) }
  }

  private mutating func checkOwners(_ owners: [Value]) {
    for owner in owners {
      for field in ["apiVersion", "kind", "name", "uid"] where Value.isMissing(owner[field]) {
        invalid("metadata.ownerReferences.\(field)", "", ["must not be empty"])
      }
    }
    let controllers = owners.filter { $0["controller"] == .bool(true) }
    if controllers.count > 1 {
      invalid("metadata.ownerReferences", controllers[1], "only one owner can be the controller")
    }
  }

  private mutating func checkAnnotations(_ annotations: Value?, at field: String) {
    var bytes = 0
    for member in annotations?.object?.members ?? [] {
      if !NameRules.isQualifiedName(member.name) {
        invalid(
          field, member.name, NameRules.errorMessages(qualifiedName: member.name.lowercased()))
      }
      bytes += member.name.utf8.count + (member.value.text?.utf8.count ?? 0)
    }
    if bytes > Self.annotationBytesMax { tooLong(field, bytesMax: Self.annotationBytesMax) }
  }

  private mutating func checkSecurityLevels(_ labels: Value?) {
    for mode in ["enforce", "audit", "warn"] {
      let label = "pod-security.kubernetes.io/\(mode)"
      guard let level = labels?[label]?.text else { continue }
      if !["privileged", "baseline", "restricted"].contains(level) {
        invalid(
          "metadata.labels[\(label)]", .string(level),
          "must be one of privileged, baseline, restricted")
      }
    }
  }

  /// Labels and annotations that pods get; the API names them without the metadata around them.
  mutating func checkTemplateMetadata(_ template: Value) {
    checkLabels(template[path: "metadata", "labels"], at: "labels")
    checkAnnotations(template[path: "metadata", "annotations"], at: "annotations")
  }

  // MARK: Selectors

  mutating func checkLabelSelector(_ selector: Value) {
    checkLabels(selector["matchLabels"], at: "matchLabels")
    each("matchExpressions", of: selector) { checker, _, requirement in
      let values = requirement["values"]?.elements ?? []
      switch requirement["operator"]?.text ?? "" {
      case "In", "NotIn":
        if values.isEmpty {
          checker.required("values", "must be specified when `operator` is 'In' or 'NotIn'")
        }
      case "Exists", "DoesNotExist": checker.refuseValues(values)
      default:
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      }
      let key = requirement["key"]?.text ?? ""
      checker.invalid("key", key, NameRules.errorMessages(qualifiedName: key))
      for (index, value) in values.enumerated() {
        let text = value.text ?? ""
        checker.invalid("values[\(index)]", text, NameRules.errorMessages(labelValue: text))
      }
    }
  }

  private mutating func refuseValues(_ values: [Value]) {
    if values.isEmpty { return }
    forbidden("values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
  }

  mutating func checkNodeSelector(_ selector: Value) {
    if (selector["nodeSelectorTerms"]?.elements ?? []).isEmpty {
      required("nodeSelectorTerms", "must have at least one node selector term")
    }
  }

  mutating func checkNodeSelectorTerm(_ term: Value) {
    each("matchExpressions", of: term) { checker, _, requirement in
      let values = requirement["values"]?.elements ?? []
      switch requirement["operator"]?.text ?? "" {
      case "In", "NotIn":
        if values.isEmpty {
          checker.required("values", "must be specified when `operator` is 'In' or 'NotIn'")
        }
      case "Exists", "DoesNotExist": checker.refuseValues(values)
      case "Gt", "Lt":
        if values.count != 1 {
          checker.required(
            "values", "must be specified single value when `operator` is 'Lt' or 'Gt'")
        }
      default:
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      }
      let key = requirement["key"]?.text ?? ""
      checker.invalid("key", key, NameRules.errorMessages(qualifiedName: key))
    }
    each("matchFields", of: term) { checker, _, requirement in
      if requirement["key"] != "metadata.name" {
        checker.invalid("key", requirement["key"] ?? "", "must be metadata.name")
      }
      if !["In", "NotIn"].contains(requirement["operator"]?.text ?? "") {
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      } else if requirement["values"]?.elements?.count != 1 {
        checker.required("values", "must be only one value when `operator` is 'In' or 'NotIn'")
      }
    }
  }

  mutating func checkAffinityTerm(_ term: Value) {
    for (index, namespace) in (term["namespaces"]?.elements ?? []).enumerated() {
      let text = namespace.text ?? ""
      invalid("namespaces[\(index)]", text, NameRules.errorMessages(label: text))
    }
  }

  mutating func checkToleration(_ toleration: Value) {
    let key = toleration["key"]?.text ?? ""
    let comparison = toleration["operator"]?.text ?? "Equal"
    let value = toleration["value"]?.text ?? ""
    if !key.isEmpty { invalid("key", key, NameRules.errorMessages(qualifiedName: key)) }
    if key.isEmpty, comparison != "Exists" {
      invalid(
        "operator", toleration["operator"] ?? "",
        "operator must be Exists when `key` is empty, which means \"match all values and all keys\""
      )
    }
    if toleration["tolerationSeconds"] != nil, toleration["effect"] != "NoExecute" {
      invalid(
        "effect", toleration["effect"] ?? "",
        "effect must be 'NoExecute' when `tolerationSeconds` is set")
    }
    switch comparison {
    case "Equal": invalid("operator", value, NameRules.errorMessages(labelValue: value))
    case "Exists":
      if !value.isEmpty {
        invalid("operator", .string(value), "value must be empty when `operator` is 'Exists'")
      }
    default: unsupported("operator", toleration["operator"], ["Equal", "Exists"])
    }
  }

  /// Whether a selector takes objects with these labels; no selector takes none.
  static func matches(_ selector: Value?, _ labels: Value?) -> Bool {
    guard let selector else { return false }
    let wanted = selector["matchLabels"]?.object?.members ?? []
    guard wanted.allSatisfy({ labels?[$0.name] == $0.value }) else { return false }
    return (selector["matchExpressions"]?.elements ?? []).allSatisfy { requirement in
      let value = labels?[requirement["key"]?.text ?? ""]
      let isListed = value.map { (requirement["values"]?.elements ?? []).contains($0) } ?? false
      return switch requirement["operator"]?.text {
      case "In": isListed
      case "NotIn": !isListed
      case "Exists": value != nil
      case "DoesNotExist": value == nil
      default: false
      }
    }
  }

  /// Whether a selector asks for nothing, which would take all objects.
  static func isEmptySelector(_ selector: Value) -> Bool {
    selector["matchLabels"] == nil && selector["matchExpressions"] == nil
  }
}
