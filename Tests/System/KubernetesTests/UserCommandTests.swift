import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Users and their kubeconfigs",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct UserCommandTests {
  @Test("one command adds a user, whose groups the access review knows")
  func adding() async throws {
    try await runPythonTests(
      "commands/users",
      ["AtMember.test_guide", "AtMember.test_both_apis", "AtMember.test_recorded_groups"])
  }

  @Test("with nodes, a role or a group that leads to cluster-admin is refused", .release)
  func escalation() async throws {
    try await runPythonTests(
      "commands/users",
      [
        "AtMember.test_roles_that_lead_to_cluster_admin",
        "AtMember.test_groups_that_lead_to_cluster_admin",
        "AtMember.test_a_role_adds_to_earlier_groups",
      ])
  }

  @Test("a slip changes nothing, and a kubeconfig that does not work is reported", .release)
  func slips() async throws {
    try await runPythonTests(
      "commands/users", ["AtMember.test_slips", "AtMember.test_other_servers"])
  }

  @Test(
    "at a kube-apiserver, the plugin adds a user, and reads Events from another etcd", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func otherServer() async throws {
    try await runPythonTests("commands/users", ["AtKubeAPIServer"])
  }

  @Test("the plugin takes the kubeconfigs that kubectl takes, or names what it lacks", .release)
  func kubeconfigs() async throws { try await runPythonTests("commands/kubeconfigs") }
}
