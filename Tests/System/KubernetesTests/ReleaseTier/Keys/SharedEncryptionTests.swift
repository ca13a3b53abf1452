import KeelsonEncryption
import KeelsonKMSPluginMock
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "A member and a kube-apiserver with one store and one EncryptionConfiguration", .release,
  .serialized,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct SharedEncryptionTests {
  private static let objects = """
    {apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {type: NodePort, ports: [{port: 80}]}}
    ---
    {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: NAME}, regarding: {namespace: default}, action: a, reason: r,
     type: Normal, reportingController: example.com/c, reportingInstance: i, eventTime: "2100-01-01T00:00:00.000000Z"}
    ---
    {apiVersion: example.com/v1, kind: Widget, metadata: {name: NAME}}
    """

  private static let crd = """
    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
     spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets},
            versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
    """

  /// `ReplacementTests` covers aescbc and aesgcm.
  @Test("read each other's objects", arguments: ["secretbox", "kms"])
  func shared(provider: String) async throws {
    let folder = try TemporaryDirectory()
    let plugin = try await KMSPluginMock(path: folder.path + "/kms")
    // Without identity, neither server reads a value that the other has left in clear text.
    let keys = try KeyFile([
      "'*.*'": [provider == "kms" ? plugin.provider : EncryptionFile.provider(provider, "k1")]
    ])
    let cluster = try await KubernetesCluster(flags: keys.flags)
    try await cluster.kubectl("create -f -".words, input: Self.crd).succeeded()
    try await cluster.kubectl("wait --for=condition=Established crd/widgets.example.com")
      .succeeded()
    try await cluster.createSecret("ours", "from-keelson").succeeded()
    try await cluster.kubectl(
      "create -f -".words, input: Self.objects.replacing("NAME", with: "ours")
    ).succeeded()
    let watch = try cluster.start("get secrets --watch -o name".words)
    defer { watch.kill() }

    let server = try await APIServer(on: cluster, flags: keys.flags)
    try await server.kubectl(
      "create secret generic theirs --from-literal=word=from-kubernetes".words
    ).succeeded()
    try await server.kubectl(
      "create -f -".words, input: Self.objects.replacing("NAME", with: "theirs")
    ).succeeded()
    #expect(
      try await server.kubectl([
        "get", "secret", "ours", "-o", "go-template={{.data.word | base64decode}}",
      ]).succeeded() == "from-keelson")
    #expect(try await cluster.secret("theirs") == "from-kubernetes")
    try await waitUntil("the watch event: \(watch.errors)", seconds: 60) {
      watch.output.contains("secret/theirs")
    }
    let list = "get secrets,services,events,widgets,roles,serviceaccounts,configmaps -o name".words
    let names = try await cluster.kubectl(list).succeeded()
    #expect(
      names.ranges(of: "/ours").count == 4 && names.ranges(of: "/theirs").count == 4, "\(names)")
    #expect(try await server.kubectl(list).succeeded() == names)
    for path in ["secrets", "services/specs", "events", "example.com/widgets"] {
      for name in ["ours", "theirs"] {
        #expect(
          try await EncryptionKeys.keyName(of: cluster.stored("/registry/\(path)/default/\(name)"))
            .hasPrefix(ByteString(provider)), "\(path)")
      }
    }
    #expect(
      try await cluster.stored("/registry/ranges/servicenodeports").starts(with: "k8s\0".utf8))
    withExtendedLifetime(plugin) {}
  }
}
