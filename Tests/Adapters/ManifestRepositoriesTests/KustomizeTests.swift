import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("What kustomize gets, and what it says", .kustomize)
struct KustomizeTests {
  @Test("Flux edits the kustomization")
  func fluxEdits() throws {
    let hostname = patch("- {op: add, path: /spec/hostname, value: patched}", of: "Pod")
    let settings = """
      targetNamespace: shop, namePrefix: new-, components: [../extra], patches: [\(hostname)], \
      images: [{name: shop, newTag: '2'}], commonMetadata: {labels: {team: a}}
      """
    let objects = try Sample(
      .kustomize,
      [
        "cluster/all.yaml": flux("flux-system", "./cluster") + flux("shop", "./shop", settings),
        "shop/kustomization.yaml":
          "{resources: [pod.yaml], namePrefix: old-, images: [{name: shop, newName: own/shop, newTag: 1}]}",
        "shop/pod.yaml": pod("a"), "texts/key": "value",
        "extra/kustomization.yaml":
          "{kind: Component, configMapGenerator: [{name: b, files: [../texts/key], options: {disableNameSuffixHash: true}}]}",
      ]
    ).rendered()

    #expect(
      try objects["new-a"]?["metadata"] == yaml("{name: new-a, namespace: shop, labels: {team: a}}")
    )
    #expect(
      try objects["new-a"]?["spec"]
        == yaml(pod("a", image: "'own/shop:2'", "hostname: patched"))["spec"])
    #expect(try objects["new-b"]?["data"] == yaml("key: value"))
  }

  @Test("Argo CD edits the kustomization, also from a file beside it")
  func argoEdits() async throws {
    let settings =
      "replicas: [{name: a, count: 3}, {name: b, count: '4'}], commonLabels: {team: a}, labelWithoutSelector: true"
    let sample = Sample(
      .kustomize,
      [
        "root.yaml": application("root", "shop", source: "kustomize: {\(settings)}"),
        "shop/kustomization.yaml":
          "{resources: [all.yaml], replicas: [{name: a, count: 2}], commonAnnotations: {a: b}}",
        "shop/all.yaml": deployment("a") + deployment("b"),
        "shop/.argocd-source-root.yaml": "{kustomize: {nameSuffix: -new}, path: elsewhere}",
      ])
    let objects = try sample.rendered()
    #expect(["a-new", "b-new"].map { objects[$0]?[path: "spec", "replicas"] } == [3, 4])
    #expect(try objects["a-new"]?[path: "metadata", "labels"] == yaml("team: a"))
    #expect(try objects["a-new"]?[path: "spec", "selector"] == yaml("matchLabels: {app: a}"))

    sample.write([
      "root.yaml": application("root", "shop", source: "kustomize: {commonAnnotations: {a: c}}")
    ])
    try await sample.expectErrors(["root.yaml": "set forceCommonAnnotations"])
  }

  @Test("Argo CD has its own variables")
  func argoVariables() throws {
    let settings =
      "commonLabels: {app: '${ARGOCD_APP_NAME}'}, images: ['shop:$ARGOCD_APP_SOURCE_TARGET_REVISION']"
    let objects = try Sample(
      .kustomize,
      [
        "cluster/a.yaml": application(
          "shop", "shop", source: "targetRevision: v2, kustomize: {\(settings)}"),
        "shop/kustomization.yaml": "resources: [a.yaml]",
        "shop/a.yaml": pod("a") + configMap("b", "k: '${ARGOCD_APP_NAME}'"),
      ]
    ).rendered()
    #expect(objects["a"]?[path: "metadata", "labels", "app"] == "shop")
    #expect(objects["a"]?.list("spec", "containers").first?["image"] == "shop:v2")
    #expect(objects["b"]?[path: "data", "k"] == "${ARGOCD_APP_NAME}")
  }

  @Test("Flux builds a plain folder with kustomize, and Argo CD does not")
  func plainFolders() async throws {
    let sample = Sample(
      .kustomize,
      [
        "cluster/all.yaml": flux("shop", "shop"),
        "shop/map.yaml": configMap("a, annotations: {port: 80}", "cache: off"),
        "shop/pod.yaml": pod("a", in: "default", "hostNetwork: yes"),
      ])
    try await sample.expectErrors(["shop/pod.yaml": "hostNetwork"])

    sample.write(["cluster/all.yaml": application("shop", "shop")])
    let outcome = try await sample.check()
    #expect(Set(outcome.findings.errors.map(Sample.Outcome.file)) == ["shop/map.yaml"])
    #expect(outcome.builds.isEmpty)
  }

  @Test("a repeated key is an error in a file that Flux applies, and none for Argo CD")
  func repeatedKey() async throws {
    let sample = Sample(
      .kustomize,
      ["cluster/all.yaml": flux("shop", "shop"), "shop/map.yaml": configMap("a", "k: one, k: two")])
    #expect(try await sample.check().findings.errors.map(Sample.Outcome.file) == ["shop/map.yaml"])

    sample.write(["cluster/all.yaml": application("shop", "shop")])
    #expect(try await sample.check().errors.isEmpty)
  }

  @Test(
    "a file with the name of a kustomization is one",
    arguments: ["kustomization.yaml", "kustomization.yml", "Kustomization"])
  func names(name: String) async throws {
    let sample = Sample(
      .kustomize,
      [
        "cluster/apps.yaml": flux("apps", "apps"), "apps/shop/\(name)": flux("shop", "base"),
        "base/a.yaml": configMap("a"),
      ])
    try await sample.expectErrors([
      "apps/shop/\(name)": ":5:1: invalid Kustomization: json: unknown field \"spec\""
    ])
    sample.write(["cluster/apps.yaml": flux("apps", "apps/shop")])
    try await sample.expectErrors(["apps/shop/\(name)": "apiVersion"])
  }

  @Test("Flux drops an unknown field only from the kustomization at its path")
  func unknownFields() async throws {
    let sample = Sample(
      .kustomize,
      [
        "cluster/a.yaml": flux("shop", "shop"),
        "shop/kustomization.yaml": "resources: [../base]\nnamespaze: a",
        "base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": configMap("a"),
      ])
    #expect(
      try await sample.expectPass().warns(
        "shop/kustomization.yaml:2:1: Flux ignores the unknown field namespaze"))
    sample.write(["base/kustomization.yaml": "resources: [a.yaml]\nnamespaze: a"])
    try await sample.expectErrors(["base/kustomization.yaml": ":2:1: invalid Kustomization"])
  }

  @Test("an empty kustomization is an error only without Flux")
  func empty() async throws {
    let sample = Sample(
      .kustomize,
      ["cluster/a.yaml": flux("shop", "shop"), "shop/kustomization.yaml": "kind: Kustomization"])
    try await sample.expectPass()
    sample.write(["cluster/a.yaml": application("shop", "shop")])
    try await sample.expectErrors(["shop/kustomization.yaml": "is empty"])
  }

  @Test("an error names the file that has the mistake")
  func blame() async throws {
    let wrong = patch("- {op: replace, path: /spec/none/a, value: 1}", of: "Pod")
    let files = [
      "cluster/a.yaml": flux("shop", "shop"), "shop/kustomization.yaml": "resources: [../base]",
      "base/kustomization.yaml": "{resources: [a.yaml], components: [../part]}",
      "base/a.yaml": pod("a", in: "default"),
      "part/kustomization.yaml": "{kind: Component, commonAnnotations: {a: b}}",
    ]
    let mistakes: [(file: String, text: String, words: String)] = [
      ("cluster/a.yaml", flux("shop", "shop", "patches: [\(wrong)]"), "/spec/none/a"),
      ("cluster/a.yaml", flux("shop", "shop", "components: [../prat]"), "../prat does not exist"),
      ("shop/kustomization.yaml", "{resources: [../base], patches: [\(wrong)]}", "/spec/none/a"),
      ("base/kustomization.yaml", "{resources: [a.yaml], patches: [\(wrong)]}", "/spec/none/a"),
      ("part/kustomization.yaml", "{kind: Component, patches: [\(wrong)]}", "/spec/none/a"),
      ("base/a.yaml", "{apiVersion: v1, kind: Pod, metadata: {}}", "missing metadata.name"),
    ]
    for (file, text, words) in mistakes {
      let outcome = try await Sample(.kustomize, files.merging([file: text]) { $1 }).expectErrors([
        file: words
      ])
      #expect(
        !outcome.text.contains("accumulat") && !outcome.text.contains("keelson-"), "\(outcome.text)"
      )
    }
  }

  @Test("an object that occurs twice, before or after its variables have values")
  func duplicates() async throws {
    let sample = Sample(
      .kustomize, ["shop/a.yaml": configMap("a"), "shop/copy.yaml": configMap("a")]
    )
    .bootstrap(flux("shop", "shop", "postBuild: {substitute: {NAME: a}}"))
    for path in [".", "shop/a.yaml"] {
      try await sample.expectErrors(["shop/copy.yaml": "shop/a.yaml has it too"], in: [path])
    }
    sample.write(["shop/copy.yaml": configMap("'${NAME}'")])
    #expect(
      try await sample.check().errors.contains { $0.contains("has the ConfigMap default/a too") })
  }

  @Test("a patch that erases the origin hides no object")
  func erasedOrigin() async throws {
    let erasing = patch("- {op: add, path: /metadata/annotations, value: {a: b}}", of: "ConfigMap")
    let sample = Sample(
      .kustomize,
      [
        "kustomization.yaml": "{resources: [a.yaml], patches: [\(erasing)]}",
        "a.yaml": configMap("A"),
      ])
    #expect(try await sample.check(["a.yaml"]).errors.first?.contains("metadata.name") == true)
  }

  @Test("a part that is left out excuses only the patches for it")
  func leftOut() async throws {
    let chart = "helmCharts: [{name: shop}], resources: [../own.yaml]"
    let outcome = try await Sample(
      .kustomize,
      [
        "own.yaml": configMap("own"), "typo/kustomization.yaml": "{\(chart), namespaze: a}",
        "patched/kustomization.yaml": "{\(chart), patches: [\(patch(pod("of-the-chart")))]}",
      ]
    ).expectErrors(["typo/kustomization.yaml": "namespaze"])
    #expect(outcome.valid == ["configmap/own"])
  }

  @Test(
    "the own objects beside a remote base get their patches and a verdict")
  func besideRemoteBase() async throws {
    let start = "resources: [a.yaml, 'https://example.test/base']"
    let sample = Sample(
      .kustomize,
      [
        "a.yaml": pod("a.b"),
        "patches.yaml": pod("far") + object("v1", "Pod", "a.b", "spec: {dnsPolicy: Nope}"),
      ])
    for patches in ["patches: [{path: patches.yaml}]", "patchesStrategicMerge: [patches.yaml]"] {
      sample.write(["kustomization.yaml": "{\(start), namePrefix: new-, \(patches)}"])
      try await sample.expectErrors(["patches.yaml": "Nope"], .exclude("https://*"))
    }

  }

  @Test(
    "an entry for an object of a remote base leaves only the objects that it changes without a verdict",
    arguments: [
      ["replicas: [{name: far, count: 2}]"], ["configMapGenerator: [{name: far, behavior: merge}]"],
      ["secretGenerator: [{name: far, behavior: replace}]"],
      ["vars: [{name: FAR, objref: {apiVersion: v1, kind: Service, name: far}}]", "v1/Pod"],
      [
        "replacements: [{source: {kind: Service, name: far}, targets: [{select: {kind: Pod}, fieldPaths: [spec.hostname]}]}]",
        "v1/Pod",
      ],
      ["replacements: [{path: replacement.yaml}]", "v1/Pod"],
    ])
  func remoteEntries(example: [String]) async throws {
    let sample = Sample(
      .kustomize,
      [
        "base/kustomization.yaml":
          "{resources: [pod.yaml, map.yaml, 'https://example.test/base'], \(example[0])}",
        "base/pod.yaml": pod("a", "hostname: a, nodeSelector: {a: b}").replacing(
          "image: shop", with: "image: shop, args: [$(FAR)]"),
        "base/map.yaml": configMap("Bad_"),
        "base/replacement.yaml":
          "{source: {kind: Service}, targets: [{select: {kind: Pod}, fieldPaths: [spec.hostname]}]}",
        "overlay/kustomization.yaml": "{resources: [../base], namespace: default}",
      ])
    let outcome = try await sample.expectErrors(
      ["base/map.yaml": "metadata.name"], .exclude("https://*"), .failOnUnchecked)
    #expect(outcome.subjects(.unpatched) == Array(example.dropFirst()))
    #expect(outcome.verdict.gaps == (example.count > 1 ? [.unpatched] : []))
  }

  @Test("a patch may need what a remote one adds")
  func remotePatch() async throws {
    let later = patch("- {op: replace, path: /spec/volumes/2, value: b}", of: "Pod")
    let outcome = try await Sample(
      .kustomize,
      [
        "kustomization.yaml":
          "{resources: [a.yaml], patches: [{path: 'https://example.test/a.yaml'}, \(later)]}",
        "a.yaml": pod("a"),
      ]
    ).expectPass(.allow(.remoteBase))
    #expect(outcome.warns("/spec/volumes/2"))
    #expect(outcome.valid.isEmpty)
  }

  @Test("an undefined variable is reported where it is written")
  func variablePlaces() async throws {
    let outcome = try await Sample(
      .kustomize,
      [
        "shop/kustomization.yaml":
          "{resources: [a.yaml], patches: [{path: patch.yaml}], configMapGenerator: [{name: scripts, namespace: default, files: [run.sh]}]}",
        "shop/a.yaml": pod("a", in: "default"),
        "shop/patch.yaml": pod("a", in: "default", image: "'shop:${TAG}'"),
        "shop/run.sh": "set -e\n\necho ${HOME}\n",
      ]
    ).bootstrap(flux("shop", "shop", "postBuild: {substitute: {A: a}}"))
      .expectErrors(["shop/patch.yaml": "TAG", "shop/run.sh": "HOME"])
    #expect(Set(outcome.findings.errors.map(\.position?.line)) == [3, 5])
  }

  @Test("a bootstrap is followed as it is rendered")
  func renderedBootstrap() async throws {
    let sample = Sample(
      .kustomize,
      [
        "cluster/flux-system/sync.yaml": flux("flux-system", "cluster"),
        "cluster/a.yaml": pod("a", in: "default", "dnsPolicy: '${P}'"),
      ])
    func move(to path: String) {
      let change = patch(flux("flux-system", path, "postBuild: {substitute: {P: Nope}}"))
      sample.write([
        "cluster/flux-system/kustomization.yaml": "{resources: [sync.yaml], patches: [\(change)]}"
      ])
    }
    move(to: "cluster")
    for path in [".", "cluster/flux-system/kustomization.yaml"] {
      try await sample.expectErrors(["cluster/a.yaml": "Nope"], in: [path])
    }
    sample.write(["moved/b.yaml": pod("b", in: "default", "dnsPolicy: '${P}'")])
    move(to: "moved")
    try await sample.expectErrors(["moved/b.yaml": "Nope"])
  }

  @Test("an Application that manages itself patches the others")
  func selfManaged() throws {
    let change = patch(application("shop", "shop", source: "kustomize: {namePrefix: new-}"))
    let objects = try Sample(
      .kustomize,
      [
        "apps/all.yaml": application("shop", "shop")
          + application("root", "apps", source: "kustomize: {patches: [\(change)]}"),
        "apps/kustomization.yaml": "resources: [all.yaml]",
        "shop/kustomization.yaml": "resources: [a.yaml]",
        "shop/a.yaml": pod("a"),
      ]
    ).rendered()
    #expect(objects.keys.sorted() == ["new-a", "root", "shop"])
  }

  @Test("an object that is also applied by hand")
  func alsoByHand() async throws {
    let change = patch(pod("a", in: "shop", "dnsPolicy: Nope"))
    let sample = Sample(
      .kustomize,
      [
        "cluster/kustomization.yaml": "{resources: [all.yaml, ../shop], patches: [\(change)]}",
        "cluster/all.yaml": flux("shop", "shop"), "shop/kustomization.yaml": "resources: [a.yaml]",
        "shop/a.yaml": pod("a", in: "shop"),
      ])
    #expect(try await !sample.expectPass().text.contains("more than once"))
    for elsewhere in ["targetNamespace: other", "kubeConfig: {secretRef: {name: spoke}}"] {
      sample.write(["cluster/all.yaml": flux("shop", "shop", elsewhere)])
      try await sample.expectErrors(["shop/a.yaml": "Nope"])
    }
  }

  @Test("a Kustomization that is switched off may rely on the patches of its neighbours")
  func switchedOff() async throws {
    let placing = patch(
      "- {op: add, path: /spec/targetNamespace, value: default}", of: "Kustomization")
    let outcome = try await Sample(
      .kustomize,
      [
        "cluster/all.yaml": flux("apps", "apps", "patches: [\(placing)]"),
        "apps/kustomization.yaml": "resources: [used.yaml]",
        "apps/used.yaml": flux("used", "shop"), "apps/unused.yaml": flux("unused", "old"),
        "shop/a.yaml": pod("a"), "old/a.yaml": pod("b") + pod("c", "dnsPolicy: Nope"),
      ]
    ).expectPass(.skip("Kustomization"), .failOnUnchecked)
    #expect(outcome.valid == ["pod/a"])
    #expect(outcome.warns("Nope"))
    #expect(outcome.subjects(.switchedOff).count == 1)
  }

  @Test("a patch labels the namespace of a chart")
  func patchedNamespace() async throws {
    let chart = application("other", "elsewhere", source: "chart: c")
    let change = patch(
      object(
        "argoproj.io/v1alpha1", "Application", "other", in: "argocd",
        "spec: {\(restrictsNamespace)}"))
    try await Sample(
      .kustomize,
      [
        "infra/kustomization.yaml": "{resources: [a.yaml], patches: [\(change)]}",
        "infra/a.yaml": chart,
        "cluster/a.yaml": application("shop", "shop"),
        "shop/a.yaml": pod("a", in: "other", "hostPID: true"),
      ]
    ).expectErrors(["shop/a.yaml": "hostPID"])
  }

  @Test("a file whose objects a patch deletes is reported")
  func deleted() async throws {
    let deletion = patch(object("v1", "Pod", "a", "$patch: delete"))
    let outcome = try await Sample(
      .kustomize,
      [
        "shop/kustomization.yaml": "{resources: [a.yaml, b.yaml], patches: [\(deletion)]}",
        "shop/a.yaml": pod("a", "dnsPolicy: Nope"), "shop/b.yaml": pod("b"),
      ]
    ).expectPass(in: ["shop"], .failOnUnchecked)
    #expect(outcome.warnedFiles == ["shop/a.yaml"])
  }

  @Test("a named patch is checked with its objects")
  func namedPatch() async throws {
    let sample = Sample(
      .kustomize,
      [
        "base/kustomization.yaml": "resources: [pod.yaml]", "base/pod.yaml": pod("a"),
        "production/kustomization.yaml": "{resources: [../base], patches: [{path: patch.yaml}]}",
        "production/patch.yaml": object("v1", "Pod", "a", "spec: {hostname: b}"),
        "unrelated.yaml": configMap("A"), "crd.yaml": orders(), "order.yaml": order("a"),
      ])
    #expect(
      try await sample.check(["production/patch.yaml", "order.yaml"]).text
        == "2 valid, 0 invalid, 0 skipped\n")
    sample.write(["production/patch.yaml": object("v1", "Pod", "a", "spec: {hostname: B}")])
    sample.tree[".git"] = nil
    try await sample.expectErrors(
      ["production/patch.yaml": "hostname"], in: ["production/patch.yaml"])
  }

  @Test("replacements tie only their sources to other objects")
  func replacements() async throws {
    func replacing(_ field: String) -> String {
      let target = "{select: {name: shop}, fieldPaths: [spec.\(field)], options: {create: true}}"
      return
        "{resources: [shop.yaml, mail.yaml, source.yaml], replacements: [{source: {kind: ConfigMap, fieldPath: data.\(field)}, targets: [\(target)]}]}"
    }
    let sample = Sample(
      .kustomize,
      [
        "apps/kustomization.yaml": replacing("targetNamespace"),
        "apps/source.yaml": configMap("a", "targetNamespace: default, path: new"),
        "apps/shop.yaml": flux("shop", "shop"), "apps/mail.yaml": flux("mail", "mail"),
        "shop/a.yaml": pod("a"), "mail/a.yaml": configMap("B"), "new/a.yaml": pod("a"),
      ]
    ).bootstrap(flux("apps", "apps"))
    for path in ["shop/a.yaml", "apps/shop.yaml"] {
      try await sample.expectClean(in: [path])
    }
    try await sample.expectErrors(["mail/a.yaml": "metadata.name"], in: ["apps/source.yaml"])

    sample.write(["apps/kustomization.yaml": replacing("path")])
    try await sample.expectErrors(["new/a.yaml": "Flux has no default"], in: ["new/a.yaml"])
  }

  @Test("a patch outside the input may resolve a reference")
  func renamingPatch() async throws {
    let renaming = patch("- {op: replace, path: /metadata/name, value: store}", of: "HelmRelease")
    try await Sample(
      .kustomize,
      [
        "mail/kustomization.yaml": "{resources: [a.yaml], patches: [\(renaming)]}",
        "mail/a.yaml": release("b"),
        "shop/a.yaml": release("a", "dependsOn: [{name: store}]"),
      ]
    ).bootstrap(flux("shop", "shop"), flux("mail", "mail")).expectClean(in: ["shop/a.yaml"])
  }

  @Test("a patch that is encrypted leaves its objects unchecked")
  func encryptedPatch() async throws {
    let outcome = try await Sample(
      .kustomize,
      [
        "kustomization.yaml": "{resources: [a.yaml], patches: [{path: b.yaml}]}",
        "a.yaml": pod("a"), "b.yaml": "\0GITCRYPT\0\u{1}",
      ]
    ).expectPass()
    #expect(outcome.causes == [.encryptedFile, .unpatched])
  }
}
