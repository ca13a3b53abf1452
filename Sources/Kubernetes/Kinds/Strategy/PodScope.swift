internal import Documents

/// The context that the validation of containers needs from the enclosing pod spec.
struct PodScope {
  var spec = Value.null
  /// The volumes without errors. As in kube-apiserver, only those can be mounted.
  var volumes = KeyedList()
  var claims = KeyedList()
  /// The volumes that environment variables can refer to; nil until one does.
  var declaredVolumes: KeyedList?
}
