import KeelsonDocuments
import KeelsonPrimitives
import NIOHTTP1

/// A random request about a custom resource of the kind `Sample`.
struct SampleRequest: Sendable {
  var method = HTTPMethod.GET
  var path: String
  /// The object that the request may change.
  let name: String
  var body: Value?
  var type = "application/json"
}

extension SchemaGenerator {
  /// Draws a request. `current` is the object as a client reads it, or nil if it does not exist.
  mutating func request(about name: String, _ current: Value?, in version: String, _ schema: Value)
    -> SampleRequest
  {
    let collection = ComparedServer.path(version)
    var request = SampleRequest(path: "\(collection)/\(name)", name: name)
    let old = current?.with("metadata", nil).with("apiVersion", nil).with("kind", nil)
    var content = old ?? .emptyObject
    for part in ["spec", "status", "extra"] {
      guard let inner = schema[path: "properties", ByteString(part)] else { continue }
      if old == nil || chance(8), chance(85) {
        content = content.with(ByteString(part), value(for: inner))
      }
      if let value = content[ByteString(part)], chance(part == "spec" ? 55 : 30) {
        content = content.with(
          ByteString(part), changed(value, of: inner, harm: old == nil ? 80 : 40))
      }
    }
    if chance(5) { content = content.with("unknown", pick(SampleValues.anything)) }
    var metadata: Value.Object = ["name": .string(ByteString(name))]
    if chance(30) { metadata["labels"] = .object(["l": pick(["a", "b"])]) }
    if chance(3) { metadata["unknown"] = 1 }
    let whole = content.with("apiVersion", .string("example.com/\(version)")).with("kind", "Sample")
      .with("metadata", .object(metadata))
    var query = "?fieldValidation=" + pick(["Warn", "Warn", "Ignore", "Strict"])
    if chance(5) { query += "&dryRun=All" }
    let subresource = old != nil && chance(25) ? "/status" : ""
    request.method = .PATCH
    switch old == nil ? pick([0, 0, 1]) : number(1...11) {
    case 0: (request.method, request.path, request.body) = (.POST, collection, whole)
    case 1...2:
      (request.type, request.body) = (ComparedServer.applyType, whole)
      if chance(30) {
        request.body = whole.with(pick(["spec", "status"]), pick([nil, .emptyObject]))
      }
      query += "&fieldManager=\(pick(["one", "two"]))&force=\(chance(70))"
    case 3...4: (request.method, request.body) = (.PUT, whole)
    case 5...6:
      request.type = "application/merge-patch+json"
      request.body = Self.mergePatch(from: old, to: content).with("metadata", .object(metadata))
    case 7...8:
      request.type = "application/json-patch+json"
      request.body = .array(Self.operations(from: old, to: content, at: ""))
    case 9:
      request.type = "application/merge-patch+json"
      let labels = Value.object(["m": .string("v\(number(0...99))")])
      request.body = .object(["metadata": .object(["labels": labels])])
    case 10:
      return SampleRequest(path: "\(ComparedServer.path(pick(["v1", "v2"])))/\(name)", name: name)
    default:
      let selector = chance(50) ? "" : "?fieldSelector=selected=\(pick(["", "a", "b"]))"
      return SampleRequest(path: collection + selector, name: name)
    }
    request.path += subresource + query
    return request
  }

  private static func mergePatch(from old: Value?, to new: Value) -> Value {
    guard let old = old?.object, let new = new.object else { return new }
    var patch = Value.Object()
    for (name, before, after) in MemberPairs(old, new) where before != after {
      patch[name] = after.map { mergePatch(from: before, to: $0) } ?? .null
    }
    return .object(patch)
  }

  private static func operations(from old: Value?, to new: Value?, at path: String) -> [Value] {
    if old == new { return [] }
    guard let old = old?.object, let new = new?.object else {
      let operation: Value = new == nil ? "remove" : old == nil ? "add" : "replace"
      return [
        Value.object(["op": operation, "path": .string(ByteString(path))]).with("value", new)
      ]
    }
    return MemberPairs(old, new).flatMap { operations(from: $1, to: $2, at: "\(path)/\($0)") }
  }
}
