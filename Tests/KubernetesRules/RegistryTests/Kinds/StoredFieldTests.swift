import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Objects in which another server has set every field")
struct StoredFieldTests {
  private static let resources = ResourceTable.kubernetes.types.flatMap { type in
    type.versions.filter { ResourceTable.kubernetes.serves(type, in: $0) }
      .map { "\(type.plural).\($0).\(type.group)" }
  }

  /// Returns a value in which every field is set. A type that contains itself is filled once.
  private static func filled(_ type: FieldType, within outer: Set<SchemaType> = []) -> Value? {
    switch type {
    case .string: return "a"
    case .bytes: return "YQ=="
    case .boolean: return true
    case .int32, .int64, .intOrString: return 1
    case .double: return .number(0.5)
    case .quantity: return "1"
    case .time: return "2020-01-02T03:04:05Z"
    case .microTime: return "2020-01-02T03:04:05.000006Z"
    case .any: return .object(["a": .emptyObject])
    case .list(let element): return filled(element, within: outer).map { .array([$0]) }
    case .map(let element): return filled(element, within: outer).map { .object(["a": $0]) }
    case .either(let first, _): return filled(first, within: outer)
    case .structure(let structure):
      if outer.contains(structure) { return nil }
      return structure.fields.reduce(.emptyObject) { object, field in
        let choice = field.enumeration.last.map(Value.string)
        return object.with(
          field.name, choice ?? filled(field.type, within: outer.union([structure])))
      }
    }
  }

  /// Returns a filled object without what a kube-apiserver would never store.
  private static func storable(_ object: Value) -> Value {
    switch object.string("kind") {
    case "Secret": return object.with("stringData", nil)
    case "ServiceAccount": return object.with("secrets", .array([.object(["name": "a"])]))
    case "Service":
      return object.with(path: ["spec", "type"], "LoadBalancer")
        .with(path: ["spec", "sessionAffinity"], "ClientIP")
    case "StatefulSet":
      let claims = object.list("spec", "volumeClaimTemplates").map {
        $0.with("apiVersion", "v1").with("kind", "PersistentVolumeClaim")
      }
      return object.with(path: ["spec", "volumeClaimTemplates"], .array(claims))
    default: return object
    }
  }

  private static func paths(in value: Value, at path: ByteString = "") -> [ByteString: Value] {
    let parts =
      value.object?.members.map { ($0.name, $0.value) }
      ?? (value.elements ?? []).enumerated().map { ("\($0)", $1) }
    if parts.isEmpty { return [path: value] }
    return parts.reduce(into: [:]) { $0.merge(paths(in: $1.1, at: "\(path).\($1.0)")) { $1 } }
  }

  @Test("lose none in a write that changes something else", arguments: resources)
  func writes(resource: ByteString) throws {
    let (plural, version, group) = {
      let parts = resource.parts(separatedBy: ".", maxSplits: 2)
      return (parts[0], parts[1], parts[2])
    }()
    let type = try #require(ResourceTable.kubernetes.type(group: group, plural: plural))
    let apiVersion = type.apiVersion(version)
    let schema = try #require(Schema.kubernetes.type(apiVersion: apiVersion, kind: type.kind))
    let identity = Value.object([
      "apiVersion": .string(apiVersion), "kind": .string(type.kind),
      "metadata": Value.object(["name": "a"]).with(
        "namespace", type.isNamespaced ? "default" : nil),
    ])
    var object = try #require(Self.filled(.structure(schema)))
    for member in identity.object?.members ?? [] { object = object.with(member.name, member.value) }
    object = Self.storable(object).withMetadata {
      $0.set(("labels", .object(["a": "a"])), ("uid", "1"))
    }

    var server = ObjectServer()
    try server.put(object)
    var current = try #require(server.get(identity))
    let original = Self.paths(in: current)
    #expect(Set(Self.paths(in: object).keys).subtracting(original.keys) == [])

    let path =
      (group.isEmpty ? "/api/" : "/apis/") + apiVersion
      + (type.isNamespaced ? "/namespaces/default" : "")
      + "/\(plural)/a"
    func write(_ method: ByteString, _ suffix: ByteString, _ contentType: ByteString, _ body: Bytes)
      throws
    {
      let title = Comment(rawValue: String("\(method) \(suffix) \(contentType)"))
      let outcome = server.handle(
        .init(method: method, path: path + suffix, body: body, contentType: contentType))
      try #require(outcome.refusal?.message == nil, title)
      current = try #require(server.get(identity))
      let after = Self.paths(in: current)
      let changed = Set(original.keys).union(after.keys).filter { original[$0] != after[$0] }
      let unexpected = changed.filter {
        !$0.hasPrefix(".metadata.") && !($0 == ".spec.replicas" && suffix == "/scale")
      }
      try #require(unexpected.sorted() == [], title)
    }
    func labeled(_ object: Value, _ label: Value) -> Value {
      object.with(path: ["metadata", "labels", "b"], label)
    }

    for suffix in [""] + (type.subresources.contains("status") ? ["/status"] : []) {
      let patch = labeled(.emptyObject, .string("merge" + suffix.dropFirst()))
      try write("PATCH", suffix, "application/merge-patch+json", patch.json)
      try write(
        "PATCH", suffix, "application/strategic-merge-patch+json",
        labeled(.emptyObject, "strategic").json)
      let operation = #"[{"op": "add", "path": "/metadata/labels/b", "value": "json"}]"#
      try write("PATCH", suffix, "application/json-patch+json", Bytes(operation.utf8))
      try write(
        "PATCH", suffix + "?fieldManager=m&force=true", "application/apply-patch+yaml",
        labeled(identity, "apply").json)
      try write("PUT", suffix, "application/json", labeled(current, "put").json)
      let encoded = try ObjectCodec.encode(labeled(current, "protobuf"), as: .protobuf).bytes
      try write("PUT", suffix, "application/vnd.kubernetes.protobuf", encoded)
      if suffix.isEmpty { #expect(current[path: "metadata", "labels", "b"] == "protobuf") }
    }
    if type.subresources.contains("scale") {
      try write(
        "PATCH", "/scale", "application/merge-patch+json", Bytes(#"{"spec": {"replicas": 2}}"#.utf8)
      )
    }
  }
}
