import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonRegistry
import KeelsonRequests
import KeelsonSerialization
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

func value(_ yaml: ByteString) throws -> Value {
  var reader = DocumentReader(Bytes(yaml.utf8))
  return try #require(try reader.next()).value
}

func webDeployment(
  _ container: ByteString = "", image: ByteString = "web:1", _ metadata: ByteString = ""
) -> ByteString {
  manifest(
    "Deployment", "web, \(metadata)",
    """
    spec: {replicas: 2, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}},
      spec: {containers: [{name: c, image: '\(image)', \(container)}]}}}
    """, in: "apps/v1")
}

func podPatch(_ container: ByteString, _ spec: ByteString = "") -> ByteString {
  "{spec: {template: {spec: {containers: [{name: c, \(container)}], \(spec)}}}}"
}

/// What clients other than an apply do. Objects are named as `RESOURCE/NAME`, and are in `default`.
extension Target {
  func reference(_ title: ByteString) throws -> ObjectReference {
    let parts = title.split(separator: "/").map { ByteString($0) }
    let type = try #require(ResourceTable.kubernetes.type(named: parts[0]))
    return ObjectReference(type, namespace: "default", name: parts[1])
  }

  func get(_ title: ByteString) throws -> Value? {
    try store.object(ByteString(decoding: reference(title).key))
  }

  func container() throws -> Value? {
    try get("deployments/web")?.list("spec", "template", "spec", "containers").first
  }

  func uid(of title: ByteString) throws -> ByteString {
    try #require(try get(title)).string("metadata", "uid")
  }

  /// Sends a patch, as `kubectl patch` or a controller does.
  func edit(
    _ title: ByteString, _ patch: ByteString, as kind: ObjectPatch.Kind = .merge,
    by manager: ByteString = "kubectl-edit", subresource: ByteString? = nil
  ) async throws {
    let object = try reference(title)
    var options = WriteOptions()
    options.fieldManager = manager
    let body = try value(patch)
    let request = try WriteRequest(
      .patch, type: object.type, version: object.version, namespace: object.namespace,
      name: object.name, subresource: subresource, patch: ObjectPatch(kind, body), options: options,
      kinds: .kubernetes, at: RequestStamp(seconds: 1_700_000_060, random: 0))
    let writer = ObjectWriter(store, checksCRDs: false, now: { 1_700_000_060 })
    _ = try await writer.execute(
      ObjectWrite(request: request, object: object, body: body),
      replacing: .found(try await writer.record(object.key)))
  }

  /// Stores an object as its controller would, without an apply.
  func add(_ title: ByteString, ownedBy owner: ByteString? = nil, _ rest: ByteString = "") throws {
    let object = try reference(title)
    var references: [Value] = []
    if let owner = try owner.flatMap(get) {
      references.append(
        .object([
          "apiVersion": owner["apiVersion"] ?? "", "controller": true, "kind": owner["kind"] ?? "",
          "name": owner["metadata"]?["name"] ?? "", "uid": owner["metadata"]?["uid"] ?? "",
        ]))
    }
    let whole = try value(
      "{apiVersion: \(object.type.apiVersion(object.version)), kind: \(object.type.kind), \(rest)}"
    ).withMetadata {
      $0["name"] = .string(object.name)
      $0["namespace"] = object.namespace.map(Value.string)
      $0["ownerReferences"] = references.isEmpty ? nil : .array(references)
      $0["uid"] = .string("uid-of-\(object.name)")
    }
    let bytes = try ObjectCodec.encodeForStorage(whole, object.type).bytes
    store.state.withLock { $0.set(object.key, bytes) }
  }

  /// Returns the members of the set `shop`, as `applyset status` describes them.
  func members(withDiffs: Bool = false) async throws -> [Value] {
    let query = QueryParameters("applySet=shop&view=status" + (withDiffs ? "&diff=true" : ""))
    return try await ApplySetReport(in: store, for: DirectAdmission())
      .response(to: AtomicRequest(query.all)).list("members")
  }

  /// Applies files as a member applies its manifests folder.
  func sync(_ text: ByteString) async throws -> ApplyResult {
    var request = try AtomicRequest(QueryParameters("applySet=shop").all)
    request.operation = .sync(prunes: true, due: nil)
    return try await apply(text, request)
  }
}

extension ApplyResult {
  /// All errors and warnings, one in each line.
  var messages: ByteString { (errors + warnings).map(\.description).joined(separator: "\n") }
}
