internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ValidatingAdmissionPolicyStrategy: SubresourceStrategy {
  typealias Object = ValidatingAdmissionPolicy

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
    $0.generation = .countsChanges
  }

  func validateStatus(of policy: ValidatingAdmissionPolicy, _ checker: inout RuleChecker) {
    checker.ifSet(\.status.typeChecking, of: policy) { checker, results in
      checker.each(\.expressionWarnings, of: results) { checker, _, warning in
        checker.require(\.warning, of: warning)
        checker.requireText(\.fieldRef, of: warning)
        do throws(SelectionError) { _ = try JSONPath("{\(warning.fieldRef)}") } catch {
          checker.invalid(\.fieldRef, of: warning, "invalid JSONPath: \(error)")
        }
      }
    }
    checker.checkConditions(\.status.conditions, of: policy)
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      ValidatingAdmissionPolicySpec.self, also: MutatingAdmissionPolicySpec.self,
      values: [\.failurePolicy: "Fail"]),
    .fields(MatchResources.self, rules: [\.matchPolicy: .alwaysOneOf(["Equivalent", "Exact"])]),
    .fields(
      AuditAnnotation.self, also: MatchCondition.self, MutatingAdmissionPolicySpec.self,
      ParamKind.self, ValidatingAdmissionPolicySpec.self, Validation.self, Variable.self,
      replacesSchema: true),
    .check(ValidatingAdmissionPolicySpec.self) { $0.checkValidatingPolicy($1) },
    .check(Validation.self) { $0.checkPolicyValidation($1) },
    .check(ParamKind.self) { $0.checkParameterKind($1) },
    .check(Variable.self) { checker, variable in
      checker.requireText(\.name, of: variable, "name is not specified")
      checker.requireText(\.expression, of: variable, "expression is not specified")
    },
  ]
}

extension RuleChecker {
  /// Validates what validating and mutating policies have in common. `AdmissionObjectRules` compiles the expressions.
  mutating func checkAdmissionPolicy(_ spec: ValidatingAdmissionPolicySpec) {
    allowChoice(\.failurePolicy, of: spec, ["Fail", "Ignore"])
    check(\.matchConstraints, of: spec, .present)
    ifSet(\.matchConstraints, of: spec) { $0.check(\.resourceRules, of: $1, .nonEmptyList) }
    checkMatchConditions(of: spec.as(MutatingWebhook.self))
  }

  fileprivate mutating func checkValidatingPolicy(_ spec: ValidatingAdmissionPolicySpec) {
    checkAdmissionPolicy(spec)
    let annotations = spec.auditAnnotations
    let list = \ValidatingAdmissionPolicySpec.auditAnnotations
    if spec.validations.isEmpty, annotations.isEmpty {
      require(
        \.validations, list, of: spec,
        "validations or auditAnnotations must contain at least one item")
    }
    if annotations.count > 20 {
      invalid(
        list, of: spec, "must not have more than 20 auditAnnotations")
    }
    rejectRepeats(annotations.map(\.key.raw), in: list, member: \AuditAnnotation.key)
    let name = root.metadata.name
    each(list, of: spec) { checker, _, annotation in
      checker.check(.string("\(name)/\(annotation.key)"), .qualifiedName, at: \AuditAnnotation.key)
      checker.requireText(\.valueExpression, of: annotation, "valueExpression is not specified")
      if annotation.valueExpression.trimmed.utf8.count > 5_120 {
        checker.required(\AuditAnnotation.valueExpression, "must not exceed 5120 bytes in length")
      }
    }
  }

  fileprivate mutating func checkPolicyValidation(_ validation: Validation) {
    requireText(\.expression, of: validation, "expression is not specified")
    for field in [\Validation.messageExpression, \.message]
    where validation[field] != nil && validation.string(field).trimmed.isEmpty {
      invalid(field, of: validation, "must be non-empty if specified")
    }
    if validation.message.trimmed.utf8.contains(where: { $0 == 0x0a || $0 == 0x0d }) {
      invalid(\.message, of: validation, "must not contain line breaks")
    }
    allowChoice(\.reason, of: validation, ["Forbidden", "Invalid", "RequestEntityTooLarge"])
  }

  fileprivate mutating func checkParameterKind(_ reference: ParamKind) {
    require(\.apiVersion, \.kind, of: reference)
    checkKindName(reference.kind, at: \ParamKind.kind)
    let (apiVersion, field) = (reference.apiVersion, \ParamKind.apiVersion)
    if apiVersion.isEmpty { return }
    let parts = apiVersion.parts(separatedBy: "/")
    if parts.count > 2 {
      return invalid(field, of: reference, "unexpected GroupVersion string: \(apiVersion)")
    }
    if parts.count == 2, !parts[0].isEmpty {
      invalid(field, parts[0], joining: NameRules.errorMessages(subdomain: parts[0]))
    }
    guard let version = parts.last, !version.isEmpty else {
      return invalid(field, of: reference, "version must be specified")
    }
    checkIdentifier(version, at: field)
  }
}

extension ValidatingAdmissionPolicyStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ValidatingAdmissionPolicy>] = [
    "Validations": { policy, _ in ByteString(policy.spec.validations.count) },
    "ParamKind": { policy, _ in Cells.parameterKind(policy.spec.paramKind) },
  ]
}

extension Cells {
  static func parameterKind(_ kind: ParamKind?) -> ByteString {
    kind.map { "\($0.apiVersion)/\($0.kind)" } ?? unset
  }
}
