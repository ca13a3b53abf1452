import KeelsonPrimitives
import Testing

@testable import KeelsonDocuments

@Suite("Controllers: storage protection")
struct StorageProtectionTests {
  private static let claim = """
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: data, namespace: default}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
    """

  private static func pod(_ name: ByteString, node: ByteString) -> ByteString {
    """
    apiVersion: v1
    kind: Pod
    metadata: {name: \(name), namespace: default}
    spec:
      nodeName: "\(node)"
      containers: [{name: c, image: i}]
      volumes: [{name: a, persistentVolumeClaim: {claimName: data}}, {name: b, emptyDir: {}},
        {name: c, persistentVolumeClaim: {claimName: data}}]
    """
  }

  @Test("a claim is deleted with the last scheduled pod that uses it, whichever member leads then")
  func claims() throws {
    var cluster = try ControlledCluster()
    let claim = try cluster.create(Self.claim)
    let pods = try ["p1", "p2"].map { try cluster.create(Self.pod($0, node: "n1")) }
    try cluster.create(Self.pod("unscheduled", node: ""))
    try cluster.settle()
    try cluster.delete(claim)
    try cluster.settle()
    #expect(try cluster.get(claim) != nil)
    cluster.changeLeader()
    for pod in pods {
      #expect(try cluster.get(claim) != nil)
      // Its node has stopped it.
      cluster.store.put(Bytes("/registry/pods/default/\(pod.string("metadata", "name"))".utf8), nil)
      try cluster.settle()
    }
    #expect(try cluster.get(claim) == nil)
    #expect(cluster.refusals == [])
  }

  @Test("a VolumeAttributesClass is deleted once no claim refers to it")
  func attributesClass() throws {
    var cluster = try ControlledCluster()
    let classes = try ["gold", "unused"].map {
      try cluster.create(
        "{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: \($0)}, driverName: d, parameters: {a: b}}"
      )
    }
    let claim = try cluster.create(
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data, namespace: default}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeAttributesClassName: gold}
      """)
    for object in classes { try cluster.delete(object) }
    try cluster.settle()
    #expect(cluster.names(in: "volumeattributesclasses") == ["gold"])
    try cluster.delete(claim)
    try cluster.settle()
    #expect(cluster.names(in: "volumeattributesclasses") == [])
  }

  @Test("unused claims and volumes are released at once, and keep their other finalizers")
  func unused() throws {
    var cluster = try ControlledCluster()
    let claim = try cluster.create(Self.claim)
    let volumes = try ["free", "bound", "held"].map { name in
      try cluster.create(
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: \(name)}
        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /d}}
        """)
    }
    try cluster.settle()
    try cluster.patch(
      volumes[2], #"{"metadata": {"finalizers": ["kubernetes.io/pv-protection", "a.b/c"]}}"#)
    let key = Bytes("/registry/persistentvolumes/bound".utf8)
    let bound = volumes[1].with("status", .object(["phase": "Bound"]))
    cluster.store.put(key, bound.json)
    for object in [claim] + volumes { try cluster.delete(object) }
    try cluster.settle()
    #expect(cluster.names(in: "persistentvolumeclaims") == [])
    #expect(cluster.names(in: "persistentvolumes") == ["bound", "held"])
    let held = try #require(try cluster.get(volumes[2]))
    #expect(held.list("metadata", "finalizers") == ["a.b/c"])
  }
}
