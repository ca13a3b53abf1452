import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("The variables of Flux")
struct VariableTests {
  @Test("substitution gives the results of `flux envsubst`")
  func substitution() async throws {
    let cases: [(text: String, result: Value)] = [
      ("$A $${A} $$${A}", "$A ${A} $ab.C.d"),
      ("${UNSET:=${A}x} ${UNSET:-d} ${A:+d}", "ab.C.dx d ab.C.d"),
      ("${#A}", 6), ("${A^} ${A^^} ${A,,}", "Ab.C.d AB.C.D ab.c.d"),
      ("${A:1} ${A:1:2}", "b.C.d b."),
      ("${A#*.} ${A##*.} ${A%.*} ${A%%.*}", "C.d d ab.C ab"),
      ("${A/./-} ${A//./-} ${A/#a/-} ${A/%d/-}", "ab-C.d ab-C-d -b.C.d ab.C.-"),
      ("${B} ${C} ${GIVEN}", "map secret flag"),
    ]
    let sources = "substituteFrom: [{kind: ConfigMap, name: values}, {kind: Secret, name: values}]"
    let sample = Sample([
      "cluster/all.yaml": flux("shop", "shop", "postBuild: {substitute: {A: ab.C.d}, \(sources)}")
        + flux("v", "v"),
      "v/all.yaml": configMap("values", in: "flux-system", "A: map, B: map, C: map")
        + object("v1", "Secret", "values", in: "flux-system", "data: {C: c2VjcmV0}"),
      "shop/all.yaml": order("a", "spec: \(cases.map(\.text))")
        + configMap("b, labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}", "k: '${A}'"),
    ])
    let objects = try sample.rendered(.variable("GIVEN", "flag"), .variable("B", "flag"))
    #expect(objects["a"]?.list("spec") == cases.map(\.result))
    #expect(objects["b"]?[path: "data", "k"] == "${A}")

    sample.write([
      "shop/script.yaml": configMap("c", "k: '${A[0]}'"),
      "shop/deep.yaml": configMap("d", "k: '\(String(repeating: "${A:=", count: 10_000))'"),
    ])
    try await sample.expectErrors(
      ["shop/script.yaml": "${A[0]}", "shop/deep.yaml": "no valid variable"],
      .variable("GIVEN", "flag"))
  }

  @Test("an unknown value hides no other error")
  func unknownValues() async throws {
    let unknown = "activeDeadlineSeconds: '${N}', dnsPolicy: '${DNS}', tolerations: '${LIST}'"
    let mounting = """
      containers: [{name: c, image: shop, volumeMounts: [{name: v, mountPath: /v}]}], \
      volumes: [{name: v, nfs: {server: a, path: '${LINK}'}}]
      """
    func workload(_ app: String) -> String {
      let template = "{metadata: {labels: {app: shop, version: '${N}'}}, spec: {\(mounting)}}"
      return object(
        "apps/v1", "Deployment", app, in: "default",
        "spec: {replicas: '${N}', selector: {matchLabels: {app: \(app)}}, template: \(template)}")
    }
    let login = object(
      "v1", "Secret", "a", in: "default",
      "type: kubernetes.io/dockerconfigjson\nstringData: {.dockerconfigjson: '${LIST}'}")
    let fields = "link: '${LINK}', mode: '${MODE}', size: 9"

    let outcome = try await Sample([
      "cluster/all.yaml": flux("shop", "shop", variables(from: "Secret", "absent"))
        + namespace("safe", level: "baseline")
        + policy("object.spec.containers.all(c, c.image == 'shop')"),
      "shop/good.yaml": pod("'${NAME}'", in: "default", unknown)
        + order("a", "spec: {\(fields), most: '${N}'}"),
      "shop/related.yaml": workload("'${NAME}'") + login, "shop/selector.yaml": workload("other"),
      "shop/undecided.yaml": pod("a", in: "default", image: "'${IMAGE}'"),
      "shop/rule.yaml": pod("b", in: "default", "restartPolicy: Sometimes, \(unknown)"),
      "shop/policy.yaml": pod("c", in: "default", image: "other", unknown),
      "shop/security.yaml": pod("'${NAME}'", in: "safe", "hostPID: true, \(unknown)"),
      "shop/cel.yaml": order("b", "spec: {\(fields)}"),
    ]).expectErrors(
      [
        "shop/rule.yaml": "Sometimes", "shop/policy.yaml": "denied",
        "shop/security.yaml": "pod/${NAME}",
        "shop/cel.yaml": "too large", "shop/selector.yaml": "app=other",
      ], .schema(orderSchema))
    #expect(outcome.unknownVariables == ["DNS", "IMAGE", "LINK", "LIST", "MODE", "N", "NAME"])
    #expect(outcome.subjects(.unknownValue).count == 1)
  }

  @Test("a malformed variable shows no secret")
  func secrets() async throws {
    let outcome = try await Sample([
      "cluster/all.yaml": flux("shop", "shop", "postBuild: {substitute: {A: a}}"),
      "shop/a.yaml": object("v1", "Secret", "a", "stringData: {k: '${swordfish!'}"),
    ]).expectErrors(["shop/a.yaml": "malformed"])
    #expect(!outcome.text.contains("swordfish"))
  }

  @Test("variables stay in their cluster")
  func ownCluster() throws {
    let remote = "kubeConfig: {secretRef: {name: far}}, \(variables(from: "ConfigMap", "v"))"
    let objects = try Sample([
      "cluster/all.yaml": configMap("v", in: "flux-system", "P: hub") + flux("far", "far", remote),
      "far/all.yaml": configMap("v", in: "flux-system", "P: far") + configMap("a", "k: '${P}'"),
    ]).rendered()
    #expect(objects["a"]?[path: "data", "k"] == "hub")
  }

  @Test("variables are substituted before they are used")
  func sequence() async throws {
    let syncs = [
      flux("shop", "shop", variables(from: "ConfigMap", "v")),
      flux("v", "v", "postBuild: {substitute: {Q: Nope}}"),
    ]
    let sample = Sample([
      "v/v.yaml": configMap("v", in: "flux-system", "P: '${Q}'"),
      "shop/a.yaml": pod("a", in: "default", "dnsPolicy: '${P}'"),
    ])
    for listed in [syncs, syncs.reversed()] {
      sample.write(["cluster/all.yaml": listed.joined()])
      for path in [".", "v/v.yaml", "shop/a.yaml"] {
        try await sample.expectErrors(["shop/a.yaml": "Nope"], in: [path])
      }
    }
  }

  @Test("unknown variables in the labels of Pod Security")
  func levels() async throws {
    let sample = Sample([
      "cluster/a.yaml": flux("shop", "shop", variables(from: "Secret", "absent")),
      "shop/namespaces.yaml": namespace(
        "safe", level: "baseline, pod-security.kubernetes.io/enforce-version: '${VERSION}'")
        + namespace("open", level: "'${LEVEL}'"),
      "shop/a.yaml": pod("a", in: "open"), "shop/b.yaml": pod("b", in: "safe", "hostPID: true"),
    ])
    for path in [".", "shop/b.yaml"] {
      try await sample.expectErrors(["shop/b.yaml": "hostPID"], in: [path])
    }
    #expect(try await sample.check(["shop/a.yaml"]).unknownVariables == ["LEVEL"])
  }

  @Test("an undefined variable stops a Kustomization")
  func undefined() async throws {
    let sample = Sample([
      "shop/typo.yaml": configMap("a", "home: 'https://${DOMIAN}/'"),
      "shop/script.yaml": configMap("b", "run: 'echo ${HOME}'"),
      "shop/fine.yaml": configMap("c", "run: 'echo $HOME $${HOME} ${PORT:=80} ${DOMAIN}'"),
    ]).bootstrap(flux("shop", "shop", "postBuild: {substitute: {DOMAIN: example.test}}"))
    for paths in [["."], ["shop/typo.yaml", "shop/script.yaml"]] {
      let outcome = try await sample.expectErrors(
        ["shop/typo.yaml": "did you mean DOMAIN?", "shop/script.yaml": "write $${HOME}"], in: paths)
      #expect(outcome.unknownVariables.isEmpty)
    }
    try await sample.expectPass(.variable("DOMIAN", "a"), .variable("HOME", "b"))
    #expect(
      try await sample.expectPass(.allowUndefinedVariables).unknownVariables == ["DOMIAN", "HOME"])
  }

  @Test("a setting of Flux counts as a flag, and not as a word in a file")
  func featureGate() throws {
    let gate = "--feature-gates=A=true,StrictPostBuildSubstitutions=false"
    let patching =
      "patches: [\(patch("[{op: add, path: /spec/template/spec/containers/0/args/-, value: '\(gate)'}]"))]"
    let installations: [(text: String, isLenient: Bool)] = [
      (deployment("kustomize-controller", container: "args: ['\(gate)']"), true),
      (
        object(
          "fluxcd.controlplane.io/v1", "FluxInstance", "flux", "spec: {kustomize: {\(patching)}}"),
        true
      ),
      (configMap("notes", "a: 'do not set StrictPostBuildSubstitutions=false'"), false),
      (deployment("kustomize-controller") + "# \(gate)", false),
    ]
    for (text, isLenient) in installations {
      let sample = Sample(["install.yaml": text, "shop/a.yaml": configMap("a", "home: 'a${NONE}'")])
        .bootstrap(flux("shop", "shop", "postBuild: {substitute: {A: a}}"))
      #expect(try (sample.rendered()["a"]?[path: "data", "home"] == "a") == isLenient, "\(text)")
    }
  }

  @Test("an undefined variable names the source that has it")
  func otherSource() async throws {
    try await Sample([
      "mail/a.yaml": configMap("mail", "zone: '${ZONE}'"),
      "shop/a.yaml": configMap("shop", "zone: '${ZONE}'"),
    ])
    .bootstrap(
      flux("mail", "mail", variables(from: "ConfigMap", "settings")),
      flux("shop", "shop", "postBuild: {substitute: {APP: shop}}"),
      configMap("settings", in: "flux-system", "ZONE: a")
    ).expectErrors(["shop/a.yaml": "add the ConfigMap settings"])
  }

  @Test("Flux substitutes only if it has variables or is told to")
  func strategy() throws {
    let sample = Sample(["shop/a.yaml": configMap("a", "size: 'x${SIZE:=2}'")])
    let cases: [(settings: String, size: Value)] = [
      ("", "x${SIZE:=2}"), ("substituteStrategy: Always", "x3"),
    ]
    for (settings, size) in cases {
      sample.bootstrap(flux("shop", "shop", "postBuild: {\(settings)}"))
      #expect(try sample.rendered(.variable("SIZE", "3"))["a"]?[path: "data", "size"] == size)
    }
  }

  @Test("the name of a variable")
  func names() async throws {
    try await Sample(["shop/a.yaml": configMap("a")]).bootstrap(
      flux("shop", "shop", "postBuild: {substitute: {cluster-name: one}}")
    )
    .expectErrors(["cluster/apps.yaml": "cluster-name"])
  }
}
