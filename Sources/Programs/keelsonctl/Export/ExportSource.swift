internal import APIMachinery
internal import Documents
internal import KubernetesConnection
internal import ObjectClient
internal import Primitives
internal import Serialization
internal import URLs

/// Lists the objects of several kinds at one revision.
protocol ExportSource {
  /// An object, or why it cannot be read.
  typealias Item = (namespace: ByteString, name: ByteString, object: Result<Value, Failure>)

  var table: ResourceTable { get }
  /// The API groups whose kinds are unknown, with the reason.
  var unavailableGroups: [(name: ByteString, reason: ByteString)] { get }

  /// Calls `body` for each object. Returns the reason if the server refuses this kind.
  mutating func list(
    _ type: ResourceType, in namespace: ByteString?, _ body: (Item) throws -> Void
  ) async throws -> ByteString?
}

/// Reads through the etcd API.
struct StoreExportSource: ExportSource {
  private(set) var table = ResourceTable.kubernetes
  private(set) var unavailableGroups: [(name: ByteString, reason: ByteString)] = []
  private let reader: ObjectReader<KeelsonStore>
  private var revision = Revision.zero

  init(_ store: KeelsonStore) async throws {
    reader = ObjectReader(store)
    var pages = reader.pages(.customResourceDefinitions)
    while let page = try await pages.next() {
      for crd in page {
        if let object = crd.stored.object {
          table.define(object)
        } else {
          let group = ByteString(crd.name.drop { $0 != "." }.dropFirst())
          unavailableGroups.append((group, "\(crd.title) is \(crd.stored.problem)"))
        }
      }
    }
    revision = pages.revision
  }

  func list(
    _ type: ResourceType, in namespace: ByteString?, _ body: (Item) throws -> Void
  ) async throws -> ByteString? {
    var pages = reader.pages(type, namespace: namespace, revision: revision)
    while let page = try await pages.next() {
      for object in page { try body((object.namespace ?? "", object.name, content(of: object))) }
    }
    return nil
  }

  private func content(of found: StoredObject) -> Result<Value, Failure> {
    guard let object = found.stored.object else {
      return .failure(Failure(.error, "it is \(found.stored.problem)"))
    }
    if let issue = found.stored.issues.first { return .failure(Failure(.error, "\(issue)")) }
    let type = found.type
    let version = ResourceTable.groupAndVersion(object.string("apiVersion")).version
    guard type.isCustom, !type.isServed(version) else { return .success(object) }
    guard type.conversion == nil else {
      return .failure(Failure(.error, "its version needs a conversion webhook: use --kubeconfig"))
    }
    return .success(object.with("apiVersion", .string(type.apiVersion(type.versions[0]))))
  }
}

/// Reads through the Kubernetes API. It uses discovery, because few users may list CRDs.
struct APIExportSource: ExportSource {
  private(set) var table = ResourceTable.kubernetes
  private(set) var unavailableGroups: [(name: ByteString, reason: ByteString)] = []
  private let client: APIClient
  /// The preferred `apiVersion` of each served resource, by its qualified name.
  private var apiVersions: [ByteString: ByteString] = [:]
  private var resourceVersion: ByteString?

  init(_ client: APIClient) async throws {
    self.client = client
    let groups = try await client.send("GET", "/apis")
    guard groups.status == 200 else { throw Failure(.error, Self.reason(groups)) }
    // The versions of a group are ordered by preference.
    let versions = groups.body.list("groups").flatMap { $0.list("versions") }
    for apiVersion in ["v1"] + versions.map({ $0.string("groupVersion") }) {
      let response = try await client.send("GET", String(Self.path(of: apiVersion)))
      if response.status == 200 {
        add(response.body.list("resources"), of: apiVersion)
      } else {
        let group = ResourceTable.groupAndVersion(apiVersion).group
        unavailableGroups.append((group, Self.reason(response)))
      }
    }
  }

  private mutating func add(_ resources: [Value], of apiVersion: ByteString) {
    let (group, version) = ResourceTable.groupAndVersion(apiVersion)
    for resource in resources {
      let (plural, verbs) = (resource.string("name"), resource.list("verbs"))
      let name = group.isEmpty ? plural : "\(plural).\(group)"
      guard verbs.contains("list"), verbs.contains("create"), apiVersions[name] == nil else {
        continue
      }
      apiVersions[name] = apiVersion
      if table.type(group: group, plural: plural) != nil { continue }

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

  mutating func list(
    _ type: ResourceType, in namespace: ByteString?, _ body: (Item) throws -> Void
  ) async throws -> ByteString? {
    guard let apiVersion = apiVersions[type.qualifiedName] else {
      return unavailableGroups.first { $0.name == type.group }?.reason
    }
    let scope = namespace.map { "/namespaces/" + percentEncoded(String($0)) } ?? ""
    let path = "\(Self.path(of: apiVersion))\(scope)/\(percentEncoded(String(type.plural)))"
    var start: [(String, String)] = []
    if let resourceVersion {
      start = [("resourceVersion", String(resourceVersion)), ("resourceVersionMatch", "Exact")]
    }

    while true {
      let page = try await client.send("GET", path, query: start + [("limit", "100")])
      guard page.status == 200 else { return Self.reason(page) }
      resourceVersion = resourceVersion ?? page.body.string("metadata", "resourceVersion")
      for item in page.body.list("items") {
        let object = item.with("apiVersion", .string(apiVersion)).with("kind", .string(type.kind))
        let name = item.string("metadata", "name")
        try body((item.string("metadata", "namespace"), name, .success(object)))
      }
      let token = page.body.string("metadata", "continue")
      if token.isEmpty { return nil }
      start = [("continue", String(token))]
    }
  }

  private static func path(of apiVersion: ByteString) -> ByteString {
    ByteString(
      (apiVersion == "v1" ? "/api/" : "/apis/")
        + percentEncoded(String(apiVersion), keepingSlashes: true))
  }

  private static func reason(_ response: (status: Int, body: Value)) -> ByteString {
    "\(response.body.string("message")) (status \(response.status))"
  }
}
