public import APIMachinery
internal import Authorization
public import Documents

/// Validates admission policies, bindings and webhook configurations, so that none is accepted that this server cannot
/// enforce.
public enum AdmissionObjectRules {
  /// Returns the validation errors. An update that leaves `spec` and `webhooks` unchanged is always valid.
  public static func errors(in object: Value, replacing old: Value?, _ type: ResourceType)
    -> [FieldError]
  {
    guard type.group == ParameterGuard.group else { return [] }
    if let old, old["spec"] == object["spec"], old["webhooks"] == object["webhooks"] { return [] }
    switch type {
    case .validatingAdmissionPolicies:
      return reasonErrors(in: object) + ValidatingPolicy(object).errors
    case .validatingAdmissionPolicyBindings, .mutatingAdmissionPolicyBindings:
      return parameterErrors(in: object)
    case .mutatingAdmissionPolicies: return MutatingPolicy(object).errors
    case .validatingWebhookConfigurations, .mutatingWebhookConfigurations:
      return Webhook.all(in: object).enumerated().flatMap { index, webhook in
        webhook.errors(at: "webhooks[\(index)]")
      }
    default: return []
    }
  }

  private static func reasonErrors(in policy: Value) -> [FieldError] {
    let known = ["Forbidden", "Invalid", "RequestEntityTooLarge", "Unauthorized"]
    return policy.list("spec", "validations").enumerated().compactMap { index, validation in
      guard let reason = validation["reason"], !known.contains(reason.string ?? "") else {
        return nil
      }
      return .unsupported("spec.validations[\(index)].reason", reason, known)
    }
  }

  private static func parameterErrors(in binding: Value) -> [FieldError] {
    guard let reference = binding[path: "spec", "paramRef"] else { return [] }
    let field = "spec.paramRef"
    var errors: [FieldError] = []
    let hasName = !reference.string("name").isEmpty
    let hasSelector = reference["selector"] != nil
    if hasName, hasSelector {
      for name in ["name", "selector"] {
        errors.append(.forbidden("\(field).\(name)", "name and selector are mutually exclusive"))
      }
    } else if !hasName, !hasSelector {
      errors.append(.required(field, "one of name or selector must be specified"))
    }
    let actions = ["Allow", "Deny"]
    if let action = reference["parameterNotFoundAction"] {
      if !actions.contains(action.string ?? "") {
        errors.append(.unsupported("\(field).parameterNotFoundAction", action, actions))
      }
    } else {
      errors.append(.required("\(field).parameterNotFoundAction"))
    }
    return errors
  }
}
