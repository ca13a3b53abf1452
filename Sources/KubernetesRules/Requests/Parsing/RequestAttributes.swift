internal import KeelsonDocuments
public import KeelsonPrimitives

/// The attributes of a request on which authorization decides.
///
/// They are derived from the request line without looking up the resource, so a denial does not reveal whether the
/// resource exists or supports the method.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/authorization, "Request attributes".
public struct RequestAttributes: Hashable, Sendable {
  /// The API verb, or the lower-case HTTP method for a non-resource request.
  public private(set) var verb: ByteString
  /// The percent-decoded path.
  public let path: ByteString
  public private(set) var group = ""
  public private(set) var version = ""
  public private(set) var namespace = ""
  /// The resource. For a non-resource request it is empty, as are the group, version, namespace and name.
  public private(set) var resource = ""
  public private(set) var name = ""
  public private(set) var subresource = ""
  /// Whether this is an etcd API request. `path` is then the gRPC method, even if the request addresses objects.
  public private(set) var isEtcdCall = false

  /// Whether the request is a stream, to which no timeout applies.
  package var isLongRunning: Bool {
    ["proxy", "watch"].contains(verb)
      || ["attach", "exec", "log", "portforward", "proxy"].contains(subresource)
  }

  private static let verbs = [
    "DELETE": "delete", "GET": "get", "HEAD": "get", "PATCH": "patch", "POST": "create",
    "PUT": "update",
  ]
  /// The paths that any client may get, even anonymously.
  private static let publicPaths: Set<ByteString> = [
    "/healthz", "/livez", "/readyz", "/version", "/version/",
  ]

  /// Creates the attributes of an etcd API request.
  /// - Parameter method: `/package.Service/Method`.
  /// - Parameter resource: the resource whose keys the request addresses; empty if there is none.
  public init(
    call method: ByteString, verb: ByteString, group: ByteString = "", resource: ByteString = "",
    namespace: ByteString = "", name: ByteString = ""
  ) {
    isEtcdCall = true
    path = method
    self.verb = verb
    (self.group, self.resource) = (group, resource)
    (self.namespace, self.name) = (namespace, name)
  }

  /// The wildcard group or resource of an etcd API request whose key range spans several.
  public static let all = "*"

  /// Derives the attributes of an HTTP request. `path` must not be percent-decoded yet.
  public init(method: ByteString, path: ByteString, _ query: QueryParameters) {
    self.path = (try? PercentEncoding.decoded(path[...])) ?? path
    verb = method.lowercased()
    var parts = Self.parts(of: self.path)[...]
    // Paths that end at or before the version are discovery documents, which are non-resource requests.
    switch parts.first {
    case "api" where parts.count > 2:
      version = parts[1]
      parts = parts.dropFirst(2)
    case "apis" where parts.count > 3:
      (group, version) = (parts[1], parts[2])
      parts = parts.dropFirst(3)
    default: return
    }
    verb = Self.verbs[method] ?? ""
    if let first = parts.first, ["proxy", "watch"].contains(first), parts.count > 1 {
      verb = first
      parts = parts.dropFirst()
    }
    if parts.first == "namespaces", let namespace = parts.dropFirst().first {
      self.namespace = namespace
      let next = parts.dropFirst(2).first
      if let next, !["finalize", "status"].contains(next) { parts = parts.dropFirst(2) }
    }
    resource = parts.first ?? ""
    name = parts.dropFirst().first ?? ""
    if verb != "proxy" { subresource = parts.dropFirst(2).first ?? "" }
    if !name.isEmpty { return }
    if verb == "get" {
      verb = query.flag("watch") == true ? "watch" : "list"
      name = query.selectedName
    }
    if verb == "delete" { verb = "deletecollection" }
  }

  private static func parts(of path: ByteString) -> [ByteString] {
    let slash = UInt8(ascii: "/")
    let inner = path.utf8.drop { $0 == slash }
    let end = inner.lastIndex { $0 != slash }.map { inner.index(after: $0) } ?? inner.startIndex
    return inner[..<end].split(separator: slash, omittingEmptySubsequences: false)
      .map { ByteString(ByteSubstring($0)) }
  }

  /// Whether the request needs no authorization.
  public var isPublic: Bool { verb == "get" && Self.publicPaths.contains(path) }
}
