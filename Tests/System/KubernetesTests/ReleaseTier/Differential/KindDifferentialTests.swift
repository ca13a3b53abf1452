import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Built-in kinds, compared with a real kube-apiserver", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct KindDifferentialTests {
  @Test(
    "random writes, unusual requests and admission's calls of webhooks have the same outcome", .long
  )
  func requests() async throws { try await requests(with: .defaults) }

  @Test("the outcome is also the same with every feature on")
  func requestsWithEveryFeature() async throws { try await requests(with: .all) }

  /// Any difference fails, so this is a search for new ones and no part of `make test-long`.
  @Test(
    "random writes from a fresh seed have the same outcome",
    .enabled(if: freshCases != nil, "a long campaign: run `make differential`"))
  func fresh() async throws {
    let count = try #require(Self.freshCases.flatMap { Int($0) })
    let first = Int((TestSettings.seed ?? 0) % 1_000_000_000) * 10_000
    try await requests(with: .defaults, cases: first..<first + count)
  }

  private static let freshCases = ProcessInfo.processInfo.environment["KEELSON_DIFFERENTIAL_CASES"]

  /// - Parameter cases: by default those whose differences are listed by number.
  private func requests(
    with features: KubernetesCluster.Features,
    cases: Range<Int> = 0..<TestSettings.size(120, long: 1_000)
  ) async throws {
    // Naming one controller disables the others.
    let controllers = "--kube-controllers=root-ca-certificate-publisher"
    let store = try await KubernetesCluster(flags: [controllers])
    let tokens = try store.write(
      "users",
      "secret,boss,1,system:masters\nplain,dev,2,team\nnode,system:node:n1,3,system:nodes\n")
    let flags = [
      "--token-auth-file=\(tokens)",
      "--enable-admission-plugins=NodeRestriction,OwnerReferencesPermissionEnforcement",
    ]
    let printed = try await store.python(
      "differential/kind_differential.py", ["--print-feature-gates"]
    ).output
    let lines = printed.split(separator: "\n").map(String.init)
    let (gates, versions) = (lines[0], lines[1])
    let member = try await KubernetesCluster(features, flags: flags + [controllers, versions])
    let reference = try await APIServer(
      on: store, flags: flags + ["--watch-cache=false", "--allow-privileged", gates, versions])

    for (examples, count) in [("*/*.yaml", cases.count), ("kubernetes-1.37.yaml", cases.count / 5)]
    {
      let random = try await member.python(
        "differential/kind_differential.py",
        [
          "--reference=\(reference.port)", "--member=\(member.kubePorts[0])",
          "--examples=\(examples)",
          "--first=\(cases.lowerBound)", "--cases=\(count)",
        ],
        seconds: Double(500 + count))
      print(random.output)
      #expect(random.code == 0, "\(random.output)\(random.errors)")
      for status in [200, 201, 422] { #expect(random.output.contains("responses with \(status)")) }
    }

    for script in ["differential/chain_differential.py", "differential/request_differential.py"] {
      let outcome = try await member.python(
        script, ["\(reference.port)", "\(member.kubePorts[0])"])
      #expect(outcome.code == 0, "\(script): \(outcome.output)\(outcome.errors)")
    }
    withExtendedLifetime((store, reference)) {}
  }
}
