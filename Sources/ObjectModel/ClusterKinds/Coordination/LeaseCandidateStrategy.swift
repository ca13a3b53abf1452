internal import KeelsonAPITypes
internal import KeelsonPrimitives

struct LeaseCandidateStrategy: ResourceStrategy {
  typealias Object = GenericObject

  static let kinds = ["coordination.k8s.io/LeaseCandidate"]

  static let traits = KindTraits {
    $0.allowsCreateOnUpdate = true
    $0.allowsUnconditionalUpdate = false
  }
}
