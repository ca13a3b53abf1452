@_exported public import KindRules

/// Pods, and the volumes and runtimes that they use.
package enum PodStrategies {
  package static let all: [any ResourceStrategy] = [
    PersistentVolumeStrategy(), PersistentVolumeClaimStrategy(), PodStrategy(),
    PodTemplateStrategy(), RuntimeClassStrategy(), CSIDriverStrategy(), CSINodeStrategy(),
    CSIStorageCapacityStrategy(), StorageClassStrategy(), VolumeAttachmentStrategy(),
    VolumeAttributesClassStrategy(),
  ]
}
