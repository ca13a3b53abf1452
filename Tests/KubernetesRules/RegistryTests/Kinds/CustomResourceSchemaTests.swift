import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("The schemas of custom resources")
struct CustomResourceSchemaTests {
  /// A server with the kind `Disk`. Schemas and objects are in YAML.
  private struct Disks {
    var server = ObjectServer()

    init(_ properties: ByteString, subresources: ByteString = "{}") throws {
      try define(properties, subresources: subresources)
    }

    /// Sets the top-level properties of `v1`, which is the storage version, and of `v2`.
    mutating func define(
      _ properties: ByteString, v2: ByteString? = nil, subresources: ByteString = "{}"
    )
      throws
    {
      let versions = [("v1", properties), ("v2", v2 ?? properties)].map { name, properties in
        "{name: \(name), served: true, storage: \(name == "v1"), subresources: \(subresources), "
          + "selectableFields: [{jsonPath: .tier}], "
          + "schema: {openAPIV3Schema: {type: object, properties: {\(properties)}}}}"
      }
      server.kinds.define(
        try yaml(
          "{metadata: {name: disks.a.example}, spec: {group: a.example, scope: Cluster, "
            + "names: {plural: disks, kind: Disk}, versions: [\(versions.joined(separator: ", "))]}}"
        ))
    }

    static func disk(_ content: ByteString) throws -> Value {
      try yaml("{\(content)}").with("apiVersion", "a.example/v1").with("kind", "Disk")
        .withMetadata { $0["name"] = "d" }
    }

    mutating func create(_ content: ByteString) throws -> ObjectServer.Outcome {
      server.post(try Self.disk(content))
    }

    mutating func patch(_ patch: ByteString, _ suffix: ByteString = "") throws
      -> ObjectServer.Outcome
    {
      server.handle(
        .init(
          method: "PATCH", path: "/apis/a.example/v1/disks/d" + suffix,
          body: try yaml(patch).json, contentType: "application/merge-patch+json"))
    }

    func stored() throws -> (type: ResourceType, record: StoredRecord) {
      let type = try #require(server.kinds.type(group: "a.example", plural: "disks"))
      return (type, try #require(server.records[type.key(namespace: nil, name: "d")]))
    }

    /// Returns the content of the response to a GET.
    func get(_ version: ByteString = "v1") throws -> Value {
      let (type, record) = try stored()
      let encoder = ResponseEncoder(type, version: version, form: ResponseFormat(.json), now: 0)
      return content(try Value(json: encoder.responseBody(record)))
    }
  }

  @Test("another kind is an invalid field, and another version a bad request")
  func otherKind() throws {
    var disks = try Disks("spec: {type: string}")
    func post(_ body: Value) throws -> APIError {
      let request = ObjectServer.Request(
        method: "POST", path: "/apis/a.example/v1/disks", body: body.json,
        contentType: "application/json")
      return try #require(disks.server.handle(request).refusal)
    }
    let other = try Disks.disk("spec: a").with("kind", "Disc")

    let invalid = try post(other)
    #expect(invalid.code == 422)
    #expect(
      invalid.message
        == #"Disc.a.example "d" is invalid: kind: Invalid value: "Disc": must be Disk"#)
    #expect(try post(other.with("apiVersion", "a.example/v2")).code == 400)
  }

  @Test(
    "accept and reject values by every keyword",
    arguments: [
      (
        "type: string, anyOf: [{format: ipv4}, {format: ipv6}]", "'::1'", "not an address",
        "(anyOf)"
      ),
      ("type: string, allOf: [{minLength: 3}]", "abc", "c", "(allOf). None validated"),
      ("type: string, not: {enum: [root]}", "user", "root", "(not)"),
      (
        "type: object, additionalProperties: true, oneOf: [{required: [a]}, {required: [b]}]",
        "{a: 1}", "{a: 1, b: 1}", "Found 2 valid alternatives"
      ),
      ("x-kubernetes-int-or-string: true", "5%", "[1]", "must be of type integer,string"),
      ("type: number, multipleOf: 0.01", "19.99", "0.015", "should be a multiple of 0.01"),
      ("type: integer, format: int32", "2147483647", "2147483648", "with format int32"),
      ("type: integer, maximum: 9007199254740992", "9007199254740992", "9007199254740993", "less"),
      ("type: string, enum: [\"\u{e9}\"]", "\u{e9}", "e\u{301}", "Unsupported value"),
      ("type: string, format: duration", "3 days", "soon", "must be of type duration"),
      ("type: string, format: k8s-short-name", "a-1", "a.b", "must be of type k8s-short-name"),
      ("type: string, format: k8s-long-name", "a.b", "a..b", "must be of type k8s-long-name"),
      ("type: string, format: hostname", "a.example", "-_-", "must be of type hostname"),
      ("type: array, items: {type: string}", "[a]", "[null]", "must be of type string"),
      (
        "type: array, items: {type: string}, x-kubernetes-list-type: set", "[\u{e9}, e\u{301}]",
        "[a, a]", "Duplicate value"
      ),
      (
        "type: object, x-kubernetes-embedded-resource: true", "{apiVersion: v1, kind: Pod}",
        "{apiVersion: v1}", "spec.kind: Required value"
      ),
    ])
  func keywords(schema: ByteString, valid: ByteString, invalid: ByteString, message: ByteString)
    throws
  {
    var disks = try Disks("spec: {\(schema)}")
    let refusal = try #require(try disks.create("spec: \(invalid)").refusal)
    #expect(refusal.code == 422 && refusal.message.contains(message), "\(refusal.message)")
    #expect(try disks.create("spec: \(valid)").refusal == nil)
  }

  @Test("keep, default or drop a null in a map")
  func nulls() throws {
    let map = "type: object, additionalProperties"
    var disks = try Disks(
      "a: {\(map): {type: string}}, b: {\(map): {type: integer, nullable: true}}, "
        + "c: {\(map): {type: integer, default: 7}}")
    let created = try disks.create("a: {k: null}, b: {k: null}, c: {k: null}")
    #expect(try content(created.received) == yaml("{a: {}, b: {k: null}, c: {k: 7}}"))
  }

  @Test("prune and default a stored object on every read, without a write")
  func reads() throws {
    var disks = try Disks("old: {type: string}, size: {type: integer}")
    #expect(try disks.create("old: x, size: 1").refusal == nil)
    let tier = "tier: {type: string, default: fast}"
    try disks.define(
      "size: {type: integer}, \(tier)", v2: "\(tier), new: {type: integer, default: 1}")
    #expect(try disks.get() == yaml("{size: 1, tier: fast}"))
    #expect(try disks.get("v2") == yaml("{tier: fast}"))
    let (type, record) = try disks.stored()
    let options = try ListOptions(QueryParameters("fieldSelector=tier=fast"), type, version: "v1")
    #expect(options.selector.matches(record))
    let labeled = try disks.patch("{metadata: {labels: {a: b}}}", "?fieldValidation=Strict")
    #expect(labeled.received[path: "metadata", "generation"] == 1, "\(labeled.received.jsonText)")
  }

  @Test("serve the stored bytes exactly if reading would change nothing")
  func storedBytes() throws {
    let disks = try Disks(
      """
      list: {type: array, items: {type: object, properties: {'n': {type: integer, default: 1}}}},
      map: {type: object, additionalProperties: {type: string}},
      free: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {o: {type: object}}},
      pod: {type: object, x-kubernetes-embedded-resource: true}
      """)
    let type = try #require(disks.server.kinds.type(group: "a.example", plural: "disks"))
    for content in [
      "", "other: 1", "list: [{'n': 2}]", "list: [{'n': 2}, {}]", "list: null", "map: {k: v}",
      "map: {k: null}", "free: {u: {v: null}}", "free: {o: {u: 1}}", "pod: {kind: 1}",
      "pod: {kind: Pod, metadata: {name: p, labels: {a: b}}}", "pod: {metadata: {labels: {}}}",
      "pod: {metadata: {other: 1}}",
    ] {
      let object = try Disks.disk(content)
      let isUnchanged = type.normalized(stored: object) == object
      #expect(
        type.isNormalized(stored: object.json, in: "a.example/v1") == isUnchanged, "\(content)")
    }
  }

  @Test("let an unchanged value pass a stricter schema")
  func ratcheting() throws {
    func schema(_ rule: ByteString) -> ByteString {
      "tier: {type: string, \(rule)}, size: {type: integer}, list: {type: array, "
        + "x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [id], "
        + "items: {type: object, properties: {id: {type: string, \(rule)}}}}"
    }
    var disks = try Disks(schema("minLength: 1"))
    #expect(try disks.create("tier: tape, list: [{id: tape}]").refusal == nil)
    try disks.define(schema("enum: [fast]"))
    #expect(try disks.patch("{size: 2, list: [{id: fast}, {id: tape}]}").refusal == nil)
    let causes = try disks.patch("{tier: disc, list: [{id: disc}]}").refusal?.details?.causes
    #expect(causes?.map(\.field) == ["list[0].id", "tier"])
  }

  @Test(
    "let an object that an earlier release accepted take labels and a status, and be deleted",
    arguments: ["{status: {}}", "{}"],
    [
      (
        "type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true",
        "{a: 1}"
      ),
      ("type: object, x-kubernetes-preserve-unknown-fields: true, not: {required: [a]}", "{a: 1}"),
      ("type: object, properties: {replicas: {type: integer}}", "{replicas: -1}"),
      ("type: string, format: ipv4", "nowhere"), ("x-kubernetes-int-or-string: true", "[1]"),
      ("description: has no type", "{a: {b: 1}}"),
    ])
  func earlierObjects(subresources: ByteString, field: (schema: ByteString, value: ByteString))
    throws
  {
    let scale = "scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}"
    let hasStatus = subresources != "{}"
    var disks = try Disks(
      "spec: {\(field.schema)}, status: {type: object, properties: {phase: {type: string}}}",
      subresources: "{\(scale)\(hasStatus ? ", status: {}" : "")}")
    try disks.server.put(
      Disks.disk("metadata: {uid: u, finalizers: [a.example/f]}, spec: \(field.value)"))
    #expect(try disks.patch("{metadata: {labels: {a: b}}}").refusal == nil)
    #expect(try disks.patch("{status: {phase: Done}}", hasStatus ? "/status" : "").refusal == nil)
    #expect(try disks.patch("{status: {phase: 1}}", hasStatus ? "/status" : "").status == 422)
    #expect(try disks.get() == yaml("{spec: \(field.value), status: {phase: Done}}"))
    let deleted = disks.server.handle(.init(method: "DELETE", path: "/apis/a.example/v1/disks/d"))
    #expect(deleted.refusal == nil)
    #expect(try disks.patch("{metadata: {finalizers: null}}").refusal == nil)
    #expect(!disks.server.records.values.contains { text($0.key).contains("/disks/") })
  }

  @Test("leave a map empty when an apply removes its last key, and reject an applied null")
  func apply() throws {
    var disks = try Disks("spec: {type: object, additionalProperties: {type: string}}")
    func apply(_ content: ByteString) throws -> ObjectServer.Outcome {
      disks.server.handle(
        .init(
          method: "PATCH", path: "/apis/a.example/v1/disks/d?fieldManager=m",
          body: try Disks.disk(content).json, contentType: "application/apply-patch+yaml"))
    }
    #expect(try apply("spec: {a: b}").status == 201)
    #expect(try apply("spec: {}").received["spec"] == .emptyObject)
    #expect(try apply("spec: {a: null}").status == 422)
  }

  @Test("count a change of the status in the generation, unless it is a subresource")
  func generation() throws {
    var disks = try Disks("status: {type: string}")
    #expect(try disks.create("").refusal == nil)
    #expect(try disks.patch("{status: a}").received[path: "metadata", "generation"] == 2)
    try disks.define("status: {type: string}", subresources: "{status: {}}")
    #expect(try disks.patch("{status: b}", "/status").received[path: "metadata", "generation"] == 2)
  }

  @Test("warn about a new finalizer without a domain")
  func finalizers() throws {
    var disks = try Disks("")
    let warnings = try disks.create("metadata: {finalizers: [wipe, a.example/f, orphan]}").warnings
    #expect(warnings.count == 1 && warnings[0].contains(#""wipe": prefer a domain-qualified"#))
    #expect(try disks.patch("{metadata: {labels: {a: b}}}").warnings.isEmpty)
  }
}

private func content(_ object: Value) -> Value {
  object.with("apiVersion", nil).with("kind", nil).with("metadata", nil)
}
