internal import Primitives

struct LeaseCandidateStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["coordination.k8s.io/LeaseCandidate"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
}
