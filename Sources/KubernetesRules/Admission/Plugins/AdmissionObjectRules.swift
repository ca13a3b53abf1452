public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
public import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates admission policies and webhook configurations, so that none is accepted that this server cannot
/// enforce.
public enum AdmissionObjectRules {
  /// Returns the validation errors. An update that leaves `spec` and `webhooks` unchanged is always valid.
  public static func errors(in object: Value, replacing old: Value?, _ type: ResourceType)
    -> [FieldError]
  {
    guard type.group == ParameterGuard.group else { return [] }
    typealias Configuration = ValidatingWebhookConfiguration
    if let old, GenericObject(old)[\.spec] == GenericObject(object)[\.spec],
      Configuration(old)[\.webhooks] == Configuration(object)[\.webhooks]
    {
      return []
    }
    switch type {
    case .validatingAdmissionPolicies: return ValidatingPolicy(object).errors
    case .mutatingAdmissionPolicies: return MutatingPolicy(object).errors
    case .validatingWebhookConfigurations, .mutatingWebhookConfigurations:
      return Webhook.all(in: object).enumerated().flatMap { index, webhook in
        webhook.errors(at: "\(\Configuration.webhooks)[\(index)]")
      }
    default: return []
    }
  }
}
