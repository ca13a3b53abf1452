internal import APIMachinery
internal import Documents
internal import Primitives

struct ValidatingAdmissionPolicyStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["admissionregistration.k8s.io/ValidatingAdmissionPolicy"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var finalizerDomains: FinalizerDomains { .optional }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.validatingAdmissionPolicyCells }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.ifSet("status", of: object) { checker, status in
        checker.ifSet("typeChecking", of: status) { checker, results in
          checker.each("expressionWarnings", of: results) { checker, _, warning in
            checker.check(warning["warning"], .present, at: "warning")
            checker.requireText("fieldRef", of: warning)
            do throws(SelectionError) { _ = try JSONPath("{\(warning.string("fieldRef"))}") } catch
            {
              checker.invalid("fieldRef", warning["fieldRef"], "invalid JSONPath: \(error)")
            }
          }
        }
        checker.checkConditions(of: status)
      }
    }
  }

  var defaults: DefaultValues {
    [
      "admissionregistration.v1.ValidatingAdmissionPolicySpec admissionregistration.v1.MutatingAdmissionPolicySpec":
        ["failurePolicy": "Fail"]
    ]
  }

  var fieldRules: FieldRules {
    [
      "admissionregistration.v1.MatchResources": [
        "matchPolicy": .alwaysOneOf(["Equivalent", "Exact"])
      ],
      """
      admissionregistration.v1.AuditAnnotation admissionregistration.v1.MatchCondition \
      admissionregistration.v1.MutatingAdmissionPolicySpec admissionregistration.v1.ParamKind \
      admissionregistration.v1.ValidatingAdmissionPolicySpec admissionregistration.v1.Validation \
      admissionregistration.v1.Variable
      """: ["*": .custom],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "admissionregistration.v1.ValidatingAdmissionPolicySpec": { $0.checkValidatingPolicy($1) },
      "admissionregistration.v1.Validation": { $0.checkPolicyValidation($1) },
      "admissionregistration.v1.ParamKind": { $0.checkParameterKind($1) },
      "admissionregistration.v1.Variable": { checker, variable in
        for field in ["name", "expression"] {
          checker.requireText(field, of: variable, "\(field) is not specified")
        }
      },
    ]
  }
}

extension RuleChecker {
  /// Validates what validating and mutating policies have in common. `AdmissionObjectRules` compiles the expressions.
  mutating func checkAdmissionPolicy(_ spec: Value) {
    allowChoice("failurePolicy", of: spec, ["Fail", "Ignore"])
    if spec["matchConstraints"] == nil { required("matchConstraints") }
    ifSet("matchConstraints", of: spec) {
      $0.checkMembers(of: $1, ["resourceRules": .nonEmptyList])
    }
    checkMatchConditions(of: spec)
  }

  fileprivate mutating func checkValidatingPolicy(_ spec: Value) {
    checkAdmissionPolicy(spec)
    let annotations = spec.list("auditAnnotations")
    if spec["validations"] == nil, annotations.isEmpty {
      for field in ["validations", "auditAnnotations"] {
        required(field, "validations or auditAnnotations must contain at least one item")
      }
    }
    if annotations.count > 20 {
      invalid(
        "auditAnnotations", .array(annotations), "must not have more than 20 auditAnnotations")
    }
    rejectRepeats(annotations.map { $0["key"] }, in: "auditAnnotations", member: ".key")
    let name = root.string("metadata", "name")
    each("auditAnnotations", of: spec) { checker, _, annotation in
      checker.check(.string("\(name)/\(annotation.string("key"))"), .qualifiedName, at: "key")
      checker.requireText("valueExpression", of: annotation, "valueExpression is not specified")
      if annotation.trimmedText("valueExpression").utf8.count > 5_120 {
        checker.required("valueExpression", "must not exceed 5120 bytes in length")
      }
    }
  }

  fileprivate mutating func checkPolicyValidation(_ validation: Value) {
    requireText("expression", of: validation, "expression is not specified")
    for field in ["messageExpression", "message"]
    where validation[field] != nil && validation.trimmedText(field).isEmpty {
      invalid(field, validation[field], "must be non-empty if specified")
    }
    if validation.trimmedText("message").utf8.contains(where: { $0 == 0x0a || $0 == 0x0d }) {
      invalid("message", validation["message"], "must not contain line breaks")
    }
    allowChoice("reason", of: validation, ["Forbidden", "Invalid", "RequestEntityTooLarge"])
  }

  fileprivate mutating func checkParameterKind(_ reference: Value) {
    func reject(
      _ field: ByteString, _ text: ByteString, _ messages: [ByteString], prefix: ByteString = ""
    ) {
      if !messages.isEmpty { invalid(field, text, [prefix + messages.joined(separator: ",")]) }
    }
    checkMembers(of: reference, ["apiVersion": .present, "kind": .present])
    let (apiVersion, name) = (reference.string("apiVersion"), reference.string("kind"))
    if !name.isEmpty {
      reject(
        "kind", name, NameRules.errorMessages(label1035: name.lowercased()),
        prefix: "may have mixed case, but should otherwise match: ")
    }
    if apiVersion.isEmpty { return }
    let parts = apiVersion.parts(separatedBy: "/")
    if parts.count > 2 {
      return reject("apiVersion", apiVersion, ["unexpected GroupVersion string: \(apiVersion)"])
    }
    if parts.count == 2, !parts[0].isEmpty {
      reject("apiVersion", parts[0], NameRules.errorMessages(subdomain: parts[0]))
    }
    guard let version = parts.last, !version.isEmpty else {
      return reject("apiVersion", apiVersion, ["version must be specified"])
    }
    reject("apiVersion", version, NameRules.errorMessages(label1035: version))
  }
}

extension Cells {
  fileprivate static let validatingAdmissionPolicyCells: [ByteString: Cell] = [
    "Validations": { object, _ in ByteString(object.list("spec", "validations").count) },
    "ParamKind": { object, _ in parameterKind(object) },
  ]

  static func parameterKind(_ object: Value) -> ByteString {
    guard let kind = object[path: "spec", "paramKind"] else { return unset }
    return kind.string("apiVersion") + "/" + kind.string("kind")
  }
}
