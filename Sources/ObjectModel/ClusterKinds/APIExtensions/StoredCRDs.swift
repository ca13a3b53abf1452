public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// Decides which stored CRDs are served, and under which names.
///
/// A CRD that was written through the etcd API has passed no validation, and its names decide which keys are read, sent to
/// its conversion webhook, and deleted with it.
public enum StoredCRDs {

  /// Returns why a CRD must not be served; nil if its names are valid and its keys overlap no other resource.
  ///
  /// A valid group and plural contain no slash and are part of the CRD's own key, so no two CRDs share keys. The group's
  /// dot keeps them apart from the allocators' keys below `/registry/ranges/`.
  public static func problem(with crd: Value, at key: Bytes) -> ByteString? {
    guard isAtOwnKey(crd, key) else { return "name, key, group and plural do not match" }
    let crd = CRD(crd)
    if let error = nameErrors(in: crd).first { return error.description }
    return ResourceTable.builtInType(group: crd.spec.group, plural: crd.spec.names.plural).map {
      "the name is in use by the built-in resource \($0.qualifiedName)"
    }
  }

  /// Returns whether a CRD's name and key are those that follow from its plural and group.
  public static func isAtOwnKey(_ crd: Value, _ key: Bytes) -> Bool {
    let crd = CRD(crd)
    let name = crd.spec.names.plural + "." + crd.spec.group
    return crd.metadata.name == name
      && ResourceType.customResourceDefinitions.key(namespace: nil, name: name) == key
  }

  /// Validates the names from which storage keys and URL paths are built. These rules are weaker than those for a new
  /// CRD, so that what earlier releases accepted is still served.
  private static func nameErrors(in crd: CRD) -> [FieldError] {
    var checker = RuleChecker(root: crd.raw, replacing: crd.raw)
    checker.checkCRDName(crd)
    if !crd.spec.group.isEmpty { checker.checkGroup(crd.spec.group) }
    let kinds = [\CRD.spec.names.kind, \.spec.names.listKind]
    for field in [\CRD.spec.names.plural, \.spec.names.singular] + kinds {
      guard let name = crd[field]?.string, !name.isEmpty else { continue }
      let label = kinds.contains(field) ? name.lowercased() : name
      checker.invalid(field, name, NameRules.errorMessages(label: label))
    }
    var names: Set<ByteString> = []
    for (index, version) in crd.spec.versions.enumerated() {
      let (name, field) = (version.name, \CRD.spec.versions[index].name)
      if !names.insert(name).inserted { checker.duplicate(field, .string(name)) }
      if !name.isEmpty { checker.checkIdentifier(name, at: field) }
    }
    return checker.errors
  }

  /// Returns why a CRD's schema is not structural. New CRDs are rejected for that, but stored ones may be older.
  public static func structureErrors(in crd: Value) -> [FieldError] {
    let crd = CRD(crd)
    let preserves = crd.spec.preserveUnknownFields
    return WorkBudget.presenting {
      (preserves ? [.invalid(\CRD.spec.preserveUnknownFields, true, "must be false")] : [])
        + crd.spec.versions.enumerated().flatMap { index, version in
          version[\.schema?.openAPIV3Schema].map {
            SchemaErrors.structure(
              of: SchemaNode($0, at: (\CRD.spec.versions[index].schema?.openAPIV3Schema).fieldPath))
          } ?? []
        }
    }
  }
}
