internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The Namespace that Argo CD creates from the `managedNamespaceMetadata` of an Application.
struct ManagedNamespace {
  let application: Sync
  let object: RenderedObject
  let isSelected: Bool

  init?(of item: RepositoryReader.Item) {
    let value = item.object.value
    guard Sync.isApplication(value),
      let policy = value[path: "spec", "syncPolicy"],
      policy.list("syncOptions").contains("CreateNamespace=true"),
      let metadata = policy["managedNamespaceMetadata"], metadata.object != nil
    else { return nil }
    let name = value.string("spec", "destination", "namespace")
    if name.isEmpty { return nil }

    let namespace = Value.object(["apiVersion": "v1", "kind": "Namespace"])
      .with("metadata", metadata.with("name", .string(name)))
    application = Sync(application: item.object)
    object = RenderedObject(namespace, from: item.object.origin)
    isSelected = item.isSelected
  }
}

extension Repository {
  /// Adds a cluster, with those of the Namespaces for which it has no manifest.
  func add(_ cluster: ClusterManifests, creating namespaces: [ManagedNamespace]) {
    if namespaces.isEmpty { return add(cluster) }
    var defined: [ByteString: Value] = [:]
    for file in cluster.files {
      file.forEachObject(mentioning: ["Namespace"]) { node in
        guard node["kind"]?.string == "Namespace" else { return }
        defined[node.value.string("metadata", "name")] = node.value
      }
    }

    var created: [any ManifestFile] = []
    for namespace in namespaces {
      let value = namespace.object.value
      let name = value.string("metadata", "name")
      guard let other = defined[name] else {
        defined[name] = value
        created.append(file(for: namespace.object, isSelected: namespace.isSelected))
        continue
      }
      let labels = value[path: "metadata", "labels"]?.object?.members ?? []
      let agrees = labels.allSatisfy { other[path: "metadata", "labels", $0.name] == $0.value }
      guard !agrees, namespace.isSelected else { continue }
      let subject: ByteString = """
        managedNamespaceMetadata of \(namespace.application.title), because the Namespace \(name) \
        is also defined elsewhere
        """
      skip(namespace.object.origin, Omission(.otherSource, subject))
    }
    let files = created + cluster.files
    add(ClusterManifests(files, name: cluster.name, isDeclared: cluster.isDeclared))
  }
}
