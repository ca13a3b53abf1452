internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Lists the paths and operations of a group version, for OpenAPI.
struct OpenAPIPaths {
  /// Resources and subresources of one group version, sorted by name.
  let resources: [ServedResource]

  struct Entry {
    var path: ByteString
    var resource: ServedResource
    var operations: [OpenAPIOperation]
    /// The part of each `operationId` after the kind.
    var suffix = ""
    var isNamespaced = false
  }

  /// The common prefix of the paths.
  var root: ByteString {
    resources.first.map { ($0.group.isEmpty ? "/api/" : "/apis/") + $0.apiVersion } ?? ""
  }

  /// The paths of all resources and subresources.
  var entries: [Entry] {
    resources.filter { !$0.name.contains("/") }.flatMap { resource in
      entries(resource)
        + resources.filter { $0.name.hasPrefix(resource.name + "/") }
        .flatMap { part(of: resource, $0) }
    }
  }

  private func entries(_ resource: ServedResource) -> [Entry] {
    let name = resource.name
    let collectionPath = resource.isNamespaced ? "namespaces/{namespace}/\(name)" : name
    var entries: [Entry] = []
    func add(
      _ path: ByteString, _ operations: [OpenAPIOperation], _ suffix: ByteString = "",
      isNamespaced: Bool = resource.isNamespaced
    ) {
      if operations.isEmpty { return }
      entries.append(
        Entry(
          path: "\(root)/\(path)", resource: resource, operations: operations, suffix: suffix,
          isNamespaced: isNamespaced))
    }
    if resource.isNamespaced, resource.verbs.contains("list") {
      add(name, [.list], "ForAllNamespaces", isNamespaced: false)
    }
    add(collectionPath, OpenAPIOperation.collection(resource.verbs))
    // Resources without `get`, such as reviews, have no path for a single object.
    if resource.verbs.contains("get") {
      add("\(collectionPath)/{name}", OpenAPIOperation.object(resource.verbs, isSubresource: false))
    }
    // The deprecated `/watch/` paths are not published for custom resources.
    guard resource.verbs.contains("watch"), resource.type?.isCustom != true else { return entries }
    if resource.isNamespaced {
      add(
        "watch/\(name)", [.watch(isList: true)], "ListForAllNamespaces", isNamespaced: false)
    }
    add("watch/\(collectionPath)", [.watch(isList: true)], "List")
    add("watch/\(collectionPath)/{name}", [.watch(isList: false)])
    return entries
  }

  private func part(of resource: ServedResource, _ part: ServedResource) -> [Entry] {
    let word = ByteString(part.name.dropFirst(resource.name.count + 1))
    let collectionPath =
      resource.isNamespaced ? "namespaces/{namespace}/\(resource.name)" : resource.name
    var entry = Entry(
      path: "\(root)/\(collectionPath)/{name}/\(word)", resource: part,
      operations: OpenAPIOperation.connection(word, part.verbs)
        ?? OpenAPIOperation.object(part.verbs, isSubresource: true),
      suffix: word.prefix(1).uppercased() + word.dropFirst(), isNamespaced: resource.isNamespaced)
    guard word == "proxy" else { return [entry] }
    let first = entry
    entry.path += "/{path}"
    entry.suffix += "WithPath"
    return [first, entry]
  }
}

extension OpenAPIPaths.Entry {
  /// The kind that appears in each `operationId`.
  private var kind: ByteString { resource.type?.kind ?? resource.kind.kind }

  /// The group in upper camel case, without the suffix `.k8s.io`.
  private var group: ByteString {
    let name = resource.group.isEmpty ? "core" : resource.group
    let parts = (name.hasSuffix(".k8s.io") ? ByteString(name.dropLast(7)) : name)
      .split { $0 == "." || $0 == "-" }
    return parts.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
  }

  /// The path-level parameters: those of the path template, and those that all operations share.
  var parameters: [OpenAPIParameter] {
    let all = operations.map(\.parameters)
    let shared = (all.first ?? []).filter { parameter in
      all.allSatisfy { $0.contains(parameter) }
    }
    let isConnection = operations.contains { $0.action == "connect" }
    return (OpenAPIParameter.names(in: path) + shared + (isConnection ? [] : [.init("pretty")]))
      .sorted { ($0.name, $0.isInPath ? 0 : 1) < ($1.name, $1.isInPath ? 0 : 1) }
  }

  /// The OpenAPI tag, which groups the operations of a group version.
  var tag: ByteString {
    group.prefix(1).lowercased() + group.dropFirst() + "_" + resource.version
  }

  func identifier(_ operation: OpenAPIOperation) -> ByteString {
    let version = resource.version.prefix(1).uppercased() + resource.version.dropFirst()
    let method = operation.method.prefix(1).uppercased() + operation.method.dropFirst()
    return operation.word + group + version + (operation.action == "connect" ? method : "")
      + (operation.action == "deletecollection" ? "Collection" : "")
      + (isNamespaced ? "Namespaced" : "") + kind + suffix
  }
}
