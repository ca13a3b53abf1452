internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Rejects creates in a missing or terminating namespace, and protects the system's namespaces.
struct NamespaceLifecyclePlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .namespaceLifecycle }
  var resources: [ResourceType]? { nil }
  var creates: [ByteString] { ["*"] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    // An access review must not reveal whether its namespace exists.
    guard let name = chain.target.namespace, !chain.target.type.isVirtual else { return }
    guard let namespace = chain.namespace?.object else { throw .notFound(.namespaces, name) }
    guard namespace.metadata[\.deletionTimestamp] != nil else { return }

    var error = chain.forbidden(
      "unable to create new content in namespace \(name) because it is being terminated")
    error.details?.causes = [
      FieldError(
        .namespaceTerminating, (\GenericObject.metadata.namespace).fieldPath,
        "namespace \(name) is being terminated")
    ]
    throw error
  }

  func checkDeletion(_ chain: AdmissionChain) throws(APIError) {
    guard chain.target.type.isA(.namespaces),
      ["default", "kube-system", "kube-public"].contains(chain.target.name)
    else { return }
    throw chain.forbidden("this namespace may not be deleted")
  }
}
