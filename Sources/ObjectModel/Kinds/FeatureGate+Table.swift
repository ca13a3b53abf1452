internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension FeatureGate {
  /// The gates that are off in a supported release, and affect stored objects.
  ///
  /// `scripts/generate/update-kubernetes` prints the gates of new fields. The defaults are those in Kubernetes'
  /// `pkg/features/kube_features.go`. Remove a row when the gate is on in every `KubernetesRelease`.
  static let all = [
    FeatureGate("ClusterTrustBundle", enabledIn: .v1dot37, kinds: ["ClusterTrustBundle"]),
    FeatureGate(
      "ClusterTrustBundleProjection", enabledIn: .v1dot37,
      Field(\VolumeProjection.clusterTrustBundle)),
    FeatureGate("DRADeviceTaintRules", enabledIn: .v1dot37, kinds: ["DeviceTaintRule"]),
    FeatureGate(
      "HPAGeneration", addedIn: .v1dot37, enabledIn: .v1dot37,
      Field(\HorizontalPodAutoscalerCondition.observedGeneration)),
    FeatureGate(
      "HPAScaleToZero", enabledIn: .v1dot37, Field(\HorizontalPodAutoscalerSpec.minReplicas, is: 0),
      Field(\AutoscalingV1HorizontalPodAutoscalerSpec.minReplicas, is: 0)),
    FeatureGate(
      "KubeletInUserNamespace", addedIn: .v1dot37, enabledIn: .v1dot37,
      Field(\NodeSystemInfo.runningInUserNamespace)),
    FeatureGate(
      "MaxUnavailableStatefulSet", enabledIn: .v1dot37,
      Field(\RollingUpdateStatefulSetStrategy.maxUnavailable)),
    FeatureGate(
      "PodCertificateRequest", enabledIn: .v1dot37, kinds: ["PodCertificateRequest"],
      Field(\VolumeProjection.podCertificate)),
    FeatureGate(
      "SELinuxMount", enabledIn: .v1dot37,
      Field(\PodSecurityContext.seLinuxChangePolicy, is: "MountOption")),
    FeatureGate("StorageVersionMigrator", enabledIn: .v1dot37, kinds: ["StorageVersionMigration"]),
    FeatureGate(
      "VolumeLimitScaling", enabledIn: .v1dot37, Field(\CSIDriverSpec.preventPodSchedulingIfMissing)
    ),

    FeatureGate("ContainerStopSignals", Field(\Lifecycle.stopSignal)),
    FeatureGate(
      "CoordinatedLeaderElection", Field(\LeaseSpec.strategy), Field(\LeaseSpec.preferredHolder)),
    FeatureGate(
      "DRAListTypeAttributes", Field(\DeviceAttribute.bools), Field(\DeviceAttribute.ints),
      Field(\DeviceAttribute.strings), Field(\DeviceAttribute.versions)),
    FeatureGate(
      "DRANodeAllocatableResources", Field(\PodStatus.nodeAllocatableResourceClaimStatuses)),
    FeatureGate("GenericWorkload", Field(\PodSpec.schedulingGroup)),
    FeatureGate("ImageVolumeWithDigest", Field(\VolumeMountStatus.volumeStatus)),

    FeatureGate(
      "AtomicWriteVolumeUserFields", addedIn: .v1dot37, Field(\ClusterTrustBundleProjection.user),
      Field(\ConfigMapVolumeSource.defaultUser), Field(\DownwardAPIVolumeFile.user),
      Field(\DownwardAPIVolumeSource.defaultUser), Field(\KeyToPath.user),
      Field(\PodCertificateProjection.user), Field(\ProjectedVolumeSource.defaultUser),
      Field(\SecretVolumeSource.defaultUser), Field(\ServiceAccountTokenProjection.user)),
    FeatureGate(
      "CSIVolumeHealth", addedIn: .v1dot37, Field(\CSINodeStatus.storageHealth),
      Field(\PersistentVolumeClaimStatus.healthStatus), Field(\PodStatus.volumeHealth)),
    FeatureGate(
      "DRADerivedAttributes", addedIn: .v1dot37, Field(\DeviceSubRequest.derivedAttributes),
      Field(\ExactDeviceRequest.derivedAttributes)),
    FeatureGate(
      "DRADeviceCompatibilityGroups", addedIn: .v1dot37,
      Field(\DeviceCounterConsumption.compatibilityGroups)),
    FeatureGate(
      "DRANodeAllocatableResources", addedIn: .v1dot37, Field(\Device.nodeAllocatableResources)),
    FeatureGate(
      "DRAOptionalNodeOperations", addedIn: .v1dot37,
      Field(\DeviceRequestAllocationResult.skipNodeOperations),
      Field(\ResourceSliceSpec.skipNodeOperations)),
    FeatureGate(
      "DRAPartitionableDevicesType", addedIn: .v1dot37,
      Field(\ResourceSliceSpec.partitionTypeAttribute)),
    FeatureGate("EmptyDirVolumeMode", addedIn: .v1dot37, Field(\EmptyDirVolumeSource.mode)),
    FeatureGate("EvictionRequestAPI", addedIn: .v1dot37, Field(\PodSpec.evictionResponders)),
    FeatureGate("GRPCContainerProbeTLS", addedIn: .v1dot37, Field(\GRPCAction.mode)),
    FeatureGate("H2CContainerProbe", addedIn: .v1dot37, Field(\HTTPGetAction.protocol)),
    FeatureGate(
      "InPlacePodVerticalScalingSchedulerPreemption", addedIn: .v1dot37,
      Field(\NodeSpec.podPreemptionPolicy)),
    FeatureGate("VolumeBindMountOptions", addedIn: .v1dot37, Field(\VolumeMount.bindMountOptions)),
    FeatureGate("WorkloadWithJob", addedIn: .v1dot37, Field(\JobSpec.scheduling)),
  ]
}
