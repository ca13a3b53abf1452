internal import APIMachinery

struct ResourceClaimTemplateStrategy: ResourceStrategy {
  var kinds: [String] { ["resource.k8s.io/ResourceClaimTemplate"] }
  var returnsDeletedObject: Bool { true }
  var immutableFields: [ImmutableField] { [.init("spec")] }
}
