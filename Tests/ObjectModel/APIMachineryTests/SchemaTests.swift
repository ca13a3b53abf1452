import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds

@Suite("The schema")
struct SchemaTests {
  let schema = Schema.kubernetes

  @Test("a Deployment's fields are known down to its containers")
  func deployment() throws {
    let deployment = try #require(schema.type(apiVersion: "apps/v1", kind: "Deployment"))
    #expect(deployment.name == "io.k8s.api.apps.v1.Deployment")
    #expect(
      deployment.fields.map(\.name) == ["apiVersion", "kind", "metadata", "spec", "status"])
    let spec = try #require(deployment.field(named: "spec")?.type.innermostStructure)
    #expect(spec.field(named: "selector")?.isRequired == true)
    #expect(spec.field(named: "replicas")?.type == .int32)
    #expect(spec.field(named: "replica") == nil)
    let template = try #require(spec.field(named: "template")?.type.innermostStructure)
    let pod = try #require(template.field(named: "spec")?.type.innermostStructure)
    #expect(pod.shortName == "PodSpec")
    let containers = try #require(pod.field(named: "containers"))
    #expect(containers.isRequired)
    #expect(containers.listType == .map(keys: ["name"]))
    #expect(
      containers.patchStrategy
        == PatchStrategy(merges: true, retainsKeys: false, mergeKey: "name"))
    #expect(pod.field(named: "restartPolicy")?.enumeration == ["Always", "Never", "OnFailure"])
    #expect(
      pod.field(named: "volumes")?.patchStrategy
        == PatchStrategy(merges: true, retainsKeys: true, mergeKey: "name"))
    let container = try #require(containers.type.innermostStructure)
    #expect(
      container.field(named: "ports")?.listType == .map(keys: ["containerPort", "protocol"]))
    #expect(
      spec.field(named: "strategy")?.patchStrategy
        == PatchStrategy(merges: false, retainsKeys: true, mergeKey: nil))
  }

  @Test("descriptions refer to existing types and fields, and are full sentences")
  func descriptions() throws {
    let descriptions = FieldDescriptions.kubernetes
    var count = 0
    for (name, fields) in descriptions.names where name.first != "*" {
      let found = ["io.k8s.api.", "io.k8s.apimachinery.pkg.apis."].lazy
        .compactMap { Schema.type(named: $0 + name) }.first
      let type = try #require(found, "there is no \(name)")
      for field in fields {
        #expect(type.field(named: field) != nil, "there is no \(name).\(field)")
      }
      var texts = fields.map { descriptions.text(of: $0, in: type) }
      if let text = descriptions.text(of: type) { texts.append(text) }
      #expect(texts.allSatisfy { $0?.last == "." }, "\(name)")
      count += fields.count
    }
    #expect(count > 200)
    let lease = try #require(schema.type(apiVersion: "coordination.k8s.io/v1", kind: "Lease"))
    #expect(descriptions.text(of: lease) == nil && descriptions.text(of: "spec", in: lease) != nil)
  }

  @Test(
    "every field of the twenty most used kinds has a description",
    arguments: [
      ("v1", "Pod Service ConfigMap Secret Namespace ServiceAccount Node PersistentVolumeClaim"),
      ("apps/v1", "Deployment StatefulSet DaemonSet ReplicaSet"), ("batch/v1", "Job CronJob"),
      ("networking.k8s.io/v1", "Ingress NetworkPolicy"),
      ("rbac.authorization.k8s.io/v1", "Role RoleBinding ClusterRole ClusterRoleBinding"),
    ])
  func completeDescriptions(apiVersion: ByteString, kinds: ByteString) throws {
    var pending = try kinds.split(separator: " ").map {
      try #require(schema.type(apiVersion: apiVersion, kind: ByteString($0)))
    }
    for kind in pending {
      #expect(FieldDescriptions.kubernetes.text(of: kind) != nil, "\(kind.name)")
    }
    var seen: Set<ByteString> = []
    while let type = pending.popLast() {
      for field in seen.insert(type.name).inserted ? type.fields : [] {
        #expect(
          FieldDescriptions.kubernetes.text(of: field.name, in: type) != nil,
          "\(type.name).\(field.name)")
        if let inner = field.type.innermostStructure { pending.append(inner) }
      }
    }
  }

  @Test("special types are distinguished")
  func specialTypes() throws {
    func type(_ name: ByteString, _ field: ByteString) throws -> FieldType? {
      try #require(Schema.type(named: name)).field(named: field)?.type
    }
    #expect(try type("io.k8s.api.core.v1.ServicePort", "targetPort") == .intOrString)
    #expect(try type("io.k8s.api.core.v1.ResourceRequirements", "limits") == .map(.quantity))
    #expect(try type("io.k8s.api.coordination.v1.LeaseSpec", "renewTime") == .microTime)
    #expect(try type("io.k8s.api.core.v1.Secret", "data") == .map(.bytes))
    #expect(try type("io.k8s.api.apps.v1.ControllerRevision", "data") == .any)
    #expect(try type("io.k8s.api.core.v1.RangeAllocation", "data") == .bytes)
    let definitions = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"
    let props = try #require(Schema.type(named: definitions))
    #expect(
      props.field(named: "items")?.type == .either(.structure(props), .list(.structure(props))))
    #expect(props.field(named: "maximum")?.type == .double)
  }

  @Test("defaults are values, and enumerations may contain the empty string")
  func defaults() throws {
    let port = try #require(Schema.type(named: "io.k8s.api.core.v1.ServicePort"))
    #expect(port.field(named: "protocol")?.defaultValue == "TCP")
    #expect(port.field(named: "port")?.defaultValue == 0)
    let path = try #require(Schema.type(named: "io.k8s.api.core.v1.HostPathVolumeSource"))
    #expect(path.field(named: "type")?.enumeration.first == "")
  }

  @Test(
    "every field of a kind that is stored as protobuf has its number, and all lists are in order")
  func consistency() {
    #expect(Schema.release == "1.37.0")
    #expect(Schema.types.count == 629)
    for type in Schema.types {
      let names = type.fields.map(\.name)
      #expect(
        zip(names, names.dropFirst()).allSatisfy { $0 < $1 }, "\(type.name)")
      guard type.hasMessage else { continue }
      for field in type.fields
      where !(type.kind != nil && ["apiVersion", "kind"].contains(field.name)) {
        #expect(field.wire != nil, "\(type.name).\(field.name)")
      }
    }
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      #expect(schema.type(apiVersion: type.storageVersion, kind: type.kind)?.hasMessage == true)
    }
  }

  @Test("resources report their versions, verbs, categories and columns")
  func resources() throws {
    let table = ResourceTable.kubernetes
    let pods = try #require(table.type(named: "po"))
    #expect(pods.categories == ["all"])
    #expect(pods.verbs.count == 8)
    #expect(pods.storageVersion == "v1")
    let columns = try #require(pods.columns["v1"])
    #expect(columns.map(\.name).prefix(5) == ["Name", "Ready", "Status", "Restarts", "Age"])
    #expect(columns.first?.format == "name")
    #expect(columns.filter { $0.priority == 0 }.count == 5)
    let scalers = try #require(table.type(named: "hpa"))
    #expect(scalers.storageVersion == "autoscaling/v2")
    #expect(scalers.columns.keys.sorted() == ["v1", "v2"])
    let definitions = try #require(table.type(named: "crd"))
    #expect(definitions.storageVersion == "apiextensions.k8s.io/v1beta1")
    #expect(!definitions.isStoredAsProtobuf)
    #expect(try !#require(table.type(named: "apiservices")).isStoredAsProtobuf)
  }

  static let definition = """
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: boats.harbour.example}
    spec:
      group: harbour.example
      scope: Namespaced
      names: {plural: boats, kind: Boat, categories: [all]}
      versions:
      - name: v1
        served: true
        storage: true
        additionalPrinterColumns:
        - {name: Length, type: integer, jsonPath: .spec.length, priority: 1}
        schema:
          openAPIV3Schema:
            type: object
            required: [spec]
            properties:
              spec:
                type: object
                required: [length]
                properties:
                  length: {type: integer, minimum: 1, default: 4}
                  berth: {x-kubernetes-int-or-string: true, nullable: true}
                  rig: {type: string, enum: [sloop, ketch]}
                  crew:
                    type: array
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys: [name]
                    items: {type: object, properties: {name: {type: string}}}
                  labels: {type: object, additionalProperties: {type: string}}
                  extra: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  engine:
                    type: object
                    x-kubernetes-embedded-resource: true
                    properties: {power: {type: number}}
      - {name: v0, served: false, storage: false}
    """

  @Test("a stored CRD defines its own types")
  func customTypes() throws {
    var table = ResourceTable.kubernetes
    let definition = try #require(try documents(Self.definition).first).value
    table.define(definition)
    let boats = try #require(table.type(named: "boats"))
    #expect(boats.columns["v1"]?.first?.jsonPath == ".spec.length")
    #expect(boats.columns["v1"]?.first?.kind == .integer)
    #expect(boats.categories == ["all"])
    #expect(boats.storageVersion == "harbour.example/v1")
    let boat = try #require(table.schema.type(apiVersion: "harbour.example/v1", kind: "Boat"))
    #expect(boat.fields.map(\.name) == ["apiVersion", "kind", "metadata", "spec"])
    #expect(boat.field(named: "spec")?.isRequired == true)
    #expect(boat.field(named: "metadata")?.type.innermostStructure?.shortName == "ObjectMeta")
    let spec = try #require(boat.field(named: "spec")?.type.innermostStructure)
    #expect(spec.field(named: "length")?.defaultValue == 4)
    #expect(spec.field(named: "length")?.openAPI?["minimum"] == 1)
    #expect(spec.field(named: "berth")?.type == .intOrString)
    #expect(spec.field(named: "berth")?.isNullable == true)
    #expect(spec.field(named: "rig")?.enumeration == ["sloop", "ketch"])
    #expect(spec.field(named: "crew")?.listType == .map(keys: ["name"]))
    #expect(spec.field(named: "labels")?.type == .map(.string))
    #expect(spec.field(named: "extra")?.type.innermostStructure?.keepsUnknownFields == true)
    let engine = try #require(spec.field(named: "engine")?.type.innermostStructure)
    #expect(engine.fields.map(\.name) == ["apiVersion", "kind", "metadata", "power"])
    let old = try #require(table.schema.type(apiVersion: "harbour.example/v0", kind: "Boat"))
    #expect(old.keepsUnknownFields)
    #expect(Schema.kubernetes.type(apiVersion: "harbour.example/v1", kind: "Boat") == nil)
  }

  @Test("a CRD in the older format, as kube-apiserver stores it, defines the same types")
  func olderDefinitions() throws {
    let text = """
      apiVersion: apiextensions.k8s.io/v1beta1
      kind: CustomResourceDefinition
      spec:
        group: harbour.example
        version: v1
        scope: Cluster
        preserveUnknownFields: false
        names: {plural: buoys, kind: Buoy}
        versions: [{name: v1, served: true, storage: true}]
        additionalPrinterColumns: [{name: Light, type: string, JSONPath: .spec.light}]
        validation:
          openAPIV3Schema:
            type: object
            properties: {spec: {type: object, properties: {light: {type: string}}}}
      """
    var table = ResourceTable.kubernetes
    table.define(try #require(try documents(text).first).value)
    #expect(table.type(named: "buoys")?.columns["v1"]?.first?.jsonPath == ".spec.light")
    let type = try #require(table.schema.type(apiVersion: "harbour.example/v1", kind: "Buoy"))
    let spec = try #require(type.field(named: "spec")?.type.innermostStructure)
    #expect(spec.field(named: "light")?.type == .string)
    #expect(!type.keepsUnknownFields)
  }

  @Test(
    "a stored CRD without preserveUnknownFields has the default of its own version",
    arguments: [("v1beta1", true), ("v1", false)] as [(ByteString, Bool)])
  func pruningDefault(version: ByteString, keepsAll: Bool) throws {
    let spec: ByteString = """
      {"group": "example.test", "names": {"kind": "Thing", "plural": "things"}, "versions": [{"name": "v1"}],
       "validation": {"openAPIV3Schema": {"properties": {"known": {"type": "string"}}}}}
      """
    let crd = Value.object([
      "apiVersion": .string("apiextensions.k8s.io/" + version),
      "spec": try Value(json: Bytes(spec.utf8)),
    ])
    let schema = try #require(ResourceType(crd: crd)?.schemas["example.test/v1"])
    #expect(schema.keepsUnknownFields == keepsAll)
  }

  @Test("no CRD changes the schemas of built-in kinds")
  func protectedKinds() throws {
    var schema = Schema.kubernetes
    let crd = Value.object([
      "spec": .object([
        "group": "apps", "names": .object(["kind": "Deployment", "plural": "deployments"]),
        "versions": .array([.object(["name": "v1"])]),
      ])
    ])
    schema.define(try #require(ResourceType(crd: crd)).schemas.values)
    #expect(
      schema.type(apiVersion: "apps/v1", kind: "Deployment")?.name
        == "io.k8s.api.apps.v1.Deployment")
  }
}
