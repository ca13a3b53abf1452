import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("What Argo CD refuses")
struct ArgoRuleTests {
  private static let far = "server: 'https://far.example.test'"
  private static let everywhere =
    "sourceRepos: ['*'], destinations: [{server: '*', namespace: '*'}]"

  @Test(
    "a source whose settings do not fit its folder",
    arguments: [
      ["has no kustomization", application("shop", "shop", source: "kustomize: {namePrefix: a-}")],
      [
        "both kustomize and directory",
        application(
          "shop", "shop", source: "kustomize: {namePrefix: a-}, directory: {recurse: true}"),
      ],
      [
        "has no Chart.yaml",
        application("shop", "shop", source: "helm: {valueFiles: [values.yaml]}"),
      ],
      ["starts with /", application("shop", "/shop")],
      [
        "either a name or a server",
        application("shop", "shop", destination: "\(localServer), name: in-cluster"),
      ],
    ])
  func sources(mistake: [String]) async throws {
    try await Sample(["cluster/a.yaml": mistake[1], "shop/a.yaml": configMap("a")]).expectErrors([
      "cluster/a.yaml": mistake[0]
    ])
  }

  @Test("it reads its own settings, and objects that only kustomize would drop")
  func plainFolder() async throws {
    try await Sample([
      "cluster/a.yaml": application("shop", "shop"), "shop/.argocd-source.yaml": "kustomize: [",
      "shop/a.yaml": configMap("A, annotations: {config.kubernetes.io/local-config: 'true'}"),
    ]).expectErrors(["shop/.argocd-source.yaml": ":", "shop/a.yaml": "metadata.name"])
  }

  @Test("the value files of a chart")
  func valueFiles() async throws {
    let sample = Sample([
      "chart/Chart.yaml": "name: chart", "chart/live.yaml": "a: b",
      "cluster/a.yaml": application(
        "shop", "chart", source: "helm: {valueFiles: [live.yaml, $other/a.yaml, lvie.yaml]}"),
    ])
    try await sample.expectErrors(["cluster/a.yaml": "lvie.yaml does not exist"])
    sample.write([
      "cluster/a.yaml": application(
        "shop", "chart", source: "helm: {valueFiles: [lvie.yaml], ignoreMissingValueFiles: true}")
    ])
    try await sample.expectPass()
  }

  @Test("only Argo CD restricts what kustomize loads")
  func loadRestrictions() async throws {
    let sample = Sample([
      "cluster/a.yaml": flux("shop", "shop"),
      "shop/kustomization.yaml": "resources: [../common/a.yaml]", "common/a.yaml": configMap("a"),
    ])
    try await sample.expectPass()

    sample.write([
      "cluster/a.yaml": application("shop", "shop"),
      "argocd.yaml": configMap(
        "argocd-cm",
        "kustomize.buildOptions: --enable-helm, note: --load-restrictor LoadRestrictionsNone"),
    ])
    try await sample.expectErrors([
      "shop/kustomization.yaml": "--load-restrictor LoadRestrictionsNone"
    ])
    try await sample.expectPass(.unrestrictedLoading)
    for separator in [" ", "="] {
      sample.write([
        "argocd.yaml":
          "configs: {cm: {kustomize.buildOptions: --load-restrictor\(separator)LoadRestrictionsNone}}"
      ])
      try await sample.expectPass()
    }
  }

  @Test("a client-side apply copies the object into an annotation")
  func largeObjects() async throws {
    let data = "json: \(String(repeating: "a", count: 300_000))"
    let sample = Sample([
      "cluster/a.yaml": application("shop", "shop"), "shop/a.yaml": configMap("board", data),
    ])
    try await sample.expectErrors(["shop/a.yaml": "ServerSideApply=true"])

    for option in ["ServerSideApply=true", "Replace=true"] {
      sample.write([
        "cluster/a.yaml": application("shop", "shop", "syncPolicy: {syncOptions: [\(option)]}")
      ])
      try await sample.expectPass()
    }
    sample.write([
      "cluster/a.yaml": application("shop", "shop"),
      "shop/a.yaml": configMap(
        "board, annotations: {argocd.argoproj.io/sync-options: 'Prune=false, ServerSideApply=true'}",
        data),
    ])
    try await sample.expectPass()
  }

  @Test("an Application stays within its project")
  func projects() async throws {
    let sample = Sample([
      "cluster/a.yaml": application("shop", "shop", "project: team, \(createsNamespace)"),
      "shop/a.yaml": configMap("a", in: nil),
    ])
    func allow(_ repository: String, _ destination: String) {
      sample.write([
        "cluster/project.yaml": project(
          "sourceRepos: [\(repository)], destinations: [\(destination)], clusterResourceWhitelist: [{group: '', kind: Namespace}]"
        )
      ])
    }
    for destination in [
      "{server: '*', namespace: 'sh*'}", "{name: in-cluster, namespace: '{mail,shop}'}",
    ] {
      allow("'https://example.test/team/own'", destination)
      try await sample.expectClean()
    }
    let refusing = [
      "{server: '*', namespace: team}", "{\(Self.far), namespace: '*'}",
      "{server: '*', namespace: '{mail,post}'}",
      "{server: '*', namespace: '*'}, {server: '*', namespace: '!sh*'}",
      "{server: '*', namespace: '*'}, {server: '!https://kubernetes.*', namespace: '*'}",
    ]
    for destination in refusing {
      allow("'*'", destination)
      for path in [".", "cluster/a.yaml", "cluster/project.yaml"] {
        try await sample.expectErrors(["cluster/a.yaml": "among its destinations"], in: [path])
      }
    }
    for repositories in ["'https://example.test/other/*'", "'*', '!https://example.test/team/*'"] {
      allow(repositories, "{server: '*', namespace: shop}")
      #expect(try await sample.expectPass().warns("among its sourceRepos"))
    }
    sample.write(["shop/a.yaml": configMap("a")])
    try await sample.expectErrors(["shop/a.yaml": "does not have the namespace default"])
  }

  @Test("the clusters of a project")
  func destinations() async throws {
    let named = "name: in-cluster"
    // The cluster of the project's entry, that of the Application, and what Argo CD does if that is known.
    let clusters: [(String, String, Bool?)] = [
      (localServer, localServer, true), (localServer, named, true), (named, localServer, true),
      (localServer, Self.far, false),
      ("\(named), \(localServer)", Self.far, false), (Self.far, named, false),
      (Self.far, "name: far", nil), ("name: far", Self.far, nil),
      ("name: near", "name: far", false), ("server: 'https://*.example.test'", Self.far, true),
      (Self.far, "server: 'https://far.example.test/'", true),
    ]
    for (entry, cluster, isPermitted) in clusters {
      for (home, other, isWithin) in [
        ("shop", "shop", true), ("shop", "default", false), ("''", "shop", false),
      ] {
        let outcome = try await Sample([
          "cluster/a.yaml": project(
            "sourceRepos: ['*'], destinations: [{\(entry), namespace: shop}]")
            + application(
              "shop", "shop", destination: "\(cluster), namespace: \(home)", "project: team"),
          "shop/a.yaml": configMap("a", in: other),
        ]).check()
        let isDecided = isPermitted != nil || !isWithin
        #expect(
          outcome.passes == (isPermitted != false && isWithin),
          "\(entry) \(cluster) \(outcome.text)")
        #expect(
          isDecided || outcome.causes.contains(.unmodelled), "\(entry) \(cluster) \(outcome.text)")
      }
    }
  }

  @Test("the kinds of a project")
  func kinds() async throws {
    let sample = Sample([
      "shop/map.yaml": configMap("a"),
      "shop/role.yaml": object("rbac.authorization.k8s.io/v1", "ClusterRole", "shop-reader"),
    ])
    let cases: [(lists: String, refused: [String])] = [
      ("", ["shop/role.yaml"]), ("clusterResourceWhitelist: [{group: '*', kind: '*'}]", []),
      ("clusterResourceWhitelist: [{group: '', kind: '*'}]", ["shop/role.yaml"]),
      ("clusterResourceWhitelist: [{group: 'rbac.*', kind: ClusterRole, name: 'shop-*'}]", []),
      (
        "clusterResourceWhitelist: [{group: '*', kind: '*'}], clusterResourceBlacklist: [{group: '*', kind: ClusterRole}]",
        ["shop/role.yaml"]
      ),
      (
        "namespaceResourceBlacklist: [{group: '', kind: ConfigMap}]",
        ["shop/map.yaml", "shop/role.yaml"]
      ),
      (
        "namespaceResourceWhitelist: [{group: apps, kind: '*'}]",
        ["shop/map.yaml", "shop/role.yaml"]
      ),
    ]
    for (lists, refused) in cases {
      sample.write([
        "cluster/a.yaml": project("\(Self.everywhere), \(lists)")
          + application("shop", "shop", "project: team")
      ])
      #expect(
        try await sample.check().findings.errors.map(Sample.Outcome.file).sorted() == refused,
        "\(lists)")
    }
  }

  @Test("an Application creates its Namespace only if its project allows that")
  func namespaces() async throws {
    let sample = Sample([
      "cluster/project.yaml": project(Self.everywhere), "shop/a.yaml": pod("a"),
      "cluster/a.yaml": application("shop", "shop", "project: team, \(createsNamespace)"),
    ])
    try await sample.expectErrors(["cluster/a.yaml": "no Namespace shop"], .strictReferences)
    sample.write(["cluster/namespace.yaml": namespace("shop", level: "baseline")])
    try await sample.expectClean(.strictReferences)
    sample.write([
      "cluster/a.yaml": application("shop", "shop", "project: team, \(restrictsNamespace)")
    ])
    try await sample.expectErrors(["cluster/a.yaml": "does not have Namespace"])
  }

  @Test("what a project does not settle is unchecked")
  func undecided() async throws {
    let cases: [(words: String, objects: String)] = [
      (
        "spec.permitOnlyProjectScopedClusters",
        project("\(Self.everywhere), permitOnlyProjectScopedClusters: true")
      ),
      (
        "sourceNamespaces",
        project(Self.everywhere).replacing("namespace: argocd", with: "namespace: system")
      ),
      (
        "its destinations",
        project("sourceRepos: ['*']")
          + configMap("argocd-cm", "globalProjects: '- projectName: base'")
      ),
    ]
    for (words, objects) in cases {
      let outcome = try await Sample([
        "cluster/a.yaml": objects + application("shop", "shop", "project: team"),
        "shop/a.yaml": pod("a"),
      ])
      .expectPass()
      #expect(outcome.subjects(.unmodelled).contains { $0.contains(words) }, "\(outcome.text)")
    }
  }
}
