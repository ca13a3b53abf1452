import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("What never reaches kustomize")
struct BuildLimitTests {
  private static let aliases =
    "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n"
    + (1...11).map { level in
      "a\(level): &a\(level) [\(String(repeating: "*a\(level - 1), ", count: 10))]\n"
    }.joined()

  @Test(
    "nested aliases, wherever they are",
    arguments: [
      "resources: [bomb.yaml]", "patches: [{path: bomb.yaml}]",
      "patchesStrategicMerge: [bomb.yaml]",
      "transformers: [bomb.yaml]", "configurations: [bomb.yaml]",
      "replacements: [{path: bomb.yaml}]",
      "patches: [\(patch(aliases))]", "patchesJson6902: [\(patch(aliases))]",
      "patchesStrategicMerge: [\(Value.string(ByteString(aliases)).jsonText)]", aliases,
    ])
  func nestedAliases(kustomization: String) async throws {
    let sample = Sample([
      "kustomization.yaml": kustomization, "bomb.yaml": configMap("a") + Self.aliases,
    ])
    let outcome = try await sample.check(["kustomization.yaml"])
    #expect(outcome.errors.contains { $0.contains("alias") }, "\(outcome.text)")
    #expect(outcome.builds.isEmpty)
  }

  @Test("folders that double each other's objects")
  func doubling() async throws {
    let sample = Sample([
      "level0/kustomization.yaml": "resources: [a.yaml]", "level0/a.yaml": configMap("a"),
    ])
    for level in 1...15 {
      let copies = (0..<4).map { "copy\($0)" }
      sample.write(["level\(level)/kustomization.yaml": "resources: \(copies)"])
      for copy in copies {
        sample.write([
          "level\(level)/\(copy)/kustomization.yaml":
            "{resources: [../../level\(level - 1)], namePrefix: \(copy)}"
        ])
      }
    }
    let outcome = try await sample.expectErrors([
      "level15/kustomization.yaml": "more than 100000 files"
    ])
    #expect(outcome.builds.isEmpty)
  }

  @Test("cycles, and paths that leave the repository")
  func cyclesAndPaths() async throws {
    let plugin =
      "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: /work/outside/a.yaml}"
    let sample = Sample([
      "../outside/a.yaml": configMap("a"), ".git/config": "secret",
      "cluster/a.yaml": flux("a", "a"), "a/b.yaml": flux("b", "b"), "b/a.yaml": flux("a", "a"),
      "cluster/out.yaml": flux("out", "../outside"), "cluster/typo.yaml": flux("typo", "missing"),
      "one/kustomization.yaml": "resources: [../two]",
      "two/kustomization.yaml": "resources: [../one]",
      "up/kustomization.yaml": "Resources: [../../outside/a.yaml]",
      "git/kustomization.yaml": "configMapGenerator: [{name: a, files: [k=../.git/config]}]",
      "inline/kustomization.yaml": "transformers: ['\(plugin)']",
    ])
    sample.tree["link.yaml"] = .link("../outside/a.yaml")
    try await sample.expectErrors([
      "two/kustomization.yaml": "cycle", "cluster/typo.yaml": "no folder",
      "cluster/out.yaml": "leads out",
      "link.yaml": "leads out", "up/kustomization.yaml": "outside the repository",
      "git/kustomization.yaml": "outside the repository",
      "inline/kustomization.yaml": "outside the repository",
    ])
  }

  @Test("all the broken files of one build are reported")
  func brokenFiles() async throws {
    try await Sample([
      "kustomization.yaml": "resources: [a.yaml, b.yaml, 'system:reader.yaml']",
      "a.yaml": pod("a") + "\t- a", "b.yaml": pod("b") + "[",
    ]).expectErrors(["a.yaml": ":6:", "b.yaml": ":", "kustomization.yaml": "does not exist"])
  }

  @Test("without kustomize, the input cannot be checked, and its surroundings are missing")
  func missingProgram() async throws {
    let sample = Sample(
      .missing,
      [
        "cluster/a.yaml": application("shop", "shop") + namespace("shop", level: "baseline"),
        "cluster/kustomization.yaml": "resources: [a.yaml]", "shop/a.yaml": pod("a"),
      ])
    await #expect(throws: (any Error).self) { try await sample.check() }
    let outcome = try await sample.check(["shop/a.yaml"], .failOnUnchecked)
    #expect(outcome.warns("needs kustomize or kubectl"))
    #expect(!outcome.passes)
  }
}
