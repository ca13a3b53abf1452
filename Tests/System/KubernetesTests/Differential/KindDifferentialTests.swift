import Foundation
import ProcessHarness
import TestSupport
import Testing

@Suite(
  "Built-in kinds, compared with a real kube-apiserver",
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct KindDifferentialTests {
  private let files: TemporaryDirectory
  private let member: KubernetesCluster
  private let store: KubernetesCluster
  private let reference: APIServer

  init() async throws {
    files = try TemporaryDirectory()
    let tokens = files.path + "/tokens"
    try "secret,boss,1,system:masters\nplain,dev,2,team\n".write(
      toFile: tokens, atomically: true, encoding: .utf8)
    // Naming one controller disables the others.
    member = try await KubernetesCluster(flags: [
      "--token-auth-file", tokens, "--kube-controllers=csrcleaner",
    ])
    store = try await KubernetesCluster(flags: ["--kube-controllers=csrcleaner"])
    let gates = try await member.python("kind_differential.py", ["--print-feature-gates"]).output
    reference = try await APIServer(
      on: store,
      flags: [
        "--watch-cache=false", "--allow-privileged", "--token-auth-file=\(tokens)",
        gates.trimmingCharacters(in: .newlines),
      ])
  }

  @Test("99 % of random cases have the same status, causes, stored object and managedFields")
  func randomWrites() async throws {
    let cases = TestSettings.size(300, long: 10_000)
    for seed in TestSettings.seeds(1, long: 1) {
      let outcome = try await member.python(
        "kind_differential.py",
        [
          "--reference=\(reference.port)", "--member=\(member.kubePorts[0])", "--cases=\(cases)",
          "--first=\(seed % 1_000_000_000 * 10_000)",
          "--tolerated=\(cases / 100)",
        ], seconds: Double(cases))
      print(outcome.output)
      let replay = TestSettings.replay(seed: seed, filter: "KindDifferentialTests")
      #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)\n\(replay)")
      for status in [200, 201, 422] { #expect(outcome.output.contains("responses with \(status)")) }
    }
  }

  @Test("unusual requests, evictions and policies that use `authorizer` have the same outcome")
  func requests() async throws {
    let outcome = try await member.python(
      "request_differential.py", ["\(reference.port)", "\(member.kubePorts[0])"])
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
  }
}
