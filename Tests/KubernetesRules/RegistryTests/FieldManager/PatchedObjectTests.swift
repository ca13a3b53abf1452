import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonFieldManager
@testable import KeelsonKinds
@testable import KeelsonRequests

@Suite("Patches of stored objects")
struct PatchedObjectTests {
  private static let web = "/apis/apps/v1/namespaces/default/deployments/web"
  private static let map = "/api/v1/namespaces/default/configmaps/m"

  private static let deployment = json(
    #"""
    {"apiVersion": "apps/v1", "kind": "Deployment",
     "metadata": {"name": "web", "namespace": "default"}, "spec": {"replicas": 2,
     "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}},
     "spec": {"containers": [{"name": "c", "image": "i"}]}}}}
    """#)

  private static func server() -> ObjectServer {
    var server = ObjectServer()
    _ = server.post(deployment, parameters: "?fieldManager=maker")
    return server
  }

  private static func patch(
    _ server: inout ObjectServer, _ body: ByteString, _ kind: ObjectPatch.Kind = .merge,
    _ path: ByteString = web, _ parameters: ByteString = ""
  ) -> ObjectServer.Outcome {
    server.handle(
      .init(
        method: "PATCH", path: path + parameters, body: Bytes(body.utf8),
        contentType: kind.rawValue + "; charset=utf-8"))
  }

  // MARK: Bodies

  @Test("have the format that their media type names")
  func mediaTypes() throws {
    func refusal(_ type: ByteString, _ body: ByteString = "{}", isCustom: Bool = false)
      -> ByteString
    {
      do throws(APIError) {
        _ = try ObjectPatch(contentType: type, Bytes(body.utf8), isCustom: isCustom)
        return ""
      } catch {
        return "\(error.code) \(error.message)"
      }
    }
    #expect(refusal("application/json") == "415 415: Unsupported Media Type")
    #expect(refusal("") == "415 415: Unsupported Media Type")
    let accepted =
      "415 the body of the request was in an unknown format - accepted media types include: "
      + "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml"
    #expect(refusal(ObjectPatch.Kind.strategic.rawValue, isCustom: true) == accepted)
    #expect(refusal("text/plain", isCustom: true) == accepted)
    #expect(refusal(ObjectPatch.Kind.apply.rawValue, "a: {b: 1}") == "")
    #expect(
      refusal(ObjectPatch.Kind.merge.rawValue, "{")
        == "400 error decoding patch: unexpected end of JSON input")
    #expect(refusal(ObjectPatch.Kind.apply.rawValue, "a: [").hasPrefix("400 error decoding YAML: "))
    let long = ByteString(repeating: " ", count: ObjectBody.bytesMax + 1)
    #expect(refusal(ObjectPatch.Kind.json.rawValue, long).hasPrefix("413 "))
  }

  @Test("are validated against the schema as the object that they produce")
  func validation() {
    var server = Self.server()
    let unknown = #"{"spec": {"replica": 3, "paused": true, "paused": true}}"#
    let errorMessages = [#"duplicate field "spec.paused""#, #"unknown field "spec.replica""#]
    #expect(Self.patch(&server, unknown).warnings == errorMessages)
    #expect(
      Self.patch(&server, unknown, .merge, Self.web, "?fieldValidation=Ignore").warnings == [])
    let strict = Self.patch(&server, unknown, .merge, Self.web, "?fieldValidation=Strict")
    #expect(strict.refusal?.code == 422)
    #expect(
      strict.refusal?.message.hasSuffix(
        "strict decoding error: " + errorMessages.joined(separator: ", ")) == true)
    let steps = #"[{"op": "test", "path": "/kind", "value": "Deployment", "valu": 1}]"#
    #expect(
      Self.patch(&server, steps, .json).warnings == [#"json patch unknown field "[0].valu""#])
    #expect(
      Self.patch(&server, #"{"spec": {"replicas": "x"}}"#, .strategic).refusal?.message
        == #" "" is invalid: patch: Invalid value: "map[spec:map[replicas:x]]": unrecognized type: int32"#
    )
    // Maps that the patch touches are ordered by name, and others in the order of the Go structs.
    let wrong = Self.patch(&server, #"{"spec": {"selector": {"matchLabels": 1}}}"#).refusal
    #expect(wrong?.message.contains(#""{\"apiVersion\":\"apps/v1\",\"kind\":"#) == true)
    #expect(wrong?.message.contains(#"\"metadata\":{\"name\":\"web\",\"namespace\""#) == true)
    #expect(
      wrong?.message.hasSuffix(
        "json: cannot unmarshal number into Go struct field "
          + "LabelSelector.spec.selector.matchLabels of type map[string]string") == true)
  }

  @Test("may have a path that is too deep in a field that is not used")
  func depth() {
    var server = Self.server()
    let deep = ByteString(repeating: "/a", count: 1_000_000)
    let steps = #"[{"op": "add", "path": "/spec", "value": "x", "from": "\#(deep)"}]"#
    #expect(Self.patch(&server, steps, .json).refusal?.code == 422)
  }

  @Test("change no object's identity")
  func identity() {
    var server = Self.server()
    #expect(Self.patch(&server, #"{"metadata": {"name": "x"}}"#).refusal?.code == 400)
    #expect(Self.patch(&server, #"{"metadata": {"namespace": "x"}}"#).refusal?.code == 400)
    #expect(Self.patch(&server, #"{"metadata": {"uid": "x"}}"#).refusal?.code == 422)
    #expect(Self.patch(&server, #"{"metadata": {"resourceVersion": "1"}}"#).refusal?.code == 409)
    #expect(
      Self.patch(&server, #"{"kind": "Pod", "apiVersion": "v1"}"#).refusal?.message
        .hasSuffix("converting (v1.Pod) to (apps.Deployment): unknown conversion") == true)
    #expect(Self.patch(&server, "{}", .merge, Self.map).refusal?.code == 404)
  }

  @Test("write nothing if they change nothing")
  func unchanged() {
    var server = Self.server()
    #expect(!Self.patch(&server, #"{"spec": {"replicas": 2}}"#).isWritten)
    #expect(
      !Self.patch(&server, #"{"spec": {"revisionHistoryLimit": null}}"#, .strategic).isWritten)
    let scaled = Self.patch(&server, #"{"spec": {"replicas": 3}}"#, .merge, Self.web + "/scale")
    #expect(scaled.isWritten && scaled.received[path: "spec", "replicas"] == 3)
    #expect(scaled.received["kind"] == "Scale")
  }

  // MARK: Owners

  private static func owners(_ object: Value) -> [ByteString] {
    object.list("metadata", "managedFields").map {
      "\($0.string("manager")) \($0.string("operation")) \($0.string("subresource"))"
    }
  }

  @Test("record field ownership under the name of the field manager or the user agent")
  func owners() throws {
    var server = Self.server()
    let object = try #require(server.get(Self.deployment))
    #expect(Self.owners(object) == ["maker Update "])
    // Fields that the server adds have no owner.
    #expect(
      object.list("metadata", "managedFields")[0][path: "fieldsV1", "f:metadata"] == nil)
    let outcome = server.handle(
      .init(
        method: "PATCH", path: Self.web + "/status",
        body: Bytes(#"{"status":{"replicas":1}}"#.utf8),
        contentType: ObjectPatch.Kind.merge.rawValue, userAgent: "watcher/v1 (linux)"))
    #expect(Self.owners(outcome.received) == ["maker Update ", "watcher Update status"])
    // An empty list stops the tracking.
    let reset = Self.patch(&server, #"{"metadata": {"managedFields": []}}"#)
    #expect(Self.owners(reset.received) == [])
    #expect(Self.owners(Self.patch(&server, #"{"spec": {"replicas": 5}}"#).received) == [])
  }

  @Test("that apply a configuration create the object, and conflict on other managers' fields")
  func applies() {
    var server = Self.server()
    func apply(_ data: ByteString, _ parameters: ByteString) -> ObjectServer.Outcome {
      Self.patch(
        &server, "{apiVersion: v1, kind: ConfigMap, metadata: {name: m}, data: {\(data)}}", .apply,
        Self.map, parameters)
    }
    let made = apply("a: b", "?fieldManager=one")
    #expect(made.status == 201 && Self.owners(made.received) == ["one Apply "])
    #expect(!apply("a: b", "?fieldManager=one").isWritten)
    #expect(apply("a: c", "?fieldManager=two").refusal?.code == 409)
    #expect(apply("a: c", "?fieldManager=two&force=true").received[path: "data", "a"] == "c")
    #expect(apply("c: d", "?fieldManager=two").received["data"] == json(#"{"c": "d"}"#))
    #expect(apply("a: c", "").refusal?.message.contains("fieldManager: Required value") == true)
    #expect(
      Self.patch(&server, "{}", .merge, Self.web, "?force=false").refusal?.message
        .contains("force: Forbidden: may not be specified for non-apply patch") == true)
    func twice(_ parameters: ByteString) -> ObjectServer.Outcome {
      let body =
        #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {}, "metadata": {"name": "m"}}"#
      return Self.patch(&server, body, .apply, Self.map, "?fieldManager=two" + parameters)
    }
    #expect(twice("&fieldValidation=Strict").refusal?.code == 400)
    #expect(twice("").warnings == [#"error strict decoding YAML: duplicate field "metadata""#])
  }

  @Test("that apply a replica count record its ownership on the object")
  func appliesScale() {
    var server = Self.server()
    func apply(_ parameters: ByteString) -> ObjectServer.Outcome {
      Self.patch(
        &server,
        "{apiVersion: autoscaling/v1, kind: Scale, metadata: {name: web}, spec: {replicas: 7}}",
        .apply, Self.web + "/scale", parameters)
    }
    #expect(
      apply("?fieldManager=scaler").refusal?.message
        == "Apply failed with 1 conflict: conflict with \"maker\" using apps/v1: .spec.replicas")
    let scaled = apply("?fieldManager=scaler&force=true")
    #expect(scaled.received["kind"] == "Scale" && scaled.received[path: "spec", "replicas"] == 7)
    let object = server.get(Self.deployment)
    #expect(object.map(Self.owners) == ["scaler Apply scale", "maker Update "])
    #expect(object?[path: "spec", "replicas"] == 7)
  }

  // MARK: Subresources

  @Test("of a custom resource's scale go to the path that its CRD names")
  func customScale() throws {
    var server = ObjectServer()
    let definition = json(
      #"""
      {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
       "metadata": {"name": "farms.shop.example"}, "spec": {"group": "shop.example",
        "scope": "Namespaced", "names": {"kind": "Farm", "plural": "farms"}, "versions": [
         {"name": "v1", "served": true, "storage": true, "subresources": {"scale":
          {"specReplicasPath": ".spec.size.wanted", "statusReplicasPath": ".status.size",
           "labelSelectorPath": ".status.selector"}},
          "schema": {"openAPIV3Schema":
           {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
      """#)
    #expect(server.post(definition).refusal == nil)
    let farm = json(
      #"""
      {"apiVersion": "shop.example/v1", "kind": "Farm", "metadata": {"name": "f"},
       "spec": {"size": {"wanted": 1}}, "status": {"size": 4, "selector": "a=b"}}
      """#)
    #expect(server.post(farm).refusal == nil)
    let path = "/apis/shop.example/v1/namespaces/default/farms/f/scale"
    let outcome = Self.patch(&server, #"{"spec": {"replicas": 6}}"#, .merge, path)
    #expect(outcome.received["status"] == json(#"{"replicas": 4, "selector": "a=b"}"#))
    let scaled = try #require(server.get("shop.example/v1", "Farm", "f", in: "default"))
    #expect(scaled["spec"] == json(#"{"size": {"wanted": 6}}"#))
    let type = try #require(server.kinds.type(apiVersion: "shop.example/v1", kind: "Farm"))
    let record = try #require(server.records[type.key(namespace: "default", name: "f")])
    let writer = ResponseEncoder(type, version: "v1", form: ResponseFormat(.json), now: 0)
    #expect(
      try json(text(writer.responseBody(record, part: "scale")))["spec"]
        == json(#"{"replicas": 6}"#))
  }

  @Test("of a status may change labels, which are validated too")
  func statusMetadata() {
    var server = ObjectServer()
    server.create("v1", "Node", "n")
    func patch(_ value: ByteString) -> ObjectServer.Outcome {
      Self.patch(
        &server,
        #"{"metadata": {"labels": {"a": "\#(value)"}}, "spec": {"unschedulable": true}}"#,
        .strategic, "/api/v1/nodes/n/status")
    }
    let changed = patch("b").received
    #expect(changed[path: "metadata", "labels", "a"] == "b")
    #expect(changed[path: "spec", "unschedulable"] == nil)
    #expect(patch("-").refusal?.code == 422)
  }
}
