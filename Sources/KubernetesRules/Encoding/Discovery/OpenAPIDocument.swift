internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Builds the paths and schemas of an OpenAPI v2 or v3 document.
struct OpenAPIDocument {
  private let specVersion: OpenAPISchemas.SpecVersion
  private var schemas: OpenAPISchemas
  private var paths: [Value.Object.Member] = []

  private static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."
  private static let media = ["application/json", "application/yaml"]
  private static let protobuf = "application/vnd.kubernetes.protobuf"

  init(_ specVersion: OpenAPISchemas.SpecVersion) {
    self.specVersion = specVersion
    schemas = OpenAPISchemas(specVersion)
  }

  /// Adds the GET operation of a discovery or version path.
  /// - Parameter type: the fully qualified name of the response type.
  mutating func addDocument(
    _ path: ByteString, _ type: ByteString, tag: ByteString, identifier: ByteString,
    isJSONOnly: Bool = false
  ) {
    let media = isJSONOnly ? ["application/json"] : Self.media + [Self.protobuf]
    var operation: Value.Object = [
      "operationId": .string(identifier), "tags": .array([.string(tag)]),
    ]
    operation["responses"] = responses(["200"], schemas.reference(named: type), media)
    if specVersion == .v2 { operation["produces"] = .array(media.map(Value.string)) }
    paths.append(.init(path, .object(["get": .object(operation)])))
  }

  /// Adds all paths of a built-in group version.
  mutating func add(group: ByteString, version: ByteString) {
    let all = OpenAPIPaths(
      resources: ResourceTable.kubernetes.served(group: group, version: version))
    let entries = all.entries
    guard let first = entries.first else { return }
    let name = first.tag.split(separator: "_").map { $0.prefix(1).uppercased() + $0.dropFirst() }
    addDocument(
      all.root + "/", Self.meta + "APIResourceList", tag: first.tag,
      identifier: "get\(name.joined())APIResources")
    add(entries)
  }

  /// Adds the paths of one version of a custom resource.
  mutating func add(_ type: ResourceType, version: ByteString) {
    add(OpenAPIPaths(resources: type.served(in: version)).entries)
  }

  private mutating func add(_ entries: [OpenAPIPaths.Entry]) {
    for entry in entries {
      let shared = entry.parameters
      var item: Value.Object = [
        "parameters": .array(shared.map { $0.value(specVersion) })
      ]
      for var operation in entry.operations {
        operation.parameters.removeAll(where: shared.contains)
        item[operation.method] = value(operation, entry)
      }
      paths.append(.init(entry.path, .object(item)))
    }
  }

  private mutating func value(
    _ operation: OpenAPIOperation, _ entry: OpenAPIPaths.Entry
  ) -> Value {
    var value: Value.Object = [
      "operationId": .string(entry.identifier(operation)), "tags": .array([.string(entry.tag)]),
      "x-kubernetes-action": .string(operation.action),
      "x-kubernetes-group-version-kind": OpenAPISchemas.identity(entry.resource.kind),
    ]
    var parameters = operation.parameters.map { $0.value(specVersion) }
    if let content = operation.body {
      let media =
        content == .common("Patch")
        ? [
          "application/apply-patch+yaml", "application/json-patch+json",
          "application/merge-patch+json",
        ]
          + (entry.resource.type?.isCustom == true
            ? [] : ["application/strategic-merge-patch+json"])
        : ["*/*"]
      let schema = schema(content, entry)
      let isRequired = content != .common("DeleteOptions")
      if specVersion == .v2 {
        var body: Value.Object = ["in": "body", "name": "body", "schema": schema]
        if isRequired { body["required"] = true }
        parameters.insert(.object(body), at: 0)
        value["consumes"] = .array(media.map(Value.string))
      } else {
        var body: Value.Object = ["content": Self.content(schema, media)]
        if isRequired { body["required"] = true }
        value["requestBody"] = .object(body)
      }
    }
    if !parameters.isEmpty { value["parameters"] = .array(parameters) }
    var media = Self.media + (entry.resource.type?.isCustom == true ? [] : [Self.protobuf])
    if operation.response == .text {
      media = operation.action == "connect" ? ["*/*"] : media + ["text/plain"]
    }
    if operation.response == .list || operation.response == .common("WatchEvent") {
      media += media.filter { $0 != "application/yaml" }.map { $0 + ";stream=watch" }
    }
    if specVersion == .v2 { value["produces"] = .array(media.map(Value.string)) }
    let returnsDeleted =
      operation.action == "delete"
      && entry.resource.type?.strategy.traits.returnsDeletedObject == true
    value["responses"] = responses(
      ["200"] + operation.statuses, schema(returnsDeleted ? .kind : operation.response, entry),
      media)
    return .object(value)
  }

  private mutating func schema(
    _ content: OpenAPIOperation.Content, _ entry: OpenAPIPaths.Entry
  ) -> Value {
    let kind = entry.resource.kind
    switch content {
    case .text: return .object(["type": "string"])
    case .common(let name): return schemas.reference(named: Self.meta + name)
    case .kind, .list:
      if let type = entry.resource.type, type.isCustom, kind.kind == type.kind {
        return schemas.reference(type, entry.resource.version, isList: content == .list)
      }
      let name = kind.kind + (content == .list ? "List" : "")
      guard let type = Schema.kubernetes.type(apiVersion: kind.apiVersion, kind: name) else {
        return .object(["type": "object"])
      }
      return schemas.reference(type)
    }
  }

  private static func content(_ schema: Value, _ media: [ByteString]) -> Value {
    Value.Object(unordered: media.map { .init($0, .object(["schema": schema])) })
      .map(Value.object) ?? .emptyObject
  }

  private static let descriptions = ["200": "OK", "201": "Created", "202": "Accepted"]

  private func responses(_ statuses: [ByteString], _ schema: Value, _ media: [ByteString]) -> Value
  {
    var responses: Value.Object = ["401": .object(["description": "Unauthorized"])]
    for status in statuses {
      var response: Value.Object = ["description": .string(Self.descriptions[status] ?? "")]
      if specVersion == .v2 {
        response["schema"] = schema
      } else {
        response["content"] = Self.content(schema, media)
      }
      responses[status] = .object(response)
    }
    return .object(responses)
  }

  mutating func finish(as format: OpenAPIFormat) -> OpenAPIFragment {
    OpenAPIFragment(paths: paths, schemas: schemas.finish(), as: format)
  }
}
