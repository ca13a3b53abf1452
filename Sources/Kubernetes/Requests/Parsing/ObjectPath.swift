public import APIMachinery
internal import Documents

/// The objects of a resource, one of them, or a part of one.
public struct ObjectPath: Hashable, Sendable {
  /// What is served there.
  public var resource: ServedResource
  /// The namespace; nil for kinds of the cluster, and for all namespaces at once.
  public var namespace: String?
  /// The object; nil for all of them.
  public var name: String?
  /// The part of the object, such as `status`.
  public var subresource: String?
  /// What follows `proxy`, as it stands in the request.
  public var proxiedPath = ""
  /// Whether it is an old path, which means a watch by itself.
  public var isWatch = false

  /// Reads what follows the version: `namespaces/NAMESPACE/RESOURCE/NAME/PART` and shorter forms.
  init(
    group: String, version: String, first: String, _ parts: inout PathParts,
    _ table: ResourceTable
  ) throws(APIError) {
    // Put together at the end, so that it is not copied.
    var (namespace, name, subresource) = (nil as String?, nil as String?, nil as String?)
    var (plural, proxiedPath) = (first, "")
    if first == "namespaces", let named = try parts.next() {
      // `namespaces/NAME` and its own parts are about the namespace, all else about what lies in it.
      let next = try parts.next()
      if let next, !group.isEmpty || !isSame(next, "finalize") && !isSame(next, "status") {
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
    // An older path for the same: there the body names the pod.
    if name == nil, resource.name == "bindings",
      let binding = table.served(
        group: "", version: version, resource: "pods", subresource: "binding")
    {
      resource = binding
      subresource = "binding"
    }
    // One object of a namespaced kind lies in a namespace, and nothing else does.
    guard parts.isAtEnd, resource.isNamespaced || namespace == nil,
      !resource.isNamespaced || namespace != nil || name == nil
    else { throw .unknownResource }
    (self.resource, self.namespace, self.name) = (resource, namespace, name)
    (self.subresource, self.proxiedPath) = (subresource, proxiedPath)
  }

  /// What a method does there.
  /// - Parameter isWatch: whether the query asks for a watch.
  /// - Throws: if the method is not for this path.
  public func verb(method: String, isWatch: Bool = false) throws(APIError) -> Verb {
    func isServed(_ verb: Verb?) -> Bool { verb.map(resource.serves) ?? false }
    if let verb = meaning(of: method, isWatch), isServed(verb) { return verb }
    let isAnyServed = ["GET", "POST", "PUT", "PATCH", "DELETE"].contains {
      isServed(meaning(of: $0, isWatch))
    }
    throw isAnyServed ? .methodNotAllowed : .unknownResource
  }

  /// What a method would do there; nil if it makes no sense.
  private func meaning(of method: String, _ isWatch: Bool) -> Verb? {
    if self.isWatch { return method == "GET" ? .watch : nil }
    let isOne = subresource != nil || name != nil
    let isEverywhere = resource.isNamespaced && namespace == nil
    return switch method {
    case "GET": isOne ? .get : isWatch ? .watch : .list
    case "POST": subresource != nil || !isOne && !isEverywhere ? .create : nil
    case "PUT": isOne ? .update : nil
    case "PATCH": isOne ? .patch : nil
    case "DELETE": isOne ? .delete : isEverywhere ? nil : .deleteCollection
    default: nil
    }
  }
}

/// What a request does, in the words of roles.
public enum Verb: String, Hashable, Sendable {
  /// Reads one object.
  case get
  /// Reads several.
  case list
  /// Follows changes.
  case watch
  /// Makes an object, or asks a question.
  case create
  /// Replaces an object.
  case update
  /// Changes a part of an object.
  case patch
  /// Deletes an object.
  case delete
  /// Deletes several.
  case deleteCollection = "deletecollection"
}

extension APIError {
  /// Nothing is served at the path.
  public static let unknownResource = APIError(
    404, "NotFound", "the server could not find the requested resource", Details())

  /// Something is served at the path, but not for this method.
  public static let methodNotAllowed = APIError(
    405, "MethodNotAllowed", "the server does not allow this method on the requested resource",
    Details())
}
