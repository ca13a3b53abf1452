import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Authors behind a kube-apiserver", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)),
  .enabled(if: Network.isAvailable, "needs network namespaces"))
struct ObservedAuthorTests {
  @Test(
    "are right or unknown, and their webhook disturbs nothing",
    arguments: ["OneMember", "ThreeMembers"], TestSettings.seeds(1, long: 1))
  func observed(_ name: String, seed: UInt64) async throws {
    try await runPythonTests(
      "accidents/observed_authors", [name], wrapper: ["/usr/bin/unshare", "--net"],
      environment: ["SEED": "\(seed)", "WRITES": TestSettings.isLong ? "4000" : "2000"])
  }
}
