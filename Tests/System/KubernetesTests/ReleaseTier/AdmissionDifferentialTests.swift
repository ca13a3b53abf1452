import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Admission on a member and on a kube-apiserver", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct AdmissionDifferentialTests {
  @Test(
    "Pod Security, the default plugins, policies and every subresource give the same responses",
    .long)
  func responses() async throws { try await responses(with: .defaults) }

  @Test("the responses are also the same with every feature on")
  func responsesWithEveryFeature() async throws { try await responses(with: .all) }

  private func responses(with features: KubernetesCluster.Features) async throws {
    for seed in TestSettings.seeds(1, long: 1) {
      let (member, store) = (try await KubernetesCluster(features), try await KubernetesCluster())
      let server = try await APIServer(on: store, flags: ["--allow-privileged"])
      let outcome = try await member.python(
        "differential/admission_differential.py",
        [store.folder.path + "/kubeconfig", "\(seed)", "\(TestSettings.size(150, long: 1_000))"])
      let replay = TestSettings.replay(
        seed: seed, filter: "KubernetesTests.AdmissionDifferentialTests")
      try #require(
        outcome.code == 0, "\(outcome.output)\(outcome.errors)\(server.log.suffix(500))\n\(replay)")
      #expect(
        outcome.output.contains("pod security violated")
          && outcome.output.contains("pod security met"), "\(outcome.output)")
    }
  }
}
