internal import KeelsonDocuments
internal import KeelsonPrimitives

/// An HTTP operation on a path, independent of the OpenAPI version.
struct OpenAPIOperation {
  /// The type of a request or response body.
  enum Content: Hashable {
    /// The resource's own kind.
    case kind
    case list
    case text
    /// A `meta.k8s.io` type, such as `DeleteOptions`.
    case common(ByteString)
  }

  var method: ByteString
  /// The value of `x-kubernetes-action`.
  var action: ByteString
  /// The first word of the `operationId`.
  var word: ByteString
  var parameters: [OpenAPIParameter] = []
  var body: Content?
  var response = Content.kind
  /// The success status codes besides 200.
  var statuses: [ByteString] = []

  private static let changes = [
    OpenAPIParameter("dryRun"), .init("fieldManager"), .init("fieldValidation"),
  ]
  private static let deletions = [
    OpenAPIParameter("dryRun"), .init("gracePeriodSeconds", "integer"),
    .init("ignoreStoreReadErrorWithClusterBreakingPotential", "boolean"),
    .init("orphanDependents", "boolean"), .init("propagationPolicy"),
  ]

  static let list = OpenAPIOperation(
    method: "get", action: "list", word: "list", parameters: OpenAPIParameter.list, response: .list)

  private static let create = OpenAPIOperation(
    method: "post", action: "post", word: "create", parameters: changes, body: .kind,
    statuses: ["201", "202"])

  private static let deleteCollection = OpenAPIOperation(
    method: "delete", action: "deletecollection", word: "delete",
    parameters: (OpenAPIParameter.list.filter {
      !["allowWatchBookmarks", "watch"].contains($0.name)
    }
      + deletions).sorted { $0.name < $1.name },
    body: .common("DeleteOptions"), response: .common("Status"))

  private static let single = [
    OpenAPIOperation(method: "get", action: "get", word: "read"),
    OpenAPIOperation(
      method: "put", action: "put", word: "replace", parameters: changes, body: .kind,
      statuses: ["201"]),
    OpenAPIOperation(
      method: "delete", action: "delete", word: "delete", parameters: deletions,
      body: .common("DeleteOptions"), response: .common("Status"), statuses: ["202"]),
    OpenAPIOperation(
      method: "patch", action: "patch", word: "patch",
      parameters: changes + [.init("force", "boolean")], body: .common("Patch"),
      statuses: ["201"]),
  ]

  static func collection(_ verbs: [ByteString]) -> [OpenAPIOperation] {
    [("list", list), ("create", create), ("deletecollection", deleteCollection)]
      .filter { verbs.contains($0.0) }.map(\.1)
  }

  static func object(_ verbs: [ByteString], isSubresource: Bool) -> [OpenAPIOperation] {
    let verb = ["get": "get", "put": "update", "delete": "delete", "patch": "patch"]
    let known = single.filter { verbs.contains(verb[$0.method] ?? "") }
    return isSubresource && verbs.contains("create") ? known + [create] : known
  }

  /// Returns the operations of a streaming subresource such as `exec`, `proxy` or `log`, or nil for other subresources.
  static func connection(_ part: ByteString, _ verbs: [ByteString]) -> [OpenAPIOperation]? {
    guard let parameters = OpenAPIParameter.parts[part] else { return nil }
    if part == "log" {
      return [
        OpenAPIOperation(
          method: "get", action: "get", word: "read", parameters: parameters, response: .text)
      ]
    }
    let methods =
      verbs.contains("delete")
      ? ["get", "post", "put", "delete", "options", "head", "patch"] : ["get", "post"]
    return methods.map {
      OpenAPIOperation(
        method: $0, action: "connect", word: "connect", parameters: parameters, response: .text)
    }
  }

  /// Returns the operation of a deprecated `/watch/` path.
  static func watch(isList: Bool) -> OpenAPIOperation {
    OpenAPIOperation(
      method: "get", action: isList ? "watchlist" : "watch", word: "watch",
      parameters: OpenAPIParameter.list, response: .common("WatchEvent"))
  }
}

struct OpenAPIParameter: Hashable {
  var name: ByteString
  var type: ByteString
  var isInPath: Bool

  init(_ name: ByteString, _ type: ByteString = "string", isInPath: Bool = false) {
    self.name = name
    self.type = type
    self.isInPath = isInPath
  }

  /// The query parameters of list and watch requests.
  static let list = [
    OpenAPIParameter("allowWatchBookmarks", "boolean"), .init("continue"), .init("fieldSelector"),
    .init("labelSelector"), .init("limit", "integer"), .init("resourceVersion"),
    .init("resourceVersionMatch"), .init("sendInitialEvents", "boolean"),
    .init("timeoutSeconds", "integer"), .init("watch", "boolean"),
  ]

  /// The query parameters of each streaming subresource.
  static let parts: [ByteString: [OpenAPIParameter]] = [
    "attach": streams, "exec": [.init("command")] + streams,
    "log": [
      .init("container"), .init("follow", "boolean"),
      .init("insecureSkipTLSVerifyBackend", "boolean"), .init("limitBytes", "integer"),
      .init("previous", "boolean"), .init("sinceSeconds", "integer"), .init("stream"),
      .init("tailLines", "integer"), .init("timestamps", "boolean"),
    ],
    "portforward": [.init("ports", "integer")], "proxy": [.init("path")],
  ]

  private static let streams = [
    OpenAPIParameter("container"), .init("stderr", "boolean"), .init("stdin", "boolean"),
    .init("stdout", "boolean"), .init("tty", "boolean"),
  ]

  /// Returns the parameters of a path template.
  static func names(in path: ByteString) -> [OpenAPIParameter] {
    ["name", "namespace", "path"].filter { path.contains("{\($0)}") }
      .map { OpenAPIParameter($0, isInPath: true) }
  }

  func value(_ specVersion: OpenAPISchemas.SpecVersion) -> Value {
    var value: Value.Object = [
      "in": isInPath ? "path" : "query", "name": .string(name),
    ]
    if isInPath { value["required"] = true }
    if specVersion == .v2 {
      value["type"] = .string(type)
      value["uniqueItems"] = true
    } else {
      value["schema"] = .object(["type": .string(type), "uniqueItems": true])
    }
    return .object(value)
  }
}
