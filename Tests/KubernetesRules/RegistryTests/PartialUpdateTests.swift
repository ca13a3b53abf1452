import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("A partial update stores the same bytes as a full one")
struct PartialUpdateTests {
  private static let strategic = ObjectPatch.Kind.strategic.rawValue
  /// Keys of labels and annotations. The rules of some read a pod's spec.
  private static let keys: [ByteString] = [
    "a", "not a key", "kubernetes.io/config.mirror",
    "container.apparmor.security.beta.kubernetes.io/a",
  ]

  /// Handles a request on both paths, and requires equal results.
  private func handle(
    _ request: ObjectServer.Request, on server: inout ObjectServer, seed: UInt64 = 0
  ) throws -> ObjectServer.Outcome {
    var full = server
    full.decodesWholeObjects = true
    let (expected, found) = (full.handle(request), server.handle(request))
    let context = Comment(
      rawValue: "\(request.method) \(request.path) \(text(request.body)): "
        + TestSettings.replay(seed: seed, filter: "PartialUpdateTests"))
    try #require(found.received.jsonText == expected.received.jsonText, context)
    try #require(found.warnings == expected.warnings && !expected.isPartial, context)
    let areEqual = server.records.mapValues(\.value) == full.records.mapValues(\.value)
    try #require(areEqual, context)
    return found
  }

  @Test("for random changes of every kind", arguments: TestSettings.seeds(1, long: 10))
  func everyKind(seed: UInt64) throws {
    var (random, maker) = (SplitMix64(seed: seed), ObjectMaker(state: seed))
    let empty = ObjectServer()
    var (partialWrites, partialDeletions) = (0, 0)
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      // A Service gets random addresses, and is always decoded whole.
      guard let schema = type.storageSchema, schema.hasMessage,
        !type.strategy.traits.allocatesAddresses,
        type.versions.map(type.apiVersion).contains(type.storageVersion)
      else { continue }
      let identity = Value.object(["name": "a", "uid": "u"])
        .with("namespace", type.isNamespaced ? "default" : nil)
      var object = maker.object(schema).with("metadata", identity).with("status", nil)
      if Int.random(in: 0..<4, using: &random) > 0 {
        object = object.withMetadata { $0["labels"] = .object(["a": "b"]) }
      }
      object = FieldOwnership.recorded(
        ObjectDefaults.defaulted(object, schema), replacing: nil, manager: "a", subresource: "",
        apiVersion: type.storageVersion, time: "2020-01-01T00:00:00Z", schema: schema)
      var server = empty
      try server.put(object)
      let url =
        (type.group.isEmpty ? "/api/" : "/apis/") + type.storageVersion
        + (type.isNamespaced ? "/namespaces/default/" : "/") + type.plural + "/a"
      let traits = type.strategy.traits
      var path: [ByteString] = []
      for _ in 0..<(traits.podTemplatePath == nil && traits.unreadByStatus.isEmpty ? 10 : 40) {
        func chance(_ part: Int) -> Bool { Int.random(in: 0..<part, using: &random) == 0 }
        let donor = maker.object(schema)
        // Writing the same field again renews or takes its ownership.
        if path.isEmpty || chance(2) {
          path = donor["status"] != nil && chance(2) ? ["status"] : []
          while path.count < 2 || chance(2),
            let next = donor.value(at: path)?.object?.members.randomElement(using: &random)
          {
            path.append(next.name)
          }
        }
        var value = donor.value(at: path)
        if chance(5) {
          path = [
            "metadata", chance(2) ? "labels" : "annotations", Self.keys[Int(random.next() % 4)],
          ]
          value = chance(4) ? nil : chance(2) ? "runtime/default" : "b"
        } else if chance(20) {
          (path, value) = (["metadata", "finalizers"], .array(chance(2) ? [] : ["a.example/b"]))
        }
        var request = ObjectServer.Request(
          method: "PATCH", path: url + ((path[0] == "status") != chance(8) ? "/status" : ""),
          body: Value.emptyObject.with(path: path[...], value ?? .null).json,
          contentType: chance(2) ? Self.strategic : ObjectPatch.Kind.merge.rawValue,
          userAgent: chance(2) ? "a" : chance(2) ? "b" : "<c>")
        if chance(3) {
          var sent = try #require(server.get(object)).with(path: path[...], value)
          if chance(4) { sent = sent.withMetadata { $0["managedFields"] = nil } }
          if chance(6) { sent = maker.changed(sent) }
          if chance(8) { sent = sent.withMetadata { $0["managedFields"] = .array([.emptyObject]) } }
          (request.method, request.contentType, request.body) = ("PUT", "", sent.json)
          if chance(2), let encoded = try? ObjectCodec.encode(sent, as: .protobuf) {
            (request.contentType, request.body) = (ObjectEncoding.protobuf.mediaType, encoded.bytes)
          }
        }
        // Entries with the same time are ordered by their other fields.
        if chance(3) { server.time -= 1 }
        let outcome = try handle(request, on: &server, seed: seed)
        if outcome.isPartial, outcome.isWritten { partialWrites += 1 }
      }
      for query in [
        "?propagationPolicy=Orphan", "", "?gracePeriodSeconds=0&propagationPolicy=Background",
      ] {
        let outcome = try handle(
          .init(method: "DELETE", path: url + query), on: &server, seed: seed)
        if outcome.isPartial { partialDeletions += 1 }
      }
    }
    #expect(partialDeletions > 20)
    #expect(partialWrites > 100)
  }

  @Test("for the status of a Job that was stored without a selector")
  func jobWithoutSelector() throws {
    var server = ObjectServer()
    let job = try yaml(
      "{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: default}, "
        + "spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: i}]}}}}")
    try #require(server.post(job).status == 201)
    let created = try #require(server.get(job))
    let labels: [ByteString] = ["spec", "template", "metadata", "labels"]
    try server.put(created.with(path: ["spec", "selector"], nil).with(path: labels[...], nil))

    let body = try yaml("{status: {active: 1}}").json
    let outcome = try handle(
      .init(
        method: "PATCH", path: "/apis/batch/v1/namespaces/default/jobs/a/status", body: body,
        contentType: Self.strategic), on: &server)
    #expect(outcome.isWritten)
    #expect(outcome.received.value(at: labels) == created.value(at: labels))
  }

  @Test("for the statuses of a pod, whose rules read its containers")
  func podStatus() throws {
    var server = ObjectServer()
    let pod = """
      {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "spec": {"containers": [
        {"name": "a", "image": "i", "resources": {"limits": {"x.io/y": 1}}}]}}
      """
    try #require(server.post(Value(json: Bytes(pod.utf8))).status == 201)
    let steps: [(fields: ByteString, code: Int, isPartial: Bool)] = [
      (#""state": {"running": {}}"#, 200, true),
      (#""state": {"terminated": {"exitCode": 1}}"#, 200, true),
      (#""state": {"terminated": {"exitCode": 1}}"#, 200, true),
      (#""state": {"running": {}}"#, 200, false),
      (#""allocatedResourcesStatus": [{"name": "x.io/y"}]"#, 200, false),
      (#""allocatedResourcesStatus": [{"name": "x.io/z"}]"#, 422, false),
    ]
    for step in steps {
      let patch = #"{"status": {"containerStatuses": [{"name": "a", \#(step.fields)}]}}"#
      let outcome = try handle(
        .init(
          method: "PATCH", path: "/api/v1/namespaces/default/pods/a/status",
          body: Bytes(patch.utf8), contentType: Self.strategic), on: &server)
      #expect((outcome.status, outcome.isPartial) == (step.code, step.isPartial), "\(patch)")
    }
  }

  @Test(
    "for directives that reach a skipped field",
    arguments: [
      #"{"status": {"$patch": "replace", "phase": "Running"}}"#,
      #"{"status": {"$retainKeys": ["phase"]}}"#, #"{"status": null}"#,
      #"{"status": {"$deleteFromPrimitiveList/images": [{"names": ["i"]}]}}"#,
      #"{"metadata": {"$patch": "replace", "name": "a"}, "status": {"images": []}}"#,
    ])
  func directives(patch: ByteString) throws {
    var server = ObjectServer()
    let node = """
      {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "a", "labels": {"a": "b"}},
       "status": {"images": [{"names": ["i"]}]}}
      """
    try #require(server.post(Value(json: Bytes(node.utf8))).status == 201)
    let outcome = try handle(
      .init(
        method: "PATCH", path: "/api/v1/nodes/a/status", body: Bytes(patch.utf8),
        contentType: Self.strategic), on: &server)
    #expect(outcome.isWritten && outcome.received.list("status", "images").isEmpty)
  }

  @Test("for a pod's metadata, and its deletion", arguments: [true, false])
  func podMetadata(allowsPrivileged: Bool) throws {
    var server = ObjectServer()
    let pod = try yaml(
      "{apiVersion: v1, kind: Pod, metadata: {name: a, annotations: {\(Self.keys[3]): unconfined}}, "
        + "spec: {nodeName: m, containers: [{name: a, image: i, securityContext: {privileged: true}}]}}"
    )
    try #require(server.post(pod).status == 201)
    server.settings.allowsPrivileged = allowsPrivileged
    let path: ByteString = "/api/v1/namespaces/default/pods/a"
    for (change, isValid) in [
      ("labels: {a: b}", true), ("labels: {a: 'b c'}", false), ("annotations: {a: b}", true),
      ("annotations: {\(Self.keys[2]): b}", false), ("annotations: null", false),
      ("finalizers: [a.example/b]", true),
    ] as [(ByteString, Bool)] {
      let body = try yaml("{metadata: {\(change)}}").json
      let outcome = try handle(
        .init(method: "PATCH", path: path, body: body, contentType: Self.strategic), on: &server)
      #expect(outcome.isWritten == (isValid && allowsPrivileged), "\(change)")
    }
    for query in ["", "?gracePeriodSeconds=0"] as [ByteString] {
      let outcome = try handle(.init(method: "DELETE", path: path + query), on: &server)
      #expect(outcome.isPartial && outcome.isWritten)
      #expect(outcome.received.list("spec", "containers").count == 1)
    }
  }
}
