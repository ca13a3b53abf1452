public import Documents

/// Holds back the deletion of a CRD until its custom resources are gone.
public enum CRDFinalizer {
  /// The finalizer by which a definition waits until its objects are gone.
  public static let finalizer = "customresourcecleanup.apiextensions.k8s.io"

  /// A definition that is to be deleted, as the request for that leaves it: marked, and held back until its objects are
  /// gone.
  public static func marked(_ crd: Value, time: Value) -> Value {
    var conditions = StatusConditions(of: crd, time: time)
    conditions.set(
      "Terminating", true, "InstanceDeletionPending",
      "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon")
    let finalizers = crd.list("metadata", "finalizers")
    return conditions.applied(to: crd).withMetadata {
      $0["deletionTimestamp"] = time
      if !finalizers.contains(.string(finalizer)) {
        $0["finalizers"] = .array(finalizers + [.string(finalizer)])
      }
    }
  }
}
