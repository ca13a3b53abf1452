import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonSerialization

@Suite("Controllers: CRDs")
struct DefinitionControllerTests {
  private static func definition(
    _ plural: ByteString, kind: ByteString, _ metadata: ByteString = "", names: ByteString = ""
  ) -> ByteString {
    """
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: \(plural).shop.example\(metadata)}
    spec:
      group: shop.example
      scope: Namespaced
      names: {plural: \(plural), kind: \(kind)\(names)}
      versions:
      - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
    """
  }

  private static func key(_ name: ByteString) -> Bytes {
    Bytes("/registry/apiextensions.k8s.io/customresourcedefinitions/\(name)".utf8)
  }

  private static func conditions(_ definition: Value?) -> [ByteString] {
    (definition?.list("status", "conditions") ?? []).map {
      "\($0.string("type")) \($0.string("status")) \($0.string("reason")): \($0.string("message"))"
    }
  }

  private static let established = [
    "NamesAccepted True NoConflicts: no conflicts found",
    "Established True InitialNamesAccepted: the initial names have been accepted",
  ]

  @Test("free names are accepted, and conflicting ones once they become free")
  func conflicts() throws {
    var cluster = try ControlledCluster()
    let first = try cluster.create(
      Self.definition("boxes", kind: "Box", names: ", shortNames: [b]"))
    cluster.time += 1
    let second = try cluster.create(
      Self.definition("crates", kind: "Box", names: ", shortNames: [b, c]"))
    let third = try cluster.create(Self.definition("jars", kind: "Jar"))
    try cluster.settle()
    #expect(Self.conditions(try cluster.get(first)) == Self.established)
    #expect(Self.conditions(try cluster.get(third)) == Self.established)
    let refused = try #require(try cluster.get(second))
    #expect(
      Self.conditions(refused) == [
        #"NamesAccepted False ListKindConflict: "BoxList" is already in use"#,
        "Established False NotAccepted: not all names are accepted",
      ])
    #expect(refused[path: "status", "acceptedNames", "plural"] == "crates")
    #expect(refused[path: "status", "acceptedNames", "kind"] == "")
    let log = cluster.log
    cluster.changeLeader()
    try cluster.settle()
    #expect(cluster.log == log, "what is decided stays so")
    try cluster.delete(first)
    try cluster.settle()
    #expect(Self.conditions(try cluster.get(second)) == Self.established)
    #expect(cluster.refusals == [])
  }

  @Test("a CRD in the initial state that a server stores is established")
  func fresh() throws {
    var cluster = try ControlledCluster()
    let created = try cluster.create(Self.definition("boxes", kind: "Box"))
    let key = Self.key("boxes.shop.example")
    let fresh = created.with(
      "status",
      json(
        #"{"conditions": null, "acceptedNames": {"plural": "", "kind": ""}, "#
          + #""storedVersions": ["v1"]}"#
      )
    ).withMetadata { $0["resourceVersion"] = nil }
    cluster.store.put(key, fresh.json)
    try cluster.settle()
    let found = try #require(try cluster.get(created))
    #expect(Self.conditions(found) == Self.established)
    #expect(found[path: "status", "acceptedNames"] == created[path: "spec", "names"])
    #expect(found[path: "status", "storedVersions"] == .array(["v1"]))
  }

  @Test(
    "a CRD is established as kube-apiserver does it",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func recorded() throws {
    let objects = try RecordedExchange.all().flatMap(\.objects).filter {
      $0["kind"] == "CustomResourceDefinition"
        && $0[path: "metadata", "name"] == "gadgets.shop.example"
    }
    let fresh = try #require(objects.first { $0[path: "status", "acceptedNames", "kind"] == "" })
    let wanted = try #require(objects.first { $0[path: "status", "acceptedNames", "kind"] != "" })
    var cluster = try ControlledCluster()
    cluster.store.put(
      Self.key("gadgets.shop.example"), fresh.withMetadata { $0["resourceVersion"] = nil }.json)
    try cluster.settle()
    let found = try #require(try cluster.get(fresh))
    let masked = try Value(json: Bytes(Recordings.masked(wanted.jsonText).utf8))
    #expect(Recordings.difference(masked["status"] ?? .null, found["status"] ?? .null) == nil)
    #expect(
      Recordings.difference(
        masked[path: "metadata", "managedFields"] ?? .null,
        found[path: "metadata", "managedFields"] ?? .null) == nil)
  }

  @Test("a CRD with a non-structural schema reports that")
  func structure() throws {
    var cluster = try ControlledCluster()
    let created = try cluster.create(Self.definition("boxes", kind: "Box"))
    let key = Self.key("boxes.shop.example")
    let schema = json(#"{"type": "object", "properties": {"spec": {}}}"#)
    let version = created.list("spec", "versions")[0].with(
      path: ["schema", "openAPIV3Schema"], schema)
    cluster.store.put(
      key,
      created.with(path: ["spec", "versions"], .array([version]))
        .withMetadata { $0["resourceVersion"] = nil }.json)
    try cluster.settle()
    #expect(
      Self.conditions(try cluster.get(created)).last
        == "NonStructuralSchema True Violations: spec.versions[0].schema.openAPIV3Schema."
        + "properties[spec].type: Required value: must not be empty for specified object fields")
  }

  @Test("the objects of a deleted CRD are deleted before it, in all namespaces")
  func deletion() throws {
    var cluster = try ControlledCluster()
    let definition = try cluster.create(
      Self.definition(
        "boxes", kind: "Box", ", finalizers: [customresourcecleanup.apiextensions.k8s.io]"))
    var held: Value = .null
    for (name, namespace) in [("a", "default"), ("b", "kube-system")] {
      held = try cluster.create(
        "{apiVersion: shop.example/v1, kind: Box, metadata: {name: \(name), namespace: \(namespace)"
          + (name == "b" ? ", finalizers: [a.example/b]" : "") + "}}")
    }
    let owned = try cluster.create(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: m, namespace: kube-system}}",
      ownedBy: held)
    try cluster.settle()
    try cluster.delete(definition)
    try cluster.settle()
    #expect(cluster.names(in: "shop.example/boxes") == ["kube-system/b"])
    #expect(
      Self.conditions(try cluster.get(definition)).last
        == "Terminating True InstanceDeletionInProgress: CustomResource deletion is in progress")
    try cluster.patch(held, #"{"metadata": {"finalizers": null}}"#)
    // The kind disappears with its CRD, before the dependents of its objects have been processed.
    let kinds = cluster.store.kinds
    cluster.store.kinds = .kubernetes
    _ = try cluster.step()
    cluster.store.kinds = kinds
    try cluster.settle(seconds: 20)
    #expect(try cluster.get(definition) == nil)
    #expect(try cluster.get(owned) == nil)
  }

  @Test("deleting a CRD with the key prefix of a built-in kind deletes none of that kind's objects")
  func overlap() throws {
    var cluster = try ControlledCluster()
    let group = "apiregistration.k8s.io"
    let definition = try yaml(
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: apiservices.\(group)
        uid: "1"
        finalizers: [customresourcecleanup.apiextensions.k8s.io]
        deletionTimestamp: "2026-01-02T03:04:05Z"
      spec:
        group: \(group)
        scope: Cluster
        names: {plural: apiservices, kind: Other}
        versions: [{name: v1, served: true, storage: true}]
      """)
    let service = Bytes("/registry/\(group)/apiservices/v1.apps".utf8)
    cluster.store.put(
      service,
      try yaml("{apiVersion: \(group)/v1, kind: APIService, metadata: {name: v1.apps}}").json)
    cluster.store.put(Self.key("apiservices.\(group)"), definition.json)
    try cluster.settle()
    #expect(cluster.store.records[service] != nil)
  }

  /// A CRD as a client of the etcd API can store it.
  private static func raw(
    _ name: ByteString, group: ByteString, plural: ByteString, metadata: ByteString = "",
    accepted: ByteString? = nil
  ) throws -> Value {
    try yaml(
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: \(name), uid: "1", creationTimestamp: "2000-01-01T00:00:00Z"\(metadata)}
      spec:
        group: \(group)
        scope: Namespaced
        names: {plural: \(plural), kind: Other}
        versions:
        - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
      status: {acceptedNames: {plural: \(accepted ?? plural), kind: Other}, storedVersions: [v1]}
      """)
  }

  @Test("a stored CRD is served only with valid names and keys of its own")
  func served() throws {
    func isServed(
      _ group: ByteString, _ plural: ByteString, name: ByteString? = nil, key: ByteString? = nil,
      accepted: ByteString? = nil
    ) throws -> Bool {
      let name = name ?? "\(plural).\(group)"
      let definition = try Self.raw(name, group: group, plural: plural, accepted: accepted)
      return !StoredCRDs.served([(Self.key(key ?? name), .json(definition))]).isEmpty
    }
    #expect(try isServed("shop.example", "boxes"))
    #expect(try isServed("networking.k8s.io", "boxes"))
    #expect(try !isServed("secrets", "kube-system"))
    #expect(try !isServed("ranges", "serviceips"))
    #expect(try !isServed("shop.example/boxes", "default"))
    #expect(try !isServed("shop.example", "boxes/default"))
    #expect(try !isServed("apiregistration.k8s.io", "apiservices"))
    #expect(try !isServed("rbac.authorization.k8s.io", "roles"))
    #expect(try !isServed("shop.example", "boxes", name: "jars.shop.example"))
    #expect(try !isServed("shop.example", "boxes", key: "jars.shop.example"))
    #expect(try !isServed("shop.example", "jars", accepted: "boxes"))
  }

  @Test(
    "a CRD with another CRD's group and plural takes neither its names nor its objects",
    arguments: ["jars.shop.example", "boxes.shop.example"], [false, true])
  func impostor(name: ByteString, isDeleted: Bool) throws {
    var cluster = try ControlledCluster()
    let definition = try cluster.create(Self.definition("boxes", kind: "Box"))
    let box = try cluster.create(
      "{apiVersion: shop.example/v1, kind: Box, metadata: {name: a, namespace: default}}")
    try cluster.settle()
    let deletion =
      ", finalizers: [customresourcecleanup.apiextensions.k8s.io], "
      + "deletionTimestamp: \"2026-01-02T03:04:05Z\""
    let impostor = try Self.raw(
      name, group: "shop.example", plural: "boxes", metadata: isDeleted ? deletion : "")
    cluster.store.put(Self.key("jars.shop.example"), impostor.json)
    try cluster.settle(seconds: 20)
    #expect(Self.conditions(try cluster.get(definition)) == Self.established)
    #expect(try cluster.get(box) != nil)
    #expect(cluster.refusals == [])
  }

  @Test("a CRD that is not served reports why, and can be deleted")
  func invalid() throws {
    var cluster = try ControlledCluster()
    let secret = try cluster.create(
      "{apiVersion: v1, kind: Secret, metadata: {name: a, namespace: kube-system}}")
    let definition = try Self.raw("kube-system.secrets", group: "secrets", plural: "kube-system")
    cluster.store.put(Self.key("kube-system.secrets"), definition.json)
    try cluster.settle()
    let condition = Self.conditions(try cluster.get(definition)).first
    #expect(condition?.hasPrefix("NamesAccepted False InvalidNames: spec.group") == true)
    try cluster.delete(definition)
    try cluster.settle(seconds: 20)
    #expect(try cluster.get(definition) == nil)
    #expect(try cluster.get(secret) != nil)
    #expect(cluster.refusals == [])
  }

  @Test("a CRD that is being deleted is marked as kube-apiserver marks it")
  func marked() {
    let marked = CRDFinalizer.marked(Samples.definition, time: "2026-01-02T03:04:05Z")
    #expect(
      marked.list("metadata", "finalizers") == ["customresourcecleanup.apiextensions.k8s.io"])
    #expect(marked[path: "metadata", "deletionTimestamp"] == "2026-01-02T03:04:05Z")
    #expect(
      Self.conditions(marked).first?.hasPrefix("Terminating True InstanceDeletionPending") ?? false)
  }
}
