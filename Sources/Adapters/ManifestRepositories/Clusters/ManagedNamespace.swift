internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The Namespace that Argo CD creates from the `managedNamespaceMetadata` of an Application.
struct ManagedNamespace {
  let application: RenderedObject
  /// The cluster that gets it; nil for the one that has the Application.
  let destination: ByteString?
  private(set) var object: RenderedObject

  init?(of application: RenderedObject) {
    guard let settings = ArgoApplication(application.value), settings.createsNamespace,
      let metadata = settings.namespaceMetadata, !settings.destination.namespace.isEmpty
    else { return nil }

    let namespace = Value.object(["apiVersion": "v1", "kind": "Namespace"])
      .with("metadata", metadata.with("name", .string(settings.destination.namespace)))
    self.application = application
    destination = settings.destination.remoteName
    object = RenderedObject(namespace, from: application.origin)
    object.inherit(from: application)
  }
}

extension Cluster {
  /// Returns the managed Namespaces that have no manifest, and notes for those that contradict one.
  func createdNamespaces() -> (objects: [RenderedObject], notes: [Note]) {
    var defined: [ByteString: Value] = [:]
    for value in objects.map(\.value) where value["kind"] == "Namespace" {
      defined[value.string("metadata", "name")] = value
    }

    var created: [RenderedObject] = []
    var notes: [Note] = []
    for namespace in namespaces {
      let value = namespace.object.value
      let name = value.string("metadata", "name")
      guard let other = defined[name] else {
        defined[name] = value
        created.append(namespace.object)
        continue
      }
      let labels = value[path: "metadata", "labels"]?.object?.members ?? []
      if labels.allSatisfy({ other[path: "metadata", "labels", $0.name] == $0.value }) { continue }
      let subject: ByteString = """
        managedNamespaceMetadata of \(namespace.application.title), because the Namespace \(name) \
        is also defined elsewhere
        """
      notes.append(Note(Omission(.unmodelled, subject), about: namespace.application))
    }
    return (created, notes)
  }
}
