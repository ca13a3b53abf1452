internal import APITypes
internal import Documents

/// The context that the validation of containers needs from the enclosing pod spec.
struct PodScope {
  var spec = PodSpec(.null)
  /// The volumes without errors. As in kube-apiserver, only those can be mounted.
  var volumes = KeyedList<Volume>(.init(), by: \.name)
  var claims = KeyedList<PodResourceClaim>(.init(), by: \.name)
  /// The volumes that environment variables can refer to; nil until one does.
  var declaredVolumes: KeyedList<Volume>?
}
