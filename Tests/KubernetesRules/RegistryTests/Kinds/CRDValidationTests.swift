import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// The expected causes are those of kube-apiserver 1.34, with which `CRDDifferentialTests` compares many more.
@Suite("The validation of CRDs")
struct CRDValidationTests {
  private static let path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
  private static let root = "spec.validation.openAPIV3Schema"

  /// Returns a CRD whose schema has the property `a`.
  private static func crd(
    _ property: ByteString = "{type: string}", version: ByteString = "", spec: ByteString = "",
    names: ByteString = ""
  ) -> ByteString {
    """
    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
     metadata: {name: boxes.shop.example},
     spec: {group: shop.example, scope: Cluster, names: {plural: boxes, kind: Box, \(names)},
       versions: [{name: v1, served: true, storage: true,
         schema: {openAPIV3Schema: {type: object, properties: {a: \(property)}}}, \(version)}],
       \(spec)}}
    """
  }

  private static func rule(_ rule: ByteString, _ rest: ByteString = "") -> ByteString {
    "x-kubernetes-validations: [{rule: \"\(rule)\", \(rest)}]"
  }

  /// Returns the causes, with the path of the property `a` shortened.
  private static func causes(_ outcome: ObjectServer.Outcome) -> [ByteString] {
    outcome.received.list("details", "causes").map {
      "\($0.string("field")): \($0.string("message"))".replacing("\(root).properties[a]", with: "a")
    }
  }

  private func patch(
    _ server: inout ObjectServer, _ patch: Value, subresource: ByteString = ""
  ) -> ObjectServer.Outcome {
    server.handle(
      .init(
        method: "PATCH", path: Self.path + "/boxes.shop.example" + subresource, body: patch.json,
        contentType: "application/merge-patch+json"))
  }

  private func replaceSpec(_ server: inout ObjectServer, _ crd: ByteString) throws -> [ByteString] {
    Self.causes(patch(&server, .object(["spec": try #require(try yaml(crd)["spec"])])))
  }

  private static let objects = "type: array, items: {type: object, properties: {k: {type: string}}}"
  private static let strings = "type: array, items: {type: string}"

  private static let invalid: [(ByteString, ByteString)] = [
    (
      crd("{\(strings), \(rule("self.all(x, self.all(y, x.contains(y)))"))}"),
      "a.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor "
        + "of more than 100x"
    ),
    (
      crd("{type: array, maxItems: 35, items: {type: string, \(rule("self.matches('a+')"))}}"),
      "a.items.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by "
        + "factor of 1.101009x"
    ),
    (
      crd("{type: integer, \(rule("true", "messageExpression: \"'a' + string(self)\""))}"),
      "a.x-kubernetes-validations[0].messageExpression: Forbidden: estimated messageExpression cost"
    ),
    (
      crd("{type: array, items: {type: integer, \(rule("self == oldSelf"))}}"),
      "a.items.x-kubernetes-validations[0].rule: Invalid value: \"self == oldSelf\": oldSelf cannot "
        + "be used on the uncorrelatable portion of the schema within a"
    ),
    (
      crd("{type: string, \(rule("true", "optionalOldSelf: true"))}"),
      "a.x-kubernetes-validations[0].optionalOldSelf: Invalid value: true: may not be set"
    ),
    (
      crd("{type: string, \(rule("true", "fieldPath: .b"))}"),
      "a.x-kubernetes-validations[0].fieldPath: Invalid value: \".b\": must be a valid path"
    ),
    (crd("{type: string, \(rule("self.shout()"))}"), "a.x-kubernetes-validations[0].rule: Invalid"),
    (crd("{\(strings), uniqueItems: true}"), "a.uniqueItems: Forbidden"),
    (crd("{type: string, $ref: b}"), "a.$ref: Forbidden: $ref is not supported"),
    (
      crd("{type: string, pattern: '(?!x)a'}"),
      "a.pattern: Invalid value: \"(?!x)a\": must be a valid regular expression, but isn't: error "
        + "parsing regexp: invalid or unsupported Perl syntax: `(?!`"
    ),
    (crd("{type: string, enum: [a], default: x}"), "a.default: Unsupported value: \"x\""),
    (
      crd("{type: object, default: {c: 1}}"),
      "a.default: Invalid value: {\"c\":1}: must not have unknown fields"
    ),
    (crd("{type: integer, default: 0, \(rule("self > 0"))}"), "a.default: Invalid value"),
    (
      crd("{\(objects), x-kubernetes-list-type: map}"),
      "a.x-kubernetes-list-map-keys: Required value"
    ),
    (
      crd("{\(objects), x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [k]}"),
      "a.items.properties[k].default: Required value"
    ),
    (
      crd("{\(objects), x-kubernetes-list-type: set}"),
      "a.items.x-kubernetes-map-type: Invalid value: null: must be atomic"
    ),
    (
      crd("{type: string, anyOf: [{type: string}]}"),
      "a.anyOf[0].type: Forbidden: must be empty to be structural"
    ),
    (crd("{type: object, x-kubernetes-embedded-resource: true}"), "a.properties: Required value"),
    (crd("{type: 'null'}"), "a.type: Unsupported value: \"null\""),
    (
      crd("{type: string}, metadata: {type: object, properties: {labels: {type: object}}}"),
      "\(root).properties[metadata]: Forbidden: must not specify anything other than name"
    ),
    (crd(spec: "preserveUnknownFields: true"), "spec.preserveUnknownFields: Invalid value: true"),
    (crd(names: "shortNames: [B]"), "spec.names.shortNames[0]: Invalid value: \"B\""),
    (
      crd(version: "additionalPrinterColumns: [{name: a, type: string, jsonPath: a}]"),
      "spec.additionalPrinterColumns[0].JSONPath: Invalid value: \"a\": must be a simple json path"
    ),
    (
      crd(version: "subresources: {scale: {specReplicasPath: .a, statusReplicasPath: .status.a}}"),
      "spec.subresources.scale.specReplicasPath: Invalid value: \".a\": should be a json path under"
    ),
    (
      crd(version: "selectableFields: [{jsonPath: .b}]"),
      "spec.selectableFields[0].jsonPath: Invalid value: \".b\": is an invalid path"
    ),
    (
      crd(version: "deprecationWarning: old"),
      "spec.versions[0].deprecationWarning: Invalid value: \"old\": can only be set for deprecated"
    ),
  ]

  @Test("an invalid CRD is rejected on create and on update, with the cause", arguments: invalid)
  func rejection(_ crd: ByteString, _ cause: ByteString) throws {
    var server = ObjectServer()
    let outcome = server.post(try yaml(crd))
    #expect(outcome.status == 422)
    #expect(Self.causes(outcome).first?.hasPrefix(cause) == true, "\(Self.causes(outcome))")
    #expect(server.post(try yaml(Self.crd())).status == 201)
    #expect(try replaceSpec(&server, crd) == Self.causes(outcome))
  }

  @Test(
    "in the root's metadata, some empty lists count as constraints",
    arguments: [
      ("required", true), ("x-kubernetes-list-map-keys", true), ("x-kubernetes-validations", true),
      ("enum", false), ("allOf", false),
    ])
  func emptyListInMetadata(_ keyword: ByteString, isRejected: Bool) throws {
    let crd = Self.crd("{type: string}, metadata: {type: object, \(keyword): []}")
    if isRejected {
      try rejection(crd, "\(Self.root).properties[metadata]: Forbidden: must not specify")
    } else {
      var server = ObjectServer()
      #expect(server.post(try yaml(crd)).status == 201)
    }
  }

  @Test(
    "an empty list in a later version counts only if the schemas differ otherwise",
    arguments: [
      ("string", 201), ("string, nullable: false, description: ''", 201),
      ("string, example: []", 422), ("integer", 422),
    ])
  func emptyListInLaterVersion(_ type: ByteString, status: Int) throws {
    let second = """
      {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object,
        properties: {a: {type: \(type)}, metadata: {type: object, required: []}}}}}
      """
    let crd = try yaml(Self.crd("{type: string}, metadata: {type: object}"))
    let versions = try crd.list("spec", "versions") + [yaml(second)]
    var server = ObjectServer()
    #expect(server.post(crd.with(path: ["spec", "versions"], .array(versions))).status == status)
  }

  @Test(
    "a stored CRD that is invalid is served, and can be changed and deleted", arguments: invalid)
  func earlierRelease(_ crd: ByteString, _: ByteString) throws {
    var cluster = try ControlledCluster()
    let created = try cluster.create(Self.crd())
    var spec = try #require(try yaml(crd)["spec"])
    spec = spec.with(path: ["names", "singular"], "box").with(
      path: ["names", "listKind"], "BoxList")
    cluster.store.put(
      Bytes("/registry/apiextensions.k8s.io/customresourcedefinitions/boxes.shop.example".utf8),
      created.with("spec", spec).withMetadata { $0["resourceVersion"] = nil }.json)
    try cluster.settle()
    #expect(try cluster.get(created)?[path: "status", "acceptedNames"] == spec["names"])
    try cluster.patch(created, #"{"metadata": {"finalizers": ["shop.example/hold"]}}"#)
    try cluster.patch(created, #"{"spec": {"names": {"categories": ["all"]}}}"#)
    #expect(cluster.store.kinds.type(apiVersion: "shop.example/v1", kind: "Box") != nil)
    try cluster.delete(created)
    try cluster.settle()
    #expect(try cluster.get(created)?.list("metadata", "finalizers") == ["shop.example/hold"])
    try cluster.patch(created, #"{"metadata": {"finalizers": null}}"#)
    #expect(try cluster.get(created) == nil)
  }

  @Test("a changed schema may keep the errors of the stored one, which hide no new errors")
  func ratcheting() throws {
    let old = "{type: string, anyOf: [{type: string}], \(Self.rule("self.shout()"))}"
    var server = ObjectServer()
    let created = server.post(try yaml(Self.crd())).received
    let versions = try yaml(Self.crd(old))[path: "spec", "versions"]
    try server.put(created.with(path: ["spec", "versions"], versions))
    #expect(try replaceSpec(&server, Self.crd(old + ", b: {type: string}")) == [])
    let causes = try replaceSpec(&server, Self.crd(old + ", b: {type: string, \(Self.rule("1"))}"))
    #expect(causes.count == 1 && causes[0].hasSuffix("cel expression must evaluate to a bool"))
  }

  @Test("a version stays in the spec until it is removed from the stored versions")
  func storedVersions() throws {
    var server = ObjectServer()
    #expect(server.post(try yaml(Self.crd())).status == 201)
    let renamed = Self.crd().replacing("name: v1", with: "name: v2")
    #expect(
      try replaceSpec(&server, renamed).map { $0.prefix(73) } == [
        "status.storedVersions[0]: Invalid value: \"v1\": missing from spec.versions"
      ])
    let old = "{name: v1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}"
    let both = renamed.replacing("versions: [", with: "versions: [\(old), ")
    #expect(try replaceSpec(&server, both) == [])
    let status = json(#"{"status": {"storedVersions": ["v2"]}}"#)
    #expect(patch(&server, status, subresource: "/status").status == 200)
    #expect(try replaceSpec(&server, renamed) == [])
  }

  @Test("a status update cannot set invalid names")
  func acceptedNames() throws {
    var server = ObjectServer()
    #expect(server.post(try yaml(Self.crd())).status == 201)
    let status = json(#"{"status": {"acceptedNames": {"listKind": "Box"}}}"#)
    #expect(
      Self.causes(patch(&server, status, subresource: "/status")) == [
        "status.acceptedNames.listKind: Invalid value: \"Box\": kind and listKind may not be the same"
      ])
  }

  @Test("formats and patterns that are not enforced cause a warning when they are added")
  func warnings() throws {
    var server = ObjectServer()
    let property = #"{type: string, format: colour, pattern: '\p{Han}'}"#
    #expect(
      server.post(try yaml(Self.crd(property))).warnings == [
        #"unrecognized format "colour""#, #"unsupported pattern "\\p{Han}" is not enforced"#,
      ])
    let spec = try yaml(Self.crd(property + ", b: {type: string, format: size}"))["spec"]
    #expect(
      patch(&server, Value.emptyObject.with("spec", spec)).warnings == [
        #"unrecognized format "size""#
      ])
  }

  @Test("a rule that passes the estimate still stops at the limit of one call")
  func callLimit() throws {
    var server = ObjectServer()
    let rule = Self.rule("self.all(x, self.all(y, x == y))")
    let crd = Self.crd("{type: array, maxItems: 725, items: {type: integer}, \(rule)}")
    #expect(server.post(try yaml(crd)).status == 201)
    let box = try yaml("{apiVersion: shop.example/v1, kind: Box, metadata: {name: b}}")
    #expect(
      Self.causes(server.post(box.with("a", .array(Array(repeating: 7, count: 725))))) == [
        "a: Invalid value: \"array\": 'operation cancelled: actual cost limit exceeded': no further "
          + "validation rules will be run due to call cost exceeds limit for rule: "
          + "self.all(x, self.all(y, x == y))"
      ])
  }
}
