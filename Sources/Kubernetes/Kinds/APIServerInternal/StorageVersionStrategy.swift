internal import APIMachinery

struct StorageVersionStrategy: ResourceStrategy {
  var kinds: [String] { ["internal.apiserver.k8s.io/StorageVersion"] }
  var nameRule: NameRules.Rule { .pathSegment }
}
