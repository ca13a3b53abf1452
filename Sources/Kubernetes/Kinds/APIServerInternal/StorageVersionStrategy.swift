internal import APIMachinery
internal import Primitives

struct StorageVersionStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["internal.apiserver.k8s.io/StorageVersion"] }
  var statusWritesMetadata: Bool { false }
  var nameRule: NameRules.Rule { .pathSegment }
}
