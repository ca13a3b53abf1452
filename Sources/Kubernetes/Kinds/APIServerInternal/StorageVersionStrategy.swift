internal import APIMachinery

struct StorageVersionStrategy: ResourceStrategy {
  var kinds: [String] { ["internal.apiserver.k8s.io/StorageVersion"] }
  var statusWritesMetadata: Bool { false }
  var nameRule: NameRules.Rule { .pathSegment }
}
