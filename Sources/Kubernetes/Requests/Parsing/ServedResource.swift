public import APIMachinery
internal import Documents
internal import Primitives
public import Serialization

/// A resource, or a part of one, that can be asked for: what a line of discovery's documents says.
///
/// Shared by reference, for each request has one and hands it on.
public final class ServedResource: Sendable {
  /// The API group; empty for the core one.
  public let group: String
  /// The version.
  public let version: String
  /// The name in paths, such as `pods` or `pods/status`.
  public let name: String
  /// The name for one; empty for parts.
  public let singular: String
  /// Whether its objects lie in namespaces.
  public let isNamespaced: Bool
  /// What is sent and answered.
  public let kind: GroupVersionKind
  /// What can be done.
  public let verbs: [String]
  private let verbSet: VerbSet
  /// Further names on the command line.
  public let shortNames: [String]
  /// The groups of kinds that it belongs to on the command line.
  public let categories: [String]
  /// The kind whose objects it is about; nil for what is only asked and never stored.
  public let type: ResourceType?
  /// How its objects are stored, if their bytes lead to the answer; nil for parts of them too.
  public let stored: StoredForm?

  /// `group/version`, or `version` in the core group.
  public var apiVersion: String { group.isEmpty ? version : "\(group)/\(version)" }

  init(_ type: ResourceType, _ version: String) {
    group = type.group
    self.version = version
    name = type.plural
    singular = type.singular
    isNamespaced = type.isNamespaced
    kind = GroupVersionKind(apiVersion: type.apiVersion(version), kind: type.kind)
    verbs = type.verbs
    verbSet = VerbSet(verbs)
    shortNames = type.shortNames
    categories = type.categories
    self.type = type
    stored =
      type.isCustom
      ? nil : StoredForm(type, servedAs: version)
  }

  /// A part of a resource.
  init(_ type: ResourceType, _ version: String, subresource: String) {
    let special = Self.parts["\(type.plural)/\(subresource)"]
    group = type.group
    self.version = version
    name = "\(type.plural)/\(subresource)"
    singular = ""
    shortNames = []
    categories = []
    isNamespaced = type.isNamespaced
    verbs = special?.verbs ?? Self.changeVerbs
    verbSet = VerbSet(verbs)
    kind =
      special?.kind
      ?? (subresource == "scale"
        ? GroupVersionKind(apiVersion: "autoscaling/v1", kind: "Scale")
        : GroupVersionKind(apiVersion: type.apiVersion(version), kind: type.kind))
    self.type = type
    stored = nil
  }

  /// Something that is asked and never stored.
  private init(
    _ apiVersion: String, _ name: String, _ kind: String, isNamespaced: Bool = false,
    verbs: [String] = ["create"], shortNames: [String] = []
  ) {
    let parts = apiVersion.split(separator: "/").map(String.init)
    group = parts.count == 2 ? parts[0] : ""
    version = parts[parts.count - 1]
    self.name = name
    singular = kind.lowercased()
    self.isNamespaced = isNamespaced
    self.kind = GroupVersionKind(apiVersion: apiVersion, kind: kind)
    self.verbs = verbs
    verbSet = VerbSet(verbs)
    self.shortNames = shortNames
    categories = []
    type = nil
    stored = nil
  }

  /// Whether a verb makes sense here.
  func serves(_ verb: Verb) -> Bool { verbSet.contains(VerbSet(verb)) }

  /// What a client is told that uses a resource which is about to go; nil if it stays.
  public var deprecation: String? {
    guard group.isEmpty else { return nil }
    if isSame(name, "componentstatuses") { return "v1 ComponentStatus is deprecated in v1.19+" }
    if isSame(name, "endpoints") {
      return "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
    }
    return nil
  }

  private static let changeVerbs = ["get", "patch", "update"]
  private static let proxyVerbs = ["create", "delete", "get", "patch", "update"]

  /// Parts whose verbs or kind are not those of `status`.
  private static let parts: [String: (kind: GroupVersionKind?, verbs: [String])] = [
    "namespaces/finalize": (nil, ["update"]),
    "nodes/proxy": (core("NodeProxyOptions"), proxyVerbs),
    "pods/attach": (core("PodAttachOptions"), ["create", "get"]),
    "pods/binding": (core("Binding"), ["create"]),
    "pods/eviction": (.init(apiVersion: "policy/v1", kind: "Eviction"), ["create"]),
    "pods/exec": (core("PodExecOptions"), ["create", "get"]),
    "pods/log": (nil, ["get"]),
    "pods/portforward": (core("PodPortForwardOptions"), ["create", "get"]),
    "pods/proxy": (core("PodProxyOptions"), proxyVerbs),
    "serviceaccounts/token": (
      .init(apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest"), ["create"]
    ),
    "services/proxy": (core("ServiceProxyOptions"), proxyVerbs),
  ]

  private static func core(_ kind: String) -> GroupVersionKind {
    GroupVersionKind(apiVersion: "v1", kind: kind)
  }

  /// Each of Kubernetes' own types in its served versions, in the order of the table of them. Made once: a request needs
  /// one of them, and no definition changes them.
  fileprivate static let builtIn: [[ServedResource]] = ResourceTable.kubernetes.types.map {
    type in type.versions.filter(type.isServed).map { ServedResource(type, $0) }
  }

  /// What is asked and never stored.
  static let virtualResources: [ServedResource] = [
    .init("v1", "bindings", "Binding", isNamespaced: true),
    .init(
      "v1", "componentstatuses", "ComponentStatus", verbs: ["get", "list"], shortNames: ["cs"]),
    .init("authentication.k8s.io/v1", "selfsubjectreviews", "SelfSubjectReview"),
    .init("authentication.k8s.io/v1", "tokenreviews", "TokenReview"),
    .init(
      "authorization.k8s.io/v1", "localsubjectaccessreviews", "LocalSubjectAccessReview",
      isNamespaced: true),
    .init("authorization.k8s.io/v1", "selfsubjectaccessreviews", "SelfSubjectAccessReview"),
    .init("authorization.k8s.io/v1", "selfsubjectrulesreviews", "SelfSubjectRulesReview"),
    .init("authorization.k8s.io/v1", "subjectaccessreviews", "SubjectAccessReview"),
  ]
}

extension ServedResource: Hashable {
  public static func == (left: ServedResource, right: ServedResource) -> Bool {
    left === right
      || left.group == right.group && left.version == right.version && left.name == right.name
        && left.verbs == right.verbs && left.kind == right.kind && left.type == right.type
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(group)
    hasher.combine(version)
    hasher.combine(name)
  }
}

extension ResourceTable {
  /// What a path means that names a resource, or a part of one; nil if nothing of the kind is served.
  public func served(
    group: String, version: String, resource: String, subresource: String? = nil
  ) -> ServedResource? {
    let index = index(group: group, plural: resource)
    if let index, index < ServedResource.builtIn.count, subresource == nil {
      return ServedResource.builtIn[index].first { isSame($0.version, version) }
    }
    guard let type = index.map({ types[$0] }) else {
      guard subresource == nil else { return nil }
      return ServedResource.virtualResources.first {
        $0.group == group && $0.version == version && $0.name == resource
      }
    }
    guard type.isServed(version) else { return nil }
    guard let subresource else { return ServedResource(type, version) }
    return type.subresources(in: version).contains(subresource)
      ? ServedResource(type, version, subresource: subresource) : nil
  }

  /// All resources of a version with their parts, in the order of their names; empty if the version is not served.
  public func served(group: String, version: String) -> [ServedResource] {
    var resources = ServedResource.virtualResources.filter {
      $0.group == group && $0.version == version
    }
    for type in types where type.group == group && type.isServed(version) {
      resources.append(ServedResource(type, version))
      resources += type.subresources(in: version).map {
        ServedResource(type, version, subresource: $0)
      }
    }
    return resources.sorted { $0.name < $1.name }
  }

  /// Whether anything is served in a group.
  public func serves(group: String) -> Bool {
    ServedResource.virtualResources.contains { $0.group == group }
      || types.contains { type in
        type.group == group && type.versions.contains { type.isServed($0) }
      }
  }
}
