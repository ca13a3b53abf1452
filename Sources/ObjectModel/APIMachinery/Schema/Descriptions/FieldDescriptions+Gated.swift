internal import KeelsonPrimitives

extension FieldDescriptions {
  /// Fields whose feature gates are off by default, so that only objects from another server have them.
  static let gated = """
    core.v1.ClusterTrustBundleProjection,core.v1.DownwardAPIVolumeFile,core.v1.KeyToPath,core.v1.PodCertificateProjection,core.v1.ServiceAccountTokenProjection
     user The numeric ID of the file's owner.
    core.v1.ConfigMapVolumeSource,core.v1.DownwardAPIVolumeSource,core.v1.ProjectedVolumeSource,core.v1.SecretVolumeSource
     defaultUser The numeric ID of the owner of the files that name none.
    core.v1.EmptyDirVolumeSource
     mode The directory's permissions. Default: 0777.
    core.v1.GRPCAction
     mode Plaintext (default), or TLS without verification of the certificate.
    core.v1.HTTPGetAction
     protocol The version of HTTP. Default: HTTP/1.1.
    core.v1.VolumeMount
     bindMountOptions Any of noexec, nodev and nosuid.
    core.v1.PodSpec
     evictionResponders The controllers that take part in the pod's eviction.
    core.v1.EvictionResponder
     name Identifies the controller.
     priority Decides the order in which the controllers act.
    core.v1.NodeSpec
     podPreemptionPolicy Limits the preemption of pods on this node.
    core.v1.NodePodPreemptionPolicy
     disableResizePreemption While this list has an entry, no pod is preempted to resize another.
    core.v1.NodeAllocatableMappedResources,core.v1.NodeAllocatableOverheadResources
     name The name of the node's resource.
    core.v1.NodeAllocatableMappedResources
     quantity The allocated amount.
    core.v1.NodeAllocatableOverheadResources
     perContainer The amount for each container that uses the claim.
     perPod The amount for the pod.
    core.v1.PodStatus
     volumeHealth The health of the pod's volumes, as the node reports it.
    core.v1.PersistentVolumeClaimStatus
     healthStatus The health of the volume, as its controller reports it.
    core.v1.PodVolumeHealth
     name The name of the volume in the pod.
    core.v1.PodVolumeHealth,core.v1.VolumeHealthStatus
     healthConditions The volume's problems.
     lastTransitionTime When the problems last changed.
    core.v1.VolumeHealthCondition
     message Details for people.
     reason The cause, in one word.
     status DataLoss, Degraded or Inaccessible.
    batch.v1.JobSpec
     scheduling How the Job's pods are scheduled as a group.
    batch.v1.JobSchedulingConfiguration
     disruptionMode Whether the pods can be disrupted singly or only together.
     resourceClaims The claims that the pods share.
     schedulingConstraints Where the group may run.
     schedulingPolicy Whether the pods are scheduled singly or as a gang.
    scheduling.v1alpha3.WorkloadPodGroupDisruptionMode
     all The pods are disrupted together.
     single Each pod can be disrupted alone.
    scheduling.v1alpha3.WorkloadPodGroupResourceClaim
     name The name by which the pods refer to the claim.
     resourceClaimName An existing ResourceClaim.
     resourceClaimTemplateName The template from which a claim is created for the group.
    scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints
     topology The domains within which all pods must run.
    scheduling.v1alpha3.TopologyConstraint
     key The node label that defines the domains.
    scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy
     basic Each pod is scheduled alone.
     gang No pod is scheduled until enough of them fit.
    scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy
     minCount How many pods must fit.
    """
}
