public import APIMachinery
public import Documents

/// The rules that an API server has for objects beyond their schema: for all who store objects.
public enum ObjectRules {
  /// The annotation of a pod that a kubelet makes to show what it runs by itself.
  public static let mirrorAnnotation = "kubernetes.io/config.mirror"

  /// All that is wrong with an object whose defaults are filled in; empty if nothing is.
  /// - Parameter existing: the object that it replaces; nil if it is new.
  /// - Parameter schema: what objects of the version are made of.
  /// - Parameter evaluatesRules: whether the rules that a stored definition has for its objects are looked at.
  /// - Parameter isFilled: whether `existing` has the defaults of its kind.
  public static func errors(
    in object: Value, replacing existing: Value?, _ type: ResourceType, _ schema: SchemaType,
    evaluatesRules: Bool = true, isFilled: Bool = false
  ) -> [FieldError] {
    var errors = RuleChecker.errors(in: object, of: type, schema, isNew: existing == nil)
    if type.isCustom {
      return errors + (existing.map { UpdateRules.errors(from: $0, to: object, type) } ?? [])
        + (evaluatesRules
          ? schema.contents.rules?.errors(in: object, replacing: existing) ?? [] : [])
    }
    guard let existing,
      let version = existing["apiVersion"]?.text,
      let schema = StorageVersion.schema(of: type, version, in: .kubernetes)
    else { return errors }
    // What was stored is read with its defaults, too.
    let filled = isFilled ? existing : ObjectDefaults.filled(existing, schema)
    if type.groupedKind == "/ResourceQuota", !errors.isEmpty {
      // Earlier releases took all scopes. Whoever has such a quota can still change the rest of it.
      let known = Set(RuleChecker.errors(in: filled, of: type, schema, isNew: false))
      errors.removeAll { $0.field.hasPrefix("spec.scope") && known.contains($0) }
    }
    let changes = UpdateRules.errors(from: filled, to: object, type)
    if changes.isEmpty { return errors }
    // An amount that is written in another way is no change.
    let (before, after) = (
      ObjectDefaults.comparable(filled, schema), ObjectDefaults.comparable(object, schema)
    )
    return UpdateRules.errors(from: before, to: after, type).isEmpty ? errors : errors + changes
  }

  /// What in a definition leaves open which fields its objects have. New ones are refused for it, but there are older ones.
  public static func structureErrors(in definition: Value) -> [FieldError] {
    RuleChecker.structureErrors(in: definition)
  }

  /// What an API server warns of in objects of its own kinds.
  public static func warnings(in object: Value) -> [FieldError] {
    guard let (owner, place) = pod(in: object), let pod = owner["spec"] else { return [] }
    var warnings: [FieldError] = []
    func warn(_ field: String, _ message: String) {
      warnings.append(FieldError(reason: .duplicate, field: "\(place).\(field)", message: message))
    }
    for list in ["initContainers", "containers"] {
      for (number, container) in (pod[list]?.elements ?? []).enumerated() {
        let field = "\(list)[\(number)]"
        for (index, first) in repeated(container["env"], ["name"]) {
          let name = container["env"]?.elements?[first]["name"]?.text ?? ""
          warn(
            "\(field).env[\(index)]",
            "hides previous definition of \"\(name)\", which may be dropped when using apply")
        }
        for (index, first) in repeated(container["ports"], ["containerPort", "protocol"]) {
          warn(
            "\(field).ports[\(index)]",
            "duplicate port definition with \(place).\(field).ports[\(first)]")
        }
      }
    }
    for (index, secret) in (pod["imagePullSecrets"]?.elements ?? []).enumerated()
    where Value.isMissing(secret["name"]) {
      warn("imagePullSecrets[\(index)].name", "invalid empty name \"\"")
    }
    for (index, first) in repeated(pod["imagePullSecrets"], ["name"]) {
      let name = pod["imagePullSecrets"]?.elements?[first]["name"]?.text ?? ""
      if !name.isEmpty { warn("imagePullSecrets[\(index)].name", "duplicate name \"\(name)\"") }
    }
    return warnings
  }

  /// Rules of a definition that cannot be evaluated here; another server may know their functions.
  public static func missingFunctions(in definition: Value) -> [FieldError] {
    definition.list("spec", "versions").enumerated().flatMap { index, version in
      let rules = version[path: "schema", "openAPIV3Schema"].flatMap(CustomRules.init)
      return (rules?.problems(isMissing: true) ?? []).map { problem in
        FieldError(
          reason: .notSupported,
          field: "spec.versions[\(index)].schema.openAPIV3Schema.\(problem.field)",
          message: "\(problem.message); the rule is not evaluated here")
      }
    }
  }

  /// Whether a selector, as objects have it, takes objects with these labels; no selector takes none.
  public static func selects(_ selector: Value?, _ labels: Value?) -> Bool {
    RuleChecker.matches(selector, labels)
  }

  /// A pod, or what an object makes pods of, and where its spec stands; nil for other objects.
  public static func pod(in object: Value) -> (pod: Value, place: String)? {
    if object["kind"] == "Pod" { return (object, "spec") }
    guard let spec = object["spec"] else { return nil }
    if let pod = spec["template"], pod["spec"] != nil { return (pod, "spec.template.spec") }
    if let pod = spec[path: "jobTemplate", "spec", "template"], pod["spec"] != nil {
      return (pod, "spec.jobTemplate.spec.template.spec")
    }
    return nil
  }

  /// The elements that have the same values as one before them, with the place of that.
  private static func repeated(_ list: Value?, _ fields: [String]) -> [(index: Int, first: Int)] {
    guard let elements = list?.elements, elements.count > 1 else { return [] }
    var seen: [[Value?]: Int] = [:]
    var repeated: [(index: Int, first: Int)] = []
    for (index, element) in elements.enumerated() {
      let key = fields.map { element[$0] }
      if let first = seen[key] { repeated.append((index, first)) } else { seen[key] = index }
    }
    return repeated
  }
}
