# How Kubernetes 1.37, which Keelson follows, differs from the kube-apiserver 1.34 of the tests.

# Gates that are off by default in 1.34 and on in 1.37 (pkg/features/kube_features.go). The test turns them on.
featureGates:
  - ClearingNominatedNodeNameAfterBinding
  - ClusterTrustBundle
  - ClusterTrustBundleProjection
  - ContainerRestartRules
  - DRAConsumableCapacity
  - DRADeviceBindingConditions
  - DRADeviceTaints
  - DRAExtendedResource
  - DRAPartitionableDevices
  - DeploymentReplicaSetTerminatingReplicas
  - EnvFiles
  - HPAConfigurableTolerance
  - HPAScaleToZero
  - HostnameOverride
  - ImageVolume
  - MaxUnavailableStatefulSet
  - MutableCSINodeAllocatableCount
  - NominatedNodeNameForExpectation
  - PodCertificateRequest
  - PodTopologyLabelsAdmission
  - RelaxedServiceNameValidation
  - ResourceHealthStatus
  - SELinuxMount
  - StrictIPCIDRValidation

# The versions in which 1.34 has the kinds that are stable in 1.37. Both servers serve them in the test.
versions: [certificates.k8s.io/v1beta1, resource.k8s.io/v1alpha3]

# Fields that a member sets by itself, and 1.34 lacks. They are removed from its objects before the comparison.
addedFields:
  CSIDriver: spec.preventPodSchedulingIfMissing
  CSINode: status
  DeviceTaintRule: status
  HorizontalPodAutoscaler: metadata.generation

# Fields that are never generated, as TYPE.FIELD, each with its reason.
fields:
  resource.v1.Device.consumesCounters: 1.34 needs the counter sets in the same slice, which 1.36 forbids (validateResourceSliceSpec)
  resource.v1alpha3.DeviceTaintSelector.deviceClassName: removed in 1.35
  resource.v1alpha3.DeviceTaintSelector.selectors: removed in 1.35

# `pattern` is searched in "KIND: SIGNATURE: kube-apiserver's side: the member's side". `evidence` is in the source of 1.36 or 1.37.
# `stored`, if given, must occur in the object's JSON from before the request.
differences:
  - pattern: pods with pod-level resources cannot be resized
    evidence: InPlacePodLevelResourcesVerticalScaling is on (ValidatePodResize).
  - pattern: resources for non-sidecar init containers are immutable|only cpu and memory resources for (init or )?sidecar containers are mutable
    evidence: InPlacePodVerticalScalingInitContainers is on, and the error names the init container (ValidatePodResize).
  - pattern: extra cause \S*initContainers\[\]\.resizePolicy\[\]\.restartPolicy Invalid
    evidence: validateInitContainers rejects RestartContainer unless the container is a sidecar.
  - pattern: restartPolicyRules are not allowed for init containers with restart policy Always
    evidence: RestartAllContainersOnContainerExits is on (validateInitContainerRestartPolicy).
  - pattern: 'missing cause \S*volumes\[\]\.csi\.driver Invalid.*csi\.driver: Required value'
    evidence: ValidateCSIDriverName returns after reporting an empty name.
  - pattern: extra cause status\.extendedResourceClaimStatus\.requestMappings\[\]\.requestName Duplicate
    evidence: validatePodExtendedResourceClaimStatus includes the request in the key of a mapping.
  - pattern: extra cause \S*initContainers\[\]\.restartPolicy Required
    evidence: validateInitContainerRestartPolicy requires a policy beside restart rules.
  - pattern: '^StorageClass: missing cause (parameters|provisioner|reclaimPolicy) Forbidden: .*field is immutable'
    evidence: ValidateStorageClassUpdate in pkg/apis/storage/validation reports these with ValidateImmutableField.
  - pattern: '^RuntimeClass: missing cause scheduling\.tolerations\.tolerations'
    evidence: validateTolerations in pkg/apis/node/validation no longer appends "tolerations" a second time.
  - pattern: '^RuntimeClass: (missing cause handler Invalid|extra cause handler Required): .*handler: Required value'
    evidence: ValidateRuntimeClass in pkg/apis/node/validation reports an empty handler as required.
  - pattern: 'missing cause \S*(attacher|csi\.driver|drivers\[\]\.name) Invalid: .*(attacher|driver|name): Invalid value: \\"\\"'
    evidence: ValidateCSIDriverName in pkg/apis/core/validation returns after it has reported an empty name.
  - pattern: '^VolumeAttachment: extra cause spec\.(attacher|source\.persistentVolumeName) (Invalid|TooLong): .*field is immutable'
    evidence: ValidateVolumeAttachment in pkg/apis/storage/validation checks these names, and so updates do too.
  - pattern: '^CSIDriver: warning spec\.serviceAccountTokenInSecrets'
    evidence: The field and its warning are behind the gate CSIServiceAccountTokenSecrets, which 1.34 lacks.
  - pattern: '^Service: warning spec\.externalIPs is deprecated'
    evidence: GetWarningsForService in pkg/api/service has this warning.
  - pattern: '^ServiceCIDR: stored (status|managedFields\.\(\w+ \)\.status)'
    evidence: The gate ServiceCIDRStatusFieldWiping, which 1.34 lacks, makes the main resource ignore the status.
  - pattern: '^Job: .*cause spec\.template Invalid: .*: "(200 |.*spec\.template\.spec: Invalid value)'
    stored: '"suspend": true'
    evidence: a suspended Job may change more, and the error names spec.template.spec (validatePodTemplateUpdate, MutablePodResourcesForSuspendedJobs)
  - pattern: '^Job: .*missing cause status\.startTime Required: .*startTime cannot be removed'
    evidence: a changed startTime is Invalid, and a resumed Job may change it (ValidateJobStatusUpdate)
  - pattern: '^HorizontalPodAutoscaler: \w+ cause spec\.maxReplicas \w+: .*Invalid value: 0: must be greater than 0'
    evidence: a maxReplicas of 0 is a missing value (validateHorizontalPodAutoscalerSpec)
  - pattern: '^ResourceClaim: missing cause spec\.devices\..*spec: Invalid value: .*field is immutable'
    evidence: an update only checks that the spec is unchanged (ValidateResourceClaimUpdate)
  - pattern: '^(Resource\w+): missing cause (spec\.\S*(requests|firstAvailable|devices|sharedCounters)\[\]\.name|status\.reservedFor\[\]\.uid|status\.devices\[\]\.deviceID) Duplicate'
    evidence: the error for a duplicate names the list element (validateSet in pkg/apis/resource/validation)
  - pattern: '^(Resource\w+|DeviceClass): missing cause \S*\.driver Invalid: .*driver: Invalid value: \\"\\"'
    evidence: an empty driver name is only Required (ValidateCSIDriverName)
  - pattern: '^ResourceSlice: missing cause spec\.devices\[\]\.attributes\[\] Required'
    evidence: an attribute without a value is Invalid (validateDeviceAttribute)
  - pattern: '^ResourceSlice: missing cause spec\.\S*(attributes|capacity|counters)\[\] (Invalid|Required|TooLong)'
    evidence: the error for a key names the map (validateMap in pkg/apis/resource/validation)
  - pattern: '^ResourceSlice: .*extra cause spec Invalid: .*only one of `sharedCounters` or `devices`'
    evidence: a slice has counters or devices, but not both (validateResourceSliceSpec)
  - pattern: '^ResourceSlice: stored (spec\.devices: null|managedFields\S* \S*spec\.devices|managedFields\.\(Update \): "<absent>": \{"f:spec": \{"f:devices": \{\}\}\}$)'
    evidence: ResourceSliceSpec.Devices has omitempty (k8s.io/api/resource/v1/types.go).
  - pattern: '^Job: missing cause spec\.template Invalid'
    stored: '"suspend": true'
    evidence: A suspended Job may change its resources (validatePodTemplateUpdate, MutablePodResourcesForSuspendedJobs).
  - pattern: '^ServiceCIDR: (stored managedFields\.\(Apply \): \{"f:status"|.*missing cause status\.\S* FieldManagerConflict)'
    evidence: ServiceCIDRStatusFieldWiping makes the status a reset field.
  - pattern: '^Resource\w+: missing cause \S*requests\[\]\.(exactly|firstAvailable).*but multiple fields are set'
    evidence: validateDeviceRequest validates neither of the two if both are set.
