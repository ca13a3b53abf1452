import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import Testing

@Suite("References between objects")
struct ReferenceTests {
  private let sample = Sample(["shop/a.yaml": configMap("a"), "mail/a.yaml": configMap("b")])

  private func dependsOn(_ name: String) -> String { "dependsOn: [{name: \(name)}]" }

  @Test("an object of Flux must be in a bootstrapped cluster")
  func fluxObjects() async throws {
    sample.bootstrap(
      flux("shop", "shop"), flux("mail", "mail", dependsOn("shpo")),
      fluxSource("HelmRepository", "charts"),
      fluxSource("OCIRepository", "image", in: "default"))
    sample.write([
      "shop/chart.yaml": release(
        "a", "chart: {spec: {sourceRef: {kind: HelmRepository, name: charts}}}"),
      "shop/kind.yaml": release("b", "chartRef: {kind: HelmChart, name: image}"),
      "shop/good.yaml": release(
        "c", "chartRef: {kind: OCIRepository, name: image}, \(dependsOn("b"))"),
    ])
    try await sample.expectErrors([
      "cluster/apps.yaml": "did you mean flux-system/shop?",
      "shop/chart.yaml": "did you mean flux-system/charts?",
      "shop/kind.yaml": "did you mean OCIRepository default/image?",
    ])
    try await sample.expectClean(in: ["shop/good.yaml"])
    try await sample.expectErrors(
      ["shop/chart.yaml": "no HelmRepository default/charts"], in: ["shop/chart.yaml"])
  }

  @Test("a renamed object breaks references outside the input")
  func renamed() async throws {
    sample.bootstrap(flux("shop", "shop", dependsOn("mail"))).write([
      "cluster/mail.yaml": flux("post", "mail")
    ])
    try await sample.expectErrors(
      ["cluster/apps.yaml": "no Kustomization flux-system/mail"], in: ["cluster/mail.yaml"])
    try await sample.expectClean(in: ["mail/a.yaml"])
  }

  @Test("the objects of a build that fails are no further mistakes")
  func failedBuild() async throws {
    sample.bootstrap(flux("shop", "shop"), flux("mail", "mail")).write([
      "shop/a.yaml": release("a", in: "mail", dependsOn("b")),
      "mail/a.yaml": namespace("mail") + release("b", in: "mail") + "[",
    ])
    #expect(try await sample.expectErrors(["mail/a.yaml": ":"], .strictReferences).warnings.isEmpty)
  }

  @Test("a Namespace or a variable that comes too late for a new cluster")
  func late() async throws {
    sample.write([
      "shop/namespace.yaml": namespace("shop"),
      "shop/a.yaml": configMap("settings", in: "flux-system", "A: a"),
      "mail/a.yaml": configMap("b", in: "shop"),
    ])
    let settings = variables(from: "ConfigMap", "settings")
    try await sample.bootstrap(flux("shop", "shop"), flux("mail", "mail", settings)).expectClean()
    try await sample.bootstrap(
      flux("shop", "shop", "\(dependsOn("mail")), \(settings)"), flux("mail", "mail")
    ).expectErrors(
      [
        "cluster/apps.yaml": "needs the ConfigMap flux-system/settings first",
        "mail/a.yaml": "needs the Namespace shop first",
      ], .strictReferences)
  }

  @Test("a CRD that comes after its custom resource")
  func lateCRD() async throws {
    sample.write(["shop/a.yaml": order("a", in: "default"), "crds/a.yaml": orders()])
    let reason = ["shop/a.yaml": "needs the CustomResourceDefinition orders.example.test first"]
    try await sample.bootstrap(flux("crds", "crds"), flux("shop", "shop", dependsOn("crds")))
      .expectClean(.strictReferences)
    try await sample.bootstrap(flux("crds", "crds"), flux("shop", "shop")).expectClean(
      .strictReferences)

    sample.bootstrap(
      flux("crds", "crds", dependsOn("mail")), flux("mail", "mail", dependsOn("shop")),
      flux("shop", "shop"))
    for path in [".", "shop/a.yaml"] {
      try await sample.expectErrors(reason, in: [path], .strictReferences)
    }
    sample.bootstrap(flux("shop", "shop")).write(["shop/child.yaml": flux("crds", "crds")])
    try await sample.expectErrors(reason, .strictReferences)
    sample.write(["shop/child.yaml": orders()])
    sample.tree["crds"] = nil
    try await sample.expectClean(.strictReferences)
  }

  @Test("Argo CD applies in waves")
  func waves() async throws {
    func wave(_ number: Int) -> String {
      "annotations: {argocd.argoproj.io/sync-wave: '\(number)'}"
    }
    sample.write([
      "cluster/a.yaml": application("shop", "shop"), "shop/crd.yaml": orders(metadata: wave(1)),
      "shop/a.yaml": namespace("shop") + order("a, \(wave(1))"),
    ])
    try await sample.expectClean(.strictReferences)
    sample.write(["shop/a.yaml": namespace("shop") + order("a")])
    try await sample.expectErrors(["shop/a.yaml": "in a later phase or wave"], .strictReferences)
    sample.write([
      "shop/a.yaml": namespace("shop") + order("a, annotations: {helm.sh/hook: post-install}")
    ])
    try await sample.expectClean(.strictReferences)

    sample.write([
      "shop/a.yaml": namespace("shop") + pod("a, annotations: {argocd.argoproj.io/hook: PreSync}")
    ])
    try await sample.expectErrors(
      ["cluster/a.yaml": "needs the Namespace shop first"], .strictReferences)
    sample.write(["cluster/a.yaml": application("shop", "shop", createsNamespace)])
    try await sample.expectClean(.strictReferences)
  }

  @Test("a dependency that is switched off")
  func switchedOff() async throws {
    sample.bootstrap(flux("apps", "apps")).write([
      "apps/kustomization.yaml": "resources: [shop.yaml]",
      "apps/shop.yaml": flux("shop", "shop", dependsOn("mail")),
      "apps/mail.yaml": flux("mail", "mail"),
    ])
    try await sample.expectErrors(["apps/shop.yaml": "apps/mail.yaml has one of that name"])
  }

  @Test("another repository may supply what is missing")
  func otherRepository() async throws {
    sample.bootstrap(
      flux("shop", "shop", dependsOn("database")), flux("far", "elsewhere", source: "other"),
      fluxSource("GitRepository", "other", "url: 'https://example.test/team/other'"))
    #expect(try await sample.expectPass().warns("no Kustomization flux-system/database"))
    try await sample.expectErrors(["cluster/apps.yaml": "database"], .strictReferences)
  }

  @Test("an installer creates the first source")
  func firstSource() async throws {
    sample.write(["cluster/a.yaml": flux("shop", "shop", kind: "OCIRepository")])
    try await sample.expectClean()
    sample.write([
      "cluster/b.yaml": flux("mail", "mail", source: "flux-sytem"),
      "cluster/a.yaml": flux("shop", "shop"),
    ])
    #expect(try await sample.expectPass().warns("did you mean flux-system/flux-system?"))
  }

  @Test("a folder that is applied by hand may belong to another cluster")
  func byHand() async throws {
    sample.bootstrap(flux("shop", "shop")).write([
      "extras/a.yaml": flux("mail", "mail", dependsOn("shop"))
    ])
    #expect(try await sample.expectPass().warnedFiles == ["extras/a.yaml"])
  }

  @Test("flags settle what may be made elsewhere")
  func flags() async throws {
    sample.bootstrap(flux("shop", "shop"), flux("mail", "mail", "targetNamespace: mail")).write([
      "shop/release.yaml": release(
        "a",
        "valuesFrom: [{kind: Secret, name: login}, {kind: ConfigMap, name: absent, optional: true}]"
      )
        + object("v1", "Secret", "logins", in: "default"),
      "../others.yaml": object("v1", "Secret", "login", in: "default") + namespace("mail"),
    ])
    let missing = [
      "cluster/apps.yaml": "no Namespace mail", "shop/release.yaml": "did you mean default/logins?",
    ]
    #expect(try await sample.expectPass().warnedFiles == missing.keys.sorted())
    try await sample.expectErrors(missing, .strictReferences)
    try await sample.expectClean(.strictReferences, .with("../others.yaml"))
  }

  @Test("objects that a controller creates")
  func generated() async throws {
    let external = object(
      "external-secrets.io/v1", "ExternalSecret", "a", in: "flux-system",
      "spec: {target: {name: login}, data: [{secretKey: USER}]}")
    sample.bootstrap(external, flux("shop", "shop", variables(from: "Secret", "login"))).write([
      "shop/a.yaml": configMap("a", "user: '${USER}'"),
      "shop/release.yaml": release("a", "targetNamespace: new, install: {createNamespace: true}"),
    ])
    try await sample.expectClean(.strictReferences)
    sample.write(["shop/a.yaml": configMap("a", "user: '${USR}'")])
    try await sample.expectErrors(["shop/a.yaml": "did you mean USER?"])
  }

  @Test("the project and the namespace of an Application")
  func applications() async throws {
    sample.write([
      "cluster/a.yaml": application("shop", "shop", "project: team"), "shop/a.yaml": pod("a"),
    ])
    let outcome = try await sample.expectPass()
    #expect(outcome.warns("no AppProject team"))
    #expect(outcome.warns("no Namespace shop"))
    sample.write(["cluster/a.yaml": application("shop", "shop", createsNamespace)])
    try await sample.expectClean()
  }

  @Test("cycles")
  func cycles() async throws {
    try await sample.bootstrap(
      flux("shop", "shop", dependsOn("mail")), flux("mail", "mail", dependsOn("shop"))
    )
    .expectErrors(["cluster/apps.yaml": "dependency cycle"])
    sample.write(["apps/a.yaml": flux("shop", "shop", dependsOn("apps"))])
    try await sample.bootstrap(flux("apps", "apps")).expectPass()
    try await sample.bootstrap(flux("apps", "apps", "wait: true")).expectErrors([
      "apps/a.yaml": "has wait: true"
    ])
  }
}
