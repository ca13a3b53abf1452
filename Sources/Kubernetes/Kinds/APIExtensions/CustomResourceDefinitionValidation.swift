public import APIMachinery
public import Documents

extension RuleChecker {
  /// Validates the names of a CRD, from which its storage keys and URL paths are built.
  public static func nameErrors(in crd: Value) -> [FieldError] {
    var checker = RuleChecker(root: crd, kind: "", isNew: false)
    checker.checkNameAndGroup(crd)
    checker.checkNames(crd[path: "spec", "names"] ?? .emptyObject)
    checker.checkVersionNames(crd.list("spec", "versions"))
    return checker.errors
  }

  private mutating func checkNameAndGroup(_ crd: Value) {
    let spec = crd["spec"] ?? .emptyObject
    let group = spec["group"]?.text ?? ""
    let plural = spec[path: "names", "plural"]?.text ?? ""
    let name = crd[path: "metadata", "name"]
    if name?.text != "\(plural).\(group)" {
      invalid(
        "metadata.name", name,
        "must be spec.names.plural+\".\"+spec.group", hint: ": \"\(plural).\(group)\"")
    }
    if !group.isEmpty {
      let errorMessages = NameRules.errorMessages(subdomain: group)
      invalid("spec.group", group, errorMessages)
      if errorMessages.isEmpty, !group.contains(".") {
        invalid("spec.group", .string(group), "should be a domain with at least one dot")
      }
    }
  }

  mutating func checkCRD(_ crd: Value) {
    checkNameAndGroup(crd)
    let spec = crd["spec"] ?? .emptyObject
    let group = spec["group"]?.text ?? ""
    if group.hasSuffix("k8s.io") || group.hasSuffix("kubernetes.io") {
      let annotation = "api-approved.kubernetes.io"
      if Value.isMissing(crd[path: "metadata", "annotations", annotation]) {
        required(
          "metadata.annotations[\(annotation)]",

          "protected groups must have approval annotation \"\(annotation)\", see "
            + "https://github.com/kubernetes/enhancements/pull/1111")
      }
    }
    checkNames(spec["names"] ?? .emptyObject)
    checkVersions(spec)
    checkConversion(spec["conversion"] ?? .emptyObject)
  }

  /// Validates `spec.conversion`. Errors use the v1beta1 field names, as in kube-apiserver.
  private mutating func checkConversion(_ conversion: Value) {
    let (clientField, versionsField) = (
      "spec.conversion.webhookClientConfig", "spec.conversion.conversionReviewVersions"
    )
    let client = conversion["webhook"]?["clientConfig"]
    let versions = conversion["webhook"]?["conversionReviewVersions"]?.elements ?? []
    guard conversion["strategy"] == "Webhook" else {
      let rule = "should not be set when strategy is not set to Webhook"
      if client != nil { forbidden(clientField, rule) }
      if !versions.isEmpty { forbidden(versionsField, rule) }
      return
    }
    if let client {
      checkClientConfig(client, at: clientField)
    } else {
      required(clientField, "required when strategy is set to Webhook")
    }
    if versions.isEmpty {
      required(versionsField)
    } else if !versions.contains("v1"), !versions.contains("v1beta1") {
      invalid(versionsField, .array(versions), "must include at least one of v1, v1beta1")
    }
  }

  private mutating func checkNames(_ names: Value) {
    for field in ["plural", "singular"] {
      guard let text = names[field]?.text, !text.isEmpty else { continue }
      invalid("spec.names.\(field)", text, NameRules.errorMessages(label: text))
    }
    for field in ["kind", "listKind"] {
      guard let text = names[field]?.text, !text.isEmpty else { continue }
      invalid("spec.names.\(field)", text, NameRules.errorMessages(label: text.lowercased()))
    }
  }

  private mutating func checkVersions(_ spec: Value) {
    let versions = spec["versions"]?.elements ?? []
    if versions.count(where: { $0["storage"] == true }) != 1 {
      invalid(
        "spec.versions",
        shown: "["
          + Self.withoutShared(versions).map { GoStruct.text($0, as: .crdVersion) }
          .joined(separator: ",") + "]",
        "must have exactly one version marked as storage version")
      invalid("status.storedVersions", nil, "must have at least one stored version")
    }
    checkVersionNames(versions)
    checkSchemas(versions)
  }

  private mutating func checkVersionNames(_ versions: [Value]) {
    var names: Set<String> = []
    for (index, version) in versions.enumerated() {
      let text = version["name"]?.text ?? ""
      if !names.insert(text).inserted {
        duplicate("spec.versions[\(index)].name", .string(text))
      }
      // kube-apiserver also validates the first version as the v1beta1 field `spec.version`.
      let errorMessages = text.isEmpty ? [] : NameRules.errorMessages(label1035: text)
      invalid("spec.versions[\(index)].name", text, errorMessages)
      if index == 0 { invalid("spec.version", text, errorMessages) }
    }
  }

  /// Removes the fields that are equal in all versions, which kube-apiserver moves to the top level of `spec`.
  private static func withoutShared(_ versions: [Value]) -> [Value] {
    let shared = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"]
      .filter { field in versions.allSatisfy { $0[field] == versions[0][field] } }
    return versions.map { version in
      guard case .object(var object) = version else { return version }
      for field in shared { object[field] = nil }
      return .object(object)
    }
  }

  private mutating func checkSchemas(_ versions: [Value]) {
    let schemas = versions.map { $0[path: "schema", "openAPIV3Schema"] }
    for (index, schema) in schemas.enumerated() where schema == nil {
      required("spec.versions[\(index)].schema.openAPIV3Schema")
    }
    // kube-apiserver reports errors in a schema that all versions share only once, under `spec.validation`.
    let isShared = schemas.allSatisfy { $0 == schemas[0] }
    for (index, schema) in schemas.enumerated() where index == 0 || !isShared {
      guard let schema else { continue }
      let base =
        isShared
        ? "spec.validation.openAPIV3Schema" : "spec.versions[\(index)].schema.openAPIV3Schema"
      if let type = schema["type"], type != "object" {
        invalid("\(base).type", type, "must be object at the root")
      } else {
        checkStructure(schema, at: base, isRoot: true)
        for problem in CELValidator(schema)?.problems(isMissing: false) ?? [] {
          let rule = Self.rule(at: problem.field, in: schema)
          report(
            .invalid, "\(base).\(problem.field)",
            "Invalid value: \(GoStruct.text(rule, as: .validationRule)): \(problem.message)")
        }
      }
    }
  }

  /// Returns why the schemas of a CRD are not structural.
  static func structureErrors(in crd: Value) -> [FieldError] {
    var checker = RuleChecker(root: crd, kind: "", isNew: false)
    if crd[path: "spec", "preserveUnknownFields"] == true {
      checker.invalid("spec.preserveUnknownFields", true, "must be false")
    }
    for (index, version) in crd.list("spec", "versions").enumerated() {
      guard let schema = version[path: "schema", "openAPIV3Schema"] else { continue }
      checker.checkStructure(
        schema, at: "spec.versions[\(index)].schema.openAPIV3Schema", isRoot: true)
    }
    return checker.errors
  }

  /// Checks that a schema is structural: every node declares its type, which pruning requires.
  private mutating func checkStructure(_ schema: Value, at base: String, isRoot: Bool = false) {
    let type = schema["type"]?.text ?? ""
    let isOpen =
      schema["x-kubernetes-int-or-string"] == true
      || schema["x-kubernetes-preserve-unknown-fields"] == true
    if type.isEmpty, !isOpen || isRoot {
      required(
        "\(base).type", "must not be empty for \(isRoot ? "the root" : "specified object fields")")
    }
    if let value = schema["default"], !type.isEmpty, let found = Self.mismatch(value, type, schema)
    {
      report(
        .typeInvalid, "\(base).default",
        "Invalid value: \"\(found)\":  in body must be of type \(type): \"\(found)\"")
    }
    for member in schema["properties"]?.object?.members ?? [] {
      checkStructure(member.value, at: "\(base).properties[\(member.name)]")
    }
    if let items = schema["items"], items.object != nil {
      checkStructure(items, at: "\(base).items")
    } else if type == "array" {
      required("\(base).items", "must be specified")
    }
    if let values = schema["additionalProperties"], values.object != nil {
      checkStructure(values, at: "\(base).additionalProperties")
      if schema["properties"] != nil {
        forbidden("\(base).additionalProperties", "additionalProperties and properties exclude")
      }
    }
  }

  /// Returns the JSON type of a value if it differs from the type that the schema declares.
  private static func mismatch(_ value: Value, _ type: String, _ schema: Value) -> String? {
    let found =
      switch value {
      case .null: "null"
      case .bool: "boolean"
      case .integer: "integer"
      case .number: "number"
      case .string: "string"
      case .array: "array"
      case .object: "object"
      }
    if found == type || found == "integer" && type == "number" { return nil }
    return found == "null" && schema["nullable"] == true ? nil : found
  }

  /// Returns the CEL validation rule that contains the field at a path in a schema.
  private static func rule(at field: String, in schema: Value) -> Value {
    var value = schema
    for step in FieldError.steps(of: field).dropLast() {
      if let elements = value.elements {
        guard let index = Int(step), elements.indices.contains(index) else { return .emptyObject }
        value = elements[index]
      } else {
        value = value[step] ?? .emptyObject
      }
    }
    return value
  }
}
