public import APIMachinery

/// What the API server allows when objects are replaced, kind by kind.
public enum UpdatePolicy {
  /// Kinds whose objects come to be when somebody replaces one that is not there.
  private static let creating: Set<String> = [
    "/Endpoints", "/Event", "/LimitRange", "/PodTemplate", "/Service", "events.k8s.io/Event",
    "coordination.k8s.io/Lease", "coordination.k8s.io/LeaseCandidate",
    "discovery.k8s.io/EndpointSlice", "node.k8s.io/RuntimeClass", "rbac.authorization.k8s.io/Role",
    "rbac.authorization.k8s.io/ClusterRole", "rbac.authorization.k8s.io/RoleBinding",
    "rbac.authorization.k8s.io/ClusterRoleBinding",
  ]

  /// Kinds whose objects are only replaced by those who name the version that they know.
  private static let careful: Set<String> = [
    "apiextensions.k8s.io/CustomResourceDefinition", "apiregistration.k8s.io/APIService",
    "coordination.k8s.io/Lease", "coordination.k8s.io/LeaseCandidate", "node.k8s.io/RuntimeClass",
    "policy/PodDisruptionBudget", "storage.k8s.io/CSIDriver", "storage.k8s.io/CSINode",
    "storage.k8s.io/CSIStorageCapacity", "storage.k8s.io/VolumeAttachment",
  ]

  /// Whether replacing an object that is not there creates it.
  public static func allowsCreation(_ kind: String) -> Bool { creating.contains(kind) }

  /// Whether an object can be replaced without naming its version.
  public static func isUnconditional(_ kind: String, isCustom: Bool) -> Bool {
    !isCustom && !careful.contains(kind) && !kind.hasPrefix("admissionregistration.k8s.io/")
  }
}

extension UpdatePolicy {
  /// Whether the deletion of an object is answered with the object, and not with a `Status`.
  public static func returnsDeletedObject(_ type: ResourceType) -> Bool {
    answered.contains(type.groupedKind)
  }

  /// Kinds that answer with the object when it is gone; the others say who it was.
  private static let answered: Set<String> = [
    "/PersistentVolume", "/PersistentVolumeClaim", "/Pod", "/PodTemplate", "/ResourceQuota",
    "/Service", "/ServiceAccount", "resource.k8s.io/DeviceClass", "resource.k8s.io/ResourceClaim",
    "resource.k8s.io/ResourceClaimTemplate", "resource.k8s.io/ResourceSlice",
    "storage.k8s.io/CSIDriver", "storage.k8s.io/CSINode", "storage.k8s.io/StorageClass",
    "storage.k8s.io/VolumeAttachment", "storage.k8s.io/VolumeAttributesClass",
  ]
}
