internal import APIMachinery

struct ClusterTrustBundleStrategy: ResourceStrategy {
  var kinds: [String] { ["certificates.k8s.io/ClusterTrustBundle"] }
  var nameRule: NameRules.Rule { .pathSegment }
}
