internal import Documents

/// What a request asks for in the words of roles: what is decided by who may do what.
///
/// They are read from the method and the path alone. So a refusal tells nobody whether there is such a resource, or whether
/// the method would make sense there.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/authorization, "Request attributes".
public struct RequestAttributes: Hashable, Sendable {
  /// What is to be done; for paths that are no objects' the method in small letters.
  public private(set) var verb: String
  /// Decoded.
  public let path: String
  public private(set) var group = ""
  /// Empty for paths that are no objects', like the others.
  public private(set) var version = ""
  public private(set) var namespace = ""
  /// Empty for paths that are no objects'.
  public private(set) var resource = ""
  public private(set) var name = ""
  /// The part of the object, such as `status`.
  public private(set) var subresource = ""
  /// Whether it is a call of the etcd API. Its path is the method, also where it is about objects.
  public private(set) var isEtcdCall = false

  private static let verbs = [
    "DELETE": "delete", "GET": "get", "HEAD": "get", "PATCH": "patch", "POST": "create",
    "PUT": "update",
  ]
  /// What everybody may get, with or without a name.
  private static let publicPaths: Set<String> = [
    "/healthz", "/livez", "/readyz", "/version", "/version/",
  ]

  /// What a call of the etcd API asks for.
  /// - Parameter method: `/package.Service/Method`.
  /// - Parameter resource: whose objects it is about; empty if it is about none.
  public init(
    call method: String, verb: String, group: String = "", resource: String = "",
    namespace: String = "", name: String = ""
  ) {
    isEtcdCall = true
    path = method
    self.verb = verb
    (self.group, self.resource) = (group, resource)
    (self.namespace, self.name) = (namespace, name)
  }

  /// What stands for all groups and all resources, where a call is about several.
  public static let all = "*"

  /// - Parameter path: as it was sent.
  public init(method: String, path: String, _ query: QueryParameters) {
    self.path = (try? PercentEncoding.decoded(path[...])) ?? path
    verb = method.lowercased()
    var parts = Self.parts(of: self.path)[...]
    // Above a version there are documents.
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

  private static func parts(of path: String) -> [String] {
    let slash = UInt8(ascii: "/")
    let inner = path.utf8.drop { $0 == slash }
    let end = inner.lastIndex { $0 != slash }.map { inner.index(after: $0) } ?? inner.startIndex
    return inner[..<end].split(separator: slash, omittingEmptySubsequences: false)
      .map { String(Substring($0)) }
  }

  /// Whether everybody may do it.
  public var isPublic: Bool { verb == "get" && Self.publicPaths.contains(path) }
}
