internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Which kinds of a cluster are namespaced. An object's own namespace does not tell, because
/// kustomize and Argo CD also give one to cluster-scoped custom resources.
struct KindScopes {
  enum Scope { case namespaced, probablyNamespaced, cluster }

  private var custom: [ByteString: Scope] = [:]

  init(of objects: [Value]) {
    for crd in objects where crd["kind"] == "CustomResourceDefinition" {
      custom[crd.string("spec", "names", "kind")] =
        crd[path: "spec", "scope"] == "Cluster" ? .cluster : .namespaced
    }
  }

  func scope(of object: Value) -> Scope {
    let apiVersion = object.string("apiVersion")
    let kind = object.string("kind")
    if let type = ResourceTable.kubernetes.type(apiVersion: apiVersion, kind: kind) {
      return type.isNamespaced ? .namespaced : .cluster
    }
    if Applier.hasNamespacedKind(apiVersion: apiVersion, kind: kind) { return .namespaced }
    return custom[kind] ?? (Applier.seemsClusterScoped(kind: kind) ? .cluster : .probablyNamespaced)
  }
}
