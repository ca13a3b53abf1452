internal import APIMachinery
internal import Documents

struct ClusterTrustBundleStrategy: ResourceStrategy {
  var kinds: [String] { ["certificates.k8s.io/ClusterTrustBundle"] }
  var nameRule: NameRules.Rule { .pathSegment }

}
