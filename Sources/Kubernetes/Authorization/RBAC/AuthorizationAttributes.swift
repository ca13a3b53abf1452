public import APIMachinery
internal import Documents
public import Requests

/// What somebody wants to do, in the words of roles.
public struct AuthorizationAttributes: Hashable, Sendable {
  /// What is to be done, such as `get`; for a path the method in small letters.
  public var verb: String { didSet { commonVerb = VerbSet(verb) } }
  /// The group of the resource; empty for the core one.
  public var apiGroup = ""
  /// The resource, with the part of an object that is meant: `pods/log`.
  public private(set) var resource = ""
  /// The part alone; empty for the whole.
  public private(set) var subresource = ""
  /// The object; empty for several, or for one that is to be made.
  public var name = ""
  /// The namespace; empty for all of them, and for what lies in none.
  public var namespace = ""
  /// The fields by which several objects are selected: a kubelet may list those that name its node.
  private(set) var selectedFields: [FieldTerm] = []
  /// The path, where that leads to no object; nil for a request about resources.
  public private(set) var path: String?
  private(set) var commonVerb: VerbSet

  /// Wants to do something to objects.
  public init(
    _ verb: String, _ resource: String, subresource: String = "", apiGroup: String = "",
    name: String = "", namespace: String = ""
  ) {
    self.verb = verb
    commonVerb = VerbSet(verb)
    self.resource = subresource.isEmpty ? resource : "\(resource)/\(subresource)"
    self.subresource = subresource
    self.apiGroup = apiGroup
    self.name = name
    self.namespace = namespace
  }

  /// Wants something of a path that leads to no object.
  public init(_ verb: String, path: String) {
    self.verb = verb
    commonVerb = VerbSet(verb)
    self.path = path
  }

  /// The resource without the part.
  var baseResource: String {
    subresource.isEmpty
      ? resource
      : String(decoding: resource.utf8.dropLast(subresource.utf8.count + 1), as: UTF8.self)
  }

  // MARK: Requests of HTTP

  /// Reads a request about objects.
  /// - Parameter query: a selector may name the only object that a list is about.
  public init(_ verb: Verb, _ path: ObjectPath, _ query: QueryParameters) {
    self.verb = verb.rawValue
    commonVerb = VerbSet(verb)
    apiGroup = path.resource.group
    resource = path.resource.name
    subresource = path.subresource ?? ""
    name = path.name ?? ""
    namespace = path.namespace ?? ""
    if path.resource.type?.isA(.namespaces) ?? false {
      // A namespace counts as lying in itself, so that a role in it may show it.
      namespace = name
    } else if subresource == "binding", name.isEmpty {
      // The path is an older one, and so is the name of what is allowed there.
      (resource, subresource) = ("bindings", "")
    }
    // An old path may name the object that a watch is about. Then nothing else says which one is meant.
    if name.isEmpty, verb == .list || verb == .watch || verb == .deleteCollection {
      selectedFields = query.selectedFields
      if verb != .deleteCollection { name = QueryParameters.name(selectedBy: selectedFields) }
    }
  }

  /// Reads a request by its method and its path alone, as for paths at which nothing is served: those who may not ask there
  /// are not told that.
  public init(_ attributes: RequestAttributes) {
    if attributes.resource.isEmpty {
      self.init(attributes.verb, path: attributes.path)
      return
    }
    self.init(
      attributes.verb, attributes.resource, subresource: attributes.subresource,
      apiGroup: attributes.group, name: attributes.name, namespace: attributes.namespace)
  }

  /// Reads what a review asks.
  init(review spec: Value) {
    if let path = spec["nonResourceAttributes"] {
      self.init(path.text("verb"), path: path.text("path"))
      return
    }
    let asked = spec["resourceAttributes"] ?? .emptyObject
    self.init(
      asked.text("verb"), asked.text("resource"), subresource: asked.text("subresource"),
      apiGroup: asked.text("group"), name: asked.text("name"), namespace: asked.text("namespace"))
    selectedFields = Self.fields(selectedBy: asked["fieldSelector"] ?? .emptyObject)
  }

  /// A selector as reviews have it; what cannot be read selects nothing.
  private static func fields(selectedBy selector: Value) -> [FieldTerm] {
    let requirements = selector.list("requirements")
    if requirements.isEmpty { return (try? FieldTerm.terms(selector.text("rawSelector"))) ?? [] }
    let terms = requirements.compactMap { requirement -> FieldTerm? in
      let values = requirement.list("values").compactMap(\.text)
      let isEqual = ["In": true, "NotIn": false][requirement.text("operator")]
      guard let isEqual, values.count == 1 else { return nil }
      return FieldTerm(field: requirement.text("key"), value: values[0], isEqual: isEqual)
    }
    return terms.count == requirements.count ? terms : []
  }

  // MARK: Refusals

  /// Why a user may not do it, in kube-apiserver's words.
  /// - Parameter reason: what the decision says beside; empty: nothing.
  public func forbidden(for user: String, because reason: String = "") -> APIError {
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
