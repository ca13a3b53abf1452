internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What applies a folder to a cluster: a Flux Kustomization, or a source of an Argo CD Application.
final class Sync {
  enum Tool {
    case flux(FluxKustomization)
    case argo(ArgoApplication, ArgoSource)
  }

  let object: RenderedObject
  let tool: Tool

  /// The kinds whose objects lead to further objects.
  static let leadingKinds: Set<ByteString> = [
    "Application", "ApplicationSet", "Kustomization", "ResourceSet",
  ]

  init(_ object: RenderedObject, _ tool: Tool) {
    self.object = object
    self.tool = tool
  }

  static func all(in object: RenderedObject) -> [Sync] {
    if let flux = FluxKustomization(object.value) { return [Sync(object, .flux(flux))] }
    guard let application = ArgoApplication(object.value) else { return [] }
    return application.sources.filter { $0.path != nil }.map {
      Sync(object, .argo(application, $0))
    }
  }

  var flux: FluxKustomization? {
    if case .flux(let settings) = tool { settings } else { nil }
  }

  var namespace: ByteString { object.value.string("metadata", "namespace") }

  var name: ByteString { object.value.string("metadata", "name") }

  var title: ByteString { object.title }

  /// Returns the path in the object of one of its settings.
  func field(_ name: ByteString) -> ByteString {
    switch tool {
    case .flux: "spec.\(name)"
    case .argo(_, let source): "\(source.field).\(name)"
    }
  }

  /// The fields that may change its objects, and that are not evaluated.
  var unmodelled: [ByteString] {
    switch tool {
    case .flux(let settings): settings.unmodelled
    case .argo(let application, let source): application.unmodelled + source.unmodelled
    }
  }

  /// The spec without the fields that are often patched, but change no object.
  var effectiveSpec: Value {
    let ignored: [ByteString] = ["interval", "serviceAccountName", "timeout"]
    return ignored.reduce(object.value["spec"] ?? Value.emptyObject) { $0.with($1, nil) }
  }

  // MARK: Source

  var writtenPath: ByteString {
    switch tool {
    case .flux(let settings): settings.path
    case .argo(_, let source): source.path ?? ""
    }
  }

  /// The steps of the path, which is relative to the root of the source.
  var path: [Substring] { Paths.steps(of: String(writtenPath)) }

  /// Flux's source object, or Argo CD's repository with its revision.
  var source: ByteString {
    switch tool {
    case .flux(let settings): settings.source.title
    case .argo(_, let source): source.version
    }
  }

  /// Whether the source is the one that Flux's installers create for the cluster's own repository.
  /// In another namespace it may be a tenant's, unless the sync has the installer's name too.
  var hasBootstrapSource: Bool {
    guard let source = flux?.source, source.name == "flux-system" else { return false }
    return source.namespace.isEmpty || source.namespace == "flux-system" || name == "flux-system"
  }

  /// Whether the source is an archive, which may hold any subfolder of the repository.
  var hasPackedSource: Bool { flux.map { $0.source.kind != "GitRepository" } ?? false }

  var hasArtifactSource: Bool { flux?.source.kind == "ExternalArtifact" }

  /// Returns the owner and the name of a repository, which its HTTPS and SSH addresses share.
  static func normalized(url: ByteString) -> ByteString {
    let parts = url.lowercased().split { $0 == "/" || $0 == ":" || $0 == "@" }
    let name = parts.suffix(2).joined(separator: "/")
    return name.hasSuffix(".git") ? ByteString(name.dropLast(4)) : name
  }

  // MARK: Applying

  /// The cluster that gets the objects; nil for the one that has this sync.
  var destination: ByteString? {
    switch tool {
    case .flux(let settings): settings.kubeConfig.map { "\(namespace)/\($0)" }
    case .argo(let application, _): application.destination.remoteName
    }
  }

  var applier: Applier {
    switch tool {
    case .flux: .flux
    case .argo(let application, _): .argoCD(syncOptions: application.syncOptions)
    }
  }

  /// The field that gives its objects their namespace, and its value.
  var targetNamespace: (field: ByteString, name: ByteString) {
    switch tool {
    case .flux(let settings): ("spec.targetNamespace", settings.targetNamespace)
    case .argo(let application, _):
      ("spec.destination.namespace", application.destination.namespace)
    }
  }

  /// Adds the metadata that the tool sets when it applies an object.
  func completed(_ object: Value) -> Value {
    guard object["metadata"]?.object != nil else { return object }
    var object = object

    switch tool {
    case .argo(let application, _):
      let namespace = application.destination.namespace
      if Value.isMissing(object[path: "metadata", "namespace"]), !namespace.isEmpty {
        object = object.with(path: ["metadata", "namespace"], .string(namespace))
      }
    case .flux(let settings):
      for (field, entries) in settings.commonMetadata {
        let own = object[path: "metadata", field] ?? .null
        // A field of the wrong type stays, so that validation reports it.
        guard own.isNull || own.object != nil else { continue }
        for entry in entries {
          object = object.with(path: ["metadata", field, entry.name], entry.value)
        }
      }
    }
    return object
  }
}

extension ArgoApplication.Destination {
  /// The server or the name of another cluster; nil for the one in which Argo CD runs.
  var remoteName: ByteString? { isLocal ? nil : server.isEmpty ? name : server }
}
