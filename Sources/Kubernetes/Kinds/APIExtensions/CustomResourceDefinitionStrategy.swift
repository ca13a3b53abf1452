internal import APIMachinery
internal import Documents

struct CustomResourceDefinitionStrategy: ResourceStrategy {
  var kinds: [String] { ["apiextensions.k8s.io/CustomResourceDefinition"] }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var immutableFields: [ImmutableField] {
    [
      .init("spec.group"), .init("spec.scope"), .init("spec.names.plural"),
      .init("spec.names.kind"),
    ]
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    establish(crd: &object, now: now)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    if old["status"]?["acceptedNames"] == nil { establish(crd: &object, now: now) }
    keepStoredVersions(&object)
  }

  /// Warns about CEL rules that call functions which this server lacks.
  func warnings(for object: Value, isNew: Bool) -> [String] {
    StoredCRDs.missingFunctions(in: object).map(\.description)
  }

  func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    // An invalid CRD has no custom resources, and validation would reject the update that removes a finalizer.
    if StoredCRDs.problem(with: object, at: context.key) != nil { return .immediate(object) }
    if object[path: "metadata", "deletionTimestamp"] != nil { return context.finalize(object) }
    return .pending(CRDFinalizer.marked(object, time: context.time))
  }

  var defaults: DefaultValues {
    [
      "apiextensions.v1.CustomResourceDefinitionSpec": [
        "conversion": .object(["strategy": "None"])
      ]
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "apiextensions.v1.CustomResourceDefinitionNames": { names, _ in
        guard let kind = names["kind"]?.text, !kind.isEmpty else { return }
        if names["singular"] == nil { names["singular"] = .string(kind.lowercased()) }
        if names["listKind"] == nil { names["listKind"] = .string(kind + "List") }
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "apiextensions.v1.CustomResourceDefinitionSpec": [
        "scope": .oneOf(["Cluster", "Namespaced"])
      ],
      "apiextensions.v1.CustomResourceDefinitionNames": [
        "singular": .present, "listKind": .present,
      ],
      "apiextensions.v1.CustomResourceConversion": ["strategy": .oneOf(["None", "Webhook"])],
    ]
  }

  var typeRules: TypeChecks { ["apiextensions.v1.CustomResourceDefinition": { $0.checkCRD($1) }] }

  /// Adds the storage version to `status.storedVersions`, which keeps every version in which objects may be stored.
  private func keepStoredVersions(_ crd: inout Value.Object) {
    let stored = storedVersions(crd["spec"])
    let known = crd["status"]?["storedVersions"]?.elements ?? []
    let added = stored.filter { !known.contains($0) }
    if !added.isEmpty { setStatus(&crd, "storedVersions", .array(known + added)) }
  }

  private func storedVersions(_ spec: Value?) -> [Value] {
    (spec?["versions"]?.elements ?? []).filter { $0["storage"] == true }.compactMap { $0["name"] }
  }

  /// Accepts the CRD's names and marks it as established, so that it is served immediately.
  private func establish(crd: inout Value.Object, now: Value) {
    func condition(_ type: Value, _ reason: Value, _ message: Value) -> Value {
      .object([
        "type": type, "status": "True", "lastTransitionTime": now, "reason": reason,
        "message": message,
      ])
    }
    crd["status"] = .object([
      "conditions": .array([
        condition("NamesAccepted", "NoConflicts", "no conflicts found"),
        condition("Established", "InitialNamesAccepted", "the initial names have been accepted"),
      ]),
      "acceptedNames": crd["spec"]?["names"] ?? .emptyObject,
      "storedVersions": .array(storedVersions(crd["spec"])),
    ])
  }
}
