internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

typealias CRD = CustomResourceDefinition
typealias CRDVersion = CustomResourceDefinitionVersion

struct CustomResourceDefinitionStrategy: DeletionStrategy, RequestStrategy {
  typealias Object = CRD

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.finalizerDomains = .optional
    $0.statusWritesMetadata = false
    $0.allowsUnconditionalUpdate = false
    $0.generation = .countsChanges
  }

  func validateEmptyLists(in request: CRD) -> [FieldError] {
    SchemaErrors.emptyListsInMetadata(of: RuleChecker.schemaRoots(in: request.spec))
  }

  func prepareForRead(_ crd: inout CRD, stored: CRD, prefersIPv6: Bool) {
    guard crd.status.isPresent else { return }
    // A name that is missing here has a conflict, so a default must not make it look accepted.
    if crd.status.acceptedNames.isPresent {
      crd.status.acceptedNames.singular = stored.status.acceptedNames.singular
      crd.status.acceptedNames.listKind = stored.status.acceptedNames.listKind
    }
    // A CRD from before Kubernetes 1.11 has no `storedVersions`.
    if crd.status.storedVersions.isEmpty, let version = storageVersion(of: crd) {
      crd.status.storedVersions = [version]
    }
  }

  func prepareForCreate(_ crd: inout CRD, now: ByteString) { establish(&crd, now: now) }

  func prepareForUpdate(_ crd: inout CRD, from old: CRD, now: ByteString) {
    if !old.status.acceptedNames.isPresent { establish(&crd, now: now) }
    // The list keeps every version in which objects may be stored.
    if let version = storageVersion(of: crd), !crd.status.storedVersions.contains(version) {
      crd.status.storedVersions.append(version)
    }
  }

  func validateUpdate(from old: CRD, to new: CRD, _ checker: inout RuleChecker) {
    checker.checkCRDUpdate(from: old, to: new)
  }

  /// Validates `status.acceptedNames`. It may repeat the invalid names of a CRD that an earlier release accepted.
  func validateContent(of new: CRD, replacing old: CRD?, subresource: ByteString?)
    -> [FieldError]
  {
    guard subresource == "status" else { return [] }
    func errors(_ names: CustomResourceDefinitionNames?) -> [FieldError] {
      RuleChecker.collect(new.raw) {
        $0.checkCRDNames(names ?? .init(), at: \CRD.status.acceptedNames)
      }
    }
    let inherited = Set(errors(new.spec.names) + errors(old?.status.acceptedNames))
    return errors(new.status.acceptedNames).filter { !inherited.contains($0) }
  }

  /// Warns about the formats and patterns that are not enforced, unless the stored CRD has them too.
  func warnings(for object: CRD, replacing old: CRD?) -> [ByteString] {
    func warnings(_ crd: CRD) -> [ByteString] {
      RuleChecker.schemaNodes(in: crd.spec).flatMap(Self.warnings)
    }
    if let old, old.spec == object.spec { return [] }
    var seen = Set(old.map(warnings) ?? [])
    return warnings(object).filter { seen.insert($0).inserted }
  }

  private static func warnings(for node: SchemaNode) -> [ByteString] {
    var warnings: [ByteString] = []
    let schema = JSONSchemaProps(node.value)
    let (format, pattern) = (schema.format, schema.pattern)
    if node.type == "string", !format.isEmpty, StringFormat(name: format) == nil {
      warnings.append("unrecognized format \(GoText.quoted(format))")
    }
    if !pattern.isEmpty, (try? RegularExpression(pattern)) == nil {
      warnings.append("unsupported pattern \(GoText.quoted(pattern)) is not enforced")
    }
    return warnings
  }

  func deletion(of crd: CRD, _ context: DeletionContext) -> Deletion {
    // An invalid CRD has no custom resources, and validation would reject the update that removes a finalizer.
    if StoredCRDs.problem(with: crd.raw, at: context.key) != nil { return .immediate(crd.raw) }
    if crd.metadata.deletionTimestamp != nil { return context.finalize(crd.raw) }
    return .pending(CRDFinalizer.marked(crd.raw, time: context.time))
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      CustomResourceDefinitionSpec.self,
      values: [\.conversion: CustomResourceConversion { $0.strategy = "None" }.raw]),
    .computedDefaults(CustomResourceDefinitionNames.self) { names, _ in
      if names.kind.isEmpty { return }
      names.setDefaults([
        \.singular: names.kind.lowercased().raw, \.listKind: .string(names.kind + "List"),
      ])
    },
    .check(CRD.self) { if $0.isNew { $0.checkNewCRD($1) } },
    // The errors of these fields have other paths than the fields themselves, so `checkNewCRD` reports them.
    .fields(
      CustomResourceDefinitionSpec.self, also: CustomResourceDefinitionNames.self,
      CustomResourceDefinitionVersion.self, CustomResourceColumnDefinition.self,
      CustomResourceSubresourceScale.self,
      CustomResourceConversion.self, ApiextensionsV1SelectableField.self,
      ApiextensionsV1ValidationRule.self,
      ApiextensionsV1ServiceReference.self, replacesSchema: true),
  ]

  private func storageVersion(of crd: CRD) -> ByteString? {
    crd.spec.versions.first(where: \.storage)?.name
  }

  /// Accepts the CRD's names and marks it as established, so that it is served immediately.
  private func establish(_ crd: inout CRD, now: ByteString) {
    var conditions = StatusConditions(of: .emptyObject, time: now.raw)
    conditions.set("NamesAccepted", true, "NoConflicts", "no conflicts found")
    conditions.set(
      "Established", true, "InitialNamesAccepted", "the initial names have been accepted")
    crd.status = CustomResourceDefinitionStatus {
      $0.conditions.values = conditions.conditions
      $0.acceptedNames = crd.spec.names.isPresent ? crd.spec.names : .init()
      $0[\.storedVersions] = .array(storageVersion(of: crd).map { [$0.raw] } ?? [])
    }
  }
}
