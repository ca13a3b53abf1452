internal import APIMachinery
internal import Primitives

struct ClusterTrustBundleStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["certificates.k8s.io/ClusterTrustBundle"] }
  var nameRule: NameRules.Rule { .pathSegment }
}
