internal import APIMachinery
internal import APITypes
internal import Primitives

struct StorageVersionStrategy: ResourceStrategy {
  typealias Object = GenericObject

  var kinds: [ByteString] { ["internal.apiserver.k8s.io/StorageVersion"] }

  var traits: KindTraits {
    KindTraits {
      $0.statusWritesMetadata = false
      $0.nameRule = .pathSegment
    }
  }
}
