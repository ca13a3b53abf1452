package import KeelsonAPIMachinery
package import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

extension RuleChecker {

  package mutating func checkMetadata(_ traits: KindTraits) {
    checkMetadata(traits.nameRule)
    let domains = traits.finalizerDomains
    guard domains == .required || domains == .requiredOnCreate && isNew else { return }
    for (index, finalizer) in root.metadata.finalizers.enumerated() {
      checkQualifiedFinalizer(finalizer, at: \GenericObject.metadata.finalizers[index])
    }
  }

  /// Requires a domain in a finalizer's name, unless Kubernetes defines it.
  package mutating func checkQualifiedFinalizer(
    _ name: ByteString, at field: @autoclosure () -> any FieldName
  ) {
    if name.contains("/") || ["kubernetes", "orphan", "foregroundDeletion"].contains(name) {
      return
    }
    invalid(
      field(), .string(name), "name is neither a standard finalizer name nor is it fully qualified")
  }

  package mutating func checkMetadata(_ nameRule: NameRules.Rule) {
    let metadata = root.metadata
    let name = metadata.name
    if name.isEmpty {
      required(\GenericObject.metadata.name, "name or generateName is required")
    } else {
      invalid(
        \GenericObject.metadata.name, name, NameRules.errorMessages(name: name, rule: nameRule))
    }
    if kind == "batch/CronJob", name.utf8.count > 52 {
      invalid(\GenericObject.metadata.name, .string(name), "must be no more than 52 characters")
    }
    // A Job without labels gets the four generated ones of its template, which are validated there.
    let labels = metadata.labels
    if kind != "batch/Job" || labels.count != 4
      || labels != Job(root).spec.template.metadata.labels
    {
      checkLabels(labels, at: \GenericObject.metadata.labels)
    }
    checkAnnotations(metadata.annotations, at: \GenericObject.metadata.annotations)
    let finalizers = metadata.finalizers
    for name in finalizers {
      check(name.raw, .qualifiedName, at: \GenericObject.metadata.finalizers)
    }
    if finalizers.contains("orphan"), finalizers.contains("foregroundDeletion") {
      invalid(
        \GenericObject.metadata.finalizers, finalizers.raw,
        "finalizer orphan and foregroundDeletion cannot be both set")
    }
    checkOwners(metadata.ownerReferences)
  }

  package mutating func checkOwners(_ owners: ListView<OwnerReference>) {
    let list = \GenericObject.metadata.ownerReferences
    for owner in owners {
      let parts = owner.apiVersion.split(separator: "/", omittingEmptySubsequences: false)
      if parts.count > 2 || parts.last?.isEmpty ?? true {
        invalid(
          "\(list).\(\OwnerReference.apiVersion)", owner.apiVersion,
          ["version must not be empty"])
      }
      for field in [\OwnerReference.kind, \.name, \.uid] where Value.isMissing(owner[field]) {
        invalid("\(list).\(field)", "", ["must not be empty"])
      }
      if owner.apiVersion == "v1", owner.kind == "Event" {
        invalid(
          list, owner.raw, "/v1, Kind=Event is disallowed from being an owner")
      }
    }
    let controllers = owners.filter { $0.controller == true }.map {
      "\($0.kind)/\($0.name)"
    }
    for other in controllers.dropFirst() {
      invalid(
        list, owners.raw,
        "Only one reference can have Controller set to true. Found \"true\" in references for \(controllers[0]) and \(other)"
      )
    }
  }

  package mutating func checkAnnotations(
    _ annotations: MapView<ByteString>, at field: any FieldName
  ) {
    var bytes = 0
    for member in annotations.object.members {
      if !NameRules.isQualifiedName(member.name) {
        invalid(
          field, member.name, NameRules.errorMessages(qualifiedName: member.name.lowercased()))
      }
      bytes += member.name.utf8.count + (member.value.string?.utf8.count ?? 0)
    }
    let bytesMax = LastApplied.annotationBytesMax
    if bytes > bytesMax { tooLong(field, bytesMax: bytesMax) }
  }

  /// Validates the metadata of a template for claims, which can have only labels and annotations.
  package mutating func checkClaimTemplateMetadata(_ metadata: ObjectMeta) {
    for member in metadata.raw.object?.members ?? [] where !member.value.isNull {
      switch member.name {
      case "\(\ObjectMeta.labels)": checkLabels(metadata.labels, at: member.name)
      case "\(\ObjectMeta.annotations)": checkAnnotations(metadata.annotations, at: member.name)
      // kube-apiserver derives the path from the name of the Go field.
      case "\(\ObjectMeta.uid)": forbidden("uID", "cannot be set")
      default: forbidden(member.name, "cannot be set")
      }
    }
  }

  package mutating func checkSecurityLevels(_ labels: MapView<ByteString>) {
    for mode in ["enforce", "audit", "warn"] {
      let label = "pod-security.kubernetes.io/\(mode)"
      guard let level = labels[label] else { continue }
      if !["privileged", "baseline", "restricted"].contains(level) {
        invalid(
          \Namespace.metadata.labels[label], .string(level),
          "must be one of privileged, baseline, restricted")
      }
    }
  }

  package mutating func checkLabelSelector(_ selector: MetaV1LabelSelector) {
    checkLabels(selector.matchLabels, at: \MetaV1LabelSelector.matchLabels)
    each(\.matchExpressions, of: selector) { checker, _, requirement in
      if !checker.checkOperands(of: requirement) {
        checker.invalid(
          \LabelSelectorRequirement.operator, requirement.operator.raw,
          "not a valid selector operator")
      }
      checker.checkLabelSyntax(of: requirement)
    }
  }

  /// Checks that a selector requirement has values only if its operator needs them. Returns whether the operator is known.
  package mutating func checkOperands(of requirement: LabelSelectorRequirement) -> Bool {
    switch requirement.operator {
    case "In", "NotIn":
      require(\.values, of: requirement, "must be specified when `operator` is 'In' or 'NotIn'")
    case "Exists", "DoesNotExist":
      if requirement.values.isEmpty { break }
      forbid(
        \.values, of: requirement,
        "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
    default: return false
    }
    return true
  }

  package mutating func checkLabelSyntax(of requirement: LabelSelectorRequirement) {
    check(\.key, of: requirement, .qualifiedName)
    each(\.values, of: requirement) { $0.check($2.raw, .labelValue, at: "") }
  }

  package static func isValidSelector(_ selector: MetaV1LabelSelector) -> Bool {
    collect(selector.raw) { $0.checkLabelSelector(selector) }.isEmpty
  }

  /// Returns whether a label selector matches the labels. A nil selector matches nothing.
  package static func matches(_ selector: MetaV1LabelSelector?, _ labels: MapView<ByteString>)
    -> Bool
  {
    guard let selector else { return false }
    guard selector.matchLabels.allSatisfy({ labels[$0.key] == $0.value }) else { return false }
    return selector.matchExpressions.allSatisfy { requirement in
      let value = labels[requirement.key]
      let isListed = value.map { requirement.values.contains($0) } ?? false
      return switch requirement.operator {
      case "In": isListed
      case "NotIn": !isListed
      case "Exists": value != nil
      case "DoesNotExist": value == nil
      default: false
      }
    }
  }
}
