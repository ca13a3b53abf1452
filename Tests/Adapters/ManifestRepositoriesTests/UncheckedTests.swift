import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("What is not checked is never valid")
struct UncheckedTests {
  private let objects = [
    "shop/a.yaml": pod("good", in: "default") + pod("bad", in: "default", "dnsPolicy: Nope")
  ]

  @Test(
    "a setting that is not evaluated leaves the objects of its sync unchecked",
    arguments: [
      ["spec.patchesStrategicMerge", flux("shop", "shop", "patchesStrategicMerge: [{kind: Pod}]")],
      ["spec.ofTheFuture", flux("shop", "shop", "ofTheFuture: true")],
      ["spec.postBuild.mode", flux("shop", "shop", "postBuild: {mode: lax}")],
      [
        "spec.postBuild.substituteFrom[0].key",
        flux("shop", "shop", variables(from: "Secret", "a, key: b")),
      ],
      ["spec.targetNamespace", flux("shop", "shop", "targetNamespace: [a]")],
      [
        "spec.filter of GitRepository",
        flux("shop", "shop") + fluxSource("GitRepository", "flux-system", "filter: a"),
      ],
      [
        "includes",
        flux("shop", "shop")
          + fluxSource("GitRepository", "flux-system", "include: [{toPath: shop/more}]"),
      ],
      [
        "spec.source.directory.disableExtensionFilter",
        application("shop", "shop", source: "directory: {disableExtensionFilter: true}"),
      ],
      [
        "spec.source.directory.include",
        application("shop", "shop", source: "directory: {include: '{a.yaml'}"),
      ],
      [
        "spec.source.kustomize.version",
        application("shop", "shop", source: "kustomize: {version: v3}"),
      ],
      ["spec.syncPolicy.hooks", application("shop", "shop", "syncPolicy: {hooks: [a]}")],
    ])
  func unmodelled(setting: [String]) async throws {
    let sample = Sample(objects.merging(["cluster/a.yaml": setting[1]]) { $1 })
    for path in [".", "shop/a.yaml"] {
      let outcome = try await sample.expectPass(in: [path])
      #expect(outcome.valid.isEmpty)
      #expect(outcome.subjects(.uncertain) == ["v1/Pod", "v1/Pod"])
      #expect(outcome.subjects(.unmodelled).contains { $0.contains(setting[0]) }, "\(outcome.text)")
      #expect(outcome.warns("Nope"))
      #expect(try await sample.check([path], .failOnUnchecked).verdict.gaps.contains(.unmodelled))
    }
  }

  @Test("settings without a bearing on the verdict change nothing")
  func irrelevant() async throws {
    let syncs = [
      flux(
        "shop", "shop",
        "interval: 1m, prune: true, force: true, timeout: 1m, healthChecks: [{kind: Pod}], ofTheFuture: false"
      ),
      application(
        "shop", "shop", source: "name: a, directory: {jsonnet: {}}",
        "syncPolicy: {automated: {prune: true}}, info: [{name: a}]"),
    ]
    for sync in syncs {
      let outcome = try await Sample(objects.merging(["cluster/a.yaml": sync]) { $1 }).expectErrors(
        ["shop/a.yaml": "Nope"])
      #expect(outcome.causes == [.missingSchema])
    }
  }

  @Test("the syncs below an uncertain one are uncertain too")
  func inherited() async throws {
    let sample = Sample(objects).bootstrap(flux("apps", "apps", "ofTheFuture: true"))
    sample.write(["apps/shop.yaml": flux("shop", "shop")])
    #expect(try await sample.expectPass().valid.isEmpty)
  }

  @Test(
    "a setting that only decides whether a sync succeeds leaves the sync itself unchecked",
    arguments: [
      "serviceAccountName: tenant", "dependsOn: [{name: flux-system, readyExpr: 'true'}]",
    ])
  func ownObject(setting: String) async throws {
    let crd = orders().replacing("example.test", with: "kustomize.toolkit.fluxcd.io")
      .replacing("orders", with: "kustomizations").replacing("Order", with: "Kustomization")
    let sample = Sample(["shop/a.yaml": configMap("a"), "../crd.yaml": crd]).bootstrap(
      flux("shop", "shop", setting))
    let outcome = try await sample.check(.with("../crd.yaml"), .failOnUnchecked)
    #expect(outcome.valid.map { $0.split(separator: "/").last } == ["a", "flux-system"])
    #expect(outcome.verdict.gaps.count == 1)
    try await sample.expectPass(
      .with("../crd.yaml"), .failOnUnchecked, .allow(try #require(outcome.verdict.gaps.first)))
  }

  @Test("what the walk cannot settle is a gap")
  func unsettled() async throws {
    let cases: [(words: String, files: [String: String])] = [
      (
        "further changes",
        [
          "cluster/all.yaml": flux(
            "flux-system", "cluster", "postBuild: {substitute: {A: 'x${A}'}}")
        ]
      ),
      (
        "ResourceSet apps",
        ["set.yaml": object("fluxcd.controlplane.io/v1", "ResourceSet", "apps", "spec: {}")]
      ),
      (
        "a second form",
        [
          "cluster/all.yaml": flux("one", "one") + flux("two", "two"),
          "shop/a.yaml": pod("a", in: "default"),
          "one/all.yaml": flux("shop", "shop"),
          "two/all.yaml": flux("shop", "shop", "targetNamespace: default"),
        ]
      ),
      (
        "the path ${PLACE}",
        [
          "cluster/all.yaml": flux("apps", "apps", variables(from: "Secret", "absent")),
          "apps/a.yaml": flux("shop", "${PLACE}"),
        ]
      ),
    ]
    for (words, files) in cases {
      let outcome = try await Sample(files).expectPass()
      #expect(outcome.subjects(.unmodelled).contains { $0.contains(words) }, "\(outcome.text)")
    }
  }

  // MARK: Unread input

  @Test("a subfolder with manifests fails until it is read or excluded")
  func subfolders() async throws {
    let sample = Sample([
      "app/a.yaml": configMap("a"), "app/docs/values.yaml": "kind: big",
      "app/chart/Chart.yaml": "name: c",
      "app/chart/templates/a.yaml": configMap("'{{ .Values.name }}'"),
    ])
    try await sample.expectPass(in: ["app"], .notRecursive)

    for (file, text) in [
      ("app/team/deep/b.yaml", configMap("b")),
      ("app/team/kustomization.yaml", "resources: []"),
    ] {
      sample.tree["app/team"] = nil
      sample.write([file: text])
      let outcome = try await sample.check(["app"], .notRecursive)
      #expect(outcome.verdict.gaps == [.subfolder])
      #expect(outcome.subjects(.subfolder) == ["app/team"])
      try await sample.expectPass(in: ["app"], .notRecursive, .exclude("team"))
      try await sample.expectPass(in: ["app"])
    }
  }

  @Test("a subfolder that a kustomization includes is read")
  func includedSubfolder() async throws {
    try await Sample([
      "app/kustomization.yaml": "resources: [base]",
      "app/base/kustomization.yaml": "resources: [a.yaml]", "app/base/a.yaml": configMap("a"),
    ]).expectClean(in: ["app"], .notRecursive, .failOnUnchecked)
  }

  @Test("a linked folder is a subfolder, unless its files are read anyway")
  func linkedFolder() async throws {
    let sample = Sample(["shop/a.yaml": pod("a"), "other/b.yaml": pod("b")])
    sample.tree["shop/more"] = .link("../other")
    sample.tree["shop/itself"] = .link(".")
    let outcome = try await sample.check(["shop"])
    #expect(outcome.verdict.gaps == [.subfolder])
    #expect(outcome.subjects(.subfolder) == ["shop/more"])
    try await sample.expectClean(in: ["shop", "shop/more"])
    try await sample.expectClean()
  }

  @Test("a remote base fails until it is fetched or excluded", arguments: [".", "shop/a.yaml"])
  func remoteBases(path: String) async throws {
    let url = "https://example.test/team/other//base?ref=v1"
    let sample = Sample([
      "shop/kustomization.yaml": "resources: [a.yaml, '\(url)']", "shop/a.yaml": pod("a"),
    ])
    let outcome = try await sample.check([path])
    #expect(outcome.verdict.gaps == [.remoteBase])
    #expect(outcome.valid == ["pod/a"])

    for pattern in [url, "https://example.test/team", "https://*"] {
      #expect(
        try await sample.expectPass(in: [path], .exclude(pattern), .failOnUnchecked).causes == [
          .excludedBase
        ])
    }
    try await sample.expectPass(in: [path], .allow(.remoteBase))
    sample.write(["../b.yaml": pod("b")])
    #expect(try await sample.check(["../b.yaml"], .with(path)).verdict.gaps == [.remoteBase])
    #expect(try await !sample.check([path], .exclude("https://example.test/other")).passes)
  }

  @Test("a remote component may change any object", .kustomize)
  func remoteComponent() async throws {
    let outcome = try await Sample(
      .kustomize,
      [
        "kustomization.yaml":
          "{resources: [a.yaml], components: ['https://example.test/team/other//part']}",
        "a.yaml": pod("a"),
      ]
    ).check(["a.yaml"])
    #expect(outcome.verdict.gaps == [.remoteBase])
    #expect(outcome.valid.isEmpty)
  }

  @Test("charts are counted, and fail only a strict run")
  func charts() async throws {
    let sample = Sample(["shop/a.yaml": release("a") + release("b")]).bootstrap(
      flux("shop", "shop"))
    #expect(try await sample.expectPass().text.contains("2 Helm charts were not rendered"))
    #expect(
      try await sample.check(.skip("Kustomization"), .skip("HelmRelease"), .failOnUnchecked).verdict
        .gaps == [.unrenderedChart])
    try await sample.expectPass(
      .skip("Kustomization"), .skip("HelmRelease"), .failOnUnchecked, .allow(.unrenderedChart))

    let chart = Sample([
      "a.yaml": configMap("a"), "chart/Chart.yaml": "name: c",
      "chart/templates/a.yaml": "{{ .Values.a }}",
    ])
    try await chart.expectPass()
    #expect(try await chart.check(.failOnUnchecked).verdict.gaps == [.chart])
  }

  // MARK: Files that are no manifests

  @Test(
    "a file that is plainly no manifest is listed, and fails nothing",
    arguments: [
      ["repositories.yaml", "apiVersion: ''\nrepositories: [{name: a}]"],
      ["index.yaml", "apiVersion: v1\nentries: {}"],
      ["values.yaml", "kind: DaemonSet\nreplicas: 2"],
      ["Chart.yaml", "apiVersion: v2\nname: chart"],
      ["dashboards.yaml", "apiVersion: 1\nproviders: []"],
      ["skaffold.yaml", object("skaffold/v3", "Config", "a")],
      ["secret.yaml", "\0GITCRYPT\0\u{1}\u{2}"], ["vault.yaml", "$ANSIBLE_VAULT;1.1;AES256\n6162"],
      ["age.yaml", "age-encryption.org/v1\n-> X25519 a\n\u{1}"],
    ])
  func otherFiles(file: [String]) async throws {
    let sample = Sample(["app/a.yaml": configMap("a"), "other/" + file[0]: file[1]])
    for path in [".", "other/" + file[0]] {
      let outcome = try await sample.expectPass(in: [path], .failOnUnchecked)
      #expect(
        outcome.subjects(.otherTool) + outcome.subjects(.encryptedFile) == ["other/" + file[0]])
    }
  }

  @Test("an encrypted resource is left out of its build")
  func encryptedResource() async throws {
    let files = ["shop/a.yaml": configMap("a"), "shop/secret.yaml": "\0GITCRYPT\0\u{1}"]
    let appliers = [
      ["shop/kustomization.yaml": "resources: [a.yaml, secret.yaml]"],
      ["cluster/a.yaml": application("shop", "shop")],
    ]
    for applier in appliers {
      let outcome = try await Sample(files.merging(applier) { $1 }).expectPass(
        in: ["shop"], .failOnUnchecked)
      #expect(outcome.valid == ["configmap/a"])
      #expect(outcome.causes == [.encryptedFile])
    }
    try await Sample(files).bootstrap(flux("shop", "shop")).expectErrors([
      "shop/secret.yaml": "Flux decrypts only SOPS"
    ])
  }

  @Test(
    "a broken manifest is no file of another tool",
    arguments: [
      ["tab.yaml", "apiversion: v1\nkind: Pod\nmetadata:\n\tname: a\n"],
      ["list.yaml", "- {apiVersion: v1, kind: Pod, metadata: {name: a}}"],
      ["case.yaml", "ApiVersion: v1\nKind: Pod\nMetadata: {name: a}"],
      ["bare.yaml", "kind: Pod\nspec: {}"],
      [
        "group.yaml",
        flux("a", "a").replacing(
          "kustomize.toolkit.fluxcd.io/v1", with: "kustomize.config.k8s.io/v1beta1"),
      ],
      ["chart/templates/plain.yaml", configMap("A")],
    ])
  func brokenManifests(file: [String]) async throws {
    let outcome = try await Sample([file[0]: file[1], "chart/Chart.yaml": "name: chart"]).check([
      file[0]
    ])
    #expect(!outcome.passes || outcome.causes == [.missingSchema], "\(outcome.text)")
  }

  @Test("the values that an Application takes from another source are no manifest")
  func sharedValues() async throws {
    func logs(_ file: String) -> String {
      let chart =
        "{repoURL: 'https://charts.example.test', chart: logs, helm: {valueFiles: [$values/\(file)]}}"
      return application(
        "logs", "unused", "sources: [\(chart), {repoURL: '\(ownURL)', ref: values}]")
    }
    let sample = Sample([
      "argo/logs.yaml": logs("logs/values.yaml"),
      "logs/values.yaml": "kind: DaemonSet\nmetadata: {a: b}",
    ])
    #expect(try await sample.expectPass().subjects(.otherTool) == ["logs/values.yaml"])

    sample.write([
      "argo/logs.yaml": logs("logs/valuse.yaml"), "argo/shop.yaml": application("shop", "shop"),
      "shop/a.yaml": pod("a"),
    ])
    try await sample.expectErrors(["argo/logs.yaml": "no file logs/valuse.yaml"], .exclude("logs"))
  }

  @Test("a file that Argo CD does not render")
  func skipDirective() async throws {
    let sample = Sample([
      "cluster/a.yaml": application("shop", "shop"),
      "shop/a.yaml": "# +argocd:skip-file-rendering\n" + pod("a", in: "default", "dnsPolicy: Nope"),
    ])
    for path in [".", "shop/a.yaml"] {
      #expect(try await sample.expectPass(in: [path]).subjects(.otherTool).count == 1)
    }
    sample.write(["cluster/a.yaml": flux("shop", "shop")])
    try await sample.expectErrors(["shop/a.yaml": "Nope"])
  }

  // MARK: Schemas

  @Test("a field that a catalog lacks is an error, unless it is allowed and may be new")
  func unlistedFields() async throws {
    let sample = Sample(["new.yaml": order("a", "spec: {courier: {}}")])
    try await sample.expectErrors(["new.yaml": "courier"], .schema(orderSchema))
    let outcome = try await sample.expectPass(
      .schema(orderSchema), .allow(.unlistedField), .failOnUnchecked)
    #expect(outcome.warns("no field \"courier\""))
    #expect(outcome.causes == [.unlistedField])

    let mistakes = [
      "sizes": "spec: {sizes: 1}", "szie": "spec: {szie: 1}", "labels": "spec: {labels: {}}",
      "size=1000": "spec: {size=1000: 1}",
      "beside": "beside: 1", "large": "spec: {courier: {}, size: 6}",
    ]
    for (word, fields) in mistakes {
      sample.write(["new.yaml": order("a", fields)])
      try await sample.expectErrors(
        ["new.yaml": word], .schema(orderSchema), .allow(.unlistedField))
    }

    sample.write([
      "new.yaml": order("a", "spec: {courier: {}}"),
      "../crd.yaml": orders(
        schema: "properties: {spec: {type: object, properties: {size: {type: integer}}}}"),
    ])
    try await sample.expectErrors(
      ["new.yaml": "courier"], .schema(orderSchema), .allow(.unlistedField), .with("../crd.yaml"))
  }

  @Test("the constraints of a catalog apply or are reported")
  func constraints() async throws {
    let schema = """
      {"type": "object", "properties": {"spec": {"type": "object", "required": ["note"], "properties": {
        "note": {"type": ["string", "null"]}, "fixed": {"type": "string", "const": "a"}, "port": {"type": ["integer", "string"]},
        "size": {"type": "integer", "exclusiveMinimum": 0}, "host": {"type": "string", "pattern": "(?!x)"},
        "rule": {"type": "string", "x-kubernetes-validations": [{"rule": "self.unknown()"}]}}}}}
      """
    func check(_ values: String) async throws -> Sample.Outcome {
      try await Sample(["a.yaml": order("a", "spec: {note: null, \(values)}")]).check(
        .schema(schema))
    }
    #expect(try await check("fixed: a, port: 1, size: 1").text == "1 valid, 0 invalid, 0 skipped\n")
    #expect(
      try await check("host: a, rule: a").findings.warnings.map(\.omission?.cause) == [
        .unusableConstraint, .unusableConstraint,
      ])
    for wrong in ["fixed: b", "port: true", "size: 0"] {
      #expect(try await !check(wrong).passes)
    }
  }

  @Test("the input wins over what the cluster has")
  func precedence() async throws {
    let rules = policy("object.metadata.name != params.data.denied", parameters: "names")
    let outcome = try await Sample([
      "../old.yaml": orders(schema: "properties: {size: {type: integer}}")
        + configMap("names", "denied: a") + rules,
      "crds/crd.yaml": orders(schema: "properties: {size: {type: string}}"),
      "pod.yaml": pod("b") + configMap("names", "denied: b"),
      "app/kustomization.yaml": "resources: [order.yaml]", "app/order.yaml": order("a", "size: 1"),
    ]).expectErrors(["app/order.yaml": "string", "pod.yaml": "denied"], .with("../old.yaml"))
    #expect(outcome.warns("applied only to its own objects"))
  }

  @Test("a CRD that no cluster applies does not rule out another version")
  func outdatedCRD() async throws {
    let sample = Sample([
      "archive/crd.yaml": orders(schema: "properties: {size: {type: integer}}"),
      "shop/a.yaml": order("a", in: "default", "size: big"),
    ]).bootstrap(flux("shop", "shop"))
    try await sample.expectErrors(["shop/a.yaml": "size"])
    sample.write(["shop/a.yaml": object("example.test/v2", "Order", "a", in: "default")])
    #expect(
      try await sample.expectPass().subjects(.missingSchema).contains("example.test/v2/Order"))
  }

  @Test("a manifest may begin with long comments")
  func longComments() async throws {
    let comments = String(
      repeating: "# " + String(repeating: "a", count: 1_021) + "\n", count: 1_025)
    try await Sample(["a.yaml": comments + configMap("A")]).expectErrors(["a.yaml": "metadata.name"]
    )
  }

  @Test("a release lacks what later ones added")
  func releases() async throws {
    let sample = Sample([
      "kind.yaml": object("resource.k8s.io/v1", "DeviceClass", "a", "spec: {}"),
      "field.yaml": pod("a", "resources: {limits: {cpu: '1'}}"),
    ])
    try await sample.expectErrors(
      ["kind.yaml": "release with it is 1.34", "field.yaml": "release with it is 1.32"],
      .release("1.30"))
    try await sample.expectErrors(["kind.yaml": "in Kubernetes 1.33"], .release("v1.33.2"))
    try await sample.expectPass(.release("1.34"))
  }
}
