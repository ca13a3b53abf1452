package import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
package import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRegistry

extension CRDRevision {
  /// Throws `crdChanged` if the CRD has been changed or deleted. Cheap enough for an event loop.
  package func check(in store: Store) throws(APIError) {
    if store.get(key, in: 0..<key.count).record?.revision.main != modRevision { throw .crdChanged }
  }
}
