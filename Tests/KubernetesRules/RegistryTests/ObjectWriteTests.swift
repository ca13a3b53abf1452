import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonSerialization

@Suite("The object lifecycle")
struct ObjectWriteTests {
  private static func map(_ metadata: ByteString = "", data: ByteString = "b") -> Value {
    json(
      #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"\#(metadata)}, "#
        + #""data": {"a": "\#(data)"}}"#)
  }

  private static func deployment(replicas: Int = 1) -> Value {
    json(
      #"{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": "#
        + #"{"replicas": \#(replicas), "selector": {"matchLabels": {"a": "b"}}, "template": "#
        + #"{"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}"#
    )
  }

  private static func pod(_ spec: ByteString = "") -> Value {
    json(
      #"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {\#(spec)"#
        + #""containers": [{"name": "c", "image": "i:1"}]}}"#)
  }

  private static let maps = "/api/v1/namespaces/default/configmaps/m"
  private static let web = "/apis/apps/v1/namespaces/default/deployments/web"
  private static let pods = "/api/v1/namespaces/default/pods/p"

  // MARK: Creating

  @Test(
    "a create ignores a resourceVersion unless it is a positive number",
    arguments: [("a", 201), ("00", 201), ("+5", 201), ("5", 500)] as [(ByteString, Int)])
  func versionOnCreate(version: ByteString, status: Int) throws {
    var server = ObjectServer()
    let outcome = server.handle(
      try .post(
        "/api/v1/namespaces/default/configmaps", "", metadata: "resourceVersion: '\(version)'"))
    #expect(outcome.status == status)
    #expect(outcome.received.string("metadata", "resourceVersion") != version)
  }

  @Test("a create is validated before its resourceVersion is refused")
  func versionAfterValidation() throws {
    var server = ObjectServer()
    let metadata: ByteString = "resourceVersion: '5', labels: {'not a key': x}"
    let outcome = server.handle(
      try .post("/api/v1/namespaces/default/configmaps", "", metadata: metadata))
    #expect(outcome.status == 422)
  }

  @Test("a new object gets a UID, a timestamp and its defaults, and a duplicate is rejected")
  func create() throws {
    var store = ObjectServer()
    let outcome = store.post(Self.deployment())
    #expect(outcome.status == 201 && outcome.isWritten)
    let metadata = try #require(outcome.received["metadata"])
    #expect(metadata["resourceVersion"] == .string(ByteString(store.revision)))
    #expect(metadata["generation"] == 1 && metadata.string("uid").utf8.count == 36)
    #expect(outcome.received[path: "spec", "revisionHistoryLimit"] == 10)
    #expect(store.post(Self.deployment()).refusal?.reason == "AlreadyExists")
  }

  @Test("a name is generated from generateName, and again if it is taken")
  func generateName() throws {
    let type = try #require(ResourceTable.kubernetes.type(named: "configmaps"))
    let body = json(#"{"metadata": {"generateName": "m-"}}"#)
    var write = try WriteRequest(
      .create, type: type, version: "v1", namespace: "default", name: "", body: body,
      kinds: .kubernetes, at: RequestStamp(seconds: 0, random: 1))
    let first = write.key
    #expect(first.starts(with: "/registry/configmaps/default/m-".utf8))
    #expect(first.count == "/registry/configmaps/default/m-".utf8.count + 5)
    let isRenamed = write.rename(at: RequestStamp(seconds: 0, random: 2 << 64))
    #expect(isRenamed && write.key != first)
    var named = try WriteRequest(
      .create, type: type, version: "v1", namespace: "default", name: "", body: Self.map(),
      kinds: .kubernetes, at: RequestStamp(seconds: 0, random: 1))
    let isRenamedToo = named.rename(at: RequestStamp(seconds: 0, random: 2))
    #expect(!isRenamedToo)
  }

  @Test("a dry run returns the object, and writes nothing")
  func dryRun() throws {
    var store = ObjectServer()
    let outcome = store.post(Self.map(), parameters: "?dryRun=All")
    #expect(outcome.status == 201 && !outcome.isWritten)
    #expect(outcome.received[path: "metadata", "resourceVersion"] == nil)
    #expect(store.get("v1", "ConfigMap", "m", in: "default") == nil)
  }

  @Test("nothing is created in a namespace that is missing or terminating")
  func namespaces() throws {
    var store = ObjectServer()
    let map = Self.map(#", "namespace": "n""#)
    #expect(store.post(map).refusal?.code == 404)
    store.create("v1", "Namespace", "n")
    let deleted = store.handle(.init(method: "DELETE", path: "/api/v1/namespaces/n"))
    #expect(deleted.received[path: "status", "phase"] == "Terminating")
    let refusal = store.post(map).refusal
    #expect(refusal?.code == 403)
    #expect(refusal?.details?.causes.first?.reason == .namespaceTerminating)
    let finalized = deleted.received.with("spec", .emptyObject)
    let end = store.handle(
      .init(method: "PUT", path: "/api/v1/namespaces/n/finalize", body: finalized.json))
    #expect(end.status == 200 && end.isWritten)
    #expect(store.get("v1", "Namespace", "n", in: nil) == nil)
  }

  // MARK: Updating

  @Test("an update needs the current resource version, and is written only if something changes")
  func update() throws {
    var store = ObjectServer()
    let created = store.post(Self.map()).received
    #expect(!store.handle(.init(method: "PUT", path: Self.maps, body: created.json)).isWritten)
    let changed = created.with("data", .object(["a": "c"]))
    let first = store.handle(.init(method: "PUT", path: Self.maps, body: changed.json))
    #expect(first.isWritten && first.received[path: "data", "a"] == "c")
    let second = store.handle(.init(method: "PUT", path: Self.maps, body: changed.json))
    #expect(second.refusal?.code == 409)
    // Without a resource version the last write wins.
    let free = store.handle(
      .init(method: "PUT", path: Self.maps, body: Self.map(data: "d").json))
    #expect(free.isWritten && free.received[path: "metadata", "uid"] == created["metadata"]?["uid"])
    let other = json(#"{"metadata": {"name": "x"}}"#)
    #expect(
      store.handle(.init(method: "PUT", path: Self.maps, body: other.json)).refusal?.code == 400)
  }

  @Test("an update re-creates a deleted lease, but not with the former one's UID")
  func replacingNothing() throws {
    var store = ObjectServer()
    let path = "/apis/coordination.k8s.io/v1/namespaces/default/leases/n"
    let known = store.post(
      json(#"{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "n"}}"#)
    ).received
    #expect(store.handle(.init(method: "DELETE", path: path)).isWritten)
    let refusal = store.handle(.init(method: "PUT", path: path, body: known.json)).refusal
    #expect(refusal?.code == 409)
    // This matches kube-apiserver.
    #expect(
      refusal?.message
        == "Operation cannot be fulfilled on leases.coordination.k8s.io \"n\": StorageError: invalid "
        + "object, Code: 4, Key: /registry/leases/default/n, ResourceVersion: 0, AdditionalErrorMsg: "
        + "Precondition failed: UID in precondition: \(known.string("metadata", "uid")), "
        + "UID in object meta: ")
    let other = known.withMetadata { $0["uid"] = nil }
    let made = store.handle(.init(method: "PUT", path: path, body: other.json))
    #expect(made.status == 201 && made.isWritten)
    #expect(made.received[path: "metadata", "uid"] != known[path: "metadata", "uid"])
  }

  @Test("spec changes increment the generation, and label and status changes do not")
  func generations() throws {
    var store = ObjectServer()
    func put(_ path: ByteString, _ object: Value) -> Value? {
      store.handle(.init(method: "PUT", path: path, body: object.json)).received
    }
    let created = store.post(Self.deployment()).received
    let labelled = try #require(
      put(Self.web, created.withMetadata { $0["labels"] = .object(["x": "y"]) }))
    #expect(labelled.number("metadata", "generation") == 1)
    let status = labelled.with("status", .object(["replicas": 3]))
      .with("spec", labelled["spec"]?.with("replicas", 9))
    #expect(put(Self.web, status)?[path: "status", "replicas"] == nil)
    let running = try #require(
      put(Self.web + "/status", status.withMetadata { $0["resourceVersion"] = nil }))
    #expect(running[path: "status", "replicas"] == 3)
    #expect(running.number("metadata", "generation") == 2)
  }

  @Test("a workload is scaled through its scale subresource")
  func scale() throws {
    var store = ObjectServer()
    _ = store.post(Self.deployment(replicas: 2))
    let scale = json(#"{"metadata": {"name": "web"}, "spec": {"replicas": 5}}"#)
    let outcome = store.handle(.init(method: "PUT", path: Self.web + "/scale", body: scale.json))
    #expect(outcome.received["kind"] == "Scale")
    #expect(outcome.received[path: "status", "selector"] == "a=b")
    let found = store.get("apps/v1", "Deployment", "web", in: "default")
    #expect(found?.number("spec", "replicas") == 5)
  }

  @Test("a pod's spec changes only through the dedicated subresources")
  func podParts() throws {
    var store = ObjectServer()
    let requesting =
      #""initContainers": [{"name": "s", "image": "i:1", "resources": {"requests": {"cpu": "1"}}}], "#
    // The request makes the pod Burstable, because a resize must not change the QoS class.
    let pod = store.post(Self.pod(requesting)).received
    let debug = Value.object(["name": "d", "image": "i:2"])
    let looked = pod.with("spec", pod["spec"]?.with("ephemeralContainers", .array([debug])))
    func put(_ part: ByteString, _ body: Value) -> ObjectServer.Outcome {
      let body = body.withMetadata { $0["resourceVersion"] = nil }
      return store.handle(.init(method: "PUT", path: Self.pods + part, body: body.json))
    }
    #expect(put("", looked).refusal?.code == 422)
    #expect(put("/ephemeralcontainers", looked).isWritten)
    #expect(put("/ephemeralcontainers", pod).refusal?.code == 422)
    let container = pod.list("spec", "containers")[0]
      .with("resources", .object(["limits": .object(["cpu": "1"])]))
    let resized = pod.with("spec", pod["spec"]?.with("containers", .array([container])))
    #expect(put("", resized).refusal?.code == 422)
    let outcome = put("/resize", resized)
    #expect(outcome.isWritten, "\(String(describing: outcome.refusal))")
  }

  @Test("a pod is bound to one node")
  func binding() throws {
    var store = ObjectServer()
    _ = store.post(Self.pod())
    let binding = json(
      #"{"metadata": {"name": "p", "annotations": {"x": "y"}}, "target": {"kind": "Node", "name": "n"}}"#
    )
    let request = ObjectServer.Request(
      method: "POST", path: Self.pods + "/binding", body: binding.json)
    #expect(store.handle(request).status == 201)
    let pod = try #require(store.get("v1", "Pod", "p", in: "default"))
    #expect(
      pod.string("spec", "nodeName") == "n" && pod.string("metadata", "annotations", "x") == "y")
    #expect(store.handle(request).refusal?.code == 409)
  }

  @Test("a binding applies to the intended pod, and not to another one with its name")
  func bindingPreconditions() throws {
    var store = ObjectServer()
    let pod = store.post(Self.pod()).received
    func bind(_ field: ByteString, _ value: Value?) -> ObjectServer.Outcome {
      let target: Value = .object(["target": .object(["kind": "Node", "name": "n"])])
      let binding = target.withMetadata { $0[field] = value }
      return store.handle(
        .init(method: "POST", path: Self.pods + "/binding", body: binding.json))
    }
    let refusal = bind("uid", "another").refusal
    #expect(refusal?.code == 409)
    #expect(refusal?.message.contains("UID in precondition: another") ?? false)
    #expect(bind("resourceVersion", "1").refusal?.code == 409)
    let nomination = json(#"{"status": {"nominatedNodeName": "n"}}"#)
    let nominated = store.handle(
      .init(
        method: "PATCH", path: Self.pods + "/status", body: nomination.json,
        contentType: "application/merge-patch+json"))
    #expect(nominated.received.string("status", "nominatedNodeName") == "n")
    #expect(bind("uid", pod[path: "metadata", "uid"]).status == 201)
    let bound = try #require(store.get("v1", "Pod", "p", in: "default"))
    #expect(bound.string("spec", "nodeName") == "n")
    #expect(bound[path: "status", "nominatedNodeName"] == nil)
  }

  // MARK: Deleting

  @Test("an object is deleted at once, or when its last finalizer is removed")
  func finalizers() throws {
    var store = ObjectServer()
    let delete = ObjectServer.Request(method: "DELETE", path: Self.maps)
    _ = store.post(Self.map())
    #expect(store.handle(delete).received[path: "details", "name"] == "m")
    #expect(store.handle(delete).refusal?.code == 404)
    _ = store.post(Self.map(#", "finalizers": ["a.example/x"]"#))
    let marked = store.handle(delete)
    #expect(marked.isWritten && marked.received[path: "metadata", "deletionTimestamp"] != nil)
    #expect(!store.handle(delete).isWritten)
    let more = marked.received.withMetadata {
      $0["finalizers"] = .array(["a.example/x", "a.example/y"])
    }
    #expect(
      store.handle(.init(method: "PUT", path: Self.maps, body: more.json)).refusal?.code == 422)
    let free = marked.received.withMetadata { $0["finalizers"] = nil }
    #expect(store.handle(.init(method: "PUT", path: Self.maps, body: free.json)).isWritten)
    #expect(store.get("v1", "ConfigMap", "m", in: "default") == nil)
  }

  @Test("propagation policies become finalizers, and replace one another")
  func policies() throws {
    var store = ObjectServer()
    _ = store.post(Self.deployment())
    func finalizers(_ policy: ByteString) -> [Value] {
      let path = Self.web + "?propagationPolicy=\(policy)"
      return store.handle(.init(method: "DELETE", path: path)).received.list(
        "metadata", "finalizers")
    }
    #expect(finalizers("Orphan") == ["orphan"])
    #expect(finalizers("Foreground") == ["foregroundDeletion"])
    _ = finalizers("Background")
    #expect(store.get("apps/v1", "Deployment", "web", in: "default") == nil)
  }

  @Test("a running pod has a grace period, which can be shortened")
  func grace() throws {
    var store = ObjectServer()
    _ = store.post(Self.pod(#""nodeName": "n", "terminationGracePeriodSeconds": 60, "#))
    func seconds(_ parameters: ByteString) -> Int64 {
      store.handle(.init(method: "DELETE", path: Self.pods + parameters)).received
        .number("metadata", "deletionGracePeriodSeconds")
    }
    #expect(seconds("") == 60)
    #expect(seconds("?gracePeriodSeconds=90") == 60)
    #expect(seconds("?gracePeriodSeconds=10") == 10)
    #expect(store.get("v1", "Pod", "p", in: "default") != nil)
    #expect(seconds("?gracePeriodSeconds=0") == 0)
    #expect(store.get("v1", "Pod", "p", in: "default") == nil)
  }

  @Test("an unlimited grace period is capped at the latest possible time, and can be shortened")
  func endlessGrace() throws {
    for pod in [
      Self.pod(#""nodeName": "n", "terminationGracePeriodSeconds": \#(Int64.max), "#),
      Self.pod(#""nodeName": "n", "#),
    ] {
      var store = ObjectServer()
      _ = store.post(pod)
      let delete = Self.pods + "?gracePeriodSeconds="
      let marked = store.handle(.init(method: "DELETE", path: "\(delete)\(Int64.max)")).received
      #expect(marked[path: "metadata", "deletionTimestamp"] == "9999-12-31T23:59:59Z")
      #expect(marked[path: "metadata", "deletionGracePeriodSeconds"] == .integer(.max))
      let soon = store.handle(.init(method: "DELETE", path: delete + "30")).received
      #expect(
        soon[path: "metadata", "deletionTimestamp"] == .string(Timestamp.text(store.time + 30)))
    }
  }

  // MARK: Objects stored by other servers

  @Test("a namespace keeps its spec's finalizers through updates and patches")
  func namespaceFinalizers() throws {
    var store = ObjectServer()
    store.create("v1", "Namespace", "n")
    let manifest = json(#"{"metadata": {"name": "n", "labels": {"a": "b"}}}"#)
    let replaced = store.handle(
      .init(method: "PUT", path: "/api/v1/namespaces/n", body: manifest.json))
    #expect(replaced.isWritten && replaced.received.list("spec", "finalizers") == ["kubernetes"])
    let patched = store.handle(
      .init(
        method: "PATCH", path: "/api/v1/namespaces/n", body: Bytes(#"{"spec": null}"#.utf8),
        contentType: ObjectPatch.Kind.merge.rawValue))
    #expect(!patched.isWritten && patched.received.list("spec", "finalizers") == ["kubernetes"])
  }

  @Test("an object of an older server can be changed, and one with unknown fields cannot")
  func olderObjects() throws {
    let type = ResourceType.builtIn("configmaps")
    let namespace: Bytes = [0x1a, 7] + "default".utf8
    for (field, isKnown) in [([0x7a, 0], true), ([0x7a, 1, 0x61], false)] as [(Bytes, Bool)] {
      // The message of an object whose metadata have a field that is not in the schema.
      let metadata = [0x0a, 1, 0x6d] + namespace + field
      let message = [0x0a, UInt8(metadata.count)] + metadata
      var value: Bytes = []
      ProtobufEnvelope.append(
        GroupVersionKind(apiVersion: "v1", kind: "ConfigMap"), count: message.count, to: &value)
      value += message
      ProtobufEnvelope.appendEnd(to: &value)
      let write = try WriteRequest(
        .patch, type: type, version: "v1", namespace: "default", name: "m",
        patch: ObjectPatch(.merge, json(#"{"data": {"a": "b"}}"#)), kinds: .kubernetes,
        at: RequestStamp(seconds: 0, random: 0))
      let record = StoredRecord(key: write.key, value: value, modRevision: Revision(5))
      if isKnown {
        #expect(try write.plan(record).change != .none)
      } else {
        #expect(throws: APIError.self) { try write.plan(record) }
      }
    }
  }

  @Test(
    "an autoscaler with non-CPU metrics keeps them after an update in its old version")
  func scalerVersions() throws {
    var store = ObjectServer()
    let metric = json(
      #"{"type": "Pods", "pods": {"metric": {"name": "m"}, "target": {"type": "AverageValue", "#
        + #""averageValue": "1k"}}}"#)
    for (name, metrics) in [("others", [metric]), ("none", [])] {
      let created = store.post(
        .object([
          "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
          "metadata": .object(["name": .string(name)]),
          "spec": .object([
            "maxReplicas": 3, "metrics": .array(metrics),
            "scaleTargetRef": .object([
              "apiVersion": "apps/v1", "kind": "Deployment", "name": "web",
            ]),
          ]),
        ])
      ).received
      let path = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers/\(name)"
      let labels = Bytes(#"{"metadata": {"labels": {"a": "b"}}}"#.utf8)
      let patched = store.handle(
        .init(
          method: "PATCH", path: path, body: labels, contentType: ObjectPatch.Kind.merge.rawValue))
      #expect(patched.isWritten)
      #expect(
        patched.received[path: "spec", "targetCPUUtilizationPercentage"]
          == (metrics.isEmpty ? 80 : nil))
      #expect(store.get(created)?["spec"] == created["spec"])
    }
  }

  @Test("a duplicate owner reference counts once")
  func repeatedOwners() {
    var store = ObjectServer()
    func owner(_ uid: ByteString) -> ByteString {
      #"{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "\#(uid)"}"#
    }
    let owners = [owner("1"), owner("2"), owner("1")].joined(separator: ", ")
    let created = store.post(Self.map(#", "ownerReferences": [\#(owners)]"#))
    #expect(created.received.list("metadata", "ownerReferences").map { $0["uid"] } == ["1", "2"])
    #expect(created.warnings.count == 1 && created.warnings[0].hasSuffix("observed: 1"))
    let patched = store.handle(
      .init(
        method: "PATCH", path: Self.maps,
        body: Bytes(#"{"metadata": {"ownerReferences": [\#(owners)]}}"#.utf8),
        contentType: ObjectPatch.Kind.merge.rawValue))
    #expect(!patched.isWritten && patched.warnings.count == 1)
  }

  // MARK: Limits

  @Test("only some of very many errors are reported")
  func manyMistakes() {
    var store = ObjectServer()
    let containers = ByteString(repeating: "{},", count: 9_999) + "{}"
    let pod = json(
      #"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {"containers": [\#(containers)]}}"#
    )
    #expect(store.post(pod).refusal?.details?.causes.count == FieldError.countMax)
    _ = store.post(Samples.definition)
    let gadget = json(
      #"{"apiVersion": "shop.example/v1", "kind": "Gadget", "metadata": {"name": "g"}, "spec": {"size": "x"}}"#
    )
    #expect(store.post(gadget).refusal?.details?.causes.count == 1)
  }
}
