import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("Input that is a part of a repository")
struct PartialInputTests {
  @Test("kustomize runs only for the folders that matter")
  func demand() async throws {
    let names = (0..<6).map { "app\($0)" }
    let sample = Sample().bootstrap(names.map { flux($0, $0, "targetNamespace: default") }.joined())
    for name in names {
      sample.write([
        "\(name)/kustomization.yaml": "resources: [a.yaml]", "\(name)/a.yaml": release(name),
      ])
    }
    // The cluster's own folder is built each time.
    #expect(try await sample.expectPass(in: ["app0/a.yaml"], .strictReferences).builds.count == 2)
    sample.write(["app0/a.yaml": release("a", "dependsOn: [{name: app5}]")])
    #expect(try await sample.expectPass(in: ["app0/a.yaml"], .strictReferences).builds.count == 3)
    #expect(try await sample.expectPass().builds.count == 7)
  }

  @Test("named files are checked together")
  func together() async throws {
    let sample = Sample([
      "safe.yaml": namespace("safe", level: "baseline"),
      "shop/kustomization.yaml": "resources: [pod.yaml]",
      "shop/pod.yaml": pod("a", in: "safe", "hostPID: true"),
    ])
    let names = ["safe.yaml", "shop/pod.yaml"]
    try await sample.expectErrors(["shop/pod.yaml": "hostPID"], in: names)
    sample.write(["cluster/all.yaml": flux("shop", "shop")])
    #expect(try await sample.expectPass(in: names).warns("checked apart"))
    try await sample.expectErrors(
      ["shop/pod.yaml": "hostPID"], in: ["shop/pod.yaml"], .with("safe.yaml"))
  }

  @Test("the parameter of a policy may be in any folder")
  func parameters() async throws {
    try await Sample([
      "cluster/all.yaml": flux("shop", "shop") + flux("names", "names")
        + policy("object.metadata.name != params.data.denied", parameters: "names"),
      "names/a.yaml": configMap("names", "denied: b"), "shop/a.yaml": pod("a", in: "default"),
      "shop/b.yaml": pod("b", in: "default"),
    ]).expectErrors(["shop/b.yaml": "failed expression"], in: ["shop"])
  }

  @Test("rules that cannot be read are reported")
  func unreadRules() async throws {
    let sample = Sample([
      "cluster/all.yaml": flux("rules", "rules") + flux("apps", "apps"),
      "apps/pod.yaml": pod("a", in: "default"),
      "rules/all.yaml": policy("false"),
      "rules/kustomization.yaml": "resources: [all.yaml, gone.yaml]",
    ])
    #expect(try await sample.expectPass(in: ["apps"]).warns("gone.yaml"))
    #expect(try await !sample.check(["apps"], .failOnUnchecked).passes)

    sample.write(["cluster/all.yaml": flux("rules", "rlues") + flux("apps", "apps")])
    #expect(try await sample.expectPass(in: ["apps"]).warns("no folder rlues"))
  }

  @Test("a checkout that cannot be searched is reported")
  func deepCheckout() async throws {
    let sample = Sample(["pod.yaml": pod("a"), String(repeating: "d/", count: 70) + "file": ""])
    #expect(try await sample.expectPass(in: ["pod.yaml"]).warns("nested deeper"))
  }

  @Test("rules outside a subfolder are reported")
  func outsideRules() async throws {
    let sample = Sample([
      "rules/a.yaml": namespace("safe", level: "baseline") + policy("false"),
      "apps/a.yaml": pod("a", in: "safe", "hostPID: true"),
    ])
    for folders in [[], ["rules", "apps"]] {
      for folder in folders {
        sample.write(["\(folder)/kustomization.yaml": "resources: [a.yaml]"])
      }
      let outcome = try await sample.expectPass(in: ["apps"])
      #expect(outcome.warns("LimitRanges of rules/a.yaml"))
      #expect(outcome.warns("checked apart from rules/a.yaml"))
    }
  }

  @Test("invalid rules outside the input are reported")
  func invalidRules() async throws {
    let outcome = try await Sample([
      "cluster/a.yaml": flux("shop", "shop"), "shop/a.yaml": pod("a", in: "default"),
      "shop/rules.yaml": policy("1 +"),
      "shop/unrelated.yaml": configMap("A"),
    ]).expectPass(in: ["shop/a.yaml"], .failOnUnchecked)
    #expect(outcome.warnedFiles == ["shop/rules.yaml"])
  }

  @Test(
    "sources outside the input that are not followed are reported",
    arguments: ["remote", "jsonnet", "plugin"])
  func unfollowed(path: String) async throws {
    let outcome = try await Sample([
      "shop/a.yaml": pod("a"), "jsonnet/a.jsonnet": "{}", "plugin/a.yaml": pod("b"),
      "remote/kustomization.yaml": "resources: ['https://example.test/team/other//rules']",
      "cluster/a.yaml": application("shop", "shop")
        + application("rules", path, source: path == "plugin" ? "plugin: {name: p}" : ""),
    ]).expectPass(in: ["shop/a.yaml"], .failOnUnchecked)
    #expect(outcome.warns("were not followed"))
  }

  @Test(
    "a named file that needs a plugin or Jsonnet is unchecked", arguments: ["vault/a.yaml", "shop"])
  func generators(path: String) async throws {
    let outcome = try await Sample([
      "cluster/a.yaml": application("shop", "shop")
        + application("vault", "vault", source: "plugin: {name: p}"),
      "shop/a.yaml": pod("a"), "shop/b.jsonnet": "{}", "vault/a.yaml": pod("b"),
    ]).check([path], .failOnUnchecked)
    #expect(outcome.verdict.gaps == [.generator])
  }

  @Test("hidden files count if something applies them")
  func hidden() async throws {
    let wrong = pod("b", in: "default", "dnsPolicy: Nope")
    let files = ["shop/a.yaml": pod("a", in: "default"), "shop/.b.yaml": wrong]
    for applier in [
      ["cluster/a.yaml": flux("shop", "shop")], ["kustomization.yaml": "resources: [shop/.b.yaml]"],
    ] {
      try await Sample(files.merging(applier) { $1 }).expectErrors(
        ["shop/.b.yaml": "Nope"], in: ["shop"])
    }
    try await Sample([
      "cluster/a.yaml": flux("rules", "rules") + flux("shop", "shop"),
      "rules/.a.yaml": policy("false"), "shop/a.yaml": pod("a", in: "default"),
    ]).expectErrors(["shop/a.yaml": "denied"], in: ["shop/a.yaml"])
  }

  @Test("excluded folders that a cluster applies", arguments: ["", "../repo/"])
  func excluded(start: String) async throws {
    try await Sample([
      "cluster/a.yaml": application("shop", "shop")
        + application("vault", "vault", source: "plugin: {name: p}"),
      "shop/a.yaml": pod("a", "dnsPolicy: Nope"), "vault/a.yaml": pod("b"),
    ]).expectPass(
      in: ["../repo"], .skip("Application"), .failOnUnchecked, .exclude(start + "shop"),
      .exclude(start + "vault"))
  }

  @Test("a named link to a kustomization")
  func namedLink() async throws {
    let sample = Sample([
      "cluster/a.yaml": flux("copy", "copy"),
      "copy/a.yaml": pod("a", in: "default", "dnsPolicy: Nope"),
      "shop/kustomization.yaml": "resources: [a.yaml]", "shop/a.yaml": pod("a", in: "default"),
    ])
    sample.tree["copy/kustomization.yaml"] = .link("../shop/kustomization.yaml")
    try await sample.expectErrors(["copy/a.yaml": "Nope"], in: ["copy/kustomization.yaml"])
  }

  @Test("a named file in a submodule")
  func submodule() async throws {
    try await Sample([
      "rules.yaml": policy("true"), "a.yaml": pod("a"), "sub/.git": "",
      "sub/b.yaml": pod("b", "dnsPolicy: Nope"),
    ])
    .expectErrors(["sub/b.yaml": "Nope"], in: ["a.yaml", "sub/b.yaml"])
  }

  // MARK: Files that no cluster applies

  private func withUnappliedFiles() -> Sample {
    Sample([
      "shop/kustomization.yaml": "resources: [a.yaml]", "shop/a.yaml": configMap("a"),
      "shop/forgotten.yaml": configMap("b"),
      "shop/values.yaml": "replicas: 2", "examples/a.yaml": configMap("c"),
    ]).bootstrap(flux("shop", "shop"))
  }

  @Test("a forgotten manifest is reported", arguments: [".", "shop/forgotten.yaml"])
  func forgotten(path: String) async throws {
    let outcome = try await withUnappliedFiles().expectPass(in: [path])
    #expect(outcome.warnedFiles == ["shop/forgotten.yaml"])
    #expect(outcome.warns("shop/kustomization.yaml does not list it"))
  }

  @Test("a moved file is checked with what still names its old place")
  func moved() async throws {
    let sample = withUnappliedFiles()
    sample.tree["shop/a.yaml"] = nil
    sample.write(["shop/moved.yaml": configMap("a")])
    try await sample.expectErrors(
      ["shop/kustomization.yaml": "a.yaml does not exist"], in: ["shop/moved.yaml"])

    sample.tree["shop"] = nil
    sample.write([
      "store/kustomization.yaml": "resources: [a.yaml]", "store/a.yaml": configMap("a"),
    ])
    try await sample.expectErrors(
      ["cluster/apps.yaml": "no folder shop"], in: ["store/a.yaml", "store/kustomization.yaml"])
  }

  @Test("a run can be limited to what is applied")
  func onlyApplied() async throws {
    let sample = withUnappliedFiles()
    sample.write(["shop/forgotten.yaml": configMap("B"), "examples/a.yaml": configMap("C")])
    try await sample.expectErrors([
      "shop/forgotten.yaml": "metadata.name", "examples/a.yaml": "metadata.name",
    ])
    #expect(try await sample.expectPass(.onlyApplied).subjects(.unapplied).count == 2)

    sample.write(["shop/a.yaml": configMap("A")])
    try await sample.expectErrors(["shop/a.yaml": "metadata.name"], .onlyApplied)
  }
}
