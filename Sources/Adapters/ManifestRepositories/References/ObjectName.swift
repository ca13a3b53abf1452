internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// Identifies an object of a kind that Flux or Argo CD can refer to.
package struct ObjectName: Hashable, Sendable {
  package let kind: ByteString
  /// Empty for a cluster-scoped kind, and if the object may be in any.
  package let namespace: ByteString
  package let name: ByteString

  private static let sourceGroup: ByteString = "source.toolkit.fluxcd.io"
  private static let groups: [ByteString: ByteString] = [
    "ConfigMap": "", "Secret": "", "Namespace": "", "AppProject": "argoproj.io",
    "CustomResourceDefinition": "apiextensions.k8s.io",
    "Kustomization": "kustomize.toolkit.fluxcd.io", "HelmRelease": "helm.toolkit.fluxcd.io",
    "Bucket": sourceGroup, "ExternalArtifact": sourceGroup, "GitRepository": sourceGroup,
    "HelmChart": sourceGroup, "HelmRepository": sourceGroup, "OCIRepository": sourceGroup,
  ]

  static let kindsOfFlux = Set(groups.filter { $0.value.hasSuffix(".toolkit.fluxcd.io") }.keys)

  /// The source that Flux's installers create. It may also be of another kind.
  static let bootstrapSource = ObjectName("GitRepository", "flux-system", in: "flux-system")

  init(_ kind: ByteString, _ name: ByteString, in namespace: ByteString = "") {
    self.kind = kind
    self.namespace = kind == "Namespace" || kind == "CustomResourceDefinition" ? "" : namespace
    self.name = name
  }

  /// Returns nil for an object of any other kind.
  init?(of object: Value) {
    let group = ResourceTable.groupAndVersion(object.string("apiVersion")).group
    guard Self.groups[object.string("kind")] == group else { return nil }
    self.init(
      object.string("kind"), object.string("metadata", "name"),
      in: object.string("metadata", "namespace"))
  }

  /// Nil if no reference can have the kind, which the schema of its object then reports.
  package var group: ByteString? { Self.groups[kind] }

  var isOfFlux: Bool { Self.kindsOfFlux.contains(kind) }

  var isSource: Bool { group == Self.sourceGroup }

  var path: ByteString { namespace.isEmpty ? name : "\(namespace)/\(name)" }

  var title: ByteString { "\(kind) \(path)" }

  /// Returns an object's own name, and those of the objects that its controller creates for it.
  package static func all(dueTo object: Value) -> [ObjectName] {
    let namespace = object.string("metadata", "namespace")
    var names = [ObjectName(of: object), GeneratedSecret(for: object)?.name].compactMap(\.self)
    if let own = names.first, isCopiedToOtherNamespaces(object) {
      names.append(ObjectName(own.kind, own.name))
    }

    let spec = object["spec"] ?? .null
    switch object.string("kind") {
    case "ArtifactGenerator":
      names += spec.list("artifacts").map {
        ObjectName("ExternalArtifact", $0.string("name"), in: namespace)
      }
    case "ObjectBucketClaim":
      names += ["ConfigMap", "Secret"].map {
        ObjectName($0, object.string("metadata", "name"), in: namespace)
      }
    case "FluxInstance":
      let name = spec.string("sync", "name", or: namespace)
      names.append(ObjectName(spec.string("sync", "kind"), name, in: namespace))
    case "HelmRelease" where spec[path: "install", "createNamespace"] == true:
      names.append(ObjectName("Namespace", spec.string("targetNamespace")))
    case "Application":
      guard let application = ArgoApplication(object), application.createsNamespace else { break }
      names.append(ObjectName("Namespace", application.destination.namespace))
    default: break
    }
    return names
  }

  /// Whether it has an annotation of Reflector or kubernetes-replicator.
  private static func isCopiedToOtherNamespaces(_ object: Value) -> Bool {
    let annotations = object[path: "metadata", "annotations"]?.object?.members ?? []
    return annotations.contains {
      $0.name.hasPrefix("reflector.v1.k8s.emberstack.com/reflection-auto")
        || $0.name.hasPrefix("replicator.v1.mittwald.de/replicate-to")
    }
  }
}

/// A set of names in which an empty namespace matches any.
package struct ObjectNames {
  /// The namespaces that have an object, by its name without a namespace.
  private var namespaces: [ObjectName: Set<ByteString>] = [:]

  package init() {}

  package mutating func insert(_ names: [ObjectName]) {
    for name in names {
      namespaces[ObjectName(name.kind, name.name), default: []].insert(name.namespace)
    }
  }

  package func contains(_ name: ObjectName) -> Bool {
    guard let found = namespaces[ObjectName(name.kind, name.name)] else { return false }
    return name.namespace.isEmpty || found.contains(name.namespace) || found.contains("")
  }

  var all: [ObjectName] {
    namespaces.flatMap { key, namespaces in
      namespaces.map { ObjectName(key.kind, key.name, in: $0) }
    }
  }

  /// Returns the objects that a wrong name may mean: in another namespace, of another kind of
  /// source, or with a similar spelling.
  func suggestions(for wrong: ObjectName) -> [ObjectName] {
    let related = all.filter { $0.kind == wrong.kind || $0.isSource && wrong.isSource }
      .sorted { $0.title < $1.title }
    let sameName = related.filter { $0.name == wrong.name }
    if !sameName.isEmpty { return Array(sameName.prefix(3)) }

    let sameKind = related.filter { $0.kind == wrong.kind }
    let nearest = EditDistance.nearest(wrong.name, among: sameKind.map(\.name)).first
    let similar = sameKind.filter { $0.name == nearest }
    let local = similar.filter { $0.namespace == wrong.namespace }
    return Array((local.isEmpty ? similar : local).prefix(3))
  }
}
