import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonSerialization

@Suite("The node authorizer's index")
struct NodeIndexTests {
  private static let node = "n1"

  private static func key(_ type: ByteString, _ name: ByteString) -> Bytes {
    let type = ResourceType.builtIn(type)
    return type.key(namespace: type.isNamespaced ? "shop" : nil, name: name)
  }

  /// Indexes an object in each storage encoding, and passes the index to `body`.
  private static func each(
    _ type: ByteString, _ name: ByteString, _ text: ByteString, in index: NodeIndex = NodeIndex(),
    _ body: (inout NodeIndex) throws -> Void
  ) throws {
    let kind = ResourceType.builtIn(type)
    let object = try yaml(text).with("apiVersion", .string(kind.storageVersion))
      .with("kind", .string(kind.kind)).withMetadata { $0["name"] = .string(name) }
    for bytes in [object.json, try ObjectCodec.encodeForStorage(object, kind).bytes] {
      var index = index
      index.update(key(type, name), bytes)
      try body(&index)
    }
  }

  /// A fragment of a pod, and the object that it references.
  private static let references = [
    ("imagePullSecrets: [{name: x}]", "secrets"),
    ("containers: [{env: [{valueFrom: {secretKeyRef: {name: x, key: k}}}]}]", "secrets"),
    ("containers: [{}, {envFrom: [{}, {secretRef: {name: x}}]}]", "secrets"),
    ("initContainers: [{envFrom: [{secretRef: {name: x}}]}]", "secrets"),
    ("ephemeralContainers: [{name: e, envFrom: [{secretRef: {name: x}}]}]", "secrets"),
    ("volumes: [{name: v, secret: {secretName: x}}]", "secrets"),
    ("volumes: [{name: v, azureFile: {secretName: x, shareName: s}}]", "secrets"),
    ("volumes: [{name: v, cephfs: {secretRef: {name: x}}}]", "secrets"),
    ("volumes: [{name: v, iscsi: {secretRef: {name: x}}}]", "secrets"),
    ("volumes: [{name: v, csi: {driver: d, nodePublishSecretRef: {name: x}}}]", "secrets"),
    ("volumes: [{name: w}, {name: v, projected: {sources: [{secret: {name: x}}]}}]", "secrets"),
    ("containers: [{env: [{valueFrom: {configMapKeyRef: {name: x, key: k}}}]}]", "configmaps"),
    ("containers: [{envFrom: [{configMapRef: {name: x}}]}]", "configmaps"),
    ("volumes: [{name: v, configMap: {name: x}}]", "configmaps"),
    ("volumes: [{name: v, projected: {sources: [{configMap: {name: x}}]}}]", "configmaps"),
    ("serviceAccountName: x", "serviceaccounts"),
    ("volumes: [{name: v, persistentVolumeClaim: {claimName: x}}]", "persistentvolumeclaims"),
    ("resourceClaims: [{name: r, resourceClaimName: x}]", "resourceclaims"),
  ]

  @Test("has all objects that a node's pods reference", arguments: references)
  func names(part: ByteString, type: ByteString) throws {
    try Self.each("pods", "p", "{spec: {nodeName: n1, \(part)}}") { index in
      #expect(index.isReferenced(Self.key(type, "x"), by: "n1"))
      #expect(!index.isReferenced(Self.key(type, "y"), by: "n1"))
      #expect(!index.isReferenced(Self.key(type, "x"), by: "n2"))
      index.update(Self.key("pods", "p"), nil)
      #expect(!index.isReferenced(Self.key(type, "x"), by: "n1"))
    }
    try Self.each("pods", "p", "{spec: {\(part)}}") { index in
      #expect(!index.isReferenced(Self.key(type, "x"), by: ""))
    }
    let mark = "metadata: {annotations: {a: b, kubernetes.io/config.mirror: m}}"
    try Self.each("pods", "p", "{\(mark), spec: {nodeName: n1, \(part)}}") { index in
      #expect(index.isReferenced(Self.key("pods", "p"), by: "n1"))
      #expect(!index.isReferenced(Self.key(type, "x"), by: "n1"))
    }
  }

  @Test("includes claims that are generated for a pod, and the objects that their volumes need")
  func volumes() throws {
    let template =
      "{name: v, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce]}}}}"
    let secret = "{name: x, namespace: shop}"
    let volume = """
      {spec: {claimRef: {name: p-v, namespace: shop},
       csi: {driver: d, volumeHandle: h, nodeStageSecretRef: \(secret), controllerExpandSecretRef: {name: "y", namespace: shop}}}}
      """
    try Self.each("pods", "p", "{spec: {nodeName: n1, volumes: [\(template)]}}") { index in
      #expect(index.isReferenced(Self.key("persistentvolumeclaims", "p-v"), by: "n1"))
      #expect(!index.isReferenced(Self.key("persistentvolumes", "pv"), by: "n1"))
      try Self.each("persistentvolumes", "pv", volume, in: index) { index in
        for (type, name, isNeeded) in [
          ("persistentvolumes", "pv", true), ("secrets", "x", true), ("secrets", "y", false),
        ] {
          #expect(index.isReferenced(Self.key(type, name), by: "n1") == isNeeded, "\(type) \(name)")
          #expect(!index.isReferenced(Self.key(type, name), by: "n2"))
        }
        index.update(Self.key("persistentvolumes", "pv"), nil)
        #expect(!index.isReferenced(Self.key("secrets", "x"), by: "n1"))
      }
    }
  }

  @Test("is built in linear time for a pod that references tens of thousands of objects")
  func many() throws {
    func cost(_ count: Int) throws -> Double {
      let secrets = (0..<count).map { Value.object(["name": .string("s\($0)")]) }
      let spec: Value = .object(["nodeName": "n1", "imagePullSecrets": .array(secrets)])
      let pod = Value.object(["apiVersion": "v1", "kind": "Pod", "spec": spec])
      let bytes = try ObjectCodec.encodeForStorage(pod, ResourceType.builtIn("pods")).bytes
      return processorTime {
        var index = NodeIndex()
        index.update(Self.key("pods", "p"), bytes)
        #expect(index.isReferenced(Self.key("secrets", "s\(count - 1)"), by: "n1"))
        #expect(!index.isReferenced(Self.key("secrets", "s\(count)"), by: "n1"))
      }
    }
    // Linear work grows by a factor of 50, and quadratic work by 2,500.
    #expect(try cost(50_000) / cost(1_000) < 400)
  }

  @Test("includes a Secret that all volumes share, which is found without a scan of the volumes")
  func shared() throws {
    func cost(volumes: Int) throws -> Double {
      var index = NodeIndex()
      for (claim, node) in [("c\(volumes / 2)", "n1"), ("other", "n2")] {
        let volume = "{name: v, persistentVolumeClaim: {claimName: \(claim)}}"
        let pod = try yaml("{spec: {nodeName: \(node), volumes: [\(volume)]}}")
        index.update(Self.key("pods", node), pod.json)
      }
      for number in 0..<volumes {
        let volume = """
          {"spec":{"claimRef":{"name":"c\(number)","namespace":"shop"},
           "csi":{"nodeStageSecretRef":{"name":"x","namespace":"shop"}}}}
          """
        index.update(Self.key("persistentvolumes", "v\(number)"), Bytes(volume.utf8))
      }
      let secret = Self.key("secrets", "x")
      return processorTime {
        for _ in 0..<1_000 {
          #expect(index.isReferenced(secret, by: "n1") && !index.isReferenced(secret, by: "n2"))
        }
      }
    }
    // A scan would grow by a factor of 1,000.
    #expect(try cost(volumes: 10_000) / cost(volumes: 10) < 20)
  }

  @Test("keeps an object as long as one of the pods references it")
  func several() throws {
    var index = NodeIndex()
    let pod = try yaml("{spec: {nodeName: n1, serviceAccountName: x}}").json
    let (account, pods) = (
      Self.key("serviceaccounts", "x"), ["p", "q"].map { Self.key("pods", $0) }
    )
    for key in pods { for _ in 0..<3 { index.update(key, pod) } }
    index.update(pods[0], nil)
    #expect(index.isReferenced(account, by: "n1"))
    // A pod with the same name is scheduled to another node.
    index.update(pods[1], try yaml("{spec: {nodeName: n2, serviceAccountName: x}}").json)
    #expect(!index.isReferenced(account, by: "n1") && index.isReferenced(account, by: "n2"))
  }

  @Test("also tracks the objects that belong to a node itself")
  func own() throws {
    for type in ["volumeattachments", "resourceslices"] {
      try Self.each(type, "x", "{spec: {nodeName: n1}}") { index in
        #expect(index.isReferenced(Self.key(type, "x"), by: "n1"))
        #expect(!index.isReferenced(Self.key(type, "x"), by: "n2"))
      }
    }
  }
}
