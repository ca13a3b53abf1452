internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The finalizer that blocks the deletion of a CRD until its custom resources are deleted.
public enum CRDFinalizer {
  public static let finalizer = "customresourcecleanup.apiextensions.k8s.io"

  /// Marks a CRD as terminating, and adds the finalizer that keeps it until its custom resources are deleted.
  public static func marked(_ crd: Value, time: Value) -> Value {
    var conditions = StatusConditions(of: crd, time: time)
    conditions.set(
      "Terminating", true, "InstanceDeletionPending",
      "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon")
    var crd = conditions.applied(to: crd)
    crd.metadata.deletionTimestamp = time.string
    if !crd.metadata.finalizers.contains(finalizer) { crd.metadata.finalizers.append(finalizer) }
    return crd
  }
}
