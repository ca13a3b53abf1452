internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  static let annotationBytesMax = LastApplied.annotationBytesMax

  mutating func checkMetadata(_ strategy: any ResourceStrategy) {
    checkMetadata(strategy.nameRule)
    let domains = strategy.finalizerDomains
    guard domains == .required || domains == .requiredOnCreate && isNew else { return }
    for (index, finalizer) in root.list("metadata", "finalizers").enumerated() {
      checkQualifiedFinalizer(finalizer.string ?? "", at: "metadata.finalizers[\(index)]")
    }
  }

  /// Requires a domain in a finalizer's name, unless Kubernetes defines it.
  mutating func checkQualifiedFinalizer(_ name: ByteString, at field: ByteString) {
    if name.contains("/") || ["kubernetes", "orphan", "foregroundDeletion"].contains(name) {
      return
    }
    invalid(
      field, .string(name), "name is neither a standard finalizer name nor is it fully qualified")
  }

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
    // A Job without labels gets the four generated ones of its template, which are validated there.
    let labels = metadata["labels"]
    if kind != "batch/Job" || labels?.object?.count != 4
      || labels != root[path: "spec", "template", "metadata", "labels"]
    {
      checkLabels(labels, at: "metadata.labels")
    }
    checkAnnotations(metadata["annotations"], at: "metadata.annotations")
    let finalizers = metadata["finalizers"]?.elements ?? []
    for text in finalizers.map({ $0.string ?? "" }) {
      invalid("metadata.finalizers", text, NameRules.errorMessages(qualifiedName: text))
    }
    if finalizers.contains("orphan"), finalizers.contains("foregroundDeletion") {
      invalid(
        "metadata.finalizers", .array(finalizers),
        "finalizer orphan and foregroundDeletion cannot be both set")
    }
    checkOwners(metadata["ownerReferences"]?.elements ?? [])
  }

  mutating func checkOwners(_ owners: [Value]) {
    for owner in owners {
      let parts = owner.string("apiVersion").split(separator: "/", omittingEmptySubsequences: false)
      if parts.count > 2 || parts.last?.isEmpty ?? true {
        invalid(
          "metadata.ownerReferences.apiVersion", owner.string("apiVersion"),
          ["version must not be empty"])
      }
      for field in ["kind", "name", "uid"] where Value.isMissing(owner[field]) {
        invalid("metadata.ownerReferences.\(field)", "", ["must not be empty"])
      }
      if owner["apiVersion"] == "v1", owner["kind"] == "Event" {
        invalid(
          "metadata.ownerReferences", owner, "/v1, Kind=Event is disallowed from being an owner")
      }
    }
    let controllers = owners.filter { $0["controller"] == true }.map {
      "\($0.string("kind"))/\($0.string("name"))"
    }
    for other in controllers.dropFirst() {
      invalid(
        "metadata.ownerReferences", .array(owners),
        "Only one reference can have Controller set to true. Found \"true\" in references for \(controllers[0]) and \(other)"
      )
    }
  }

  mutating func checkAnnotations(_ annotations: Value?, at field: ByteString) {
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
      if !checker.checkOperands(of: requirement) {
        checker.invalid("operator", requirement["operator"] ?? "", "not a valid selector operator")
      }
      checker.checkLabelSyntax(of: requirement)
    }
  }

  /// Checks that a selector requirement has values only if its operator needs them. Returns whether the operator is known.
  mutating func checkOperands(of requirement: Value) -> Bool {
    switch requirement.string("operator") {
    case "In", "NotIn":
      if requirement.list("values").isEmpty {
        required("values", "must be specified when `operator` is 'In' or 'NotIn'")
      }
    case "Exists", "DoesNotExist": forbidValues(requirement.list("values"))
    default: return false
    }
    return true
  }

  mutating func checkLabelSyntax(of requirement: Value) {
    let key = requirement.string("key")
    invalid("key", key, NameRules.errorMessages(qualifiedName: key))
    for (index, value) in requirement.list("values").enumerated() {
      let text = value.string ?? ""
      invalid("values[\(index)]", text, NameRules.errorMessages(labelValue: text))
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
