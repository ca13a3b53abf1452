import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Writes that skip work")
struct WriteShortcutTests {
  /// Sends each request to a server with the shortcuts and to one without, and compares all that results.
  private struct Pair {
    var short = ObjectServer()
    var full = ObjectServer()

    init() {
      short.unchangedApplies = UnchangedApplies()
      full.decodesWholeObjects = true
    }

    mutating func configure(_ change: (inout ObjectServer) throws -> Void) rethrows {
      try change(&short)
      try change(&full)
    }

    @discardableResult
    mutating func send(
      _ method: ByteString, _ path: ByteString, _ body: Value, as contentType: ByteString = ""
    ) -> ObjectServer.Outcome {
      configure { $0.auditAnnotations = AuditAnnotations() }
      let request = ObjectServer.Request(
        method: method, path: path, body: method == "DELETE" ? [] : body.json,
        contentType: contentType)
      let (own, other) = (short.handle(request), full.handle(request))
      #expect(own.status == other.status, "\(method) \(path)")
      #expect(text(own.body) == text(other.body), "\(method) \(path)")
      #expect(own.refusal == other.refusal)
      #expect(own.warnings == other.warnings)
      #expect(short.auditAnnotations?.strings == full.auditAnnotations?.strings)
      #expect(short.records == full.records)
      return own
    }
  }

  private static let merge: ByteString = "application/merge-patch+json"
  private static let apply: ByteString = "application/apply-patch+yaml"
  private static let webhooks: ByteString =
    "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
  private static let anything: ByteString =
    #""apiGroups": ["*"], "apiVersions": ["*"], "resources": ["pods", "deployments", "gadgets"]"#
  private static let pod: ByteString = "{containers: [{name: c, image: i}]}"

  private static func definition(size: Int64) throws -> Value {
    let schema = try yaml(
      "{type: object, properties: {spec: {type: object, properties: "
        + "{color: {type: string}, size\(size): {type: integer, default: \(size)}}}}}")
    let version = Samples.definition.list("spec", "versions")[0]
    return Samples.definition.with(
      path: ["spec", "versions"],
      .array([version.with(path: ["schema", "openAPIV3Schema"], schema)]))
  }

  /// Returns the path and the manifest of each object.
  private static func manifests() throws -> [(path: ByteString, object: Value)] {
    let template: ByteString = "{metadata: {labels: {a: b}}, spec: \(pod)}"
    let texts: [(ByteString, ByteString)] = [
      ("/api/v1/namespaces/default/pods/a", "apiVersion: v1, kind: Pod, spec: \(pod)"),
      (
        "/apis/apps/v1/namespaces/default/deployments/a",
        "apiVersion: apps/v1, kind: Deployment, spec: {selector: {matchLabels: {a: b}}, template: \(template)}"
      ),
      (
        "/apis/shop.example/v1/namespaces/default/gadgets/a",
        "apiVersion: shop.example/v1, kind: Gadget, spec: {color: red}"
      ),
      (
        "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles/a",
        "apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]"
      ),
      (
        "/api/v1/namespaces/default/services/a",
        "apiVersion: v1, kind: Service, spec: {type: NodePort, ipFamilyPolicy: PreferDualStack, ports: [{port: 80}]}"
      ),
    ]
    return try texts.map { ($0.0, try yaml("{metadata: {name: a}, \($0.1)}")) }
  }

  @Test(
    "an unchanged apply gets the response of the full plan",
    arguments: TestSettings.seeds(3, long: 20))
  func applies(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var pair = Pair()
    let manifests = try Self.manifests()
    let crd = try Self.definition(size: 0)
    pair.configure {
      $0.kinds.define(crd)
      $0.webhook = { WebhookTests.received($0, #""allowed": true, "warnings": ["called"]"#) }
    }
    var recognized = 0
    for _ in 0..<250 {
      let (path, object) = manifests[Int(random.next() % 5)]
      let coin = random.next() % 2 == 0
      let label = Value.emptyObject.with(path: ["metadata", "labels", "l"], coin ? "1" : "2")
      switch random.next() % 40 {
      case 0: pair.send("PATCH", path, label, as: Self.merge)
      case 1: pair.send("DELETE", path, .null)
      case 2:
        let crd = try Self.definition(size: coin ? 1 : 2)
        pair.configure { _ = $0.kinds.define(crd) }
      case 3:
        let mode: ByteString = coin ? "warn" : "audit"
        let labels = Value.emptyObject.with(
          path: ["metadata", "labels", "pod-security.kubernetes.io/" + mode],
          random.next() % 2 == 0 ? "restricted" : "privileged")
        pair.send("PATCH", "/api/v1/namespaces/default", labels, as: Self.merge)
      case 4:
        let hooks = [WebhookTests.webhook("w", rule: coin ? Self.anything : WebhookTests.maps)]
        let configuration = WebhookTests.configuration("w", hooks, changes: true)
        pair.send("PATCH", Self.webhooks + "/w?fieldManager=m", configuration, as: Self.apply)
      case 5: pair.configure { $0.isGuarded = coin }
      case 6: pair.send("PATCH", path + "?fieldManager=other", object, as: Self.apply)
      case 7:
        let changed = object.with(path: ["metadata", "labels", "l"], "3")
        pair.send("PATCH", path + "?fieldManager=m&force=\(coin)", changed, as: Self.apply)
      case 8:
        let cidrs: [ByteString] = coin ? ["10.0.0.0/16"] : ["10.0.0.0/16", "fd00::/112"]
        pair.configure { $0.allocator.use(ServiceRanges(cidrs, ports: ServiceRanges.defaultPorts)) }
      default:
        if pair.send("PATCH", path + "?fieldManager=m", object, as: Self.apply).isRecognized {
          recognized += 1
        }
      }
    }
    #expect(recognized > 10)
  }

  @Test(
    "admission resumes to the result of a whole plan", arguments: TestSettings.seeds(3, long: 20))
  func admission(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let patches: [ByteString] = [
      "[]", #"[{"op": "add", "path": "/metadata/annotations", "value": {"a": "b"}}]"#,
      #"[{"op": "add", "path": "/metadata/labels", "value": {"c": "d"}}]"#,
      #"[{"op": "add", "path": "/metadata/finalizers", "value": []}]"#,
      #"[{"op": "add", "path": "/spec/color", "value": "blue"}]"#,
      #"[{"op": "add", "path": "/spec/initContainers", "value": [{"name": "s", "image": "s"}]}]"#,
    ]
    var written = 0
    for _ in 0..<6 {
      var pair = Pair()
      var (hooks, responses) = ([ByteString](), [ByteString: ByteString]())
      for index in 0..<4 {
        let again: ByteString = random.next() % 2 == 0 ? #""reinvocationPolicy": "IfNeeded","# : ""
        let scope: ByteString =
          random.next() % 3 == 0 ? #""namespaceSelector": {"matchLabels": {"on": "1"}},"# : ""
        hooks.append(WebhookTests.webhook("w\(index)", again + scope, rule: Self.anything))
        responses["w\(index)"] =
          WebhookTests.patch(patches[Int(random.next() % 6)]) + #", "warnings": ["w\#(index)"]"#
      }
      let (own, other) = (WebhookTests.Webhooks(responses), WebhookTests.Webhooks(responses))
      pair.short.webhook = { own.received($0) }
      pair.full.webhook = { other.received($0) }
      let crd = try Self.definition(size: 0)
      pair.configure { _ = $0.kinds.define(crd) }
      pair.send("POST", Self.webhooks, WebhookTests.configuration("w", hooks, changes: true))

      for (path, object) in try Self.manifests().prefix(3) {
        for value in ["1", "2"] as [Value] {
          // While a webhook is called, another client changes which ones match, or the object.
          let namespace = pair.short.get("v1", "Namespace", "default", in: nil)
          let victim = (random.next() % 2 == 0 ? pair.short.get(object) : nil) ?? namespace
          let changed = try #require(victim).with(path: ["metadata", "labels", "on"], value)
            .withMetadata { $0["resourceVersion"] = nil }
          let reads = 1 + Int(random.next() % 6)
          pair.configure { $0.interference = (reads, changed) }
          let manifest = object.with(path: ["metadata", "labels", "l"], value)
          let outcome = pair.send(
            "PATCH", path + "?fieldManager=m&force=true", manifest, as: Self.apply)
          if outcome.isWritten { written += 1 }
          #expect(own.takeRequested() == other.takeRequested())
          #expect(own.bodies == other.bodies)
        }
      }
    }
    #expect(written > 18)
  }

  @Test(
    "the JSON that a webhook patches has the object's members, and nulls",
    arguments: TestSettings.seeds(3, long: 20))
  func seen(seed: UInt64) throws {
    func withoutNulls(_ value: Value) -> Value {
      if let elements = value.elements { return .array(elements.map(withoutNulls)) }
      return (value.object?.members ?? []).reduce(value) {
        $0.with($1.name, $1.value.isNull ? nil : withoutNulls($1.value))
      }
    }
    var maker = ObjectMaker(state: seed)
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      let schema = try #require(type.storageSchema)
      let object = ResponseForm.completed(
        ObjectDefaults.defaulted(maker.object(schema), schema), schema)
      let decoded = ResponseFormat.value(ResponseFormat(.json).responseBody(object))
      #expect(
        decoded.map(withoutNulls)?.jsonText == withoutNulls(object).jsonText,
        "seed \(seed), \(type.kind)")
    }
  }

  @Test(
    "an object has the same JSON with cached fields", arguments: TestSettings.seeds(3, long: 20))
  func cachedFields(seed: UInt64) throws {
    var maker = ObjectMaker(state: seed)
    // All kinds share one cache, so that a field must not be taken for that of another type.
    let cache = FieldJSONCache()
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      let schema = try #require(type.storageSchema)
      let first = maker.object(schema)
      let second = maker.object(schema)
      let relabeled = first.with(path: ["metadata", "labels", "l"], "<1>")
      let mixed = second.with("metadata", first["metadata"])

      for object in [first, relabeled, first, second, mixed, maker.object(schema), first] {
        var cached = TextBuffer()
        ValueJSON.appendObject(object, cache: cache, to: &cached)
        let expected = text(ResponseFormat(.json).responseBody(object))
        #expect(text(cached.bytes) + "\n" == expected, "seed \(seed), \(type.kind)")
      }
    }
  }

  @Test("each webhook's change gets its defaults, also those of unchanged fields")
  func defaultsAfterEachWebhook() throws {
    let patches: [ByteString] = [
      #"[{"op": "add", "path": "/spec/containers/0/ports", "value": [{"containerPort": 80}]}]"#,
      #"[{"op": "add", "path": "/metadata/labels", "value": {"a": "b"}}]"#,
      #"[{"op": "add", "path": "/spec/hostNetwork", "value": true}]"#,
      #"[{"op": "add", "path": "/spec/initContainers", "value": [{"name": "s", "image": "s"}]}]"#,
    ]
    let names = patches.indices.map { "w\($0)" as ByteString }
    let hooks = names.map { WebhookTests.webhook($0, rule: Self.anything) }
    var server = try WebhookTests.server(
      [WebhookTests.configuration("w", hooks, changes: true)],
      .init(Dictionary(uniqueKeysWithValues: zip(names, patches.map(WebhookTests.patch)))))

    let pod = server.post(try Self.manifests()[0].object).received

    let port = pod.list("spec", "containers").first?.list("ports").first
    #expect(port?["protocol"] == "TCP")
    #expect(port?["hostPort"] == 80)
    #expect(pod.list("spec", "initContainers").first?["imagePullPolicy"] == "Always")
  }

  @Test("a webhook sees the creator's fields as they are stored without it")
  func creatorFields() throws {
    let pod = try Self.manifests()[0].object.with(path: ["metadata", "labels", "a"], "b")
    let webhooks = WebhookTests.Webhooks()
    let hooks = [WebhookTests.webhook("w", rule: Self.anything)]
    var hooked = try WebhookTests.server([WebhookTests.configuration("w", hooks)], webhooks)
    var plain = ObjectServer()
    func fields(_ object: Value?) -> Value? {
      object?.list("metadata", "managedFields").first?["fieldsV1"]
    }

    let expected = try #require(fields(plain.post(pod).received))
    let response = hooked.post(pod).received

    #expect(fields(json(webhooks.lastBody)[path: "request", "object"]) == expected)
    #expect(fields(response) == expected)
    #expect(fields(hooked.get(response)) == expected)
  }

  @Test("a webhook can replace a member that only the JSON has")
  func nullMember() throws {
    let patch: ByteString =
      #"[{"op": "replace", "path": "/spec/selector", "value": {"matchLabels": {"a": "b"}}}]"#
    let hooks = [WebhookTests.webhook("w", rule: Self.anything)]
    var server = try WebhookTests.server(
      [WebhookTests.configuration("w", hooks, changes: true)],
      .init(["w": WebhookTests.patch(patch)]))
    let deployment = try Self.manifests()[1].object
    let outcome = server.post(deployment.with(path: ["spec", "selector"], nil))
    #expect(outcome.received[path: "spec", "selector"] == deployment[path: "spec", "selector"])
  }

  @Test(
    "CEL rules that a value has passed are skipped without a change of the result",
    arguments: TestSettings.seeds(3, long: 20))
  func passedRules(seed: UInt64) throws {
    func rules(_ texts: ByteString...) -> ByteString {
      "x-kubernetes-validations: [" + texts.map { "{rule: '\($0)'}" }.joined(separator: ", ") + "]"
    }
    // A zero is an evaluation error, which is not ratcheted. A 7 is a violation, which is.
    let number = "{type: integer, \(rules("100 / self > 0", "self != 7"))}" as ByteString
    let schema = try yaml(
      """
      {type: object, \(rules("self.metadata.name != \"c\" || self.list[0] != 1")), properties: {
        list: {type: array, items: \(number), \(rules("self.all(a, self.all(b, a + b < 17))"))},
        map: {type: object, additionalProperties: \(number)},
        state: {type: object, properties: {count: {type: integer, \(rules("self > oldSelf || self == 1"))}}}}}
      """)
    let validator = try #require(CELValidator(schema))
    var random = SplitMix64(seed: seed)
    var stored = try yaml(
      "{metadata: {name: a, uid: u}, list: [1, 2, 3, 4, 5, 6, 1, 2], map: {a: 1}, state: {count: 1}}"
    )
    var (accepted, rejected) = (0, 0)
    for _ in 0..<600 {
      let number = Value.integer(random.next() % 3 == 0 ? Int64(random.next() % 10) : 1)
      var list = stored.list("list")
      list[Int(random.next() % 8)] = number
      let new =
        switch random.next() % 5 {
        case 0: stored.with(path: ["map", random.next() % 2 == 0 ? "a" : "b"], number)
        case 1: stored.with(path: ["state", "count"], number)
        case 2: stored.with(path: ["metadata", "name"], random.next() % 4 == 0 ? "c" : "a")
        default: stored.with("list", .array(list))
        }
      // The etcd API stores objects without validating them.
      if random.next() % 8 == 0 {
        stored = new
        continue
      }
      let errors = validator.errors(in: new, replacing: stored)
      #expect(errors == CELValidator(schema)?.errors(in: new, replacing: stored), "seed \(seed)")
      if errors.isEmpty { (stored, accepted) = (new, accepted + 1) } else { rejected += 1 }
    }
    #expect(accepted > 50 && rejected > 20)

    let valid = try yaml("{metadata: {name: a, uid: u}, list: [1, 2, 3, 4, 5, 6, 1, 2]}")
    let steps = try (0..<2).map { _ in
      try WorkBudget.run { () throws(APIError) in
        WorkBudget.measure { _ = validator.errors(in: valid, replacing: valid) }.cost.steps
      }
    }
    #expect(steps[1] < steps[0] / 2)
  }

  @Test("a failed attempt to skip CEL rules takes only a small part of the work budget")
  func failedSkip() throws {
    let schema = try yaml(
      "{type: object, properties: {list: {type: array, items: {type: integer}, "
        + "x-kubernetes-validations: [{rule: 'self.all(a, self.all(b, a + b < 17))'}]}}}")
    let (remembering, new) = (
      try #require(CELValidator(schema)), try #require(CELValidator(schema))
    )
    let stored = try yaml("{metadata: {uid: u}, list: [1, 2, 3, 4, 5, 6, 1, 2]}")
    try #require(remembering.errors(in: stored, replacing: nil).isEmpty)

    // Only the last pair violates the rule.
    let costly = stored.with("list", .array(Array(repeating: 1, count: 250) + [9]))
    let steps = try [remembering, new].map { validator in
      let (errors, cost) = try WorkBudget.run { () throws(APIError) in
        WorkBudget.measure { validator.errors(in: costly, replacing: stored) }
      }
      #expect(errors.count == 1)
      return cost.steps
    }
    #expect(steps[0] > steps[1] && steps[0] < steps[1] * 3 / 2)
  }
}
