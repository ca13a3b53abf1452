public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
public import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates admission policies and webhook configurations, so that none is accepted that this server cannot
/// enforce.
public enum AdmissionObjectRules {
  private typealias Configuration = ValidatingWebhookConfiguration

  /// Returns the validation errors. An update that leaves `spec` and `webhooks` unchanged is always valid, and any
  /// update may keep the invalid expressions that are stored.
  public static func errors(in object: Value, replacing old: Value?, _ type: ResourceType)
    -> [FieldError]
  {
    guard type.group == ParameterGuard.group else { return [] }
    if let old, GenericObject(old)[\.spec] == GenericObject(object)[\.spec],
      Configuration(old)[\.webhooks] == Configuration(object)[\.webhooks]
    {
      return []
    }

    let found = errors(in: object, type)
    guard let old, !found.isEmpty else { return found }
    // The message of an invalid value quotes it, and does not depend on its position.
    let stored = Set(errors(in: old, type).filter { $0.reason == .invalid }.map(\.message))
    return found.filter { !stored.contains($0.message) }
  }

  private static func errors(in object: Value, _ type: ResourceType) -> [FieldError] {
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
