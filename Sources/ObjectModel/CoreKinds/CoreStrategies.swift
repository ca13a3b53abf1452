@_exported public import KeelsonKindRules

/// The kinds of the core group, and of the storage and node groups, which embed its volumes and resources.
package enum CoreStrategies {
  package static let all: [any ResourceStrategy] = [
    ConfigMapStrategy(), EndpointsStrategy(), EventStrategy(), LimitRangeStrategy(),
    NamespaceStrategy(), NodeStrategy(), PersistentVolumeStrategy(),
    PersistentVolumeClaimStrategy(), PodStrategy(), PodTemplateStrategy(),
    ReplicationControllerStrategy(), ResourceQuotaStrategy(), SecretStrategy(), ServiceStrategy(),
    ServiceAccountStrategy(), RuntimeClassStrategy(), CSIDriverStrategy(), CSINodeStrategy(),
    CSIStorageCapacityStrategy(), StorageClassStrategy(), VolumeAttachmentStrategy(),
    VolumeAttributesClassStrategy(),
  ]
}
