public import Documents

/// Holds back the deletion of a CRD until its custom resources are gone.
public enum CRDFinalizer {
  /// The finalizer by which a definition waits until its objects are gone.
  public static let finalizer = "customresourcecleanup.apiextensions.k8s.io"

  /// A definition that is to be deleted, as the request for that leaves it: marked, and held back until its objects are
  /// gone.
  public static func marked(_ definition: Value, time: Value) -> Value {
    var conditions = StatusConditions(of: definition, time: time)
    conditions.set(
      "Terminating", true, "InstanceDeletionPending",
      "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon")
    let finalizers = definition.list("metadata", "finalizers")
    return conditions.applied(to: definition).withMetadata {
      $0["deletionTimestamp"] = time
      if !finalizers.contains(.string(finalizer)) {
        $0["finalizers"] = .array(finalizers + [.string(finalizer)])
      }
    }
  }
}
