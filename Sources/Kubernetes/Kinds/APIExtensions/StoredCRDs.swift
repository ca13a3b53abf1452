public import APIMachinery
public import Documents
public import Primitives

/// Decides which stored CRDs are served, and under which names.
///
/// A CRD that was written through the etcd API has passed no validation, and its names decide which keys are read, sent to
/// its conversion webhook, and deleted with it.
public enum StoredCRDs {

  /// Returns why a CRD must not be served; nil if its names are valid and its keys overlap no other resource.
  ///
  /// A valid group and plural contain no slash and are part of the CRD's own key, so no two CRDs share keys. The group's
  /// dot keeps them apart from the allocators' keys below `/registry/ranges/`.
  public static func problem(with crd: Value, at key: Bytes) -> String? {
    guard isAtOwnKey(crd, key) else { return "name, key, group and plural do not match" }
    if let error = RuleChecker.nameErrors(in: crd).first { return error.description }
    let (group, plural) = (
      crd.text("spec", "group"), crd.text("spec", "names", "plural")
    )
    return ResourceTable.builtInType(group: group, plural: plural).map {
      "the name is in use by the built-in resource \($0.qualifiedName)"
    }
  }

  /// Returns whether a CRD's name and key are those that follow from its plural and group.
  public static func isAtOwnKey(_ crd: Value, _ key: Bytes) -> Bool {
    let name = crd.text("spec", "names", "plural") + "." + crd.text("spec", "group")
    let type = ResourceTable.kubernetes.type(named: "customresourcedefinitions")
    return crd.text("metadata", "name") == name
      && type?.key(namespace: nil, name: name) == key
  }

  /// Returns the CEL rules that call functions which this server lacks. Another API server may support them.
  public static func missingFunctions(in crd: Value) -> [FieldError] {
    crd.list("spec", "versions").enumerated().flatMap { index, version in
      let rules = version[path: "schema", "openAPIV3Schema"].flatMap(CELValidator.init)
      return (rules?.problems(isMissing: true) ?? []).map { problem in
        FieldError(
          reason: .notSupported,
          field: "spec.versions[\(index)].schema.openAPIV3Schema.\(problem.field)",
          message: "\(problem.message); the rule is not evaluated here")
      }
    }
  }

  /// Returns why a CRD's schema is not structural. New CRDs are rejected for that, but stored ones may be older.
  public static func structureErrors(in crd: Value) -> [FieldError] {
    RuleChecker.structureErrors(in: crd)
  }
}
