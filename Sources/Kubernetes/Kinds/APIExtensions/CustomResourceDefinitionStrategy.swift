internal import APIMachinery
internal import CEL
internal import Documents
internal import Primitives

struct CustomResourceDefinitionStrategy: UntypedStrategy {
  var finalizerDomains: FinalizerDomains { .optional }
  var kinds: [ByteString] { ["apiextensions.k8s.io/CustomResourceDefinition"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    establish(crd: &object, now: now)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    if old["status"]?["acceptedNames"] == nil { establish(crd: &object, now: now) }
    keepStoredVersions(&object)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    RuleChecker.errors(inCRD: new, replacing: old)
  }

  /// Validates `status.acceptedNames`. It may repeat the invalid names of a CRD that an earlier release accepted.
  func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]
  {
    guard subresource == "status" else { return [] }
    func errors(_ names: Value?) -> [FieldError] {
      var checker = RuleChecker(root: new, kind: "", replacing: old)
      checker.checkCRDNames(names ?? .emptyObject, at: "status.acceptedNames")
      return checker.errors
    }
    let inherited = Set(
      errors(new[path: "spec", "names"]) + errors(old?[path: "status", "acceptedNames"]))
    return errors(new[path: "status", "acceptedNames"]).filter { !inherited.contains($0) }
  }

  /// Warns about the formats and patterns that are not enforced, unless the stored CRD has them too.
  func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    func warnings(_ crd: Value) -> [ByteString] {
      RuleChecker.schemaNodes(in: crd["spec"] ?? .emptyObject).flatMap(Self.warnings)
    }
    if let old, old["spec"] == object["spec"] { return [] }
    var seen = Set(old.map(warnings) ?? [])
    return warnings(object).filter { seen.insert($0).inserted }
  }

  private static func warnings(for node: SchemaNode) -> [ByteString] {
    var warnings: [ByteString] = []
    let (format, pattern) = (node.value.string("format"), node.value.string("pattern"))
    if node.type == "string", !format.isEmpty, StringFormat(name: format) == nil {
      warnings.append("unrecognized format \(GoText.quoted(format))")
    }
    if !pattern.isEmpty, (try? RegularExpression(pattern)) == nil {
      warnings.append("unsupported pattern \(GoText.quoted(pattern)) is not enforced")
    }
    return warnings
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
        guard let kind = names["kind"]?.string, !kind.isEmpty else { return }
        if names["singular"] == nil { names["singular"] = .string(kind.lowercased()) }
        if names["listKind"] == nil { names["listKind"] = .string(kind + "List") }
      }
    ]
  }

  /// The errors of these fields have other paths than the fields themselves, so `checkNewCRD` reports them.
  var fieldRules: FieldRules {
    [
      "apiextensions.v1.CustomResourceDefinitionSpec": ["group": .custom, "scope": .custom],
      "apiextensions.v1.CustomResourceDefinitionNames": ["plural": .custom, "kind": .custom],
      "apiextensions.v1.CustomResourceDefinitionVersion": ["name": .custom],
      "apiextensions.v1.CustomResourceColumnDefinition": [
        "name": .custom, "type": .custom, "jsonPath": .custom,
      ],
      "apiextensions.v1.CustomResourceSubresourceScale": [
        "specReplicasPath": .custom, "statusReplicasPath": .custom,
      ],
      "apiextensions.v1.SelectableField": ["jsonPath": .custom],
      "apiextensions.v1.ValidationRule": ["rule": .custom, "reason": .custom],
      "apiextensions.v1.CustomResourceConversion": ["strategy": .custom],
      "apiextensions.v1.ServiceReference": ["name": .custom, "namespace": .custom],
    ]
  }

  var typeChecks: TypeChecks {
    ["apiextensions.v1.CustomResourceDefinition": { if $0.isNew { $0.checkNewCRD($1) } }]
  }

  /// Adds the storage version to `status.storedVersions`, which keeps every version in which objects may be stored.
  private func keepStoredVersions(_ crd: inout Value.Object) {
    let stored = storedVersions(crd["spec"])
    let known = crd["status"]?["storedVersions"]?.elements ?? []
    let added = stored.filter { !known.contains($0) }
    if !added.isEmpty { setStatus(&crd, "storedVersions", .array(known + added)) }
  }

  private func storedVersions(_ spec: Value?) -> [Value] {
    (spec?["versions"]?.elements ?? []).filter { $0["storage"] == true }.prefix(1)
      .map { $0["name"] ?? "" }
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
