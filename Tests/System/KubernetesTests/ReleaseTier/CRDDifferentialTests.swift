import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "CRDs on a member and on a kube-apiserver", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct CRDDifferentialTests {
  @Test(
    "random CRDs get the same status, causes and warnings, and their rules the same estimated cost",
    .long)
  func verdicts() async throws { try await verdicts(with: .defaults) }

  @Test("they are also the same with every feature on")
  func verdictsWithEveryFeature() async throws { try await verdicts(with: .all) }

  private func verdicts(with features: KubernetesCluster.Features) async throws {
    let cluster = try await KubernetesCluster(features)
    let store = try await KubernetesCluster()
    let server = try await APIServer(on: store)
    for seed in TestSettings.seeds(1, long: 1) {
      let (crds, expressions) = TestSettings.size((150, 60), long: (1_000, 500))
      let outcome = try await cluster.python(
        "differential/crd_differential.py",
        [store.folder.path + "/kubeconfig", "\(seed)", "\(crds)", "\(expressions)"])
      let replay = TestSettings.replay(seed: seed, filter: "KubernetesTests.CRDDifferentialTests")
      try #require(
        outcome.code == 0, "\(outcome.output)\(outcome.errors)\(server.log.suffix(500))\n\(replay)")
      for outcomeKind in ["POST 201", "POST 422", "PATCH 200", "PATCH 422", "exact costs"] {
        #expect(outcome.output.contains(outcomeKind), "\(outcome.output)")
      }
    }
  }
}
