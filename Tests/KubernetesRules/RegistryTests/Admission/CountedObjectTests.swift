import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonSerialization

@Suite("The quota usage of objects")
struct CountedObjectTests {
  private static func counted(_ text: ByteString) throws -> CountedObject {
    let object = try yaml(text)
    let type = try #require(
      ResourceTable.kubernetes.type(
        apiVersion: object.string("apiVersion"), kind: object.string("kind")))
    return CountedObject(object, type)
  }

  // MARK: Quantities

  private static let usages: [(object: ByteString, amounts: ByteString)] = [
    ("{apiVersion: apps/v1, kind: Deployment}", "count/deployments.apps=1"),
    ("{apiVersion: v1, kind: ConfigMap}", "configmaps=1,count/configmaps=1"),
    (
      """
      apiVersion: v1
      kind: Pod
      spec:
        overhead: {cpu: 100m}
        initContainers:
        - {name: i, resources: {requests: {cpu: "2"}}}
        containers:
        - {name: a, resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {cpu: "1", memory: 1Gi}}}
        - {name: b, resources: {requests: {cpu: 250m}}}
      """,
      """
      count/pods=1,cpu=2100m,limits.cpu=1100m,limits.memory=1Gi,memory=1Gi,pods=1,\
      requests.cpu=2100m,requests.memory=1Gi
      """
    ),
    (
      """
      apiVersion: v1
      kind: Pod
      spec:
        initContainers:
        - {name: s, restartPolicy: Always, resources: {requests: {cpu: 100m}}}
        - {name: i, resources: {requests: {cpu: 300m}}}
        containers: [{name: a, resources: {requests: {cpu: 200m}}}]
      """, "count/pods=1,cpu=400m,pods=1,requests.cpu=400m"
    ),
    (
      """
      apiVersion: v1
      kind: Pod
      spec:
        containers: [{name: a, resources: {requests: {example.com/gpu: "2", hugepages-2Mi: 4Mi}}}]
      """,
      """
      count/pods=1,hugepages-2Mi=4Mi,pods=1,requests.example.com/gpu=2,requests.hugepages-2Mi=4Mi
      """
    ),
    (
      """
      apiVersion: v1
      kind: Pod
      spec:
        resources: {requests: {cpu: "3"}}
        containers: [{name: a, resources: {requests: {cpu: "1", ephemeral-storage: 1Mi}}}]
      """,
      """
      count/pods=1,cpu=3,ephemeral-storage=1Mi,pods=1,requests.cpu=3,requests.ephemeral-storage=1Mi
      """
    ),
    (
      """
      apiVersion: v1
      kind: Pod
      spec: {containers: [{name: a, resources: {requests: {cpu: "1"}}}]}
      status: {containerStatuses: [{name: a, resources: {requests: {cpu: "2"}}}]}
      """, "count/pods=1,cpu=2,pods=1,requests.cpu=2"
    ),
    ("{apiVersion: v1, kind: Pod, status: {phase: Succeeded}}", "count/pods=1"),
    (
      "{apiVersion: v1, kind: Service, spec: {type: ClusterIP, ports: [{port: 80}]}}",
      "count/services=1,services=1"
    ),
    (
      "{apiVersion: v1, kind: Service, spec: {type: NodePort, ports: [{port: 80}, {port: 81}]}}",
      "count/services=1,services=1,services.nodeports=2"
    ),
    (
      """
      apiVersion: v1
      kind: Service
      spec:
        type: LoadBalancer
        allocateLoadBalancerNodePorts: false
        ports: [{port: 80, nodePort: 30080}, {port: 81}]
      """, "count/services=1,services=1,services.loadbalancers=1,services.nodeports=1"
    ),
    (
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      spec: {storageClassName: gold, resources: {requests: {storage: 1500m}}}
      """,
      """
      count/persistentvolumeclaims=1,gold.storageclass.storage.k8s.io/persistentvolumeclaims=1,\
      gold.storageclass.storage.k8s.io/requests.storage=2,persistentvolumeclaims=1,requests.storage=2
      """
    ),
    (
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      spec: {resources: {requests: {storage: 1Gi}}}
      status: {allocatedResources: {storage: 2Gi}}
      """, "count/persistentvolumeclaims=1,persistentvolumeclaims=1,requests.storage=2Gi"
    ),
    (
      """
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaim
      spec:
        devices:
          requests:
          - {name: a, exactly: {deviceClassName: gpu, allocationMode: ExactCount, count: 2}}
          - {name: b, exactly: {deviceClassName: nic, allocationMode: All}}
          - name: c
            firstAvailable:
            - {name: d, deviceClassName: gpu, allocationMode: ExactCount, count: 1}
            - {name: e, deviceClassName: gpu, allocationMode: ExactCount, count: 4}
            - {name: f, deviceClassName: old, allocationMode: ExactCount, count: 8}
      """,
      """
      count/resourceclaims.resource.k8s.io=1,gpu.deviceclass.resource.k8s.io/devices=6,\
      nic.deviceclass.resource.k8s.io/devices=32,old.deviceclass.resource.k8s.io/devices=8
      """
    ),
    (
      """
      apiVersion: resource.k8s.io/v1beta1
      kind: ResourceClaim
      spec:
        devices:
          requests: [{name: a, deviceClassName: gpu, allocationMode: ExactCount, count: 2}]
      """, "count/resourceclaims.resource.k8s.io=1,gpu.deviceclass.resource.k8s.io/devices=2"
    ),
  ]

  @Test("is the amount of resources that they use", arguments: usages)
  func usage(object: ByteString, amounts: ByteString) throws {
    #expect(try Self.counted(object).amounts(at: 0).text == amounts)
  }

  @Test("is small once a pod should have terminated, whether or not its node reports that")
  func lostPod() throws {
    let pod = try Self.counted(
      """
      apiVersion: v1
      kind: Pod
      metadata: {deletionTimestamp: "1970-01-01T00:00:10Z", deletionGracePeriodSeconds: 5}
      spec: {containers: [{name: a}]}
      """)
    #expect(pod.amounts(at: 15).text == "count/pods=1,pods=1")
    #expect(pod.amounts(at: 16).text == "count/pods=1")
  }

  @Test("stays in full for a pod with an unlimited grace period")
  func slowPod() throws {
    let pod = try Self.counted(
      """
      apiVersion: v1
      kind: Pod
      metadata:
        deletionTimestamp: "9999-12-31T23:59:59Z"
        deletionGracePeriodSeconds: 9223372036854775807
      spec: {containers: [{name: a}]}
      """)
    #expect(pod.amounts(at: 1_767_323_045).text == "count/pods=1,pods=1")
  }

  // MARK: Scopes

  private static let objects: [(name: ByteString, object: ByteString)] = [
    (
      "a",
      """
      apiVersion: v1
      kind: Pod
      spec:
        affinity:
          podAffinity:
            preferredDuringSchedulingIgnoredDuringExecution: [{podAffinityTerm: {namespaces: [x]}}]
      status: {qosClass: BestEffort}
      """
    ), ("b", "{apiVersion: v1, kind: Pod, status: {qosClass: BestEffort}}"),
    (
      "d",
      """
      apiVersion: v1
      kind: Pod
      spec: {activeDeadlineSeconds: 5}
      status: {qosClass: BestEffort}
      """
    ),
    (
      "n",
      """
      apiVersion: v1
      kind: Pod
      spec: {priorityClassName: high}
      status: {qosClass: Burstable}
      """
    ), ("s", "{apiVersion: v1, kind: Secret}"),
    (
      "v",
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      spec: {volumeAttributesClassName: fast}
      """
    ),
  ]

  private static let scopes: [(spec: ByteString, names: ByteString)] = [
    ("scopes: []", "abdnsv"), ("scopes: [Terminating]", "d"), ("scopes: [NotTerminating]", "abn"),
    ("scopes: [BestEffort]", "abd"), ("scopes: [NotBestEffort, NotTerminating]", "n"),
    ("scopes: [CrossNamespacePodAffinity]", "a"), ("scopes: [PriorityClass]", "n"),
    ("scopes: [VolumeAttributesClass]", "v"),
    (selector("PriorityClass, operator: Exists"), "n"),
    (selector("PriorityClass, operator: DoesNotExist"), "abd"),
    (selector("PriorityClass, operator: In, values: [x, high]"), "n"),
    (selector("PriorityClass, operator: NotIn, values: [high]"), "abd"),
    (selector("VolumeAttributesClass, operator: NotIn, values: [x]"), "v"),
  ]

  private static func selector(_ expression: ByteString) -> ByteString {
    "scopeSelector: {matchExpressions: [{scopeName: \(expression)}]}"
  }

  @Test("is zero in quotas whose scopes they do not match", arguments: scopes)
  func scope(spec: ByteString, names: ByteString) throws {
    let stored = try yaml(
      "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {\(spec)}}")
    let record = StoredRecord(
      key: Bytes("/registry/resourcequotas/n/q".utf8), value: stored.json, modRevision: Revision(7))
    let quota = try #require(Quota(record))
    var found = ""
    for (name, text) in Self.objects {
      let object = try Self.counted(text)
      if quota.selectors.allSatisfy(object.matches) { found += name }
    }
    #expect(found == names)
  }
}
