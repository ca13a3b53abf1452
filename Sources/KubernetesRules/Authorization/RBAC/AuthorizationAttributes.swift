public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests

public struct AuthorizationAttributes: Hashable, Sendable {
  /// A verb such as `get`; for a non-resource request, the lowercase HTTP method.
  public var verb: ByteString { didSet { commonVerb = VerbSet(verb) } }
  public var apiGroup = ""
  /// The API version, or `*` if the request is about all. Only webhooks use it.
  package private(set) var version = "*"
  /// The resource with its subresource, as in `pods/log`.
  public private(set) var resource = ""
  public private(set) var subresource = ""
  /// The object's name; empty for collections and for create requests.
  public var name = ""
  /// The namespace; empty for cluster-scoped resources and for requests across all namespaces.
  public var namespace = ""
  /// The terms of the field selector. A kubelet may list the objects that select its node.
  package private(set) var selectedFields: [FieldTerm] = []
  package private(set) var selectedLabels = LabelSelection.query("")
  /// The URL of a non-resource request; nil for a resource request.
  public private(set) var path: ByteString?
  private(set) var commonVerb: VerbSet

  public init(
    _ verb: ByteString, _ resource: ByteString, subresource: ByteString = "",
    apiGroup: ByteString = "", version: ByteString = "*",
    name: ByteString = "", namespace: ByteString = ""
  ) {
    self.verb = verb
    commonVerb = VerbSet(verb)
    self.resource = subresource.isEmpty ? resource : "\(resource)/\(subresource)"
    self.subresource = subresource
    self.apiGroup = apiGroup
    self.version = version
    self.name = name
    self.namespace = namespace
  }

  public init(_ verb: ByteString, path: ByteString) {
    self.verb = verb
    commonVerb = VerbSet(verb)
    self.path = path
  }

  /// Adds a field selector. An invalid one selects everything.
  public func selecting(_ fieldSelector: ByteString) -> AuthorizationAttributes {
    var attributes = self
    attributes.selectedFields = (try? FieldTerm.terms(fieldSelector)) ?? []
    return attributes
  }

  package var baseResource: ByteString {
    subresource.isEmpty
      ? resource
      : ByteString(decoding: resource.utf8.dropLast(subresource.utf8.count + 1))
  }

  /// Describes a resource request. A field selector in `query` can narrow a list or watch to one name.
  public init(_ verb: Verb, _ path: ObjectPath, _ query: QueryParameters) {
    self.verb = verb.rawValue
    commonVerb = VerbSet(verb)
    apiGroup = path.resource.group
    version = path.resource.version
    resource = path.resource.name
    subresource = path.subresource ?? ""
    name = path.name ?? ""
    namespace = path.namespace ?? ""
    if path.resource.type?.isA(.namespaces) ?? false {
      // A Namespace counts as being in itself, so that a Role in it can grant access to it.
      namespace = name
    } else if subresource == "binding", name.isEmpty {
      // The legacy `bindings` endpoint is authorized as a resource of its own.
      (resource, subresource) = ("bindings", "")
    }
    // A legacy watch path can name the object, in which case the field selector is ignored.
    if name.isEmpty, verb == .list || verb == .watch || verb == .deleteCollection {
      select(by: query)
      if verb != .deleteCollection { name = QueryParameters.name(selectedBy: selectedFields) }
    }
  }

  private mutating func select(by query: QueryParameters) {
    selectedFields = query.selectedFields
    let parameter = "labelSelector"
    selectedLabels = .query(query[parameter] ?? "")
  }

  /// Derives the attributes from the method and path alone. Requests for unknown paths are authorized with these, so
  /// that a 404 reveals nothing to unauthorized users.
  public init(_ attributes: RequestAttributes, _ query: QueryParameters? = nil) {
    if attributes.resource.isEmpty {
      self.init(attributes.verb, path: attributes.path)
      return
    }
    self.init(
      attributes.verb, attributes.resource, subresource: attributes.subresource,
      apiGroup: attributes.group, version: attributes.version, name: attributes.name,
      namespace: attributes.namespace)
    if let query, ["list", "watch", "deletecollection"].contains(verb) {
      select(by: query)
    }
  }

  init(review spec: SubjectAccessReviewSpec) {
    if let path = spec[\.nonResourceAttributes].map(NonResourceAttributes.init(raw:)) {
      self.init(path.text(\.verb), path: path.text(\.path))
      return
    }
    let requested = spec.resourceAttributes ?? ResourceAttributes()
    self.init(
      requested.text(\.verb), requested.text(\.resource),
      subresource: requested.text(\.subresource),
      apiGroup: requested.text(\.group), version: requested.text(\.version, or: "*"),
      name: requested.text(\.name),
      namespace: requested.text(\.namespace))
    let selectors = ReviewedSelectors(requested)
    selectedFields = selectors.fields
    selectedLabels = selectors.labels
  }

  /// Returns kube-apiserver's 403 error for this request, with the authorizer's `reason` if it is not empty.
  public func forbidden(for user: ByteString, because reason: ByteString = "") -> APIError {
    var text = "User \(GoText.quoted(user)) cannot \(verb) "
    var details = APIError.Details()
    var title = ""
    if let path {
      text += "path \(GoText.quoted(path))"
    } else {
      (details.name, details.group, details.kind) = (name, apiGroup, baseResource)
      title = baseResource + (apiGroup.isEmpty ? "" : ".\(apiGroup)")
      title += (name.isEmpty ? "" : " \(GoText.quoted(name))") + " is "
      text += "resource \(GoText.quoted(resource)) in API group \(GoText.quoted(apiGroup)) "
      text +=
        namespace.isEmpty
        ? "at the cluster scope" : "in the namespace \(GoText.quoted(namespace))"
    }
    if !reason.isEmpty { text += ": \(reason)" }
    return APIError(403, "Forbidden", "\(title)forbidden: \(text)", details)
  }
}
