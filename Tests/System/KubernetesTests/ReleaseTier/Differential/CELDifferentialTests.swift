import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "CEL on a member and on a kube-apiserver", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct CELDifferentialTests {
  @Test(
    "seeded expressions get the same verdicts",
    arguments: ["policies", "match_conditions", "crd_rules", "claim_rules"],
    TestSettings.seeds(1, long: 1))
  func verdicts(place: String, seed: UInt64) async throws {
    try await runPythonTests(
      "differential/cel_differential", ["Expressions.test_\(place)"],
      environment: ["SEED": "\(seed)", "EXPRESSIONS": TestSettings.size("100", long: "300")],
      replay: TestSettings.replay(seed: seed, filter: "CELDifferentialTests"))
  }
}
