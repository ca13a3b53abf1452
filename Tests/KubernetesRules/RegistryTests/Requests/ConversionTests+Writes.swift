import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

extension ConversionTests {
  @Test("objects are stored in one version, and returned in the requested one")
  func writes() throws {
    var server = Cups.server()
    let created = server.post(Cups.cup("v1", #"{"size": "3 ml", "count": 2}"#))
    #expect(created.status == 201)
    #expect(created.received["spec"] == json(#"{"size": "3 ml", "count": 2}"#))
    let cup = Cups.cup("v2", "{}")
    #expect(server.get(cup)?["spec"] == json(#"{"amount": 3, "unit": "ml", "replicas": 2}"#))

    let patch = Bytes(#"{"spec": {"size": "5 cl"}}"#.utf8)
    let patched = server.handle(
      .init(
        method: "PATCH", path: Cups.path + "/c", body: patch,
        contentType: "application/merge-patch+json"))
    #expect(patched.received["spec"] == json(#"{"size": "5 cl", "count": 2}"#))
    #expect(server.get(cup)?["spec"] == json(#"{"amount": 5, "unit": "cl", "replicas": 2}"#))

    let scaled = server.handle(
      .init(
        method: "PATCH", path: Cups.path + "/c/scale",
        body: Bytes(#"{"spec": {"replicas": 4}}"#.utf8),
        contentType: "application/merge-patch+json"))
    #expect(scaled.received["kind"] == "Scale" && scaled.received.number("spec", "replicas") == 4)
    #expect(server.get(cup)?[path: "spec", "replicas"] == 4)

    // An update that changes nothing is not written.
    let revision = scaled.received[path: "metadata", "resourceVersion"]
    let same = Cups.cup("v1", #"{"size": "5 cl", "count": 4}"#)
      .withMetadata { $0["resourceVersion"] = revision }
    let again = server.handle(
      .init(method: "PUT", path: Cups.path + "/c", body: same.json))
    #expect(again.refusal == nil && !again.isWritten)
  }

  @Test("a response shows the object as it would be stored, also for a dry run")
  func losses() throws {
    var server = Cups.server()
    func change(_ parameters: ByteString, to server: inout ObjectServer) -> ObjectServer.Outcome {
      server.handle(
        .init(
          method: "PATCH", path: Cups.path + "/c" + parameters,
          body: Bytes(#"{"spec": {"size": "5 large cups"}}"#.utf8),
          contentType: "application/merge-patch+json"))
    }
    let cup = Cups.cup("v1", #"{"size": "3 big cups"}"#)
    let planned = server.post(cup, parameters: "?dryRun=All")
    #expect(planned.received[path: "spec", "size"] == "3 cups" && !planned.isWritten)
    #expect(planned.received[path: "metadata", "resourceVersion"] == nil)
    let created = server.post(cup)
    #expect(created.received[path: "spec", "size"] == "3 cups")

    let revision = created.received[path: "metadata", "resourceVersion"]
    let tried = change("?dryRun=All", to: &server)
    #expect(tried.received[path: "spec", "size"] == "5 cups" && !tried.isWritten)
    #expect(tried.received[path: "metadata", "resourceVersion"] == revision)
    #expect(change("", to: &server).received[path: "spec", "size"] == "5 cups")

    // From here on, conversion to the storage version fails.
    server.conversion = { call in
      call.apiVersion.hasSuffix("v1") ? Cups.convert(call) : .none("nobody is there")
    }
    #expect(change("?dryRun=All", to: &server).status == 500)
  }

  @Test("a write is refused if the object cannot be converted, and changes nothing")
  func refusal() throws {
    var server = Cups.server()
    server.conversion = { Cups.received($0, [], #"{"status": "Failure", "message": "no"}"#) }
    let refused = server.post(Cups.cup("v1", #"{"size": "3 ml"}"#))
    #expect(
      refused.refusal == .unknown("conversion webhook for shop.example/v1, Kind=Cup failed: no"))
    #expect(server.get(Cups.cup("v2", "{}")) == nil)
    // A write in the storage version needs no webhook call.
    #expect(server.post(Cups.cup("v2", #"{"amount": 3}"#)).status == 201)
  }

  @Test("deletions need no conversion, unless the object has to be presented")
  func deletions() throws {
    for (finalizers, code) in [("", 200), (#""finalizers": ["a/b"],"#, 500)] {
      var server = Cups.server()
      #expect(server.post(Cups.cup("v2", #"{"amount": 3}"#, finalizers)).status == 201)
      server.conversion = { _ in .none("nobody is there") }
      let deleted = server.handle(.init(method: "DELETE", path: Cups.path + "/c"))
      #expect(deleted.status == code)
      server.conversion = { Cups.convert($0) }
      let marked = server.handle(.init(method: "DELETE", path: Cups.path + "/c"))
      #expect(marked.status == (code == 200 ? 404 : 200))
      if code == 500 { #expect(marked.received[path: "spec", "size"] == "3 ml") }
    }
  }

  @Test("a metadata-only update leaves an object in its stored version")
  func metadataOnly() throws {
    let manager = Self.manager("shop.example/v2", of: "amount")
    let metadata = #""finalizers": ["a/b"], "managedFields": [\#(manager)],"#
    let record = StoredRecord(
      key: Self.type.key(namespace: "default", name: "c"),
      value: Cups.cup("v1", #"{"size": "3 ml"}"#, metadata).json, modRevision: Revision(7))
    let patch = try ObjectPatch(
      .merge, json(#"{"metadata": {"finalizers": null, "resourceVersion": "7"}}"#))
    var write = try WriteRequest(
      .patch, type: Self.type, version: "v2", namespace: "default", name: "c", patch: patch,
      kinds: Self.kinds, at: RequestStamp(seconds: 0, random: 1))
    #expect(try write.plan(record).pendingCalls != nil)
    write.keepsVersion = true
    let plan = try write.plan(record)
    guard case .write(let bytes) = plan.change else {
      Issue.record("\(plan.change)")
      return
    }
    let object = try Value(json: bytes)
    #expect(object["apiVersion"] == "shop.example/v1")
    #expect(object[path: "spec", "size"] == "3 ml")
    #expect(object[path: "metadata", "finalizers"] == nil)
    #expect(object.list("metadata", "managedFields").count == 1)
  }

  // MARK: Owners

  /// Returns a managedFields entry that owns a field.
  private static func manager(_ apiVersion: ByteString, of field: ByteString) -> ByteString {
    #"{"manager": "m", "operation": "Update", "apiVersion": "\#(apiVersion)", "#
      + #""fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:\#(field)": {}}}}"#
  }

  /// Applies a configuration in one of the versions.
  private static func apply(
    _ spec: ByteString, _ version: ByteString, by manager: ByteString,
    _ parameters: ByteString = "",
    metadata: ByteString = "", to server: inout ObjectServer
  ) -> ObjectServer.Outcome {
    server.handle(
      .init(
        method: "PATCH",
        path: "/apis/shop.example/\(version)/namespaces/default/cups/c?fieldManager=\(manager)"
          + parameters, body: Cups.cup(version, spec, metadata).json,
        contentType: "application/apply-patch+yaml"))
  }

  /// The managers of an object, each with its fields.
  private static func owners(_ outcome: ObjectServer.Outcome) -> [ByteString] {
    outcome.received.list("metadata", "managedFields").map {
      "\($0.string("manager")) \($0["fieldsV1"]?["f:spec"]?.jsonText ?? "")"
    }
  }

  @Test("managers own fields under the names that the fields have in their versions")
  func owners() throws {
    var server = Cups.server()
    let first = Self.apply(#"{"size": "3 ml"}"#, "v1", by: "a", to: &server)
    #expect(first.status == 201 && Self.owners(first) == [#"a {"f:size":{}}"#])
    let other = Self.apply(#"{"replicas": 2}"#, "v2", by: "b", to: &server)
    #expect(
      Self.owners(other) == [#"a {"f:size":{}}"#, #"b {"f:replicas":{}}"#], "\(other.received)")
    let refused = Self.apply(#"{"amount": 5}"#, "v2", by: "c", to: &server)
    #expect(
      refused.refusal?.message
        == #"Apply failed with 1 conflict: conflict with "a": .spec.size"#, "\(refused)")
    let forced = Self.apply(#"{"amount": 5}"#, "v2", by: "c", "&force=true", to: &server)
    #expect(
      Self.owners(forced) == [#"b {"f:replicas":{}}"#, #"c {"f:amount":{}}"#],
      "\(forced.received)")
  }

  @Test("fields that a manager applied in one version are removed when it omits them in another")
  func otherVersion() throws {
    var server = Cups.server()
    #expect(
      Self.apply(#"{"size": "3 ml", "count": 2}"#, "v1", by: "a", to: &server).status == 201)
    let less = Self.apply(#"{"amount": 3, "unit": "ml"}"#, "v2", by: "a", to: &server)
    #expect(less.received["spec"] == json(#"{"amount": 3, "unit": "ml"}"#), "\(less)")
  }

  @Test("webhooks are only sent objects that have a name")
  func identity() throws {
    var server = Cups.server()
    server.conversion = { call in
      let objects = json(text(call.body))["request"]?.list("objects") ?? []
      let areNamed = objects.allSatisfy { $0.string("metadata", "name") == "c" }
      return areNamed ? Cups.convert(call) : .none("\(text(call.body))")
    }
    let labels = #""labels": {"a": "b"},"#
    #expect(
      Self.apply(#"{"size": "3 ml"}"#, "v1", by: "a", metadata: labels, to: &server).status == 201)
    let moved = Self.apply(
      #"{"amount": 3, "unit": "ml"}"#, "v2", by: "a", metadata: labels, to: &server)
    #expect(moved.status == 200, "\(moved)")
    #expect(moved.received[path: "metadata", "labels", "a"] == "b")
  }

  @Test("no update is rejected because of the versions that other managers have used")
  func otherManagers() throws {
    var server = Cups.server()
    #expect(Self.apply(#"{"size": "3 ml"}"#, "v1", by: "a", to: &server).status == 201)
    server.conversion = { _ in .none("nobody is there") }
    let patched = server.handle(
      .init(
        method: "PATCH", path: "/apis/shop.example/v2/namespaces/default/cups/c?fieldManager=b",
        body: Bytes(#"{"spec": {"replicas": 4}}"#.utf8),
        contentType: "application/merge-patch+json"))
    #expect(patched.status == 200, "\(patched)")
    #expect(Self.owners(patched) == [#"a {"f:size":{}}"#, #"b {"f:replicas":{}}"#])

    // A manager may name the API version of another group's cups.
    let other = text(Cups.definition.json).replacing("shop.example", with: "other.example")
    #expect(server.post(json(other)).refusal == nil)
    let managers = #""managedFields": [\#(Self.manager("other.example/v1", of: "more"))],"#
    let claim = Cups.cup("v2", #"{"amount": 1}"#, managers)
      .withMetadata { $0["name"] = "d" }
    #expect(server.post(claim).status == 201)
    let applied = server.handle(
      .init(
        method: "PATCH", path: "/apis/shop.example/v2/namespaces/default/cups/d?fieldManager=a",
        body: Cups.cup("v2", #"{"replicas": 2}"#).withMetadata { $0["name"] = "d" }.json,
        contentType: "application/apply-patch+yaml"))
    #expect(applied.status == 200, "\(applied)")
  }

  // MARK: Admission

  @Test("webhooks and policies see objects in the versions that they request")
  func admission() throws {
    var server = Cups.server()
    let rule = #""apiGroups": ["shop.example"], "apiVersions": ["v2"], "resources": ["cups"]"#
    #expect(
      server.post(
        WebhookTests.configuration("w", [WebhookTests.webhook("w", rule: rule)], changes: true)
      ).refusal == nil)
    server.webhook = { call in
      let object = json(text(call.body))[path: "request", "object"]
      guard object?[path: "spec", "amount"] == 3 else { return .none("\(text(call.body))") }
      let steps = #"[{"op": "replace", "path": "/spec/amount", "value": 4}]"#
      return WebhookTests.received(call, WebhookTests.patch(steps))
    }
    let created = server.post(Cups.cup("v1", #"{"size": "3 ml"}"#))
    #expect(created.refusal == nil && created.received[path: "spec", "size"] == "4 ml")
  }
}
