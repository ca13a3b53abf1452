struct LeaseCandidateStrategy: ResourceStrategy {
  var kinds: [String] { ["coordination.k8s.io/LeaseCandidate"] }
  var allowsCreateOnUpdate: Bool { true }
  var allowsUnconditionalUpdate: Bool { false }
}
