internal import APIMachinery
internal import Documents
internal import Requests

/// A request as policies and webhooks see it.
public struct AdmissionAttributes: Sendable {
  /// What happens to the object, by the names that rules have.
  public enum Operation: String, Sendable {
    case create = "CREATE"
    case update = "UPDATE"
    case delete = "DELETE"
  }

  var operation: Operation
  var target: WriteTarget
  /// The part of the object that the request's path names; empty for the object as a whole.
  var subresource = ""
  /// What `object` and `old` are: the object's own kind, or that of the part.
  var kind: GroupVersionKind
  /// The object as it is to be; nil if it goes away.
  var object: Value?
  /// The object as it is; nil if there is none.
  var old: Value?

  /// Whether the request is about a namespace itself.
  var isNamespace: Bool { target.type.isA(.namespaces) }

  /// The object's namespace, which for a namespace is itself; empty for other objects of the cluster.
  var namespace: String { isNamespace ? target.name : target.namespace ?? "" }

  /// The request without its objects, as `request` in expressions and in what a webhook is sent.
  /// - Parameter matched: the resource and version under which a rule took it.
  func request(as matched: MatchedResource) -> Value {
    var request: Value.Object = [
      "kind": Self.kind(kind(at: matched)), "resource": matched.value,
      "requestKind": Self.kind(kind), "requestResource": MatchedResource(target).value,
      "operation": .string(operation.rawValue), "userInfo": target.options.requester.value,
      "dryRun": .bool(target.options.isDryRun), "options": options,
    ]
    for (field, text) in [
      ("name", target.name), ("namespace", namespace), ("subResource", subresource),
      ("requestSubResource", subresource),
    ] where !text.isEmpty || field == "name" { request[field] = .string(text) }
    return .object(request)
  }

  /// What the objects are under another version of the resource; parts have kinds of their own, which stay.
  func kind(at matched: MatchedResource) -> GroupVersionKind {
    guard kind == GroupVersionKind(apiVersion: target.apiVersion, kind: target.type.kind) else {
      return kind
    }
    return GroupVersionKind(apiVersion: matched.apiVersion, kind: kind.kind)
  }

  /// An object, or the part of one, under another version of the resource.
  func converted(_ object: Value, to matched: MatchedResource) -> Value {
    let kind = kind(at: matched)
    if kind == self.kind { return object }
    // Where a webhook has to be asked first, nothing counts that comes of this.
    return (try? target.converted(object, to: kind.apiVersion)) ?? object
  }

  private static func kind(_ kind: GroupVersionKind) -> Value {
    let parts = kind.apiVersion.split(separator: "/").map(String.init)
    return .object([
      "group": .string(parts.count > 1 ? parts[0] : ""), "version": .string(parts.last ?? ""),
      "kind": .string(kind.kind),
    ])
  }

  private var options: Value {
    let options = target.options
    var value: Value.Object = ["apiVersion": "meta.k8s.io/v1"]
    if options.isDryRun { value["dryRun"] = .array(["All"]) }
    if operation == .delete {
      value["kind"] = "DeleteOptions"
      if let seconds = options.gracePeriodSeconds {
        value["gracePeriodSeconds"] = .integer(seconds)
      }
      if let policy = options.propagationPolicy {
        value["propagationPolicy"] = .string(policy.rawValue)
      }
      value["orphanDependents"] = options.orphansDependents.map(Value.bool)
      var preconditions = Value.Object()
      preconditions["uid"] = options.uid.map(Value.string)
      preconditions["resourceVersion"] = options.resourceVersion.map(Value.string)
      if !preconditions.isEmpty { value["preconditions"] = .object(preconditions) }
      return .object(value)
    }
    value["kind"] = operation == .create ? "CreateOptions" : "UpdateOptions"
    if !options.fieldManager.isEmpty { value["fieldManager"] = .string(options.fieldManager) }
    if !options.rawFieldValidation.isEmpty {
      value["fieldValidation"] = .string(options.rawFieldValidation)
    }
    return .object(value)
  }
}

/// A resource in one version, as rules name it.
struct MatchedResource: Hashable, Sendable {
  var group: String
  var version: String
  var plural: String

  init(_ type: ResourceType, version: String) {
    (group, self.version, plural) = (type.group, version, type.plural)
  }

  /// The one that a request names.
  init(_ target: WriteTarget) { self.init(target.type, version: target.version) }

  var apiVersion: String { group.isEmpty ? version : "\(group)/\(version)" }

  var value: Value {
    .object([
      "group": .string(group), "version": .string(version), "resource": .string(plural),
    ])
  }

  /// Other names under which the API has the same objects.
  static func equivalents(of target: WriteTarget) -> [MatchedResource] {
    // Of Kubernetes' kinds only events have two groups.
    let types =
      target.type.isEvent
      ? target.kinds.types.filter { $0.storagePath == target.type.storagePath } : [target.type]
    let own = MatchedResource(target)
    return types.flatMap { type in
      type.versions.filter(type.isServed).map { MatchedResource(type, version: $0) }
    }.filter { $0 != own }
  }
}
