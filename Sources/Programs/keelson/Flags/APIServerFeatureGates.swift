internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The feature gates of the Kubernetes release that Keelson follows. All but one are fixed at their defaults.
enum APIServerFeatureGates {
  /// The gate that can be turned off, for a cluster that relies on a webhook for token or access reviews.
  static let exemptsReviews = "ExcludeAdmissionWebhookVirtualResources"

  /// Returns whether the entries of `--feature-gates` turn `exemptsReviews` off.
  static func callWebhooksForReviews(_ entries: [String]) throws(FlagError) -> Bool {
    try settings(entries)[exemptsReviews] == false
  }

  private static func settings(_ entries: [String]) throws(FlagError) -> [String: Bool] {
    var settings: [String: Bool] = [:]
    for entry in entries {
      let sides = entry.filter { $0 != " " }.trimmingPrefix("kube:").split(separator: "=")
      guard sides.count == 2, let value = FlagValues.boolean(String(sides[1])) else {
        throw FlagError(description: "--feature-gates: \"\(entry)\" is not GATE=true or GATE=false")
      }
      settings[String(sides[0])] = value
    }
    return settings
  }

  /// Throws unless the entries of `--feature-gates` leave every fixed gate at its default.
  static func requireDefaults(_ entries: [String]) throws(FlagError) {
    for (gate, value) in try settings(entries).sorted(by: { $0.key < $1.key }) {
      if gate == exemptsReviews || gates(defaultingTo: value).contains(gate[...]) { continue }
      let isKnown = gate == "AllBeta" || gates(defaultingTo: !value).contains(gate[...])
      let reason =
        isKnown
        ? "Keelson has only the defaults of Kubernetes \(Schema.release)"
        : "Kubernetes \(Schema.release) has no such gate"
      throw FlagError(description: "--feature-gates: \(gate)=\(value) is not supported: \(reason)")
    }
  }

  static func contains(_ gate: String) -> Bool {
    [true, false].contains { gates(defaultingTo: $0).contains(gate.trimmingPrefix("kube:")) }
  }

  private static func gates(defaultingTo value: Bool) -> [Substring] {
    (value ? enabled : disabled).split(whereSeparator: \.isWhitespace)
  }

  // The lists follow the folder test/compatibility_lifecycle/reference of Kubernetes' source. A gate whose
  // default has changed is in both, so that a command line which worked before still starts.
  private static let enabled = """
    APIResponseCompression APIServerIdentity APIServerTracing AggregatedDiscoveryRemoveBetaType
    AllowParsingUserUIDFromCertAuth AllowServiceExternalIPs AllowUnsafeMalformedObjectDeletion
    AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AtomicFIFO AuthorizeNodeWithSelectors
    AuthorizePodWebsocketUpgradeCreatePermission AuthorizeWithSelectors BtreeWatchCache
    CPUManagerPolicyBetaOptions CPUManagerPolicyOptions CRDObservedGenerationTracking
    CRDValidationRatcheting CSIServiceAccountTokenSecrets ClearingNominatedNodeNameAfterBinding
    ClientsAllowCARotation ClientsAllowTLSCacheGC ClusterTrustBundle ClusterTrustBundleProjection
    ComponentFlagz ComponentStatusz ConcurrentWatchObjectDecode ConsistentListFromCache
    ConstrainedImpersonation ContainerCheckpoint ContainerRestartRules ContextualLogging
    CustomCPUCFSQuotaPeriod CustomResourceFieldSelectors DRAAdminAccess DRAConsumableCapacity
    DRADeviceBindingConditions DRADeviceTaintRules DRADeviceTaints DRAExtendedResource
    DRAFractionalCapacityRange DRAPartitionableDevices DRAPrioritizedList
    DRAResourceClaimDeviceStatus DRAResourceClaimGranularStatusAuthorization
    DRASchedulerFilterTimeout DeclarativeValidation DeclarativeValidationBeta
    DeploymentReplicaSetTerminatingReplicas DetectCacheInconsistency DisableAllocatorDualWrite
    DisableCPUQuotaWithExclusiveCPUs DisableNodeKubeProxyVersion DynamicResourceAllocation EnvFiles
    EtcdRangeStream ExcludeAdmissionWebhookVirtualResources ExecProbeTimeout
    ExtendWebSocketsToKubelet ExternalServiceAccountTokenSigner GracefulNodeShutdown
    GracefulNodeShutdownBasedOnPodPriority HPAConfigurableTolerance HPAGeneration
    HPAOptimizedSelectorStore HPAScaleToZero HostnameOverride HugepageAwareEviction
    ImageMaximumGCAge ImageVolume InOrderInformers InOrderInformersBatchProcess
    InPlacePodLevelResourcesVerticalScaling InPlacePodVerticalScaling
    InPlacePodVerticalScalingInitContainers InformerResourceVersion JobBackoffLimitPerIndex
    JobManagedBy JobPodReplacementPolicy JobSuccessPolicy KubeProxyIPVS KubeletCgroupDriverFromCRI
    KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletFineGrainedAuthz
    KubeletInUserNamespace KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet
    KubeletPodResourcesListUseActivePods KubeletSeparateDiskGC
    KubeletServiceAccountTokenForCredentialProviders KubeletTracing ListFromCacheSnapshot
    LogarithmicScaleDown LoggingBetaOptions ManifestBasedAdmissionControlConfig
    MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread
    MatchLabelKeysInPodTopologySpreadSelectorMerge MaxUnavailableStatefulSet MemoryQoS
    MultiCIDRServiceAllocator MutableCSINodeAllocatableCount MutablePodResourcesForSuspendedJobs
    MutableSchedulingDirectivesForSuspendedJobs MutatingAdmissionPolicy NFTablesNetlink
    NFTablesProxyMode NodeControllerLeaseCircuitBreaker NodeDeclaredFeatures
    NodeInclusionPolicyInPodTopologySpread NodeLogQuery NodeSwap NominatedNodeNameForExpectation
    OpenAPIEnums OpportunisticBatching OrderedNamespaceDeletion PLEGOnDemandRelist
    PersistentVolumeClaimUnusedSinceTime PodCertificateRequest PodDeletionCost PodLevelResources
    PodLevelResourcesFixDefaulting PodLevelResourcesFixKubeletQOSClass PodLifecycleSleepAction
    PodLifecycleSleepActionAllowZero PodObservedGenerationTracking
    PodReadyToStartContainersCondition PodSchedulingReadiness PodTopologyLabelsAdmission PodsAPI
    PortForwardWebsockets PreferSameTrafficDistribution PreventStaticPodAPIReferences ProcMountType
    RecoverVolumeExpansionFailure RecursiveReadOnlyMounts RelaxedDNSSearchValidation
    RelaxedEnvironmentVariableValidation RelaxedServiceNameValidation ReloadKubeletClientCAFile
    ReloadKubeletServerCertificateFile RemoteRequestHeaderUID ResilientWatchCacheInitialization
    ResourceHealthStatus ResourceHealthStatusMessage RestartAllContainersOnContainerExits
    RetryGenerateName RotateKubeletServerCertificate SELinuxChangePolicy SELinuxMount
    SELinuxMountReadWriteOncePod SchedulerAsyncPreemption SchedulerPopFromBackoffQ
    SchedulerQueueingHints SeparateTaintEvictionController ServiceAccountNodeAudienceRestriction
    ServiceAccountTokenJTI ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation
    ServiceAccountTokenPodNodeInfo ServiceCIDRStatusFieldWiping SidecarContainers
    SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet StaleControllerConsistencyHPA
    StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet
    StaleControllerConsistencyStatefulSet StatefulSetSemanticRevisionComparison
    StorageCapacityScoring StorageNamespaceIndex StorageVersionHash StorageVersionMigrator
    StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf StrictIPCIDRValidation
    StructuredAuthenticationConfiguration StructuredAuthenticationConfigurationEgressSelector
    StructuredAuthenticationConfigurationJWKSMetrics SupplementalGroupsPolicy SystemdWatchdog
    TokenRequestServiceAccountUIDValidation TopologyManagerPolicyBetaOptions
    TopologyManagerPolicyOptions TranslateStreamCloseWebsocketRequests
    UnauthenticatedHTTP2DOSMitigation UnknownVersionInteroperabilityProxy UnlockWhileProcessingFIFO
    UserNamespacesSupport VolumeAttributesClass VolumeLimitScaling
    WatchCacheInitializationPostStartHook WatchList WatchListClient WatchListCompression
    WebhookRoundTripLoadBalancing WinDSR WinOverlay WindowsGracefulNodeShutdown
    """

  private static let disabled = """
    APIServerWebhookAuthenticationToken APIServingWithRoutine AllAlpha AllowDNSOnlyNodeCSR
    AllowInsecureKubeletCertificateSigningRequests AllowOverwriteTerminationGracePeriodSeconds
    AllowUnsafeMalformedObjectDeletion AtomicWriteVolumeUserFields CBORServingAndStorage
    CPUManagerPolicyAlphaOptions CRIListStreaming CSIVolumeHealth
    ChangeContainerStatusOnKubeletRestart ClientsAllowCBOR ClientsPreferCBOR
    CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook
    ClusterTrustBundle ClusterTrustBundleProjection CompositePodGroup ConcurrentWatchObjectDecode
    ConsistentListFromCacheSkipTimeoutFallback ContainerStopSignals
    ControllerManagerReleaseLeaderElectionLockOnExit CoordinatedLeaderElection
    CrossNamespaceVolumeDataSource DRADerivedAttributes DRADeviceCompatibilityGroups
    DRADeviceTaintRules DRAListTypeAttributes DRANodeAllocatableResources DRAOptionalNodeOperations
    DRAPartitionableDevicesType DRAResourcePoolStatus DRAWorkloadResourceClaims
    DeclarativeValidationTakeover DefaultPodSysctls EmptyDirVolumeMode EventedPLEG
    EvictionRequestAPI GRPCContainerProbeTLS GangScheduling GenericWorkload GitRepoVolumeDriver
    H2CContainerProbe HPAScaleToZero ImageVolumeWithDigest InPlacePodVerticalScalingExclusiveCPUs
    InPlacePodVerticalScalingExclusiveMemory InPlacePodVerticalScalingMemoryBackedVolumes
    InPlacePodVerticalScalingSchedulerPreemption InterPodAffinityHostnameFastPath KMSv1
    KubeProxyNFTablesLocalhostNodePorts KubeletAllocatedPodsEndpoint KubeletInUserNamespace
    KubeletRegistrationGetOnExistsOnly LocalStorageCapacityIsolationFSQuotaMonitoring
    LoggingAlphaOptions ManifestBasedAdmissionControlConfig MaxUnavailableStatefulSet MemoryQoS
    MutablePVNodeAffinity NativeHistograms NodeLifecycleConditions
    PersistentVolumeClaimUnusedSinceTime PodAndContainerStatsFromCRI PodCertificateRequest
    PodGroupPreemptionPolicy PodLevelResourceManagers PodLogsQuerySplitStreams PodsAPI QOSReserved
    ReduceDefaultCrashLoopBackOffDecay RuntimeClassInImageCriApi SELinuxMount SchedulerAsyncAPICalls
    SchedulerPreQueueingHints SeparateCacheWatchRPC ShardedListAndWatch StatefulSetRecreateStrategy
    StorageCapacityScoring StorageVersionAPI StorageVersionMigrator
    TaintTolerationComparisonOperators TopologyAwareWorkloadScheduling
    TopologyManagerPolicyAlphaOptions UserNamespacesHostNetworkSupport VolumeBindMountOptions
    VolumeLimitScaling WindowsCPUAndMemoryAffinity WindowsHostNetwork WorkloadAwarePreemption
    WorkloadWithJob
    """
}
