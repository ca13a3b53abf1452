internal import KeelsonPrimitives

extension FieldDescriptions {
  static let podStatus = """
    core.v1.PodStatus
     allocatedResources The total requests that the node has admitted for the pod.
     conditions What is true of the pod: whether it has a node, is initialized, and is ready.
     containerStatuses The state of each container.
     ephemeralContainerStatuses The state of each container that was added later.
     extendedResourceClaimStatus The ResourceClaim that the scheduler created for the pod's extended resources.
     hostIP The address of the node.
     hostIPs The node's IP addresses, one for each IP family.
     initContainerStatuses The state of each init container.
     message Why the pod is in this state, for people.
     nodeAllocatableResourceClaimStatuses The node resources, such as CPU and memory, that the pod got through claims.
     nominatedNodeName The node on which the scheduler expects to place the pod, for example after preemption.
     observedGeneration The metadata.generation that this status reflects.
     phase The lifecycle phase: Pending, Running, Succeeded, Failed or Unknown.
     podIP The address of the pod.
     podIPs The addresses of the pod, at most one for each IP family.
     qosClass How early the pod is stopped when its node runs out of memory.
     reason Why the pod is in this state, in one word.
     resize Deprecated in favour of the conditions PodResizePending and PodResizeInProgress.
     resourceClaimStatuses The ResourceClaims that were created from templates for the pod.
     resources The pod-level requests and limits that are in effect.
     startTime When the node accepted the pod.
    core.v1.ContainerStatus
     allocatedResources The requests that the node has admitted for the container.
     allocatedResourcesStatus The health of the container's devices.
     containerID The runtime's ID of the container, as RUNTIME://ID.
     image The image that the container runs, as the runtime has resolved it.
     imageID The runtime's ID of that image.
     lastState How the previous instance of the container ended.
     name The container's name in the spec.
     ready Whether the container passes its readiness probe.
     resources The requests and limits that are in effect.
     restartCount How often the container has been restarted.
     started Whether the container has finished its postStart hook and passed its startup probe.
     state Whether the container is waiting, running or terminated.
     stopSignal The signal that will stop the container.
     user The identity with which the container's first process started.
     volumeMounts The state of the container's mounts.
    core.v1.ResourceStatus
     name The resource's name, or claim:CLAIM/REQUEST for a claim.
     resources The health of each device.
    core.v1.ResourceHealth
     health Healthy, Unhealthy or Unknown.
     message The driver's explanation of the health.
     resourceID The ID of the device.
    core.v1.ContainerState
     running Set while the container runs.
     terminated Set once the container has exited.
     waiting Set while the container has not started.
    core.v1.ContainerStateRunning,core.v1.ContainerStateTerminated
     startedAt When the container started.
    core.v1.ContainerStateTerminated
     containerID The runtime's ID of the container, as RUNTIME://ID.
     exitCode The exit code of the container's process.
     finishedAt When the container exited.
     message The termination message, or the runtime's explanation.
     reason Why the container exited, such as Completed, Error or OOMKilled.
     signal The signal that ended the process.
    core.v1.ContainerStateWaiting
     message Details about the wait.
     reason Why the container has not started, such as ImagePullBackOff or CrashLoopBackOff.
    core.v1.ContainerUser
     linux The identity on Linux.
    core.v1.LinuxContainerUser
     gid The primary group ID.
     supplementalGroups The IDs of the other groups.
     uid The user ID.
    core.v1.VolumeMountStatus
     mountPath Where the volume is mounted in the container.
     name The name of the volume.
     readOnly Whether the mount is read-only.
     recursiveReadOnly Whether mounts below a read-only mount are read-only too: Enabled or Disabled.
     volumeStatus Details that depend on the type of the volume.
    core.v1.VolumeStatus
     image The status of an image volume.
    core.v1.ImageVolumeStatus
     imageRef The digest of the mounted image.
    core.v1.PodExtendedResourceClaimStatus
     requestMappings Which request of the claim serves each container's extended resource.
     resourceClaimName The name of the generated ResourceClaim.
    core.v1.ContainerExtendedResourceRequest
     containerName The container that requests the resource.
     requestName The request in the generated ResourceClaim.
     resourceName The name of the extended resource.
    core.v1.HostIP,core.v1.PodIP
     ip An IPv4 or IPv6 address.
    core.v1.NodeAllocatableResourceClaimStatus
     containers The containers that use the claim.
     resourceClaimName The name of the ResourceClaim.
     mapping The node resources that the claim's devices stand for.
     overhead The node resources that the claim's devices need besides.
    core.v1.PodResourceClaimStatus
     name The name of the entry in spec.resourceClaims.
     resourceClaimName The generated ResourceClaim. Unset if none was needed.
    """
}
