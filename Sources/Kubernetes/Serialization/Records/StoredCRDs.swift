internal import APIMachinery
public import Documents
internal import Kinds
public import Primitives

/// Decides which stored CRDs are served, and under which names.
///
/// A CRD that was written through the etcd API has passed no validation, and its names decide which keys are read, sent to
/// its conversion webhook, and deleted with it.
public enum StoredCRDs {
  /// The definitions whose objects are served, with the names that they were given, the oldest first: where two were given
  /// the same name and nobody has noticed yet, the older one has it.
  public static func served(_ stored: [(key: Bytes, value: StoredValue)]) -> [Value] {
    stored.compactMap { key, value -> Value? in
      // Clients can write `status.acceptedNames` too, so the accepted names are checked as well.
      guard let definition = value.object, problem(with: definition, at: key) == nil,
        let accepted = named(definition), problem(with: accepted, at: key) == nil
      else { return nil }
      return accepted
    }
    .map { ($0.text("metadata", "creationTimestamp"), $0.text("metadata", "name"), $0) }
    .sorted { ($0.0, $0.1) < ($1.0, $1.1) }
    .map(\.2)
  }

  /// Why a CRD must not be served; nil if its names are valid and its keys overlap no other resource.
  ///
  /// A valid group and plural contain no slash and are part of the CRD's own key, so no two CRDs share keys. The group's
  /// dot keeps them apart from the allocators' keys below `/registry/ranges/`.
  public static func problem(with definition: Value, at key: Bytes) -> String? {
    guard isAtOwnKey(definition, key) else { return "name, key, group and plural do not match" }
    if let error = RuleChecker.nameErrors(in: definition).first { return error.description }
    let (group, plural) = (
      definition.text("spec", "group"), definition.text("spec", "names", "plural")
    )
    return ResourceTable.builtInType(group: group, plural: plural).map {
      "the name is in use by the built-in resource \($0.qualifiedName)"
    }
  }

  /// Whether a CRD's name and key are those that follow from its plural and group.
  public static func isAtOwnKey(_ definition: Value, _ key: Bytes) -> Bool {
    let name = definition.text("spec", "names", "plural") + "." + definition.text("spec", "group")
    let type = ResourceTable.kubernetes.type(named: "customresourcedefinitions")
    return definition.text("metadata", "name") == name
      && type?.key(namespace: nil, name: name) == key
  }

  /// A definition that asks for the names that it has; nil if it was refused those that its objects need.
  private static func named(_ definition: Value) -> Value? {
    let names = definition[path: "status", "acceptedNames"]
    if Value.isMissing(names?["kind"]) || Value.isMissing(names?["plural"]) {
      let isRefused = definition.list("status", "conditions").contains {
        $0["type"] == "NamesAccepted" && $0["status"] == "False"
      }
      return isRefused ? nil : definition
    }
    guard case .object(var object) = definition, case .object(var spec)? = object["spec"] else {
      return nil
    }
    spec["names"] = names
    object["spec"] = .object(spec)
    return .object(object)
  }
}
