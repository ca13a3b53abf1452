internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ResourceClaimTemplateStrategy: RequestStrategy {
  typealias Object = ResourceClaimTemplate

  static let traits = KindTraits { $0.returnsDeletedObject = true }
  static let immutableFields: [Object.Field] = [\.spec]

  func validateEmptyLists(in request: ResourceClaimTemplate) -> [FieldError] {
    let fields: [Object.Field] = [
      \.spec.metadata.finalizers, \.spec.metadata.managedFields, \.spec.metadata.ownerReferences,
    ]
    return fields.filter { request[$0] == .array([]) }.map { .forbidden($0, "cannot be set") }
  }

  static let typeRules: [TypeRule] = [
    .check(ResourceClaimTemplateSpec.self) { checker, template in
      checker.ifSet(\.metadata, of: template) { $0.checkClaimTemplateMetadata($1) }
      checker.ifSet(\.spec, of: template) { $0.checkResourceClaim($1) }
    }
  ]
}
