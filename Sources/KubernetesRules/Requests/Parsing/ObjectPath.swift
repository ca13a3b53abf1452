public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A parsed resource path: a collection, a single object, or a subresource.
public struct ObjectPath: Hashable, Sendable {
  public var resource: ServedResource
  /// The namespace; nil for cluster-scoped resources, and for requests across all namespaces.
  public var namespace: ByteString?
  /// The object's name; nil for a collection.
  public var name: ByteString?
  public var subresource: ByteString?
  /// The rest of the path after `proxy`, not decoded.
  public var proxiedPath = ""
  /// Whether this is a legacy `/watch/` path.
  public var isWatch = false

  /// Parses the path after the version: `namespaces/NAMESPACE/RESOURCE/NAME/SUBRESOURCE` or a shorter form.
  init(
    group: ByteString, version: ByteString, first: ByteString, _ parts: inout PathParts,
    _ table: ResourceTable
  ) throws(APIError) {
    // The properties are assigned at the end, which avoids copies.
    var (namespace, name, subresource) = (
      nil as ByteString?, nil as ByteString?, nil as ByteString?
    )
    var (plural, proxiedPath) = (first, "")
    if first == "namespaces", parts.skipEmpty() {
      // Generated clients list all namespaces with an empty name: `namespaces//RESOURCE`.
      guard let resource = try parts.next(), parts.isAtEnd,
        table.served(group: group, version: version, resource: resource)?.isNamespaced == true
      else { throw .unknownResource }
      plural = resource
    } else if first == "namespaces", let named = try parts.next() {
      // `namespaces/NAME` and its subresources address the Namespace itself. Other paths address objects in it.
      let next = try parts.next()
      if let next, !group.isEmpty || next != "finalize" && next != "status" {
        namespace = named
        plural = next
        name = try parts.next()
      } else {
        guard group.isEmpty else { throw .unknownResource }
        name = named
        subresource = next
      }
    } else {
      name = try parts.next()
    }
    if name != nil, subresource == nil { subresource = try parts.next() }
    guard
      var resource = table.served(
        group: group, version: version, resource: plural, subresource: subresource)
    else { throw .unknownResource }
    if subresource == "proxy" { proxiedPath = parts.takeRest() }
    // `bindings` is the legacy path of `pods/binding`, where the body names the pod.
    if name == nil, resource.name == "bindings",
      let binding = table.served(
        group: "", version: version, resource: "pods", subresource: "binding")
    {
      resource = binding
      subresource = "binding"
    }
    // A namespaced object needs a namespace, and a cluster-scoped resource must not have one.
    guard parts.isAtEnd, resource.isNamespaced || namespace == nil,
      !resource.isNamespaced || namespace != nil || name == nil && subresource == nil
    else { throw .unknownResource }
    (self.resource, self.namespace, self.name) = (resource, namespace, name)
    (self.subresource, self.proxiedPath) = (subresource, proxiedPath)
  }

  /// Returns the API verb of an HTTP method on this path.
  /// - Parameter isWatch: whether the query has the `watch` parameter.
  /// - Throws: `MethodNotAllowed`, or `NotFound` if the path supports no method at all.
  public func verb(method: ByteString, isWatch: Bool = false) throws(APIError) -> Verb {
    func isServed(_ verb: Verb?) -> Bool { verb.map(resource.serves) ?? false }
    if let verb = meaning(of: method, isWatch), isServed(verb) { return verb }
    // Custom resources have no route at all for writes across namespaces.
    if resource.type?.isCustom == true, resource.isNamespaced, namespace == nil {
      throw .unknownResource
    }

    let isAnyServed = ["GET", "POST", "PUT", "PATCH", "DELETE"].contains {
      isServed(meaning(of: $0, isWatch))
    }
    throw isAnyServed ? .methodNotAllowed : .unknownResource
  }

  /// Maps an HTTP method to a verb, whether or not the resource supports it; nil if the path's form rules it out.
  private func meaning(of method: ByteString, _ isWatch: Bool) -> Verb? {
    if self.isWatch { return method == "GET" ? .watch : nil }
    let isOne = subresource != nil || name != nil
    let isEverywhere = resource.isNamespaced && namespace == nil
    return switch method {
    case "GET": isOne ? .get : isWatch ? .watch : .list
    case "POST": subresource != nil || !isOne && !isEverywhere ? .create : nil
    case "HEAD", "OPTIONS": subresource == "proxy" ? .get : nil
    case "PUT": isOne ? .update : nil
    case "PATCH": isOne ? .patch : nil
    case "DELETE": isOne ? .delete : isEverywhere ? nil : .deleteCollection
    default: nil
    }
  }
}

/// An API verb, as RBAC rules name it.
public enum Verb: ByteString, Hashable, Sendable {
  case get
  case list
  case watch
  case create
  case update
  case patch
  case delete
  case deleteCollection = "deletecollection"
}

extension APIError {
  public static let unknownResource = APIError(
    404, "NotFound", "the server could not find the requested resource", Details())

  public static let methodNotAllowed = APIError(
    405, "MethodNotAllowed", "the server does not allow this method on the requested resource",
    Details())
}
