internal import APITypes
internal import Primitives

struct LeaseCandidateStrategy: ResourceStrategy {
  typealias Object = GenericObject

  var kinds: [ByteString] { ["coordination.k8s.io/LeaseCandidate"] }

  var traits: KindTraits {
    KindTraits {
      $0.allowsCreateOnUpdate = true
      $0.allowsUnconditionalUpdate = false
    }
  }
}
