internal import KeelsonAPIMachinery
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// The discovery documents, which list the served API groups and resources.
///
/// Source: https://kubernetes.io/docs/concepts/overview/kubernetes-api/#discovery-api.
struct DiscoveryDocuments {
  let table: ResourceTable
  /// The server's address for clients, as `HOST:PORT`.
  let serverAddress: ByteString
  var extensions: [ExtensionVersion] = []

  private var servesCore: Bool { table.serves(group: "") }

  /// The document at `/api`.
  var coreVersions: OrderedValue {
    let address = OrderedValue.members([
      ("clientCIDR", "0.0.0.0/0"), ("serverAddress", .scalar(.string(serverAddress))),
    ])
    return .members([
      ("kind", "APIVersions"), ("versions", .array(servesCore ? ["v1"] : [])),
      ("serverAddressByClientCIDRs", .array([address])),
    ])
  }

  /// The document at `/apis`.
  var groups: OrderedValue {
    let groups = table.servedGroups(with: extensions)
      .map { OrderedValue.members(Self.group($0.name, $0.versions)) }
    return .members([("kind", "APIGroupList"), ("apiVersion", "v1"), ("groups", .array(groups))])
  }

  /// Returns the document at `/apis/GROUP`, or nil if there is no such group.
  func group(_ name: ByteString) -> OrderedValue? {
    table.servedGroups(with: extensions).first { $0.name == name }.map {
      .members([("kind", "APIGroup"), ("apiVersion", "v1")] + Self.group($0.name, $0.versions))
    }
  }

  private static func group(
    _ name: ByteString, _ versions: [ByteString]
  ) -> [(name: ByteString, value: OrderedValue?)] {
    let versions = versions.map { version in
      OrderedValue.members([
        ("groupVersion", .scalar(.string("\(name)/\(version)"))),
        ("version", .scalar(.string(version))),
      ])
    }
    return [
      ("name", .scalar(.string(name))), ("versions", .array(versions)),
      ("preferredVersion", versions.first),
    ]
  }

  /// Returns the document at `/api/VERSION` or `/apis/GROUP/VERSION`.
  func resources(group: ByteString, version: ByteString) -> OrderedValue {
    let resources = table.served(group: group, version: version)
    return .members([
      ("kind", "APIResourceList"), ("apiVersion", group.isEmpty ? nil : "v1"),
      ("groupVersion", .scalar(.string(group.isEmpty ? version : "\(group)/\(version)"))),
      ("resources", .array(resources.map(Self.resource))),
    ])
  }

  private static func resource(_ resource: ServedResource) -> OrderedValue {
    let kind = resource.kind
    let parts = kind.apiVersion.split(separator: "/").map(ByteString.init)
    let isForeign = kind.apiVersion != resource.apiVersion
    return .members([
      ("name", .scalar(.string(resource.name))),
      ("singularName", .scalar(.string(resource.singular))),
      ("namespaced", .scalar(.bool(resource.isNamespaced))),
      ("group", isForeign && parts.count == 2 ? .scalar(.string(parts[0])) : nil),
      ("version", isForeign ? .scalar(.string(parts[parts.count - 1])) : nil),
      ("kind", .scalar(.string(kind.kind))),
      ("verbs", .array(resource.verbs.map { .scalar(.string($0)) })),
      ("shortNames", .texts(resource.shortNames)), ("categories", .texts(resource.categories)),
      ("storageVersionHash", storageVersion(resource)),
    ])
  }

  /// Returns `storageVersionHash`, which changes with a resource's storage version.
  private static func storageVersion(_ resource: ServedResource) -> OrderedValue? {
    guard let type = resource.type, resource.name == type.plural else { return nil }
    let version = (type.storageVersion.contains("/") ? "" : "/") + type.storageVersion
    let hash = sha256(Bytes("\(version)/\(type.kind)".utf8))
    return .scalar(.string(ByteString(Base64.encoded(Bytes(hash.prefix(8))))))
  }

  /// Returns the JSON of the aggregated discovery document for `/api` or `/apis`.
  /// - Parameter apiVersion: the version of `APIGroupDiscoveryList`.
  func aggregated(isCore: Bool, apiVersion: ByteString, cache: DiscoveryGroupCache) -> Bytes {
    let groups =
      !isCore
      ? table.servedGroups(with: extensions) : servesCore ? [(name: "", versions: ["v1"])] : []
    let head = OrderedValue.members([
      ("kind", "APIGroupDiscoveryList"), ("apiVersion", .scalar(.string(apiVersion))),
      ("metadata", .members([])),
    ])

    var json = Bytes(head.goJSON.dropLast())
    json += #","items":["#.utf8
    for (index, (name, versions)) in groups.enumerated() {
      if index > 0 {
        json += ",".utf8
      }
      // The resources of an extension change without the table.
      if extensions.contains(where: { $0.group == name }) {
        json += item(name, versions)
      } else {
        json += cache.json(of: name, in: table) { item(name, versions) }
      }
    }
    json += "]}".utf8
    return json
  }

  private func item(_ group: ByteString, _ versions: [ByteString]) -> Bytes {
    OrderedValue.members([
      ("metadata", .members([("name", group.isEmpty ? nil : .scalar(.string(group)))])),
      ("versions", .array(versions.map { version(group, $0) })),
    ]).goJSON
  }

  private func version(_ group: ByteString, _ version: ByteString) -> OrderedValue {
    if let served = extensions.first(where: { $0.group == group && $0.version == version }) {
      return served.discovery
    }
    let all = table.served(group: group, version: version)
    let resources = all.filter { !$0.name.contains("/") }.map { resource in
      let parts = (resource.type?.served(in: version) ?? []).dropFirst().sorted {
        $0.name < $1.name
      }.map { part in
        let name = ByteString(part.name.dropFirst(resource.name.count + 1))
        return OrderedValue.members([
          ("subresource", .scalar(.string(name))), ("responseKind", Self.kind(part)),
          ("verbs", .array(part.verbs.map { .scalar(.string($0)) })),
        ])
      }
      return OrderedValue.members([
        ("resource", .scalar(.string(resource.name))), ("responseKind", Self.kind(resource)),
        ("scope", resource.isNamespaced ? "Namespaced" : "Cluster"),
        ("singularResource", .scalar(.string(resource.singular))),
        ("verbs", .array(resource.verbs.map { .scalar(.string($0)) })),
        ("shortNames", .texts(resource.shortNames)), ("categories", .texts(resource.categories)),
        ("subresources", parts.isEmpty ? nil : .array(parts)),
      ])
    }
    return .members([
      ("version", .scalar(.string(version))), ("resources", .array(resources)),
      ("freshness", "Current"),
    ])
  }

  /// Returns a `responseKind`. For built-in resources, the group and version are empty if they are the resource's own.
  private static func kind(_ resource: ServedResource) -> OrderedValue {
    let parts = resource.kind.apiVersion.split(separator: "/").map(ByteString.init)
    let isNamed =
      resource.kind.apiVersion != resource.apiVersion || resource.type?.isCustom == true
    return .members([
      ("group", .scalar(.string(isNamed && parts.count == 2 ? parts[0] : ""))),
      ("version", .scalar(.string(isNamed ? parts[parts.count - 1] : ""))),
      ("kind", .scalar(.string(resource.kind.kind))),
    ])
  }
}
