internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests

/// A request as admission policies and webhooks see it.
public struct AdmissionAttributes: Sendable {
  public enum Operation: ByteString, Sendable {
    case create = "CREATE"
    case update = "UPDATE"
    case delete = "DELETE"
    case connect = "CONNECT"
  }

  var operation: Operation
  var target: WriteTarget
  var subresource = ""
  /// The kind of `object` and `old`, which can differ from the resource's kind for a subresource.
  var kind: GroupVersionKind
  /// The new object; nil on delete.
  var object: Value?
  /// The stored object; nil on create.
  var old: Value?
  var authorizer: PolicyAuthorizer?

  var isNamespace: Bool { target.type.isA(.namespaces) }

  /// The object's namespace, or its name if it is a Namespace. Empty for other cluster-scoped objects.
  var namespace: ByteString { isNamespace ? target.name : target.namespace ?? "" }

  /// Returns the object that a namespace selector tests, given the request's stored Namespace.
  func selectedNamespace(_ stored: Value?) -> Value? {
    guard isNamespace else { return stored }
    // A subresource can change labels too, which must not free it from the rules that they select.
    return subresource.isEmpty ? object ?? old : old
  }

  /// Returns the `AdmissionRequest` without its objects, for the resource and version that a rule matched.
  func request(as matched: MatchedResource) -> Value {
    var request: Value.Object = [
      "kind": Self.kind(kind(at: matched)), "resource": matched.value,
      "requestKind": Self.kind(kind), "requestResource": MatchedResource(target).value,
      "operation": .string(operation.rawValue), "userInfo": target.options.requester.value,
      "dryRun": .bool(target.options.reportsDryRun), "options": options,
    ]
    let subresource = target.isLegacyBinding ? "" : subresource
    for (field, text) in [
      ("name", target.name), ("namespace", namespace), ("subResource", subresource),
      ("requestSubResource", subresource),
    ] where !text.isEmpty { request[field] = .string(text) }
    if target.name.isEmpty, !target.options.isPartOfCollection { request["name"] = "" }
    return .object(request)
  }

  /// The request as kube-apiserver presents an object of a `deletecollection`, which is without its name. Expressions
  /// recognize a collection only by that sign. Nil for all other requests.
  var asCollection: Self? {
    guard target.options.isPartOfCollection else { return nil }
    var unnamed = self
    unnamed.target.name = ""
    return unnamed
  }

  /// Returns the objects' kind in the matched version. A subresource with its own kind keeps it.
  func kind(at matched: MatchedResource) -> GroupVersionKind {
    guard kind == GroupVersionKind(apiVersion: target.apiVersion, kind: target.type.kind) else {
      return kind
    }
    return GroupVersionKind(apiVersion: matched.apiVersion, kind: kind.kind)
  }

  func converted(_ object: Value, to matched: MatchedResource) -> Value {
    let kind = kind(at: matched)
    if kind == self.kind { return object }
    // Conversion fails while a webhook call is pending. The write is then planned again, so the fallback is harmless.
    return (try? target.converted(object, to: kind.apiVersion)) ?? object
  }

  private static func kind(_ kind: GroupVersionKind) -> Value {
    let parts = kind.apiVersion.split(separator: "/").map(ByteString.init)
    return .object([
      "group": .string(parts.count > 1 ? parts[0] : ""), "version": .string(parts.last ?? ""),
      "kind": .string(kind.kind),
    ])
  }

  private var options: Value {
    if operation == .connect { return .null }
    let options = target.options
    var value = DeleteOptions { $0.apiVersion = "meta.k8s.io/v1" }
    if options.reportsDryRun { value.dryRun = ["All"] }
    if operation == .delete {
      value.kind = "DeleteOptions"
      value.gracePeriodSeconds = options.gracePeriodSeconds
      value.propagationPolicy = options.propagationPolicy?.rawValue
      value.orphanDependents = options.orphansDependents
      let preconditions = Preconditions {
        ($0.uid, $0.resourceVersion) = (options.uid, options.resourceVersion)
      }
      if !preconditions.isEmpty { value.preconditions = preconditions }
      return value.raw
    }
    // The schema has no types for these options.
    value.kind = operation == .create ? "CreateOptions" : "UpdateOptions"
    value.raw.setField("fieldManager", unlessEmpty: options.fieldManager.raw)
    value.raw.setField("fieldValidation", unlessEmpty: options.rawFieldValidation.raw)
    return value.raw
  }
}

extension WriteTarget {
  /// Returns the error with which admission rejects the request. It names the resource in the path.
  func denial(_ message: ByteString) -> APIError {
    let type =
      isLegacyBinding
      ? ResourceType(
        virtual: "bindings", .init(apiVersion: "v1", kind: "Binding"), isNamespaced: true)
      : type
    return .forbidden(type, name, message)
  }
}

/// The group, version and resource under which a rule matched a request.
struct MatchedResource: Hashable, Sendable {
  var group: ByteString
  var version: ByteString
  var plural: ByteString

  init(_ type: ResourceType, version: ByteString) {
    (group, self.version, plural) = (type.group, version, type.plural)
  }

  init(_ target: WriteTarget) {
    self.init(target.type, version: target.version)
    if target.isLegacyBinding { plural = "bindings" }
  }

  var apiVersion: ByteString { group.isEmpty ? version : "\(group)/\(version)" }

  var value: Value {
    .object([
      "group": .string(group), "version": .string(version), "resource": .string(plural),
    ])
  }

  /// Returns the other groups and versions that serve the same objects.
  static func equivalents(of target: WriteTarget) -> [MatchedResource] {
    if target.isLegacyBinding { return [] }
    // Event is the only built-in kind that is served in two groups.
    let types =
      target.type.isEvent
      ? target.kinds.types.filter { $0.storagePath == target.type.storagePath } : [target.type]
    let own = MatchedResource(target)
    return types.flatMap { type in
      type.versions.filter(type.isServed).map { MatchedResource(type, version: $0) }
    }.filter { $0 != own }
  }
}
