import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("What Flux refuses")
struct FluxRuleTests {
  @Test("Flux applies hidden files, unless its source ignores them")
  func hiddenFiles() async throws {
    let sample = Sample([
      "cluster/app.yaml": flux("app", "./app"), "app/.extra/map.yaml": configMap("NOT_A_NAME"),
      "app/.github/map.yaml": configMap("NOT_A_NAME"),
    ])
    try await sample.expectErrors(["app/.extra/map.yaml": "NOT_A_NAME"])
    sample.write([
      ".sourceignore": "# Only the app.\r\n/*\r\n!/app/\r\n",
      "app/.sourceignore": ".ext*/**/*.yaml\nmap.yaml/\n*/*/**\n",
    ])
    try await sample.expectErrors(["app/.github/map.yaml": "NOT_A_NAME"])
  }

  @Test("a file that is no manifest")
  func strayFile() async throws {
    let sample = Sample([
      "shop/a.yaml": configMap("a"), "shop/values.yaml": "replicas: 2",
      "shop/empty.yaml": "# nothing\n",
    ])
    .bootstrap(flux("shop", "shop"))
    for path in [".", "shop/values.yaml"] {
      #expect(
        try await !sample.expectErrors(["shop/values.yaml": ".sourceignore"], in: [path]).causes
          .contains(.otherTool))
    }
    sample.write([".sourceignore": "values.yaml\n"])
    try await sample.expectPass()

    sample.tree[".sourceignore"] = nil
    sample.tree["cluster"] = nil
    sample.write(["cluster/apps.yaml": application("shop", "shop")])
    try await sample.expectPass()
  }

  @Test("the templates of a chart are manifests for Flux")
  func templates() async throws {
    try await Sample(["chart/Chart.yaml": "name: chart", "chart/templates/a.yaml": configMap("A")])
      .bootstrap(flux("shop", "chart/templates")).expectErrors([
        "chart/templates/a.yaml": "metadata.name"
      ])
  }

  @Test("a file or a folder that its source lacks")
  func ignoredFiles() async throws {
    try await Sample([
      "shop/kustomization.yaml": "resources: [a.yaml]", "shop/a.yaml": configMap("a"),
      ".sourceignore": "a.yaml\n",
    ])
    .bootstrap(flux("shop", "shop")).expectErrors([
      "shop/kustomization.yaml": "is missing when Flux builds"
    ])
    try await Sample(["shop/a.yaml": configMap("a"), ".sourceignore": "/*\n!/cluster/\n"])
      .bootstrap(flux("shop", "shop")).expectErrors([
        "cluster/apps.yaml": "shop is missing when Flux builds"
      ])
    try await Sample(["shop/a.yaml": configMap("a")])
      .bootstrap(
        flux("shop", "shop"),
        fluxSource("GitRepository", "flux-system", "sparseCheckout: [cluster]")
      )
      .expectErrors(["cluster/apps.yaml": "sparseCheckout"])
  }

  @Test("helmCharts, and a component that is not local", .kustomize)
  func unsupported() async throws {
    let sample = Sample(
      .kustomize,
      [
        "shop/kustomization.yaml": "{resources: [a.yaml], helmCharts: [{name: shop}]}",
        "shop/a.yaml": configMap("a"),
      ])
    try await sample.bootstrap(flux("shop", "shop")).expectErrors([
      "shop/kustomization.yaml": "use a HelmRelease"
    ])
    sample.write(["shop/kustomization.yaml": "resources: [a.yaml]"])
    try await sample.bootstrap(flux("shop", "shop", "components: ['https://example.test/part']"))
      .expectErrors(["cluster/apps.yaml": "local and relative"])
  }

  @Test("the expressions of health checks must parse")
  func healthExpressions() async throws {
    let sample = Sample(["shop/a.yaml": configMap("a")])
    func check(_ expression: String) -> Sample {
      sample.bootstrap(
        flux(
          "shop", "shop",
          "healthCheckExprs: [{apiVersion: v1, kind: Pod, current: \"\(expression)\"}]"))
    }
    try await check(
      "status.conditions.filter(e, e.type == 'Ready').all(e, e.?status.orValue('') == 'True')"
    ).expectClean()
    try await check("status.phase ==").expectErrors([
      "cluster/apps.yaml": "cannot parse the expression"
    ])
  }

  @Test("an encrypted Secret needs decryption")
  func decryption() async throws {
    let secret = object(
      "v1", "Secret", "a", in: "default",
      "stringData: {k: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: 'ENC[a]'}")
    let sample = Sample(["shop/a.yaml": secret])
    try await sample.bootstrap(flux("shop", "shop")).expectErrors([
      "shop/a.yaml": "has no decryption"
    ])
    try await sample.bootstrap(flux("shop", "shop", "decryption: {provider: sops}")).expectPass()
  }

  @Test("Flux has no default namespace")
  func namespaces() async throws {
    let sample = Sample([
      "shop/a.yaml": pod("a"), "shop/b.yaml": release("b", in: nil),
      "shop/c.yaml": object("rbac.authorization.k8s.io/v1", "ClusterRole", "reader"),
    ])
    try await sample.bootstrap(flux("shop", "shop")).expectErrors([
      "shop/a.yaml": "Flux has no default", "shop/b.yaml": "Flux has no default",
    ])
    try await sample.bootstrap(flux("shop", "shop", "targetNamespace: default")).expectClean()
  }

  @Test("only a CRD tells whether a custom resource needs a namespace")
  func customScopes() async throws {
    let sample = Sample(["shop/a.yaml": order("a"), "../crd.yaml": orders()]).bootstrap(
      flux("shop", "shop"))
    #expect(try await sample.expectPass(.schema(orderSchema)).warns("if Order is cluster-scoped"))
    try await sample.expectErrors(["shop/a.yaml": "Flux has no default"], .with("../crd.yaml"))

    sample.write(["shop/a.yaml": order("a", in: "defualt")])
    #expect(try await sample.expectPass().warns("did you mean default?"))
    sample.write(["shop/crd.yaml": orders(scope: "Cluster")])
    try await sample.expectClean()
  }

  @Test("a server-side apply needs unique keys")
  func keys() async throws {
    let sample = Sample([
      "shop/ports.yaml": deployment(
        "a",
        container: "ports: [{name: http, containerPort: 80}, {name: metrics, containerPort: 80}]"),
      "shop/variables.yaml": deployment(
        "b", container: "env: [{name: A, value: x}, {name: A, value: z}]"),
    ])
    for sync in [
      flux("shop", "shop"),
      application("shop", "shop", "syncPolicy: {syncOptions: [ServerSideApply=true]}"),
    ] {
      sample.write(["cluster/a.yaml": sync])
      try await sample.expectErrors([
        "shop/ports.yaml": "duplicate entries", "shop/variables.yaml": "duplicate entries",
      ])
    }
    sample.write(["cluster/a.yaml": application("shop", "shop")])
    try await sample.expectPass()
  }

  // MARK: Artifacts

  /// - Parameter copies: pairs of a path in the source and one in the artifact, and further fields.
  private func artifact(
    at path: String, _ copies: [[String]],
    source: String = "kind: GitRepository, name: flux-system", below: String = "",
    _ spec: String = ""
  ) -> [String: String] {
    let entries = copies.map {
      "{from: '@own/\($0[0])', to: '@artifact/\($0[1])', \($0.dropFirst(2).joined())}"
    }
    let generator = object(
      "source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", "a", in: "flux-system",
      "spec: {sources: [{alias: own, \(source)}], artifacts: [{name: shop, copy: [\(entries.joined(separator: ", "))]}]}"
    )
    return [
      "\(below)cluster/sync.yaml": flux(
        "shop", path, source: "shop", kind: "ExternalArtifact", spec),
      "\(below)cluster/generator.yaml": generator,
    ]
  }

  @Test("an artifact has only what its generator copies")
  func artifactContents() async throws {
    let sample = Sample([
      "apps/base/kustomization.yaml": "resources: [a.yaml]", "apps/base/a.yaml": pod("a"),
      "apps/staging/kustomization.yaml": "resources: [../base]",
    ])
    let both = [["apps/base/**", "base/"], ["apps/staging/**", "staging/"]]
    sample.write(artifact(at: "./staging", both, "targetNamespace: default"))
    #expect(try sample.rendered(.onlyApplied)["a"]?[path: "metadata", "namespace"] == "default")
    try await sample.expectClean()
    sample.write(artifact(at: "./stagign", both))
    try await sample.expectErrors(["cluster/sync.yaml": "copies nothing to ./stagign"])
    sample.write(artifact(at: "./staging", [both[1]], "targetNamespace: default"))
    #expect(try await sample.check().errors.contains { $0.contains("does not copy it") })
  }

  @Test("an artifact is followed if it keeps the layout of its files")
  func artifactLayouts() async throws {
    let sample = Sample(["apps/shop/a.yaml": pod("a"), "extras/b.yaml": configMap("b")])
    let whole = ["apps/**", ""]
    let kept: [(String, [[String]])] = [
      ("./", [whole]), ("./shop", [whole]), ("./apps", [["apps/", ""]]),
      ("./new", [["apps/shop/**", "new/"]]),
      ("./apps/shop", [["apps/shop/", "apps/shop/"]]),
      ("./apps", [["apps/**", "apps/"], ["extras/b.yaml", "extras/"]]),
    ]
    for (path, copies) in kept {
      sample.write(artifact(at: path, copies))
      try await sample.expectErrors(["apps/shop/a.yaml": "Flux has no default"])
    }
    let changed: [[[String]]] = [
      [whole, ["extras/**", ""]], [whole + ["exclude: [a.yaml]"]], [whole + ["ofTheFuture: true"]],
      [["apps/*/*.yaml", ""]],
    ]
    for copies in changed {
      sample.write(artifact(at: "./", copies))
      #expect(try await sample.expectPass().causes.contains(.artifact))
    }
  }

  @Test("mistakes of an ArtifactGenerator")
  func artifactMistakes() async throws {
    let sample = Sample(["apps/a.yaml": configMap("a")])
    sample.write(artifact(at: "./", [["aps/**", ""]]))
    try await sample.expectErrors(["cluster/sync.yaml": "takes this path from aps"])
    sample.write(
      artifact(at: "./", [["apps/**", ""]], source: "kind: GitRepository, name: flux-sytem"))
    #expect(try await sample.expectPass().warns("did you mean flux-system/flux-system?"))
  }

  @Test("an artifact may be made of a packed subfolder")
  func packedArtifact() async throws {
    let sample = Sample([
      "kubernetes/apps/shop/kustomization.yaml": "resources: [a.yaml]",
      "kubernetes/apps/shop/a.yaml": pod("a"),
    ])
    sample.write(
      artifact(
        at: "./apps/shop", [["apps/shop/**", "apps/shop/"]],
        source: "kind: OCIRepository, name: flux-system", below: "kubernetes/"))
    try await sample.expectErrors(["kubernetes/apps/shop/a.yaml": "Flux has no default"])
  }
}
