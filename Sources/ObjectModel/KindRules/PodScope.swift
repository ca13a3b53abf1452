package import KeelsonAPITypes
internal import KeelsonDocuments

/// The context that the validation of containers needs from the enclosing pod spec.
package struct PodScope {
  package var spec = PodSpec(.null)
  /// The volumes without errors. As in kube-apiserver, only those can be mounted.
  package var volumes = KeyedList<Volume>(.init(), by: \.name)
  package var claims = KeyedList<PodResourceClaim>(.init(), by: \.name)
  /// The volumes that environment variables can refer to; nil until one does.
  package var declaredVolumes: KeyedList<Volume>?

  package init(_ spec: PodSpec) {
    (self.spec, claims) = (spec, KeyedList(spec.resourceClaims, by: \.name))
  }

  init() {}
}
