public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// A resource or subresource that the API serves, as discovery lists it.
///
/// It is a class because every request passes one around.
public final class ServedResource: Sendable {
  public let group: ByteString
  public let version: ByteString
  /// The name in paths, such as `pods` or `pods/status`.
  public let name: ByteString
  /// The singular name; empty for subresources.
  public let singular: ByteString
  public let isNamespaced: Bool
  /// The kind of the request and response bodies.
  public let kind: GroupVersionKind
  public let verbs: [ByteString]
  private let verbSet: VerbSet
  public let shortNames: [ByteString]
  public let categories: [ByteString]
  /// The type of the stored objects; nil for virtual resources.
  public let type: ResourceType?
  /// The type that admission sees, which virtual resources have too.
  package let admittedType: ResourceType
  /// The protobuf layout, if responses can be encoded directly from the stored bytes; nil for subresources.
  public let stored: StoredForm?

  /// `group/version`, or `version` in the core group.
  public var apiVersion: ByteString { group.isEmpty ? version : "\(group)/\(version)" }

  init(_ type: ResourceType, _ version: ByteString) {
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
    admittedType = type
    stored =
      type.isCustom
      ? nil : StoredForm(type, servedAs: version)
  }

  init(_ type: ResourceType, _ version: ByteString, subresource: ByteString) {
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
    admittedType = type
    stored = nil
  }

  /// Creates a virtual resource, which has no storage.
  private init(
    _ apiVersion: ByteString, _ name: ByteString, _ kind: ByteString, isNamespaced: Bool = false,
    verbs: [ByteString] = ["create"], shortNames: [ByteString] = []
  ) {
    let parts = apiVersion.split(separator: "/").map(ByteString.init)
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
    admittedType = ResourceType(virtual: name, self.kind, isNamespaced: isNamespaced)
    stored = nil
  }

  func serves(_ verb: Verb) -> Bool { verbSet.contains(VerbSet(verb)) }

  /// The warning for clients that use a deprecated resource.
  public var deprecation: ByteString? {
    guard group.isEmpty else { return type?.deprecation(of: version) }
    if name == "componentstatuses" { return "v1 ComponentStatus is deprecated in v1.19+" }
    if name == "endpoints" {
      return "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
    }
    return nil
  }

  private static let changeVerbs = ["get", "patch", "update"]
  private static let proxyVerbs = ["create", "delete", "get", "patch", "update"]

  /// The subresources whose verbs or kind differ from those of `status`.
  private static let parts: [ByteString: (kind: GroupVersionKind?, verbs: [ByteString])] = [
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

  private static func core(_ kind: ByteString) -> GroupVersionKind {
    GroupVersionKind(apiVersion: "v1", kind: kind)
  }

  /// The served versions of each built-in type, indexed like `ResourceTable.types`. CRDs cannot change them, so they
  /// are built once and shared by all requests.
  fileprivate static let builtIn: [[ServedResource]] = ResourceTable.kubernetes.types.map {
    type in type.versions.filter(type.isServed).map { ServedResource(type, $0) }
  }

  /// The resources without storage, such as reviews.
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

extension ResourceType {
  /// Returns the resource and its subresources; empty if the version is not served.
  public func served(in version: ByteString) -> [ServedResource] {
    guard isServed(version) else { return [] }
    return [ServedResource(self, version)]
      + subresources(in: version).map { ServedResource(self, version, subresource: $0) }
  }
}

extension ResourceTable {
  /// Looks up a resource or subresource; nil if it is not served.
  public func served(
    group: ByteString, version: ByteString, resource: ByteString, subresource: ByteString? = nil
  ) -> ServedResource? {
    let index = index(group: group, plural: resource)
    guard
      runtimeConfig.serves(group: group, version: version, resource: resource)
        || index.map({ types[$0].isCustom }) == true
    else { return nil }
    if let index, index < ServedResource.builtIn.count, subresource == nil {
      return ServedResource.builtIn[index].first { $0.version == version }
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

  /// Returns the resources and subresources of a group version, sorted by name; empty if it is not served.
  public func served(group: ByteString, version: ByteString) -> [ServedResource] {
    var resources = ServedResource.virtualResources.filter {
      $0.group == group && $0.version == version && serves($0)
    }
    for type in types(inGroup: group) where serves(type, in: version) {
      resources += type.served(in: version)
    }
    return resources.sorted { $0.name < $1.name }
  }

  public func serves(group: ByteString) -> Bool {
    ServedResource.virtualResources.contains { $0.group == group && serves($0) }
      || types(inGroup: group).contains { type in type.versions.contains { serves(type, in: $0) } }
  }

  func serves(_ type: ResourceType, in version: ByteString) -> Bool {
    type.isServed(version)
      && (type.isCustom
        || runtimeConfig.serves(group: type.group, version: version, resource: type.plural))
  }

  func serves(_ virtual: ServedResource) -> Bool {
    runtimeConfig.serves(group: virtual.group, version: virtual.version, resource: virtual.name)
  }
}
