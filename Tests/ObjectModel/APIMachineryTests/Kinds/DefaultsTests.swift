import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds

@Suite("Defaulting")
struct DefaultsTests {
  private func filled(_ text: ByteString) throws -> Value {
    let value = try #require(try documents(text).first).value
    let type = try #require(
      Schema.kubernetes.type(
        apiVersion: value["apiVersion"]?.string ?? "", kind: value["kind"]?.string ?? ""))
    let filled = ObjectDefaults.defaulted(value, type)
    #expect(
      ObjectDefaults.defaulted(filled, type).json == filled.json, "filling twice changes nothing")
    return filled
  }

  @Test("a deployment and its pod template")
  func deployment() throws {
    let object = try filled(
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}, creationTimestamp: null}
          spec:
            containers:
            - {name: a, image: nginx, ports: [{containerPort: 80}]}
            - {name: b, image: "r.example.com:5000/x:1", readinessProbe: {httpGet: {port: 80}}}
            - name: c
              image: nginx@sha256:0
              resources: {limits: {cpu: 0.5, memory: 1024Mi}, requests: {cpu: "0.25"}}

      """)
    let spec = try #require(object["spec"])
    #expect(spec["replicas"] == 1)
    #expect(spec["revisionHistoryLimit"] == 10)
    #expect(spec["progressDeadlineSeconds"] == 600)
    #expect(
      spec["strategy"]
        == .object([
          "type": "RollingUpdate",
          "rollingUpdate": .object(["maxSurge": "25%", "maxUnavailable": "25%"]),
        ]))
    let pod = try #require(spec[path: "template", "spec"])
    #expect(pod["restartPolicy"] == "Always")
    #expect(pod["dnsPolicy"] == "ClusterFirst")
    #expect(pod["schedulerName"] == "default-scheduler")
    #expect(pod["securityContext"] == .emptyObject)
    #expect(pod["terminationGracePeriodSeconds"] == 30)
    let containers = try #require(pod["containers"]?.elements)
    #expect(
      containers.map { $0["imagePullPolicy"]?.string } == [
        "Always", "IfNotPresent", "IfNotPresent",
      ])
    #expect(containers[0]["terminationMessagePath"] == "/dev/termination-log")
    #expect(containers[0]["ports"]?.elements?[0]["protocol"] == "TCP")
    #expect(containers[1][path: "readinessProbe", "periodSeconds"] == 10)
    #expect(containers[1][path: "readinessProbe", "httpGet", "path"] == "/")
    #expect(
      containers[2]["resources"]
        == .object([
          "limits": .object(["cpu": "500m", "memory": "1Gi"]),
          "requests": .object(["cpu": "250m"]),
        ]))
    #expect(spec[path: "template", "metadata", "creationTimestamp"] == nil)
  }

  @Test("services by their types")
  func services() throws {
    func service(_ spec: ByteString) throws -> Value? {
      try filled("{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {\(spec)}}")["spec"]
    }
    let plain = try #require(try service("ports: [{port: 80}]"))
    #expect(plain["type"] == "ClusterIP")
    #expect(plain["sessionAffinity"] == "None")
    #expect(
      plain["ports"]?.elements?[0]
        == .object(["port": 80, "protocol": "TCP", "targetPort": 80]))
    let balanced = try #require(
      try service("type: LoadBalancer, sessionAffinity: ClientIP, ports: [{port: 80}]"))
    #expect(balanced["externalTrafficPolicy"] == "Cluster")
    #expect(balanced["allocateLoadBalancerNodePorts"] == .bool(true))
    #expect(balanced[path: "sessionAffinityConfig", "clientIP", "timeoutSeconds"] == 10_800)
  }

  @Test(
    "other kinds",
    arguments: [
      ("batch/v1", "Job", "spec: {template: {spec: {containers: []}}}", "backoffLimit", "6"),
      ("batch/v1", "Job", "spec: {template: {spec: {containers: []}}}", "completions", "1"),
      ("batch/v1", "CronJob", "spec: {schedule: '@daily'}", "successfulJobsHistoryLimit", "3"),
      ("apps/v1", "StatefulSet", "spec: {}", "podManagementPolicy", "\"OrderedReady\""),
      (
        "apps/v1", "StatefulSet", "spec: {}", "updateStrategy",
        "{\"rollingUpdate\":{\"maxUnavailable\":1,\"partition\":0},\"type\":\"RollingUpdate\"}"
      ),
      (
        "apps/v1", "DaemonSet", "spec: {}", "updateStrategy",
        "{\"rollingUpdate\":{\"maxSurge\":0,\"maxUnavailable\":1},\"type\":\"RollingUpdate\"}"
      ),
      ("v1", "PersistentVolumeClaim", "spec: {}", "volumeMode", "\"Filesystem\""),
      ("v1", "PersistentVolume", "spec: {}", "persistentVolumeReclaimPolicy", "\"Retain\""),
      ("autoscaling/v2", "HorizontalPodAutoscaler", "spec: {maxReplicas: 2}", "minReplicas", "1"),
    ])
  func kinds(
    apiVersion: ByteString, kind: ByteString, body: ByteString, field: ByteString, json: ByteString
  ) throws {
    let object = try filled(
      "{apiVersion: \(apiVersion), kind: \(kind), metadata: {name: a}, \(body)}")
    #expect(object["spec"]?[field].map { ByteString(decoding: $0.json) } == json)
  }

  @Test("each entry of the table names an existing type and field")
  func table() {
    for (type, entries) in zip(Schema.types, DefaultTable.byTypeIndex) {
      for entry in entries {
        #expect(type.field(named: entry.field) != nil, "\(type.name).\(entry.field)")
      }
    }
    let names = Set(Schema.types.map(\.name))
    let rules = Strategies.all.flatMap { Swift.type(of: $0).typeRules }
    #expect(rules.flatMap(\.types).filter { !names.contains($0) } == [])
    for (type, rules) in zip(Schema.types, Strategies.typeRules) {
      for case .defaults(let values, _) in rules {
        #expect(values.members.allSatisfy { type.field(named: $0.name) != nil }, "\(type.name)")
      }
    }
  }

  @Test(
    "quantities have a canonical form",
    arguments: [
      ("0.5", "500m"), ("1000m", "1"), ("1024Mi", "1Gi"), ("1.5Gi", "1536Mi"), ("100", "100"),
      ("1e3", "1e3"), ("12E6", "12e6"), ("0", "0"), ("0Gi", "0"), ("1000Ki", "1000Ki"),
      ("2048", "2048"), ("1500k", "1500k"), ("2000k", "2M"), ("0.1n", "1n"), ("-1500m", "-1500m"),
      (".5", "500m"), ("512", "512"), ("0.5Ki", "512"), ("1.5", "1500m"), ("0.250", "250m"),
      ("100000000000000000000", "100E"), ("1000000e18", "1e24"), ("0064Mi", "64Mi"), ("1e1", "10"),
      ("-0", "0"), ("0.0000000001n", "1n"), ("8Ei", "9223372036854775807"), ("1000E", "1000E"),
      ("99999Ei", "9223372036854775807"), ("1.0000000001e-2", "10000001e-9"),
    ])
  func quantities(text: ByteString, canonical: ByteString) {
    #expect(Quantity(text)?.canonical == canonical)
    #expect(Quantity.canonical(text)?.lowercased() == canonical.lowercased())
  }

  @Test(
    "some quantities keep their original spelling, while equal ones do not",
    arguments: [
      ("+5", "5"), ("5.", "5"), ("1.250", "1250m"), ("1.000001", "1000001u"), ("0100Ki", "100Ki"),
      ("+12e+3", "12e3"), ("500.125E", "500125P"), ("-1.125m", "-1125u"),
    ])
  func keptQuantities(text: ByteString, canonical: ByteString) {
    #expect(Quantity(text)?.canonical == canonical)
    #expect(Quantity.canonical(text) == text)
  }

  @Test("quantities may be numbers, and resource lists have a precision of a thousandth")
  func resourceLists() throws {
    let pod = try #require(Schema.kubernetes.type(apiVersion: "v1", kind: "Pod"))
    let overhead: Value.Object = [
      "a": 1000, "b": .number(0.25), "c": "1.000001", "d": "1.250", "e": "1500u", "f": "-1500u",
      "g": 64_000_000,
    ]
    let filled = ObjectDefaults.defaulted(
      .object(["spec": .object(["overhead": .object(overhead)])]), pod)
    let expected: Value.Object = [
      "a": "1k", "b": "250m", "c": "1001m", "d": "1.250", "e": "2m", "f": "-2m", "g": "64M",
    ]
    #expect(filled["spec"]?["overhead"] == .object(expected))
  }

  @Test("quantities are added, subtracted and rounded, including the largest")
  func arithmetic() throws {
    let (none, one, largest) = (
      Quantity(0), try #require(Quantity("1Gi")),
      try #require(Quantity("17014118346046923173168730371588410572e-8"))
    )
    #expect(none.adding(one).canonical == "1Gi" && one.adding(one).canonical == "2Gi")
    #expect(largest.adding(one) == largest)
    #expect(one.adding(one).remainder(without: one)?.canonical == "1Gi")
    #expect(one.remainder(without: one) == nil && none.remainder(without: one) == nil)
    #expect(Quantity("1.2")?.roundedUp.canonical == "2" && one.roundedUp == one)
    #expect(largest.roundedUp == largest)
    #expect(Quantity.roundedUpToMilli("1000001n") == "2m")
    let text: Value = "17014118346046923173168730371588410572e-8"
    #expect(Quantity.roundedUpToMilli(text) == text)
  }

  @Test(
    "invalid quantities",
    arguments: ["", "1GB", "1 Gi", "Gi", "1e", "1e1.5", "--1", "1K", "0x1", "1.2.3", "."])
  func noQuantities(text: ByteString) {
    #expect(Quantity(text) == nil)
  }
}
