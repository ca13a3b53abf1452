import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "keelsonctl kube recover",
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct RecoverTests {
  private static let identities =
    "-o custom-columns=:.kind,:.metadata.name,:.metadata.uid,:.metadata.ownerReferences[*].uid,:.spec.clusterIP,:.spec.ports[*].nodePort,:.status"

  /// Installs or upgrades the release `front` in the namespace `shop`, and returns its revision.
  private func helm(_ command: String, _ cluster: ArchivingCluster) async throws -> String {
    let home = try TemporaryDirectory()
    defer { withExtendedLifetime(home) {} }
    let chart = Programs.packageRoot + "/Tests/System/Charts/shop"
    let change = command == "install" ? "--create-namespace" : "--set=replicas=3"
    let result = try await run(
      try Programs.peer("kubernetes/bin/helm"), [command, "front", chart, "-n", "shop", change],
      environment: ["KUBECONFIG": cluster.kubeconfig, "HOME": home.path], seconds: 120)
    return result.output.firstMatch(of: /REVISION: (\d+\n)/).map { String($0.1) } ?? result.errors
  }

  /// Creates a Secret or ConfigMap in the namespace `shop` that another object owns.
  private func create(
    _ kind: String, _ name: String, ownedBy owner: String, in cluster: ArchivingCluster
  ) async throws {
    let fields = try await cluster.kubectl(
      "get \(owner) -n shop -o jsonpath={.apiVersion},{.kind},{.metadata.name},{.metadata.uid}"
    )
    .split(separator: ",")
    let reference =
      "{apiVersion: \(fields[0]), kind: \(fields[1]), name: \(fields[2]), uid: \(fields[3])}"
    try await cluster.kubectl(
      "create -f -",
      input:
        "apiVersion: v1\nkind: \(kind)\nmetadata: {name: \(name), namespace: shop, ownerReferences: [\(reference)]}"
    )
  }

  private func recover(
    _ line: String, _ cluster: ArchivingCluster, _ flags: [String] = [], input: String = ""
  ) async throws -> Finished {
    try await attempt(
      cluster.endpoints + ["kube", "recover"] + line.split(separator: " ").map(String.init) + flags,
      input: input)
  }

  @Test(
    "a namespace returns whole, with its UIDs, addresses, tokens and Helm release", .release,
    .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason),
    arguments: ["history", "snapshot", "target"])
  func namespace(from source: String) async throws {
    let storage = try await ObjectStorage()
    let cluster = try await ArchivingCluster.started(
      kubernetes: true, target: storage.target(), keyFile: storage.keyFile)
    #expect(try await helm("install", cluster) == "1\n")
    try await cluster.kubectl("create service nodeport web -n shop --tcp=80")
    try await cluster.kubectl("create serviceaccount robot -n shop")
    try await create("ConfigMap", "state", ownedBy: "offer/front", in: cluster)
    try await create("Secret", "generated", ownedBy: "configmap/state", in: cluster)
    try await cluster.kubectl(
      #"patch deployment front -n shop --subresource=status --type=merge -p {"status":{"replicas":7}}"#
    )
    let tokens = [
      try await cluster.kubectl("create token robot -n shop"),
      try await cluster.kubectl("create token default -n shop"),
    ]
    func contents() async throws -> String {
      try await cluster.kubectl("get namespace/shop \(Self.identities)")
        + cluster.kubectl(
          "get all,configmaps,secrets,serviceaccounts,offers -n shop \(Self.identities)")
        + cluster.kubectl("get ipaddresses -o custom-columns=:.metadata.name,:.spec.parentRef.name")
    }
    let (before, file) = (try await contents(), cluster.folder.path + "/backup.db")
    try await control(cluster.endpoints + ["snapshot", "save", file])
    try await cluster.kubectl("delete namespace shop")
    if source != "history" {
      try await control(cluster.endpoints + ["compaction", "\(try await cluster.archive())"])
      // The newest full backup has no trace of the namespace.
      try storage.addKey()
      try await cluster.waitForLog("a full backup is complete", count: 2)
    }
    let flags =
      ["history": [], "snapshot": ["--snapshot", file], "target": storage.flags][source] ?? []

    let preview = try await recover("namespace/shop --dry-run", cluster, flags)
    #expect(preview.output.contains("+ secret/generated in shop\n"), "\(preview)")
    #expect(
      try await recover("namespace/shop", cluster, flags).errors.contains(
        "--yes skips the question"))
    await #expect(throws: HarnessError.self) { try await cluster.kubectl("get namespace shop") }
    let result = try await recover("namespace/shop", cluster, flags, input: "y\n")
    #expect(result.code == 0, "\(result)")

    // Once the garbage collector has deleted a later orphan, it has seen the recovered objects.
    try await cluster.kubectl("create configmap doomed -n shop")
    try await create("Secret", "orphan", ownedBy: "configmap/doomed", in: cluster)
    try await cluster.kubectl("delete configmap doomed -n shop --cascade=foreground")
    #expect(try await contents() == before)
    for token in tokens {
      let review =
        "apiVersion: authentication.k8s.io/v1\nkind: TokenReview\nspec: {token: \(token)\n}"
      #expect(
        try await cluster.kubectl("create -f - -o jsonpath={.status.authenticated}", input: review)
          == "true")
    }
    #expect(
      try await recover("namespace/shop", cluster, flags).output.contains("0 objects recovered"))
    #expect(try await helm("upgrade", cluster) == "2\n")
    let port = try await cluster.kubectl(
      "get service web -n shop -o jsonpath={.spec.ports[0].nodePort}")
    await #expect(throws: HarnessError.self) {
      try await cluster.kubectl("create service nodeport second --tcp=80 --node-port=\(port)")
    }
  }

  @Test(
    "a ConfigMap that managedFields make larger than a request can be validated, applied and recovered",
    .release, arguments: [4_200, 5_600])
  func largeObject(keys: Int) async throws {
    let cluster = try ArchivingCluster(kubernetes: true)
    try await cluster.start()
    let file = cluster.folder.path + "/large.json"
    let data = (0..<keys).map { #""\#($0)\#(String(repeating: "k", count: 196))": "v""# }
    try """
    {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "large"},
     "data": {\(data.joined(separator: ", "))}}
    """.write(toFile: file, atomically: false, encoding: .utf8)
    try await control(["validate", "-f", file])

    // The smaller one fits with its managedFields, which a server-side apply needs.
    try await cluster.kubectl((keys == 4_200 ? "apply --server-side" : "create") + " -f \(file)")
    let stored = try await cluster.kubectl("get configmap large -o jsonpath={.data}")
    for command in [
      ["kube", "recover", "configmap/large", "-n", "default", "--yes"],
      ["apply", "--partial", "-f", file],
      ["apply", "-f", file],
    ] {
      try await cluster.kubectl("delete configmap large")
      try await control(cluster.endpoints + command)
      let isEqual = try await cluster.kubectl("get configmap large -o jsonpath={.data}") == stored
      #expect(isEqual, "\(command)")
    }
  }

  @Test(
    "each of several objects returns as it was before its own deletion", .release,
    arguments: [false, true])
  func several(fromSnapshot: Bool) async throws {
    let cluster = try ArchivingCluster(kubernetes: true)
    try await cluster.start()
    try await cluster.kubectl("create namespace early")
    try await cluster.kubectl("delete namespace early")
    #expect(try await helm("install", cluster) == "1\n")
    for name in ["one", "two"] {
      try await cluster.kubectl("create deployment \(name) -n shop --image=old")
    }
    try await create("ConfigMap", "state", ownedBy: "deployment/two", in: cluster)
    try await cluster.kubectl("delete deployment one -n shop")
    try await cluster.kubectl("label configmap state -n shop age=new")
    try await create("Secret", "later", ownedBy: "configmap/state", in: cluster)
    try await cluster.kubectl("delete deployment two -n shop --cascade=foreground")
    func recoverAll(_ line: String, code: Int32 = 0) async throws -> String {
      let file = cluster.folder.path + "/backup.db"
      try await control(cluster.endpoints + ["snapshot", "save", file])
      let result = try await recover(
        line + " --yes", cluster, fromSnapshot ? ["--snapshot", file] : [])
      #expect(result.code == code, "\(result)")
      #expect(
        try await cluster.kubectl(
          "get configmap/state secret/later -n shop -o jsonpath={..labels.age}") == "new")
      return result.output
    }
    #expect(try await recoverAll("deployments --all -n shop").contains("4 objects recovered"))
    try await cluster.kubectl("delete namespace shop")
    try await cluster.kubectl("delete crd offers.shop.example")
    #expect(
      try await recoverAll("ns/early ns/shop", code: 1).contains(
        "their CRD is gone; name crd/offers.shop.example too"))
    #expect(try await recoverAll("ns/shop crd/offers.shop.example").contains("/front in shop"))
  }

  @Test(
    "single objects return with their dependents, and live ones are overwritten only on request")
  func objects() async throws {
    let cluster = try ArchivingCluster(kubernetes: true)
    try await cluster.start()
    #expect(try await helm("install", cluster) == "1\n")
    try await create("ConfigMap", "state", ownedBy: "deployment/front", in: cluster)
    try await create("Secret", "generated", ownedBy: "configmap/state", in: cluster)
    try await cluster.kubectl("delete deployment front -n shop --cascade=foreground")
    let lonely = try await recover("secret/generated -n shop --yes", cluster)
    #expect(
      lonely.code == 1 && lonely.output.contains("its owner configmap/state is gone"), "\(lonely)")
    #expect(
      try await recover("deployment/front -n shop --yes", cluster).output.contains(
        "3 objects recovered"))

    // A CRD brings its custom resources.
    let uid = try await cluster.kubectl("get offer front -n shop -o jsonpath={.metadata.uid}")
    try await cluster.kubectl("delete crd offers.shop.example")
    #expect(try await recover("crd/offers.shop.example --yes", cluster).code == 0)
    try await cluster.waitFor(
      uid, in: "get --raw /apis/shop.example/v1/namespaces/shop/offers/front")

    for name in ["a", "b", "c"] {
      try await cluster.kubectl("create secret generic \(name) -n shop --from-literal=word=first")
    }
    try await cluster.kubectl("label secret a b -n shop app=web")
    let revision = try await cluster.kubectl(
      "get secret b -n shop -o jsonpath={.metadata.resourceVersion}")
    try await cluster.kubectl("delete secret a b c -n shop")
    #expect(
      try await recover("secrets -l app=web -n shop --yes", cluster).output.contains(
        "2 objects recovered"))
    try await cluster.kubectl("create secret generic c -n shop --from-literal=word=second")
    let word = "get secret c -n shop -o jsonpath={.data.word}"
    let taken = try await recover("secret/c -n shop --yes", cluster)
    #expect(taken.code == 1 && taken.output.contains("another object has its name"), "\(taken)")
    #expect(try await cluster.kubectl(word) == "c2Vjb25k")
    let replaced = try await recover(
      "secret/c -n shop --revision \(revision) --overwrite --yes", cluster)
    #expect(
      replaced.output.contains("+  word: '***") && !replaced.output.contains("Zmlyc3Q"),
      "\(replaced)")
    #expect(try await cluster.kubectl(word) == "Zmlyc3Q=")

    try await cluster.kubectl(
      "create service clusterip old -n shop --tcp=80 --clusterip=10.96.0.77")
    try await cluster.kubectl("delete service old -n shop")
    try await cluster.kubectl(
      "create service clusterip new -n shop --tcp=80 --clusterip=10.96.0.77")
    let inUse = try await recover("service/old -n shop --yes", cluster)
    #expect(
      inUse.code == 1 && inUse.output.contains("its ClusterIP 10.96.0.77 is in use"), "\(inUse)")
  }
}
