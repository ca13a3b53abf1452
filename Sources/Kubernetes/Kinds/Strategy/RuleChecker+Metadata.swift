internal import APIMachinery
internal import Documents

extension RuleChecker {
  static let annotationBytesMax = LastApplied.annotationBytesMax

  mutating func checkMetadata(_ nameRule: NameRules.Rule) {
    let metadata = root["metadata"] ?? .emptyObject
    let name = metadata["name"]?.string ?? ""
    if name.isEmpty {
      required("metadata.name", "name or generateName is required")
    } else {
      invalid(
        "metadata.name", name, NameRules.errorMessages(name: name, rule: nameRule))
    }
    if kind == "batch/CronJob", name.utf8.count > 52 {
      invalid("metadata.name", .string(name), "must be no more than 52 characters")
    }
    // A Job's labels default to those of its pod template, and are then validated there.
    let labels = metadata["labels"]
    if labels != root[path: "spec", "template", "metadata", "labels"] || kind != "batch/Job" {
      checkLabels(labels, at: "metadata.labels")
    }
    checkAnnotations(metadata["annotations"], at: "metadata.annotations")
    for (index, finalizer) in (metadata["finalizers"]?.elements ?? []).enumerated() {
      let text = finalizer.string ?? ""
      invalid("metadata.finalizers[\(index)]", text, NameRules.errorMessages(qualifiedName: text))
    }
    checkOwners(metadata["ownerReferences"]?.elements ?? [])
    if kind == "/Namespace" { checkSecurityLevels(metadata["labels"]) }
  }

  mutating func checkOwners(_ owners: [Value]) {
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

  mutating func checkAnnotations(_ annotations: Value?, at field: String) {
    var bytes = 0
    for member in annotations?.object?.members ?? [] {
      if !NameRules.isQualifiedName(member.name) {
        invalid(
          field, member.name, NameRules.errorMessages(qualifiedName: member.name.lowercased()))
      }
      bytes += member.name.utf8.count + (member.value.string?.utf8.count ?? 0)
    }
    if bytes > Self.annotationBytesMax { tooLong(field, bytesMax: Self.annotationBytesMax) }
  }

  mutating func checkSecurityLevels(_ labels: Value?) {
    for mode in ["enforce", "audit", "warn"] {
      let label = "pod-security.kubernetes.io/\(mode)"
      guard let level = labels?[label]?.string else { continue }
      if !["privileged", "baseline", "restricted"].contains(level) {
        invalid(
          "metadata.labels[\(label)]", .string(level),
          "must be one of privileged, baseline, restricted")
      }
    }
  }

  mutating func checkLabelSelector(_ selector: Value) {
    checkLabels(selector["matchLabels"], at: "matchLabels")
    each("matchExpressions", of: selector) { checker, _, requirement in
      let values = requirement["values"]?.elements ?? []
      switch requirement["operator"]?.string ?? "" {
      case "In", "NotIn":
        if values.isEmpty {
          checker.required("values", "must be specified when `operator` is 'In' or 'NotIn'")
        }
      case "Exists", "DoesNotExist": checker.forbidValues(values)
      default:
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      }
      let key = requirement["key"]?.string ?? ""
      checker.invalid("key", key, NameRules.errorMessages(qualifiedName: key))
      for (index, value) in values.enumerated() {
        let text = value.string ?? ""
        checker.invalid("values[\(index)]", text, NameRules.errorMessages(labelValue: text))
      }
    }
  }

  mutating func forbidValues(_ values: [Value]) {
    if values.isEmpty { return }
    forbidden("values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
  }

  /// Returns whether a label selector matches the labels. A nil selector matches nothing.
  static func matches(_ selector: Value?, _ labels: Value?) -> Bool {
    guard let selector else { return false }
    let wanted = selector["matchLabels"]?.object?.members ?? []
    guard wanted.allSatisfy({ labels?[$0.name] == $0.value }) else { return false }
    return (selector["matchExpressions"]?.elements ?? []).allSatisfy { requirement in
      let value = labels?[requirement["key"]?.string ?? ""]
      let isListed = value.map { (requirement["values"]?.elements ?? []).contains($0) } ?? false
      return switch requirement["operator"]?.string {
      case "In": isListed
      case "NotIn": !isListed
      case "Exists": value != nil
      case "DoesNotExist": value == nil
      default: false
      }
    }
  }
}
