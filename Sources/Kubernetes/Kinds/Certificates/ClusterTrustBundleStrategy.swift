internal import APIMachinery
internal import APITypes
internal import Primitives

struct ClusterTrustBundleStrategy: ResourceStrategy {
  typealias Object = GenericObject

  var kinds: [ByteString] { ["certificates.k8s.io/ClusterTrustBundle"] }
  var traits: KindTraits { KindTraits { $0.nameRule = .pathSegment } }
}
