internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Which kinds of a cluster are namespaced, and which CRDs define them. An object's own namespace
/// does not tell, because kustomize and Argo CD also give one to cluster-scoped custom resources.
struct KindScopes {
  struct Scope {
    let isNamespaced: Bool
    /// Whether it is more than a guess from the name of the kind.
    var isCertain = true
  }

  /// By group and kind.
  private var crds: [[ByteString]: (name: ByteString, scope: Scope)] = [:]

  init(of objects: [Value]) {
    for crd in objects where crd["kind"] == "CustomResourceDefinition" {
      let key = [crd.string("spec", "group"), crd.string("spec", "names", "kind")]
      let scope = Scope(isNamespaced: crd[path: "spec", "scope"] != "Cluster")
      crds[key] = (crd.string("metadata", "name"), scope)
    }
  }

  func scope(of object: Value) -> Scope {
    let apiVersion = object.string("apiVersion")
    let kind = object.string("kind")
    if let type = ResourceTable.kubernetes.type(apiVersion: apiVersion, kind: kind) {
      return Scope(isNamespaced: type.isNamespaced)
    }
    if Applier.hasNamespacedKind(apiVersion: apiVersion, kind: kind) {
      return Scope(isNamespaced: true)
    }
    return crds[Self.key(of: object)]?.scope
      ?? Scope(isNamespaced: !Applier.seemsClusterScoped(kind: kind), isCertain: false)
  }

  /// Returns the CRD of the cluster that an object needs. Flux and Argo CD bring their own.
  func crd(of object: Value) -> ObjectName? {
    let apiVersion = object.string("apiVersion")
    if Applier.hasNamespacedKind(apiVersion: apiVersion, kind: object.string("kind")) { return nil }
    return crds[Self.key(of: object)].map { ObjectName("CustomResourceDefinition", $0.name) }
  }

  private static func key(of object: Value) -> [ByteString] {
    [ResourceTable.groupAndVersion(object.string("apiVersion")).group, object.string("kind")]
  }
}
