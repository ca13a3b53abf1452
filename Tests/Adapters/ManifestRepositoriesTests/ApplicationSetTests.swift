import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("The generators of ApplicationSets that need only the repository")
struct ApplicationSetTests {
  private let sample = Sample([
    "apps/shop/a.yaml": configMap("shop", in: nil), "apps/mail/a.yaml": configMap("mail", in: nil),
    "apps/old/a.yaml": configMap("old", in: nil),
  ])
  private let go = "goTemplate: true"

  /// Each Application has its own name as its namespace.
  private func set(_ generators: String, _ name: String, _ path: String, _ spec: String = "")
    -> [String: String]
  {
    let quoted = [name, path].map { Value.string(ByteString($0)).jsonText }
    let template = """
      {metadata: {name: \(quoted[0])}, spec: {source: {repoURL: '\(ownURL)', path: \(quoted[1])}, \
      destination: {\(localServer), namespace: \(quoted[0])}}}
      """
    let fields = "spec: {generators: [\(generators)], template: \(template), \(spec)}"
    return [
      "cluster/set.yaml": object(
        "argoproj.io/v1alpha1", "ApplicationSet", "apps", in: "argocd", fields)
    ]
  }

  private func git(_ settings: String, url: String = ownURL) -> String {
    "{git: {repoURL: '\(url)', revision: HEAD, \(settings)}}"
  }

  private func list(_ elements: String) -> String { "{list: {elements: [\(elements)]}}" }

  /// Returns the ConfigMaps that get a namespace, as `NAMESPACE/NAME`.
  private func placements(_ generators: String, _ name: String, _ path: String, _ spec: String = "")
    throws -> [String]
  {
    sample.write(set(generators, name, path, spec))
    return try sample.objects().filter {
      $0["kind"] == "ConfigMap" && $0[path: "metadata", "namespace"] != nil
    }
    .map { "\($0.string("metadata", "namespace"))/\($0.string("metadata", "name"))" }.sorted()
  }

  @Test("a generated Application gets the rules of its namespace")
  func rules() async throws {
    sample.write(set(git("directories: [{path: 'apps/*'}]"), "{{path.basename}}", "{{path}}"))
    sample.write([
      "apps/shop/namespace.yaml": namespace("shop", level: "baseline"),
      "apps/shop/pod.yaml": pod("a", "hostPID: true"),
    ])
    for path in [".", "apps/shop/pod.yaml", "cluster/set.yaml"] {
      try await sample.expectErrors(["apps/shop/pod.yaml": "hostPID"], in: [path])
    }
  }

  @Test("folders")
  func folders() throws {
    let generator = git("directories: [{path: 'apps/*'}, {path: apps/old, exclude: true}]")
    let expected = ["apps-mail/mail", "apps-shop/shop"]
    #expect(try placements(generator, "{{path[0]}}-{{ path.basename }}", "{{path}}") == expected)
    #expect(
      try placements(
        generator, "{{index .path.segments 0}}-{{.path.basename}}", "{{.path.path}}", go)
        == expected)
  }

  @Test("files")
  func files() async throws {
    sample.write([
      "teams/a/deep/config.json": #"{"team": {"name": "red"}, "app": "shop"}"#,
      "teams/b/config.json":
        #"[{"team": {"name": "blue"}, "app": "mail"}, {"team": {"name": "green"}, "app": "mail"}]"#,
    ])
    let generator = git("files: [{path: 'teams/**/config.json'}]")
    let expected = ["blue/mail", "green/mail", "red/shop"]
    #expect(try placements(generator, "{{team.name}}", "apps/{{app}}") == expected)
    #expect(try placements(generator, "{{.team.name}}", "apps/{{.app}}", go) == expected)

    sample.write(["teams/a/deep/config.json": #"{"team": {"name": "red"}, "app": "shpo"}"#])
    try await sample.expectErrors(
      ["cluster/set.yaml": "apps/shpo"], in: ["teams/a/deep/config.json"])
  }

  @Test("a matrix with a selector")
  func matrix() throws {
    let stages = list("{stage: test, use: a}, {stage: live, use: a}, {stage: demo, use: b}")
    let matrix =
      "{matrix: {generators: [\(stages), \(git("directories: [{path: apps/shop}]"))]}, selector: {matchLabels: {use: a}}}"
    #expect(try placements(matrix, "{{stage}}", "{{path}}") == ["live/shop", "test/shop"])
  }

  @Test("a templatePatch")
  func templatePatch() throws {
    let patch =
      #""{{- if .home }}\nspec:\n  destination:\n    namespace: {{ .home }}\n{{- end }}\n""#
    let found = try placements(
      list("{app: shop, home: front}, {app: mail}"), "{{.app}}", "apps/{{.app}}",
      "\(go), templatePatch: \(patch)")
    #expect(found == ["front/shop", "mail/mail"])
  }

  @Test(
    "Go templates",
    arguments: [
      ["{{ .name | normalize }}", "my-shop"],
      [#"{{ .name | lower | replace "_" "" | trunc 3 }}"#, "mys"],
      [#"{{ .absent | default "d" }}{{ dig "zone" "id" 0 . }}"#, "d7"],
      ["{{ if .idle }}a{{ else if eq (len .tags) 2 }}b{{ else }}c{{ end }}", "b"],
      ["{{ range $index, $tag := .tags }}{{ $tag }}{{ $index }}{{ end }}", "a0b1"],
      ["{{ with .zone }}z{{ .id }}{{ len $.tags }}{{ end }}", "z72"],
      [#"a {{- /* a comment */ -}} {{ printf "%s-%d" (last .tags) .zone.id }}"#, "ab-7"],
      [#"{{ $joined := join "-" .tags }}{{ or .idle $joined }}"#, "a-b"],
    ])
  func goTemplates(example: [String]) throws {
    let parameters = list("{name: My_Shop, tags: [a, b], idle: false, zone: {id: 7}}")
    #expect(try placements(parameters, example[0], "apps/shop", go) == ["\(example[1])/shop"])
  }

  @Test("mistakes of a set")
  func mistakes() async throws {
    sample.write(["apps/named/a.yaml": configMap("named")])
    let shop = list("{app: shop}")
    let mistakes = [
      "two Applications": set("\(shop), \(shop)", "{{app}}", "apps/{{app}}"),
      "invalid name": set(shop, "{{name}}", "apps/named"),
      "must be a string": set(list("{app: 1}"), "a", "apps/shop"),
      "nmae": set(shop, "{{.nmae}}", "apps/shop", "\(go), goTemplateOptions: [missingkey=error]"),
      "unknown parameter": set(shop, "a", "apps/{{.app}}"),
      "<no value>": set(shop, "a", "apps/{{.ap}}", go),
      "compares": set(list("{use: true}"), #"a{{ eq .use "true" }}"#, "apps/shop", go),
      "gives no map": set(shop, "a", "apps/shop", "templatePatch: '[a]'"),
      "invalid label value": set(
        shop, "a", "apps/shop", "templatePatch: 'metadata: {labels: {a: b/c}}'"),
      "unknown operator": set(
        "{list: {elements: []}, selector: {matchExpressions: [{key: a, operator: in}]}}", "a",
        "apps/shop"),
      "generates the Application argocd/a too": set(shop, "a", "apps/shop").mapValues {
        $0 + $0.replacing("name: apps", with: "name: more")
      },
      "write .app": set(shop, "{{app}}", "apps/shop", go),
      "fails to expand": set(shop, "{{ if .app }}a", "apps/shop", go),
    ]
    for (words, files) in mistakes {
      sample.write(files)
      try await sample.expectErrors(["cluster/set.yaml": words])
    }
  }

  @Test("what is not expanded is unchecked")
  func unexpanded() async throws {
    let others = [
      "the generator clusters": set("{clusters: {}}", "{{name}}", "apps/shop"),
      "another repository": set(git("directories: [{path: '*'}]"), "a-{{path}}", "{{path}}"),
      "finds nothing": set(git("directories: [{path: 'elsewhere/*'}]"), "a", "{{path}}"),
      "sha256sum": set(list("{app: shop}"), "{{ sha256sum .app }}", "apps/shop", go),
      "compares the number": set(list("{count: 1}"), "a{{ eq .count 1 }}", "apps/shop", go),
      "git.depth is not evaluated": set(
        git("directories: [{path: 'apps/*'}], depth: 1"), "a", "{{path}}"),
      "spec.limit is not evaluated": set(list("{app: shop}"), "a", "apps/shop", "limit: 1"),
    ]
    for (words, files) in others {
      sample.write(files)
      #expect(
        try await sample.expectPass().subjects(.applicationSet).first?.contains(words) == true,
        "\(words)")
      #expect(
        try await sample.check(.skip("ApplicationSet"), .failOnUnchecked).verdict.gaps == [
          .applicationSet
        ])
      try await sample.expectPass(.exclude("cluster/set.yaml"), .failOnUnchecked)
    }
  }

  @Test("a generated setting of the wrong type is unchecked")
  func wrongType() async throws {
    let patch = #"'spec: {syncPolicy: {automated: {prune: "{{ .use }}"}}}'"#
    sample.write(set(list("{use: true}"), "a", "apps/shop", "\(go), templatePatch: \(patch)"))
    #expect(
      try await sample.expectPass().subjects(.unmodelled) == [
        "spec.syncPolicy.automated.prune of Application argocd/a"
      ])
  }

  @Test("the Application that applies a set tells the URL of the checkout")
  func url() throws {
    sample.write(["root.yaml": application("root", "cluster")])
    for (url, expected) in [(ownURL, ["shop/shop"]), ("https://example.test/team/other.git", [])] {
      #expect(
        try placements(
          git("directories: [{path: '*/shop'}]", url: url), "{{path.basename}}", "{{path}}")
          == expected)
    }
  }

  @Test("a new folder is checked with the name of its Application")
  func newFolder() async throws {
    sample.write(set(git("directories: [{path: 'apps/*'}]"), "{{path.basename}}", "{{path}}"))
    sample.write(["apps/My_App/a.yaml": configMap("a")])
    try await sample.expectErrors(["cluster/set.yaml": "invalid name"], in: ["apps/My_App/a.yaml"])
  }
}
