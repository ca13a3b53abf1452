internal import KeelsonAPIMachinery
package import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
package import KeelsonObjectSources
package import KeelsonPrimitives
internal import KeelsonRecovery
package import KeelsonStoredObjects
internal import KeelsonURLs

/// The objects that a user may read through the Kubernetes API, of Keelson or of a kube-apiserver.
package final class APISource: ObjectSource {
  package let client: APIClient
  package private(set) var traits = SourceTraits()
  /// The preferred `apiVersion` of each served resource by its qualified name, once it is known.
  private var discovered: (kinds: SourceKinds, apiVersions: [ByteString: ByteString])?
  /// The resources in Keelson's own store, once they are known. At a kube-apiserver there are none.
  private var keelsonResources: Set<ByteString>?
  /// The `resourceVersion` of the first list of each resource.
  private var resourceVersions: [ByteString: ByteString] = [:]

  /// A page of the largest objects must fit into one response.
  private static let pageObjects = 100

  /// - Parameter moment: a past state, which only Keelson's history has.
  package init(_ client: APIClient, at moment: PastMoment? = nil) {
    self.client = client
    traits.namespace = client.namespace ?? "default"
    (traits.moment, traits.masksSecrets) = (moment, moment != nil)
  }

  package func etcdAccess() throws -> AccessState {
    throw SourceFailure("the Kubernetes API does not show them")
  }

  // MARK: Kinds

  /// Uses discovery, because few users may list CRDs. Those who may also get the kinds' columns.
  package func kinds() async throws -> SourceKinds {
    if let discovered { return discovered.kinds }
    var (kinds, apiVersions) = (SourceKinds(), [ByteString: ByteString]())
    var crds: [StoredObject] = []
    do {
      // Discovery names the kinds whose CRDs are missing here.
      _ = try await forEach(ObjectSelection(.customResourceDefinitions, in: nil)) {
        crds.append($0)
      }
    } catch let failure as SourceFailure where failure.status == 403 || failure.status == 404 {}
    kinds.define(crds)

    // The versions of a group are ordered by preference.
    let versions = try await get("/apis").list("groups").flatMap { $0.list("versions") }
    for apiVersion in ["v1"] + versions.map({ $0.string("groupVersion") }) {
      do {
        let resources = try await get(APIClient.path(apiVersion)).list("resources")
        Self.add(resources, of: apiVersion, to: &kinds.table, &apiVersions)
      } catch let failure as SourceFailure {
        kinds.unavailableGroups.append(
          (ResourceTable.groupAndVersion(apiVersion).group, "\(failure)"))
      }
    }
    discovered = (kinds, apiVersions)
    return kinds
  }

  private static func add(
    _ resources: [Value], of apiVersion: ByteString, to table: inout ResourceTable,
    _ apiVersions: inout [ByteString: ByteString]
  ) {
    let (group, version) = ResourceTable.groupAndVersion(apiVersion)
    for resource in resources {
      let (plural, verbs) = (resource.string("name"), resource.list("verbs"))
      let name = group.isEmpty ? plural : "\(plural).\(group)"
      guard verbs.contains("list"), apiVersions[name] == nil else { continue }
      apiVersions[name] = apiVersion
      // A kind that cannot be created, such as metrics, is not stored.
      guard verbs.contains("create"), table.type(group: group, plural: plural) == nil else {
        continue
      }

      let names = resource.with("plural", .string(plural)).with(
        "singular", resource["singularName"])
      var spec = Value.emptyObject.with("group", .string(group)).with("version", .string(version))
        .with("names", names)
      if resource["namespaced"]?.boolValue == true { spec = spec.with("scope", "Namespaced") }
      if resources.contains(where: { $0.string("name") == plural + "/status" }) {
        spec = spec.with(path: ["subresources", "status"], .emptyObject)
      }
      table.define(Value.emptyObject.with("spec", spec))
    }
  }

  // MARK: Objects

  package func list(_ selection: ObjectSelection, _ body: (SourceObject) async throws -> Void)
    async throws -> Completeness
  {
    let type = selection.type
    var apiVersion = type.apiVersion(type.versions[0])
    if let (kinds, apiVersions) = discovered {
      guard let served = apiVersions[type.qualifiedName] else {
        guard let group = kinds.unavailableGroups.first(where: { $0.name == type.group }) else {
          return .whole
        }
        throw SourceFailure(String(group.reason))
      }
      apiVersion = served
    }
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func pass(_ item: Value) async throws {
      let name = item.string("metadata", "name")
      guard selection.name == nil || selection.name == name else { return }
      // The items of a built-in kind's list lack `apiVersion` and `kind`.
      let object = item.with("apiVersion", item["apiVersion"] ?? .string(apiVersion))
        .with("kind", .string(type.kind))
      let key = type.key(namespace: item[path: "metadata", "namespace"]?.string, name: name)
      try await body(.served(key: key, object))
    }

    let path = APIClient.path(apiVersion, type.plural, in: selection.namespace)
    var completeness = Completeness.whole
    if traits.moment != nil {
      let query = historyQuery(type, in: selection.namespace) + [("object", selection.name ?? "")]
      try await pages(query: query, pass) {
        let page = try await history($0)
        if let omitted = page["omitted"]?.string {
          completeness = .partial(lacking: omitted)
        }
        return page
      }
    } else if let name = selection.name {
      // Such a name would address a list or a subresource.
      if ["", ".", ".."].contains(name) || name.contains("/") { return .whole }
      let (status, object) = try await client.send("GET", path + "/" + percentEncoded(String(name)))
      if status != 404 { try await pass(Self.accepted((status, object))) }
    } else {
      let query: Parameters = [
        ("limit", ByteString(Self.pageObjects)), ("fieldSelector", selection.fieldHint ?? ""),
      ]
      let resourceVersion = try await resourceVersion(for: type.qualifiedName)
      let start: Parameters =
        resourceVersion.map { [("resourceVersion", $0), ("resourceVersionMatch", "Exact")] } ?? []
      try await pages(query: query, start: start, pass) {
        let (page, isFiltered) = try await getPage(path, $0)
        if isFiltered {
          completeness = .partial(lacking: "those outside the namespaces in which you have access")
        }
        // The lists of some aggregated APIs have no version.
        let version = page.string("metadata", "resourceVersion")
        resourceVersions[type.qualifiedName] = version.isEmpty ? nil : version
        return page
      }
    }
    return completeness
  }

  /// Returns the `resourceVersion` at which a resource must be listed to match the earlier lists.
  ///
  /// Only the resources of one store share their revisions. An aggregated API has a store of its
  /// own, and a kube-apiserver does not tell which resources it keeps in another etcd.
  private func resourceVersion(for resource: ByteString) async throws -> ByteString? {
    if let own = resourceVersions[resource] { return own }
    if resourceVersions.isEmpty { return nil }

    if keelsonResources == nil {
      let probe = try await probeKeelson()
      let isOtherServer = probe.status == 403 || probe.status == 404
      let kinds = isOtherServer ? [] : try Self.accepted(probe).list("items")
      keelsonResources = Set(kinds.map { $0.string("resource") })
    }
    guard let shared = keelsonResources, shared.contains(resource) else { return nil }
    return resourceVersions.first { shared.contains($0.key) }?.value
  }

  /// Asks for the kinds that Keelson stores, which every user may do.
  private func probeKeelson() async throws -> (status: Int, body: Value) {
    try await client.send(
      "GET", String(InspectionEndpoint.search.rawValue), query: [("kinds", "true")])
  }

  func pages(
    query: Parameters, start: Parameters = [], _ body: (Value) async throws -> Void,
    read: (Parameters) async throws -> Value
  ) async throws {
    var position = start
    while true {
      let page = try await read(query + position)
      for item in page.list("items") { try await body(item) }
      let token = page.string("metadata", "continue")
      if token.isEmpty { return }
      position = [("continue", token)]
    }
  }

  // MARK: Requests

  typealias Parameters = [(String, ByteString)]

  func historyQuery(_ type: ResourceType?, in namespace: ByteString?) -> Parameters {
    [
      ("complete", "true"), ("resource", type?.qualifiedName ?? ""), ("namespace", namespace ?? ""),
      ("at", traits.moment?.parameter ?? ""),
    ]
  }

  func history(_ query: Parameters) async throws -> Value {
    do { return try await get(String(InspectionEndpoint.history.rawValue), query) } catch let
      failure as SourceFailure
    {
      if failure.status == 410, let moment = traits.moment {
        throw SourceFailure("\(moment.argument()): \(failure.message)")
      }
      try await requireKeelson(for: "history", after: failure.status)
      throw failure
    }
  }

  private func get(_ path: String, _ query: Parameters = []) async throws -> Value {
    try await getPage(path, query).page
  }

  private func getPage(_ path: String, _ query: Parameters) async throws -> (
    page: Value, isFiltered: Bool
  ) {
    let query = query.filter { !$0.1.isEmpty }.map { ($0, String($1)) }
    let response = try await client.get(path, query: query)
    let isFiltered = response.warnings.contains { $0.contains(Visibility.warning) }
    return (try Self.accepted((response.status, response.body)), isFiltered)
  }

  static func accepted(_ response: (status: Int, body: Value)) throws -> Value {
    if response.status == 200 { return response.body }
    throw SourceFailure(String(response.body.string("message")), status: response.status)
  }

  /// Throws if one of Keelson's own routes has failed because the server is not Keelson.
  ///
  /// A kube-apiserver responds with 403 to most users, which would suggest a missing role.
  package func requireKeelson(for feature: String, after status: Int?) async throws {
    guard status == 403 || status == 404 else { return }
    if try await probeKeelson().status == 200 { return }
    // A user who is denied everything, as after a refused impersonation, needs the first error.
    guard try await client.send("GET", "/apis").status == 200 else { return }
    throw SourceFailure(
      "the server has no \(feature): it is a kube-apiserver, or an earlier release of Keelson."
        + " If its store is Keelson, try the same command of 'keelsonctl kube' on a member's machine"
    )
  }
}

extension APIClient {
  /// Returns the percent-encoded path of an API version, or of a collection in it.
  package static func path(
    _ apiVersion: ByteString, _ plural: ByteString? = nil, in namespace: ByteString? = nil
  ) -> String {
    let (group, version) = ResourceTable.groupAndVersion(apiVersion)
    let parts: [ByteString] =
      (group.isEmpty ? ["api", version] : ["apis", group, version])
      + (namespace.map { ["namespaces", $0] } ?? [])
    return (parts + [plural].compactMap(\.self)).map { "/" + percentEncoded(String($0)) }.joined()
  }
}
