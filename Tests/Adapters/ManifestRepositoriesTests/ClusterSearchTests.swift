import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("Which objects share a cluster")
struct ClusterSearchTests {
  private let far = "server: 'https://far.example.test', namespace: shop"

  @Test("rules stay in their cluster")
  func rules() async throws {
    let sample = Sample([
      "clusters/one/all.yaml": flux("apps", "apps") + flux("rules", "rules"),
      "clusters/two/all.yaml": flux("apps", "apps"),
      "rules/kustomization.yaml": "resources: [all.yaml]",
      "rules/all.yaml": orders() + limitRange(in: "small") + namespace("safe", level: "baseline")
        + policy("object.metadata.name != 'denied'"),
      "apps/policy.yaml": pod("denied", in: "default"),
      "apps/security.yaml": pod("a", in: "safe", "hostPID: true"),
      "apps/limit.yaml": pod("a", in: "small"), "apps/order.yaml": order("a", in: "default"),
    ])
    let outcome = try await sample.expectErrors([
      "apps/policy.yaml": "clusters/one", "apps/security.yaml": "clusters/one",
      "apps/limit.yaml": "clusters/one",
    ])
    #expect(outcome.subjects(.missingSchema).count { $0 == "example.test/v1/Order" } == 1)
    try await sample.expectErrors(["apps/policy.yaml": "denied"], in: ["apps/policy.yaml"])
    try await sample.expectPass(.exclude("apps"))
  }

  @Test("Applications have their own sources and destinations")
  func argo() async throws {
    let outcome = try await Sample([
      "root.yaml": application("root", "apps"),
      "apps/all.yaml": namespace("safe", level: "baseline")
        + application(
          "safe", "shop", source: "directory: {recurse: true, exclude: '{old,{older,oldest}}/*'}")
        + application("foreign", "shop", url: "https://example.test/team/other")
        + application("far", "far", destination: far),
      "shop/below/pod.yaml": pod("a", "hostPID: true"),
      "shop/oldest/pod.yaml": pod("b", "hostPID: true"),
      "far/pod.yaml": pod("c", in: "safe", "hostPID: true"),
    ]).expectErrors(["shop/below/pod.yaml": "hostPID"])
    #expect(outcome.causes == [.missingSchema, .otherSource])
  }

  @Test("an Application of another repository makes no cluster")
  func noCluster() async throws {
    try await Sample([
      "rules/all.yaml": policy("false"), "apps/a.yaml": application("a", "elsewhere"),
      "apps/pod.yaml": pod("a"),
    ])
    .expectErrors(["apps/pod.yaml": "denied"])
  }

  @Test("a policy beside a Kustomization of another repository")
  func besideForeign() async throws {
    let sample = Sample([
      "rules/a.yaml": policy("false"), "rules/b.yaml": flux("far", "elsewhere", source: "other"),
      "rules/c.yaml": pod("c", in: "default"), "apps/a.yaml": pod("a", in: "default"),
    ])
    for name in ["apps/a.yaml", "rules/c.yaml"] {
      try await sample.expectErrors([name: "denied request"], in: [name])
    }
  }

  @Test("two sources with one path both count")
  func twoSources() async throws {
    let sources = ["a.yaml", "b.yaml"].map {
      "{repoURL: '\(ownURL)', path: shop, directory: {include: \($0)}}"
    }
    try await Sample([
      "cluster/app.yaml": application(
        "shop", "unused", "sources: [\(sources.joined(separator: ", "))]"),
      "shop/a.yaml": namespace("shop", level: "restricted"), "shop/b.yaml": pod("a"),
    ]).expectErrors(["shop/b.yaml": "PodSecurity"])
  }

  private let unconnected = [
    "one/app.yaml": application("base", "base"), "two/app.yaml": application("shop", "shop"),
    "base/all.yaml": limitRange(in: "small") + namespace("safe", level: "baseline")
      + policy("object.metadata.name != 'denied'"),
    "shop/policy.yaml": pod("denied"), "shop/limit.yaml": pod("a", in: "small"),
    "shop/security.yaml": pod("a", in: "safe", "hostPID: true"),
  ]
  private let errorsAsOne = [
    "shop/policy.yaml": "denied", "shop/limit.yaml": "maximum cpu",
    "shop/security.yaml": "PodSecurity",
  ]

  @Test("Applications with one destination share their rules")
  func oneDestination() async throws {
    let sample = Sample(unconnected)
    try await sample.expectErrors(errorsAsOne)
    try await sample.expectErrors(["shop/limit.yaml": "maximum cpu"], in: ["shop/limit.yaml"])
    try await sample.expectPass(.exclude("one"))
    sample.write(["one/app.yaml": application("base", "base", destination: far)])
    try await sample.expectPass()
    sample.write(["two/app.yaml": application("shop", "shop", destination: far)])
    try await sample.expectErrors(errorsAsOne)
  }

  @Test("Applications that overlap stay apart")
  func overlapping() async throws {
    let sample = Sample(unconnected)
    sample.write(["copy/pod.yaml": pod("denied", in: "shop"), "other/pod.yaml": pod("other")])
    for (name, path) in [("shop", "other"), ("staging", "shop"), ("staging", "copy")] {
      sample.write(["three/app.yaml": application(name, path)])
      let outcome = try await sample.expectPass()
      #expect(outcome.warns("LimitRanges were not applied"))
      #expect(outcome.warns("namespace safe"))
    }
    try await sample.expectPass(in: ["shop/policy.yaml"])
    try await sample.expectErrors(
      errorsAsOne.merging(["copy/pod.yaml": "denied"]) { $1 }, .with("base"))
  }

  @Test("a mistyped path is no other source")
  func mistypedPath() async throws {
    let sample = Sample([
      "flux/typo.yaml": flux("a", "shpo"),
      "flux/others.yaml": flux("b", "shpo", source: "other") + flux("c", "submodule/shop"),
      "one/typo.yaml": application("a", "shpo", source: "targetRevision: HEAD"),
      "one/old.yaml": application("b", "gone", source: "targetRevision: v1"),
      "two/app.yaml": application("shop", "shop"), "shop/a.yaml": pod("a"),
      "example/cluster/all.yaml": flux("a", "apps"), "example/apps/a.yaml": pod("a"),
    ])
    sample.tree["submodule"] = .folder
    try await sample.expectErrors(["flux/typo.yaml": "no folder", "one/typo.yaml": "no folder"])
  }

  @Test("a tenant may call its source flux-system", arguments: ["deploy", "./"])
  func tenant(path: String) async throws {
    let outcome = try await Sample(["cluster/all.yaml": flux("a", path, in: "tenant")]).expectPass()
    #expect(outcome.subjects(.otherSource) == ["\(path) of Kustomization tenant/a"])
  }

  @Test("a namespace that Argo CD labels")
  func managedNamespace() async throws {
    let sample = Sample([
      "cluster/app.yaml": application("shop", "shop", restrictsNamespace),
      "shop/a.yaml": pod("a", "hostPID: true"),
    ])
    try await sample.expectErrors(["shop/a.yaml": "hostPID"], in: ["shop/a.yaml"])
    sample.write(["shop/namespace.yaml": namespace("shop", level: "privileged")])
    #expect(
      try await sample.expectPass().subjects(.unmodelled).first?.contains(
        "managedNamespaceMetadata") == true)
  }

  @Test("a namespace of an Application that is not followed")
  func unfollowedNamespace() async throws {
    let sample = Sample([
      "cluster/app.yaml": application("shop", "shop"), "shop/a.yaml": pod("a", "hostPID: true"),
    ])
    for (url, source) in [(ownURL, "chart: c"), ("https://example.test/team/other.git", "")] {
      let destination = "\(localServer), namespace: shop"
      sample.write([
        "infra/app.yaml": application(
          "other", "elsewhere", url: url, source: source, destination: destination,
          restrictsNamespace)
      ])
      try await sample.expectErrors(["shop/a.yaml": "hostPID"])
    }
  }

  @Test("the settings of a directory win over a kustomization")
  func directory() async throws {
    let sample = Sample([
      "cluster/a.yaml": application("shop", "shop", source: "directory: {recurse: true}"),
      "shop/a.yaml": policy("false"),
      "shop/kustomization.yaml": "resources: [a.yaml]", "shop/b.yaml": pod("b", in: "default"),
    ])
    try await sample.expectErrors(["shop/b.yaml": "denied request"])
    try await sample.expectClean(in: ["shop/a.yaml"])
  }

  @Test("a link that is not read in its folder is reported")
  func links() async throws {
    let sample = Sample([
      "one/a.yaml": flux("shop", "shop"), "shop/kustomization.yaml": "resources: [a.yaml]",
      "shop/a.yaml": pod("a", in: "default"),
      "two/b.yaml": pod("b", in: "default"), "copy/a.yaml": pod("c", in: "default"),
    ])
    sample.tree["two/a.yaml"] = .link("../one/a.yaml")
    sample.tree["copy/kustomization.yaml"] = .link("../shop/kustomization.yaml")
    #expect(try await sample.check().warnings.count { $0.contains("it is a link") } == 2)
    sample.write(["two/sync.yaml": flux("flux-system", "two")])
    #expect(try await sample.check().warnings.count { $0.contains("it is a link") } == 1)
  }

  @Test("a line that several clusters render is reported once, with its count")
  func repeats() async throws {
    let sample = Sample(["shop/a.yaml": pod("a", in: "default", "dnsPolicy: Nope")])
    for name in ["one", "two", "three"] {
      sample.write(["clusters/\(name)/all.yaml": flux("shop", "shop")])
    }
    let outcome = try await sample.check()
    let lines = outcome.text.split(separator: "\n").filter { $0.contains("Nope") }
    #expect(lines.count == 1)
    #expect(lines.first?.hasSuffix("(3 times, first rendered by ./clusters/one/all.yaml)") == true)
    #expect(outcome.findings.summary.failed == 3)
    #expect(outcome.builds.count == 1)
  }
}
