internal import APIMachinery
internal import APITypes
internal import Primitives

struct ClusterTrustBundleStrategy: ResourceStrategy {
  typealias Object = GenericObject

  static let kinds = ["certificates.k8s.io/ClusterTrustBundle"]
  static let traits = KindTraits { $0.nameRule = .pathSegment }
}
