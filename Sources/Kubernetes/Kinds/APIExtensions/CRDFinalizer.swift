public import Documents
public import Primitives

/// The finalizer that blocks the deletion of a CRD until its custom resources are deleted.
public enum CRDFinalizer {
  public static let finalizer = "customresourcecleanup.apiextensions.k8s.io"

  /// Marks a CRD as terminating, and adds the finalizer that keeps it until its custom resources are deleted.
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
