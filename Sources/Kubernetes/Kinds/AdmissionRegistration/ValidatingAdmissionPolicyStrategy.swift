internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct ValidatingAdmissionPolicyStrategy: SubresourceStrategy {
  typealias Object = ValidatingAdmissionPolicy

  var kinds: [ByteString] { ["admissionregistration.k8s.io/ValidatingAdmissionPolicy"] }
  var traits: KindTraits {
    KindTraits {
      $0.statusWritesMetadata = false
      $0.allowsUnconditionalUpdate = false
      $0.finalizerDomains = .optional
      $0.generation = .countsChanges
    }
  }

  func validateStatus(of policy: ValidatingAdmissionPolicy) -> [FieldError] {
    RuleChecker.collect(policy) { checker in
      checker.ifSet(\.status, of: policy) { checker, status in
        checker.ifSet(\.typeChecking, of: status) { checker, results in
          checker.each(\.expressionWarnings, of: results) { checker, _, warning in
            checker.require(strings: \.warning, of: warning)
            checker.requireText(\.fieldRef, of: warning)
            do throws(SelectionError) { _ = try JSONPath("{\(warning.fieldRef)}") } catch {
              checker.invalid(\.fieldRef, of: warning, "invalid JSONPath: \(error)")
            }
          }
        }
        checker.checkConditions(\.conditions, of: status)
      }
    }
  }

  var typeRules: [TypeRule] {
    [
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
    let (annotations, list) = (
      spec.auditAnnotations, \ValidatingAdmissionPolicySpec.auditAnnotations
    )
    if spec.validations.isEmpty, annotations.isEmpty {
      for field in [\ValidatingAdmissionPolicySpec.validations, list] {
        required(field, "validations or auditAnnotations must contain at least one item")
      }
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
    func reject(
      _ field: ParamKind.Field, _ text: ByteString, _ messages: [ByteString],
      prefix: ByteString = ""
    ) {
      if !messages.isEmpty { invalid(field, text, [prefix + messages.joined(separator: ",")]) }
    }
    checkMembers(of: reference, [\.apiVersion: .present, \.kind: .present])
    let (apiVersion, name) = (reference.apiVersion, reference.kind)
    if !name.isEmpty {
      reject(
        \.kind, name, NameRules.errorMessages(label1035: name.lowercased()),
        prefix: "may have mixed case, but should otherwise match: ")
    }
    if apiVersion.isEmpty { return }
    let parts = apiVersion.parts(separatedBy: "/")
    if parts.count > 2 {
      return reject(\.apiVersion, apiVersion, ["unexpected GroupVersion string: \(apiVersion)"])
    }
    if parts.count == 2, !parts[0].isEmpty {
      reject(\.apiVersion, parts[0], NameRules.errorMessages(subdomain: parts[0]))
    }
    guard let version = parts.last, !version.isEmpty else {
      return reject(\.apiVersion, apiVersion, ["version must be specified"])
    }
    reject(\.apiVersion, version, NameRules.errorMessages(label1035: version))
  }
}

extension ValidatingAdmissionPolicyStrategy: TableStrategy {
  var cells: [ByteString: CellOf<ValidatingAdmissionPolicy>] {
    [
      "Validations": { policy, _ in ByteString(policy.spec.validations.count) },
      "ParamKind": { policy, _ in Cells.parameterKind(policy.spec.paramKind) },
    ]
  }
}

extension Cells {
  static func parameterKind(_ kind: ParamKind?) -> ByteString {
    kind.map { "\($0.apiVersion)/\($0.kind)" } ?? unset
  }
}
