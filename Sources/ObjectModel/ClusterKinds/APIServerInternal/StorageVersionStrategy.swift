internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonPrimitives

struct StorageVersionStrategy: ResourceStrategy {
  typealias Object = GenericObject

  static let kinds = ["internal.apiserver.k8s.io/StorageVersion"]

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.nameRule = .pathSegment
  }
}
