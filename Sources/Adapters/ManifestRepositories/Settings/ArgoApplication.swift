internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The settings of an Argo CD Application, as of Argo CD 3.5.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification.
struct ArgoApplication {
  struct Destination {
    let name: ByteString
    let server: ByteString
    /// The namespace for objects that name none.
    let namespace: ByteString

    /// Whether it is the cluster in which Argo CD runs.
    var isLocal: Bool {
      server.isEmpty
        ? name.isEmpty || name == "in-cluster" : server.hasPrefix("https://kubernetes.default.svc")
    }
  }

  /// A file that a chart takes its values from, in another source of the Application.
  struct SharedValueFile {
    let field: ByteString
    let source: ArgoSource
    let path: [Substring]
    let isOptional: Bool
  }

  let project: ByteString
  let destination: Destination
  let sources: [ArgoSource]
  let syncOptions: [ByteString]
  /// The labels and annotations that Argo CD gives to the namespace of the destination.
  let namespaceMetadata: Value?
  /// The fields outside its sources that may change its objects, and that are not evaluated.
  let unmodelled: [ByteString]

  /// Returns nil for an object of another kind.
  init?(_ object: Value) {
    guard object.isOf(kind: "Application", group: "argoproj.io") else { return nil }
    var spec = Fields(object["spec"], at: "spec")
    spec.ignore("ignoreDifferences", "info", "revisionHistoryLimit")

    project = spec.string("project")
    destination = spec.nested("destination") {
      Destination(
        name: $0.string("name"), server: $0.string("server"), namespace: $0.string("namespace"))
    }
    (syncOptions, namespaceMetadata) = spec.nested("syncPolicy") { policy in
      // These say when Argo CD applies. A template easily gives them the wrong type.
      policy.ignore("retry", "manualDefaults")
      policy.nested("automated") { automated in
        for name: ByteString in ["enabled", "prune", "selfHeal", "allowEmpty"] {
          _ = automated.flag(name)
        }
      }
      let metadata = policy.read("managedNamespaceMetadata", as: \.object)
      return (policy.strings("syncOptions"), metadata.map(Value.object))
    }

    let listed = spec.list("sources").enumerated().map { ArgoSource($1, at: "spec.sources[\($0)]") }
    let dry = spec.nested("sourceHydrator") { hydrator in
      // These name the branches that get the rendered objects.
      hydrator.ignore("syncSource", "hydrateTo")
      return hydrator.read("drySource") { ArgoSource($0, at: "spec.sourceHydrator.drySource") }
    }
    let single = spec.read("source") { ArgoSource($0, at: "spec.source") }
    sources = listed.isEmpty ? [dry ?? single].compactMap(\.self) : listed
    unmodelled = spec.unread
  }

  var createsNamespace: Bool { syncOptions.contains("CreateNamespace=true") }

  /// The entries of `valueFiles` that have the form `$REF/PATH`.
  var sharedValueFiles: [SharedValueFile] {
    sources.flatMap { chart in
      chart.valueFiles.compactMap { field, name in
        let steps = Paths.steps(of: String(name))
        let reference = steps.first.map { ByteString($0) }
        guard let source = sources.first(where: { "$" + $0.ref == reference }),
          ArgoSource.isPlainPath(ByteString(name.dropFirst()))
        else { return nil }
        return SharedValueFile(
          field: field, source: source, path: Array(steps.dropFirst()),
          isOptional: chart.ignoresMissingValueFiles)
      }
    }
  }
}
