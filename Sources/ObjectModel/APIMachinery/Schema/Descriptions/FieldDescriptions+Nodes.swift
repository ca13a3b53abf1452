internal import KeelsonPrimitives

extension FieldDescriptions {
  static let nodes = """
    core.v1.Node A machine that runs pods.
    core.v1.NodeSpec
     configSource Unused. It served dynamic kubelet configuration, which was removed.
     externalID Deprecated and unused.
     podCIDR The range from which the node's pods get their IP addresses.
     podCIDRs The pod ranges, one for each IP family. The first equals podCIDR.
     providerID The machine's ID at the cloud provider, as PROVIDER://ID.
     taints Marks that repel pods without a matching toleration.
     unschedulable Whether the scheduler places no new pods here. `kubectl cordon` sets it.
    core.v1.NodeConfigSource
     configMap The ConfigMap with the kubelet's configuration.
    core.v1.ConfigMapNodeConfigSource
     kubeletConfigKey The key that holds the KubeletConfiguration.
     name The ConfigMap's name.
     namespace The ConfigMap's namespace.
     resourceVersion The ConfigMap's resource version. Only in the status.
     uid The ConfigMap's UID. Only in the status.
    core.v1.Taint
     effect What happens to pods without a toleration: NoSchedule, PreferNoSchedule, or NoExecute, which also evicts them.
     key The key that tolerations match.
     timeAdded When the taint was added.
     value The value that tolerations with the operator Equal match.
    core.v1.NodeStatus
     addresses The IP addresses and hostnames at which the node is reachable.
     allocatable The resources that pods can request. Default: the capacity.
     capacity All resources of the machine.
     conditions The node's health, such as Ready and MemoryPressure.
     config Unused. It served dynamic kubelet configuration, which was removed.
     daemonEndpoints The ports of the node's daemons.
     declaredFeatures The names of the gated features that the kubelet supports.
     features What the container runtime supports.
     images The container images that are on the node.
     nodeInfo The machine's IDs and software versions.
     phase Deprecated and never set.
     runtimeHandlers The handlers that RuntimeClasses can name.
     volumesAttached The volumes that are attached to the machine.
     volumesInUse The attachable volumes that are mounted.
    core.v1.NodeAddress
     address An IP address or a DNS name.
     type Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS.
    core.v1.NodeConfigStatus
     active The configuration in use.
     assigned The configuration that the kubelet tries to use.
     error Why the assigned configuration is not active.
     lastKnownGood The configuration to which the kubelet falls back.
    core.v1.NodeDaemonEndpoints
     kubeletEndpoint Where the kubelet listens.
    core.v1.DaemonEndpoint
     Port The port number.
    core.v1.NodeFeatures
     supplementalGroupsPolicy Whether the runtime supports a pod's supplementalGroupsPolicy.
    core.v1.ContainerImage
     names The image's tags and digests.
     sizeBytes The image's size in bytes.
    core.v1.NodeSystemInfo
     runningInUserNamespace Whether the node runs in a user namespace.
     architecture The processor architecture, such as amd64.
     bootID An ID that changes with every boot.
     containerRuntimeVersion The runtime and its version, as RUNTIME://VERSION.
     kernelVersion The release of the kernel.
     kubeProxyVersion Deprecated and unreliable.
     kubeletVersion The version of the kubelet.
     machineID The ID in /etc/machine-id.
     operatingSystem The operating system, such as linux.
     osImage The distribution's name and version.
     swap The machine's swap space.
     systemUUID The UUID of the hardware.
    core.v1.NodeSwapStatus
     capacity The size of the swap space in bytes.
    core.v1.NodeRuntimeHandler
     features What the handler supports.
     name The handler's name. Empty for the default handler.
    core.v1.NodeRuntimeHandlerFeatures
     recursiveReadOnlyMounts Whether mounts can be recursively read-only.
     userNamespaces Whether pods can run in user namespaces.
    core.v1.AttachedVolume
     devicePath The path of the device on the node.
     name The unique name of the volume.
    """
}
