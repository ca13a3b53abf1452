internal import KeelsonPrimitives

extension FieldDescriptions {
  static let claims = """
    core.v1.PersistentVolumeClaim A request for storage, which is bound to a PersistentVolume.
    core.v1.PersistentVolumeClaimSpec
     accessModes How the volume must be mountable: ReadWriteOnce, ReadWriteOncePod, ReadOnlyMany or ReadWriteMany.
     dataSource A VolumeSnapshot or a claim whose contents fill the new volume.
     dataSourceRef Like dataSource, but also for any kind that has a volume populator.
     resources The storage that the volume must have. Raising the request expands a bound volume.
     selector Restricts the PersistentVolumes that can be bound, by their labels.
     storageClassName The StorageClass of the volume. If unset, the default class; if empty, no class.
     volumeAttributesClassName The VolumeAttributesClass that the driver applies to the volume. It can be changed later.
     volumeMode Filesystem (default), or Block for a raw device.
     volumeName The PersistentVolume to which the claim is bound.
    core.v1.TypedLocalObjectReference,core.v1.TypedObjectReference
     apiGroup The object's API group. Unset for the core group.
     kind The object's kind.
     name The object's name.
    core.v1.TypedObjectReference
     namespace The object's namespace, which must allow the reference with a ReferenceGrant.
    core.v1.VolumeResourceRequirements
     limits The most storage that the volume may have.
     requests The least storage that the volume must have, under the key storage.
    core.v1.PersistentVolumeClaimStatus
     accessModes The access modes of the bound volume.
     allocatedResourceStatuses The progress of an expansion, by resource.
     allocatedResources The size to which the volume is being expanded. Quotas count it if it exceeds the request.
     capacity The actual size of the bound volume.
     conditions Observations about the claim, such as a pending resize.
     currentVolumeAttributesClassName The VolumeAttributesClass that is in effect.
     modifyVolumeStatus The progress of a change of the VolumeAttributesClass.
     phase Pending, Bound, or Lost if the volume no longer exists.
    core.v1.ModifyVolumeStatus
     status Pending, InProgress, or Infeasible if the driver has rejected the change.
     targetVolumeAttributesClassName The VolumeAttributesClass that is being applied.
    """
}
