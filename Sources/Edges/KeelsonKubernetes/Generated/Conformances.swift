// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import APITypes
internal import Primitives

extension APIVersions: Codable, CustomStringConvertible {}
extension ServerAddressByClientCIDR: Codable, CustomStringConvertible {}
extension BoundObjectReference: Codable, CustomStringConvertible {}
extension AuthenticationV1TokenRequest: Codable, CustomStringConvertible {}
extension TokenRequestSpec: Codable, CustomStringConvertible {}
extension TokenRequestStatus: Codable, CustomStringConvertible {}
extension AutoscalingV1Scale: Codable, CustomStringConvertible {}
extension ScaleSpec: Codable, CustomStringConvertible {}
extension ScaleStatus: Codable, CustomStringConvertible {}
extension AWSElasticBlockStoreVolumeSource: Codable, CustomStringConvertible {}
extension Affinity: Codable, CustomStringConvertible {}
extension AppArmorProfile: Codable, CustomStringConvertible {}
extension AttachedVolume: Codable, CustomStringConvertible {}
extension AzureDiskVolumeSource: Codable, CustomStringConvertible {}
extension AzureFilePersistentVolumeSource: Codable, CustomStringConvertible {}
extension AzureFileVolumeSource: Codable, CustomStringConvertible {}
extension Binding: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Binding", plural: "bindings", isNamespaced: true)
  }
}
extension CSIPersistentVolumeSource: Codable, CustomStringConvertible {}
extension CSIVolumeSource: Codable, CustomStringConvertible {}
extension Capabilities: Codable, CustomStringConvertible {}
extension CephFSPersistentVolumeSource: Codable, CustomStringConvertible {}
extension CephFSVolumeSource: Codable, CustomStringConvertible {}
extension CinderPersistentVolumeSource: Codable, CustomStringConvertible {}
extension CinderVolumeSource: Codable, CustomStringConvertible {}
extension ClientIPConfig: Codable, CustomStringConvertible {}
extension ClusterTrustBundleProjection: Codable, CustomStringConvertible {}
extension ComponentCondition: Codable, CustomStringConvertible {}
extension ComponentStatus: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ComponentStatus", plural: "componentstatuses", isNamespaced: false)
  }
}
extension ConfigMap: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ConfigMap", plural: "configmaps", isNamespaced: true)
  }
}
extension ConfigMapEnvSource: Codable, CustomStringConvertible {}
extension ConfigMapKeySelector: Codable, CustomStringConvertible {}
extension ConfigMapNodeConfigSource: Codable, CustomStringConvertible {}
extension ConfigMapProjection: Codable, CustomStringConvertible {}
extension ConfigMapVolumeSource: Codable, CustomStringConvertible {}
extension Container: Codable, CustomStringConvertible {}
extension ContainerExtendedResourceRequest: Codable, CustomStringConvertible {}
extension ContainerImage: Codable, CustomStringConvertible {}
extension ContainerPort: Codable, CustomStringConvertible {}
extension ContainerResizePolicy: Codable, CustomStringConvertible {}
extension ContainerRestartRule: Codable, CustomStringConvertible {}
extension ContainerRestartRuleOnExitCodes: Codable, CustomStringConvertible {}
extension ContainerState: Codable, CustomStringConvertible {}
extension ContainerStateRunning: Codable, CustomStringConvertible {}
extension ContainerStateTerminated: Codable, CustomStringConvertible {}
extension ContainerStateWaiting: Codable, CustomStringConvertible {}
extension ContainerStatus: Codable, CustomStringConvertible {}
extension ContainerUser: Codable, CustomStringConvertible {}
extension DaemonEndpoint: Codable, CustomStringConvertible {}
extension DownwardAPIProjection: Codable, CustomStringConvertible {}
extension DownwardAPIVolumeFile: Codable, CustomStringConvertible {}
extension DownwardAPIVolumeSource: Codable, CustomStringConvertible {}
extension EmptyDirVolumeSource: Codable, CustomStringConvertible {}
extension EndpointAddress: Codable, CustomStringConvertible {}
extension EndpointPort: Codable, CustomStringConvertible {}
extension EndpointSubset: Codable, CustomStringConvertible {}
extension Endpoints: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Endpoints", plural: "endpoints", isNamespaced: true)
  }
}
extension EnvFromSource: Codable, CustomStringConvertible {}
extension EnvVar: Codable, CustomStringConvertible {}
extension EnvVarSource: Codable, CustomStringConvertible {}
extension EphemeralContainer: Codable, CustomStringConvertible {}
extension EphemeralVolumeSource: Codable, CustomStringConvertible {}
extension Event: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension EventSeries: Codable, CustomStringConvertible {}
extension EventSource: Codable, CustomStringConvertible {}
extension ExecAction: Codable, CustomStringConvertible {}
extension FCVolumeSource: Codable, CustomStringConvertible {}
extension FileKeySelector: Codable, CustomStringConvertible {}
extension FlexPersistentVolumeSource: Codable, CustomStringConvertible {}
extension FlexVolumeSource: Codable, CustomStringConvertible {}
extension FlockerVolumeSource: Codable, CustomStringConvertible {}
extension GCEPersistentDiskVolumeSource: Codable, CustomStringConvertible {}
extension GRPCAction: Codable, CustomStringConvertible {}
extension GitRepoVolumeSource: Codable, CustomStringConvertible {}
extension GlusterfsPersistentVolumeSource: Codable, CustomStringConvertible {}
extension GlusterfsVolumeSource: Codable, CustomStringConvertible {}
extension HTTPGetAction: Codable, CustomStringConvertible {}
extension HTTPHeader: Codable, CustomStringConvertible {}
extension HostAlias: Codable, CustomStringConvertible {}
extension HostIP: Codable, CustomStringConvertible {}
extension HostPathVolumeSource: Codable, CustomStringConvertible {}
extension ISCSIPersistentVolumeSource: Codable, CustomStringConvertible {}
extension ISCSIVolumeSource: Codable, CustomStringConvertible {}
extension ImageVolumeSource: Codable, CustomStringConvertible {}
extension ImageVolumeStatus: Codable, CustomStringConvertible {}
extension KeyToPath: Codable, CustomStringConvertible {}
extension Lifecycle: Codable, CustomStringConvertible {}
extension LifecycleHandler: Codable, CustomStringConvertible {}
extension LimitRange: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "LimitRange", plural: "limitranges", isNamespaced: true)
  }
}
extension LimitRangeItem: Codable, CustomStringConvertible {}
extension LimitRangeSpec: Codable, CustomStringConvertible {}
extension LinuxContainerUser: Codable, CustomStringConvertible {}
extension LoadBalancerIngress: Codable, CustomStringConvertible {}
extension LoadBalancerStatus: Codable, CustomStringConvertible {}
extension LocalObjectReference: Codable, CustomStringConvertible {}
extension LocalVolumeSource: Codable, CustomStringConvertible {}
extension ModifyVolumeStatus: Codable, CustomStringConvertible {}
extension NFSVolumeSource: Codable, CustomStringConvertible {}
extension Namespace: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Namespace", plural: "namespaces", isNamespaced: false)
  }
}
extension NamespaceCondition: Codable, CustomStringConvertible {}
extension NamespaceSpec: Codable, CustomStringConvertible {}
extension NamespaceStatus: Codable, CustomStringConvertible {}
extension Node: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Node", plural: "nodes", isNamespaced: false)
  }
}
extension NodeAddress: Codable, CustomStringConvertible {}
extension NodeAffinity: Codable, CustomStringConvertible {}
extension NodeAllocatableResourceClaimStatus: Codable, CustomStringConvertible {}
extension NodeCondition: Codable, CustomStringConvertible {}
extension NodeConfigSource: Codable, CustomStringConvertible {}
extension NodeConfigStatus: Codable, CustomStringConvertible {}
extension NodeDaemonEndpoints: Codable, CustomStringConvertible {}
extension NodeFeatures: Codable, CustomStringConvertible {}
extension NodeRuntimeHandler: Codable, CustomStringConvertible {}
extension NodeRuntimeHandlerFeatures: Codable, CustomStringConvertible {}
extension NodeSelector: Codable, CustomStringConvertible {}
extension NodeSelectorRequirement: Codable, CustomStringConvertible {}
extension NodeSelectorTerm: Codable, CustomStringConvertible {}
extension NodeSpec: Codable, CustomStringConvertible {}
extension NodeStatus: Codable, CustomStringConvertible {}
extension NodeSwapStatus: Codable, CustomStringConvertible {}
extension NodeSystemInfo: Codable, CustomStringConvertible {}
extension ObjectFieldSelector: Codable, CustomStringConvertible {}
extension ObjectReference: Codable, CustomStringConvertible {}
extension PersistentVolume: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PersistentVolume", plural: "persistentvolumes", isNamespaced: false)
  }
}
extension PersistentVolumeClaim: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PersistentVolumeClaim", plural: "persistentvolumeclaims", isNamespaced: true)
  }
}
extension PersistentVolumeClaimCondition: Codable, CustomStringConvertible {}
extension PersistentVolumeClaimSpec: Codable, CustomStringConvertible {}
extension PersistentVolumeClaimStatus: Codable, CustomStringConvertible {}
extension PersistentVolumeClaimTemplate: Codable, CustomStringConvertible {}
extension PersistentVolumeClaimVolumeSource: Codable, CustomStringConvertible {}
extension PersistentVolumeSpec: Codable, CustomStringConvertible {}
extension PersistentVolumeStatus: Codable, CustomStringConvertible {}
extension PhotonPersistentDiskVolumeSource: Codable, CustomStringConvertible {}
extension Pod: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Pod", plural: "pods", isNamespaced: true)
  }
}
extension PodAffinity: Codable, CustomStringConvertible {}
extension PodAffinityTerm: Codable, CustomStringConvertible {}
extension PodAntiAffinity: Codable, CustomStringConvertible {}
extension PodCertificateProjection: Codable, CustomStringConvertible {}
extension PodCondition: Codable, CustomStringConvertible {}
extension PodDNSConfig: Codable, CustomStringConvertible {}
extension PodDNSConfigOption: Codable, CustomStringConvertible {}
extension PodExtendedResourceClaimStatus: Codable, CustomStringConvertible {}
extension PodIP: Codable, CustomStringConvertible {}
extension PodOS: Codable, CustomStringConvertible {}
extension PodReadinessGate: Codable, CustomStringConvertible {}
extension PodResourceClaim: Codable, CustomStringConvertible {}
extension PodResourceClaimStatus: Codable, CustomStringConvertible {}
extension PodSchedulingGate: Codable, CustomStringConvertible {}
extension PodSchedulingGroup: Codable, CustomStringConvertible {}
extension PodSecurityContext: Codable, CustomStringConvertible {}
extension PodSpec: Codable, CustomStringConvertible {}
extension PodStatus: Codable, CustomStringConvertible {}
extension PodTemplate: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PodTemplate", plural: "podtemplates", isNamespaced: true)
  }
}
extension PodTemplateSpec: Codable, CustomStringConvertible {}
extension PortStatus: Codable, CustomStringConvertible {}
extension PortworxVolumeSource: Codable, CustomStringConvertible {}
extension PreferredSchedulingTerm: Codable, CustomStringConvertible {}
extension Probe: Codable, CustomStringConvertible {}
extension ProjectedVolumeSource: Codable, CustomStringConvertible {}
extension QuobyteVolumeSource: Codable, CustomStringConvertible {}
extension RBDPersistentVolumeSource: Codable, CustomStringConvertible {}
extension RBDVolumeSource: Codable, CustomStringConvertible {}
extension ReplicationController: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ReplicationController", plural: "replicationcontrollers", isNamespaced: true)
  }
}
extension ReplicationControllerCondition: Codable, CustomStringConvertible {}
extension ReplicationControllerSpec: Codable, CustomStringConvertible {}
extension ReplicationControllerStatus: Codable, CustomStringConvertible {}
extension CoreV1ResourceClaim: Codable, CustomStringConvertible {}
extension ResourceFieldSelector: Codable, CustomStringConvertible {}
extension ResourceHealth: Codable, CustomStringConvertible {}
extension ResourceQuota: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ResourceQuota", plural: "resourcequotas", isNamespaced: true)
  }
}
extension ResourceQuotaSpec: Codable, CustomStringConvertible {}
extension ResourceQuotaStatus: Codable, CustomStringConvertible {}
extension ResourceRequirements: Codable, CustomStringConvertible {}
extension ResourceStatus: Codable, CustomStringConvertible {}
extension SELinuxOptions: Codable, CustomStringConvertible {}
extension ScaleIOPersistentVolumeSource: Codable, CustomStringConvertible {}
extension ScaleIOVolumeSource: Codable, CustomStringConvertible {}
extension ScopeSelector: Codable, CustomStringConvertible {}
extension ScopedResourceSelectorRequirement: Codable, CustomStringConvertible {}
extension SeccompProfile: Codable, CustomStringConvertible {}
extension Secret: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Secret", plural: "secrets", isNamespaced: true)
  }
}
extension SecretEnvSource: Codable, CustomStringConvertible {}
extension SecretKeySelector: Codable, CustomStringConvertible {}
extension SecretProjection: Codable, CustomStringConvertible {}
extension SecretReference: Codable, CustomStringConvertible {}
extension SecretVolumeSource: Codable, CustomStringConvertible {}
extension SecurityContext: Codable, CustomStringConvertible {}
extension Service: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Service", plural: "services", isNamespaced: true)
  }
}
extension ServiceAccount: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ServiceAccount", plural: "serviceaccounts", isNamespaced: true)
  }
}
extension ServiceAccountTokenProjection: Codable, CustomStringConvertible {}
extension ServicePort: Codable, CustomStringConvertible {}
extension ServiceSpec: Codable, CustomStringConvertible {}
extension ServiceStatus: Codable, CustomStringConvertible {}
extension SessionAffinityConfig: Codable, CustomStringConvertible {}
extension SleepAction: Codable, CustomStringConvertible {}
extension StorageOSPersistentVolumeSource: Codable, CustomStringConvertible {}
extension StorageOSVolumeSource: Codable, CustomStringConvertible {}
extension Sysctl: Codable, CustomStringConvertible {}
extension TCPSocketAction: Codable, CustomStringConvertible {}
extension Taint: Codable, CustomStringConvertible {}
extension Toleration: Codable, CustomStringConvertible {}
extension TopologySpreadConstraint: Codable, CustomStringConvertible {}
extension TypedLocalObjectReference: Codable, CustomStringConvertible {}
extension TypedObjectReference: Codable, CustomStringConvertible {}
extension Volume: Codable, CustomStringConvertible {}
extension VolumeDevice: Codable, CustomStringConvertible {}
extension VolumeMount: Codable, CustomStringConvertible {}
extension VolumeMountStatus: Codable, CustomStringConvertible {}
extension VolumeNodeAffinity: Codable, CustomStringConvertible {}
extension VolumeProjection: Codable, CustomStringConvertible {}
extension VolumeResourceRequirements: Codable, CustomStringConvertible {}
extension VolumeStatus: Codable, CustomStringConvertible {}
extension VsphereVirtualDiskVolumeSource: Codable, CustomStringConvertible {}
extension WeightedPodAffinityTerm: Codable, CustomStringConvertible {}
extension WindowsSecurityContextOptions: Codable, CustomStringConvertible {}
extension Eviction: Codable, CustomStringConvertible {}
extension APIResource: Codable, CustomStringConvertible {}
extension APIResourceList: Codable, CustomStringConvertible {}
extension Condition: Codable, CustomStringConvertible {}
extension DeleteOptions: Codable, CustomStringConvertible {}
extension MetaV1LabelSelector: Codable, CustomStringConvertible {}
extension LabelSelectorRequirement: Codable, CustomStringConvertible {}
extension ListMeta: Codable, CustomStringConvertible {}
extension ManagedFieldsEntry: Codable, CustomStringConvertible {}
extension ObjectMeta: Codable, CustomStringConvertible {}
extension OwnerReference: Codable, CustomStringConvertible {}
extension Preconditions: Codable, CustomStringConvertible {}
extension ShardInfo: Codable, CustomStringConvertible {}
extension Status: Codable, CustomStringConvertible {}
extension StatusCause: Codable, CustomStringConvertible {}
extension StatusDetails: Codable, CustomStringConvertible {}
extension WatchEvent: Codable, CustomStringConvertible {}
extension APIGroup: Codable, CustomStringConvertible {}
extension APIGroupList: Codable, CustomStringConvertible {}
extension GroupVersionForDiscovery: Codable, CustomStringConvertible {}
extension ApplyConfiguration: Codable, CustomStringConvertible {}
extension AuditAnnotation: Codable, CustomStringConvertible {}
extension ExpressionWarning: Codable, CustomStringConvertible {}
extension AdmissionregistrationV1JSONPatch: Codable, CustomStringConvertible {}
extension MatchCondition: Codable, CustomStringConvertible {}
extension MatchResources: Codable, CustomStringConvertible {}
extension MutatingAdmissionPolicy: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingAdmissionPolicy", plural: "mutatingadmissionpolicies", isNamespaced: false)
  }
}
extension MutatingAdmissionPolicyBinding: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingAdmissionPolicyBinding", plural: "mutatingadmissionpolicybindings", isNamespaced: false)
  }
}
extension MutatingAdmissionPolicyBindingSpec: Codable, CustomStringConvertible {}
extension MutatingAdmissionPolicySpec: Codable, CustomStringConvertible {}
extension MutatingWebhook: Codable, CustomStringConvertible {}
extension MutatingWebhookConfiguration: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration", plural: "mutatingwebhookconfigurations", isNamespaced: false)
  }
}
extension Mutation: Codable, CustomStringConvertible {}
extension NamedRuleWithOperations: Codable, CustomStringConvertible {}
extension ParamKind: Codable, CustomStringConvertible {}
extension ParamRef: Codable, CustomStringConvertible {}
extension RuleWithOperations: Codable, CustomStringConvertible {}
extension ServiceReference: Codable, CustomStringConvertible {}
extension TypeChecking: Codable, CustomStringConvertible {}
extension ValidatingAdmissionPolicy: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy", plural: "validatingadmissionpolicies", isNamespaced: false)
  }
}
extension ValidatingAdmissionPolicyBinding: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicyBinding", plural: "validatingadmissionpolicybindings", isNamespaced: false)
  }
}
extension ValidatingAdmissionPolicyBindingSpec: Codable, CustomStringConvertible {}
extension ValidatingAdmissionPolicySpec: Codable, CustomStringConvertible {}
extension ValidatingAdmissionPolicyStatus: Codable, CustomStringConvertible {}
extension ValidatingWebhook: Codable, CustomStringConvertible {}
extension ValidatingWebhookConfiguration: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration", plural: "validatingwebhookconfigurations", isNamespaced: false)
  }
}
extension Validation: Codable, CustomStringConvertible {}
extension Variable: Codable, CustomStringConvertible {}
extension WebhookClientConfig: Codable, CustomStringConvertible {}
extension CustomResourceColumnDefinition: Codable, CustomStringConvertible {}
extension CustomResourceConversion: Codable, CustomStringConvertible {}
extension CustomResourceDefinition: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", plural: "customresourcedefinitions", isNamespaced: false)
  }
}
extension CustomResourceDefinitionCondition: Codable, CustomStringConvertible {}
extension CustomResourceDefinitionNames: Codable, CustomStringConvertible {}
extension CustomResourceDefinitionSpec: Codable, CustomStringConvertible {}
extension CustomResourceDefinitionStatus: Codable, CustomStringConvertible {}
extension CustomResourceDefinitionVersion: Codable, CustomStringConvertible {}
extension CustomResourceSubresourceScale: Codable, CustomStringConvertible {}
extension CustomResourceSubresourceStatus: Codable, CustomStringConvertible {}
extension CustomResourceSubresources: Codable, CustomStringConvertible {}
extension CustomResourceValidation: Codable, CustomStringConvertible {}
extension ExternalDocumentation: Codable, CustomStringConvertible {}
extension JSONSchemaProps: Codable, CustomStringConvertible {}
extension ApiextensionsV1SelectableField: Codable, CustomStringConvertible {}
extension ApiextensionsV1ServiceReference: Codable, CustomStringConvertible {}
extension ApiextensionsV1ValidationRule: Codable, CustomStringConvertible {}
extension ApiextensionsV1WebhookClientConfig: Codable, CustomStringConvertible {}
extension WebhookConversion: Codable, CustomStringConvertible {}
extension APIService: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiregistration.k8s.io/v1", kind: "APIService", plural: "apiservices", isNamespaced: false)
  }
}
extension APIServiceCondition: Codable, CustomStringConvertible {}
extension APIServiceSpec: Codable, CustomStringConvertible {}
extension APIServiceStatus: Codable, CustomStringConvertible {}
extension ApiregistrationV1ServiceReference: Codable, CustomStringConvertible {}
extension ControllerRevision: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "ControllerRevision", plural: "controllerrevisions", isNamespaced: true)
  }
}
extension DaemonSet: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "DaemonSet", plural: "daemonsets", isNamespaced: true)
  }
}
extension DaemonSetCondition: Codable, CustomStringConvertible {}
extension DaemonSetSpec: Codable, CustomStringConvertible {}
extension DaemonSetStatus: Codable, CustomStringConvertible {}
extension DaemonSetUpdateStrategy: Codable, CustomStringConvertible {}
extension Deployment: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "Deployment", plural: "deployments", isNamespaced: true)
  }
}
extension DeploymentCondition: Codable, CustomStringConvertible {}
extension DeploymentSpec: Codable, CustomStringConvertible {}
extension DeploymentStatus: Codable, CustomStringConvertible {}
extension AppsV1DeploymentStrategy: Codable, CustomStringConvertible {}
extension ReplicaSet: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "ReplicaSet", plural: "replicasets", isNamespaced: true)
  }
}
extension ReplicaSetCondition: Codable, CustomStringConvertible {}
extension ReplicaSetSpec: Codable, CustomStringConvertible {}
extension ReplicaSetStatus: Codable, CustomStringConvertible {}
extension RollingUpdateDaemonSet: Codable, CustomStringConvertible {}
extension RollingUpdateDeployment: Codable, CustomStringConvertible {}
extension RollingUpdateStatefulSetStrategy: Codable, CustomStringConvertible {}
extension StatefulSet: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "StatefulSet", plural: "statefulsets", isNamespaced: true)
  }
}
extension StatefulSetCondition: Codable, CustomStringConvertible {}
extension StatefulSetOrdinals: Codable, CustomStringConvertible {}
extension StatefulSetPersistentVolumeClaimRetentionPolicy: Codable, CustomStringConvertible {}
extension StatefulSetSpec: Codable, CustomStringConvertible {}
extension StatefulSetStatus: Codable, CustomStringConvertible {}
extension StatefulSetUpdateStrategy: Codable, CustomStringConvertible {}
extension SelfSubjectReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview", plural: "selfsubjectreviews", isNamespaced: false)
  }
}
extension SelfSubjectReviewStatus: Codable, CustomStringConvertible {}
extension TokenReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", plural: "tokenreviews", isNamespaced: false)
  }
}
extension TokenReviewSpec: Codable, CustomStringConvertible {}
extension TokenReviewStatus: Codable, CustomStringConvertible {}
extension AuthenticationV1UserInfo: Codable, CustomStringConvertible {}
extension FieldSelectorAttributes: Codable, CustomStringConvertible {}
extension LabelSelectorAttributes: Codable, CustomStringConvertible {}
extension LocalSubjectAccessReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "LocalSubjectAccessReview", plural: "localsubjectaccessreviews", isNamespaced: true)
  }
}
extension NonResourceAttributes: Codable, CustomStringConvertible {}
extension NonResourceRule: Codable, CustomStringConvertible {}
extension ResourceAttributes: Codable, CustomStringConvertible {}
extension ResourceRule: Codable, CustomStringConvertible {}
extension SelfSubjectAccessReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", plural: "selfsubjectaccessreviews", isNamespaced: false)
  }
}
extension SelfSubjectAccessReviewSpec: Codable, CustomStringConvertible {}
extension SelfSubjectRulesReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectRulesReview", plural: "selfsubjectrulesreviews", isNamespaced: false)
  }
}
extension SelfSubjectRulesReviewSpec: Codable, CustomStringConvertible {}
extension SubjectAccessReview: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SubjectAccessReview", plural: "subjectaccessreviews", isNamespaced: false)
  }
}
extension SubjectAccessReviewSpec: Codable, CustomStringConvertible {}
extension SubjectAccessReviewStatus: Codable, CustomStringConvertible {}
extension SubjectRulesReviewStatus: Codable, CustomStringConvertible {}
extension FieldSelectorRequirement: Codable, CustomStringConvertible {}
extension AutoscalingV1CrossVersionObjectReference: Codable, CustomStringConvertible {}
extension AutoscalingV1HorizontalPodAutoscaler: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v1", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension AutoscalingV1HorizontalPodAutoscalerSpec: Codable, CustomStringConvertible {}
extension AutoscalingV1HorizontalPodAutoscalerStatus: Codable, CustomStringConvertible {}
extension ContainerResourceMetricSource: Codable, CustomStringConvertible {}
extension ContainerResourceMetricStatus: Codable, CustomStringConvertible {}
extension CrossVersionObjectReference: Codable, CustomStringConvertible {}
extension ExternalMetricSource: Codable, CustomStringConvertible {}
extension ExternalMetricStatus: Codable, CustomStringConvertible {}
extension HPAScalingPolicy: Codable, CustomStringConvertible {}
extension HPAScalingRules: Codable, CustomStringConvertible {}
extension HorizontalPodAutoscaler: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension HorizontalPodAutoscalerBehavior: Codable, CustomStringConvertible {}
extension HorizontalPodAutoscalerCondition: Codable, CustomStringConvertible {}
extension HorizontalPodAutoscalerSpec: Codable, CustomStringConvertible {}
extension HorizontalPodAutoscalerStatus: Codable, CustomStringConvertible {}
extension MetricIdentifier: Codable, CustomStringConvertible {}
extension MetricSpec: Codable, CustomStringConvertible {}
extension MetricStatus: Codable, CustomStringConvertible {}
extension MetricTarget: Codable, CustomStringConvertible {}
extension MetricValueStatus: Codable, CustomStringConvertible {}
extension ObjectMetricSource: Codable, CustomStringConvertible {}
extension ObjectMetricStatus: Codable, CustomStringConvertible {}
extension PodsMetricSource: Codable, CustomStringConvertible {}
extension PodsMetricStatus: Codable, CustomStringConvertible {}
extension ResourceMetricSource: Codable, CustomStringConvertible {}
extension ResourceMetricStatus: Codable, CustomStringConvertible {}
extension CronJob: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "CronJob", plural: "cronjobs", isNamespaced: true)
  }
}
extension CronJobSpec: Codable, CustomStringConvertible {}
extension CronJobStatus: Codable, CustomStringConvertible {}
extension Job: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "Job", plural: "jobs", isNamespaced: true)
  }
}
extension JobCondition: Codable, CustomStringConvertible {}
extension JobSpec: Codable, CustomStringConvertible {}
extension JobStatus: Codable, CustomStringConvertible {}
extension JobTemplateSpec: Codable, CustomStringConvertible {}
extension PodFailurePolicy: Codable, CustomStringConvertible {}
extension PodFailurePolicyOnExitCodesRequirement: Codable, CustomStringConvertible {}
extension PodFailurePolicyOnPodConditionsPattern: Codable, CustomStringConvertible {}
extension PodFailurePolicyRule: Codable, CustomStringConvertible {}
extension SuccessPolicy: Codable, CustomStringConvertible {}
extension SuccessPolicyRule: Codable, CustomStringConvertible {}
extension UncountedTerminatedPods: Codable, CustomStringConvertible {}
extension CertificateSigningRequest: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", plural: "certificatesigningrequests", isNamespaced: false)
  }
}
extension CertificateSigningRequestCondition: Codable, CustomStringConvertible {}
extension CertificateSigningRequestSpec: Codable, CustomStringConvertible {}
extension CertificateSigningRequestStatus: Codable, CustomStringConvertible {}
extension Lease: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "coordination.k8s.io/v1", kind: "Lease", plural: "leases", isNamespaced: true)
  }
}
extension LeaseSpec: Codable, CustomStringConvertible {}
extension Endpoint: Codable, CustomStringConvertible {}
extension EndpointConditions: Codable, CustomStringConvertible {}
extension EndpointHints: Codable, CustomStringConvertible {}
extension DiscoveryV1EndpointPort: Codable, CustomStringConvertible {}
extension EndpointSlice: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", plural: "endpointslices", isNamespaced: true)
  }
}
extension ForNode: Codable, CustomStringConvertible {}
extension ForZone: Codable, CustomStringConvertible {}
extension EventsV1Event: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "events.k8s.io/v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension EventsV1EventSeries: Codable, CustomStringConvertible {}
extension ExemptPriorityLevelConfiguration: Codable, CustomStringConvertible {}
extension FlowDistinguisherMethod: Codable, CustomStringConvertible {}
extension FlowSchema: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "FlowSchema", plural: "flowschemas", isNamespaced: false)
  }
}
extension FlowSchemaCondition: Codable, CustomStringConvertible {}
extension FlowSchemaSpec: Codable, CustomStringConvertible {}
extension FlowSchemaStatus: Codable, CustomStringConvertible {}
extension GroupSubject: Codable, CustomStringConvertible {}
extension LimitResponse: Codable, CustomStringConvertible {}
extension LimitedPriorityLevelConfiguration: Codable, CustomStringConvertible {}
extension NonResourcePolicyRule: Codable, CustomStringConvertible {}
extension PolicyRulesWithSubjects: Codable, CustomStringConvertible {}
extension PriorityLevelConfiguration: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "PriorityLevelConfiguration", plural: "prioritylevelconfigurations", isNamespaced: false)
  }
}
extension PriorityLevelConfigurationCondition: Codable, CustomStringConvertible {}
extension PriorityLevelConfigurationReference: Codable, CustomStringConvertible {}
extension PriorityLevelConfigurationSpec: Codable, CustomStringConvertible {}
extension PriorityLevelConfigurationStatus: Codable, CustomStringConvertible {}
extension QueuingConfiguration: Codable, CustomStringConvertible {}
extension ResourcePolicyRule: Codable, CustomStringConvertible {}
extension ServiceAccountSubject: Codable, CustomStringConvertible {}
extension FlowcontrolV1Subject: Codable, CustomStringConvertible {}
extension UserSubject: Codable, CustomStringConvertible {}
extension HTTPIngressPath: Codable, CustomStringConvertible {}
extension HTTPIngressRuleValue: Codable, CustomStringConvertible {}
extension NetworkingV1IPAddress: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IPAddress", plural: "ipaddresses", isNamespaced: false)
  }
}
extension IPAddressSpec: Codable, CustomStringConvertible {}
extension IPBlock: Codable, CustomStringConvertible {}
extension Ingress: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "Ingress", plural: "ingresses", isNamespaced: true)
  }
}
extension IngressBackend: Codable, CustomStringConvertible {}
extension IngressClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IngressClass", plural: "ingressclasses", isNamespaced: false)
  }
}
extension IngressClassParametersReference: Codable, CustomStringConvertible {}
extension IngressClassSpec: Codable, CustomStringConvertible {}
extension IngressLoadBalancerIngress: Codable, CustomStringConvertible {}
extension IngressLoadBalancerStatus: Codable, CustomStringConvertible {}
extension IngressPortStatus: Codable, CustomStringConvertible {}
extension IngressRule: Codable, CustomStringConvertible {}
extension IngressServiceBackend: Codable, CustomStringConvertible {}
extension IngressSpec: Codable, CustomStringConvertible {}
extension IngressStatus: Codable, CustomStringConvertible {}
extension IngressTLS: Codable, CustomStringConvertible {}
extension NetworkPolicy: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", plural: "networkpolicies", isNamespaced: true)
  }
}
extension NetworkPolicyEgressRule: Codable, CustomStringConvertible {}
extension NetworkPolicyIngressRule: Codable, CustomStringConvertible {}
extension NetworkPolicyPeer: Codable, CustomStringConvertible {}
extension NetworkPolicyPort: Codable, CustomStringConvertible {}
extension NetworkPolicySpec: Codable, CustomStringConvertible {}
extension ParentReference: Codable, CustomStringConvertible {}
extension ServiceBackendPort: Codable, CustomStringConvertible {}
extension ServiceCIDR: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", plural: "servicecidrs", isNamespaced: false)
  }
}
extension ServiceCIDRSpec: Codable, CustomStringConvertible {}
extension ServiceCIDRStatus: Codable, CustomStringConvertible {}
extension Overhead: Codable, CustomStringConvertible {}
extension RuntimeClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", plural: "runtimeclasses", isNamespaced: false)
  }
}
extension Scheduling: Codable, CustomStringConvertible {}
extension PodDisruptionBudget: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "policy/v1", kind: "PodDisruptionBudget", plural: "poddisruptionbudgets", isNamespaced: true)
  }
}
extension PodDisruptionBudgetSpec: Codable, CustomStringConvertible {}
extension PodDisruptionBudgetStatus: Codable, CustomStringConvertible {}
extension AggregationRule: Codable, CustomStringConvertible {}
extension ClusterRole: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", plural: "clusterroles", isNamespaced: false)
  }
}
extension ClusterRoleBinding: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRoleBinding", plural: "clusterrolebindings", isNamespaced: false)
  }
}
extension RbacV1PolicyRule: Codable, CustomStringConvertible {}
extension Role: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", plural: "roles", isNamespaced: true)
  }
}
extension RoleBinding: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding", plural: "rolebindings", isNamespaced: true)
  }
}
extension RoleRef: Codable, CustomStringConvertible {}
extension Subject: Codable, CustomStringConvertible {}
extension AllocatedDeviceStatus: Codable, CustomStringConvertible {}
extension AllocationResult: Codable, CustomStringConvertible {}
extension CELDeviceSelector: Codable, CustomStringConvertible {}
extension CapacityRequestPolicy: Codable, CustomStringConvertible {}
extension CapacityRequestPolicyRange: Codable, CustomStringConvertible {}
extension CapacityRequirements: Codable, CustomStringConvertible {}
extension Counter: Codable, CustomStringConvertible {}
extension CounterSet: Codable, CustomStringConvertible {}
extension Device: Codable, CustomStringConvertible {}
extension DeviceAllocationConfiguration: Codable, CustomStringConvertible {}
extension DeviceAllocationResult: Codable, CustomStringConvertible {}
extension DeviceAttribute: Codable, CustomStringConvertible {}
extension DeviceCapacity: Codable, CustomStringConvertible {}
extension DeviceClaim: Codable, CustomStringConvertible {}
extension DeviceClaimConfiguration: Codable, CustomStringConvertible {}
extension DeviceClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "DeviceClass", plural: "deviceclasses", isNamespaced: false)
  }
}
extension DeviceClassConfiguration: Codable, CustomStringConvertible {}
extension DeviceClassSpec: Codable, CustomStringConvertible {}
extension DeviceConstraint: Codable, CustomStringConvertible {}
extension DeviceCounterConsumption: Codable, CustomStringConvertible {}
extension DeviceRequest: Codable, CustomStringConvertible {}
extension DeviceRequestAllocationResult: Codable, CustomStringConvertible {}
extension DeviceSelector: Codable, CustomStringConvertible {}
extension DeviceSubRequest: Codable, CustomStringConvertible {}
extension DeviceTaint: Codable, CustomStringConvertible {}
extension DeviceToleration: Codable, CustomStringConvertible {}
extension ExactDeviceRequest: Codable, CustomStringConvertible {}
extension NetworkDeviceData: Codable, CustomStringConvertible {}
extension NodeAllocatableResourceMapping: Codable, CustomStringConvertible {}
extension OpaqueDeviceConfiguration: Codable, CustomStringConvertible {}
extension ResourceClaim: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaim", plural: "resourceclaims", isNamespaced: true)
  }
}
extension ResourceClaimConsumerReference: Codable, CustomStringConvertible {}
extension ResourceClaimSpec: Codable, CustomStringConvertible {}
extension ResourceClaimStatus: Codable, CustomStringConvertible {}
extension ResourceClaimTemplate: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaimTemplate", plural: "resourceclaimtemplates", isNamespaced: true)
  }
}
extension ResourceClaimTemplateSpec: Codable, CustomStringConvertible {}
extension ResourcePool: Codable, CustomStringConvertible {}
extension ResourceSlice: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", plural: "resourceslices", isNamespaced: false)
  }
}
extension ResourceSliceSpec: Codable, CustomStringConvertible {}
extension PriorityClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", plural: "priorityclasses", isNamespaced: false)
  }
}
extension TopologySelectorLabelRequirement: Codable, CustomStringConvertible {}
extension TopologySelectorTerm: Codable, CustomStringConvertible {}
extension CSIDriver: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", plural: "csidrivers", isNamespaced: false)
  }
}
extension CSIDriverSpec: Codable, CustomStringConvertible {}
extension CSINode: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSINode", plural: "csinodes", isNamespaced: false)
  }
}
extension CSINodeDriver: Codable, CustomStringConvertible {}
extension CSINodeSpec: Codable, CustomStringConvertible {}
extension CSIStorageCapacity: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSIStorageCapacity", plural: "csistoragecapacities", isNamespaced: true)
  }
}
extension StorageClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "StorageClass", plural: "storageclasses", isNamespaced: false)
  }
}
extension StorageV1TokenRequest: Codable, CustomStringConvertible {}
extension VolumeAttachment: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", plural: "volumeattachments", isNamespaced: false)
  }
}
extension VolumeAttachmentSource: Codable, CustomStringConvertible {}
extension VolumeAttachmentSpec: Codable, CustomStringConvertible {}
extension VolumeAttachmentStatus: Codable, CustomStringConvertible {}
extension VolumeAttributesClass: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", plural: "volumeattributesclasses", isNamespaced: false)
  }
}
extension VolumeError: Codable, CustomStringConvertible {}
extension VolumeNodeResources: Codable, CustomStringConvertible {}
extension MetaV1GroupResource: Codable, CustomStringConvertible {}
extension JobSchedulingConfiguration: Codable, CustomStringConvertible {}
extension ClusterTrustBundle: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "ClusterTrustBundle", plural: "clustertrustbundles", isNamespaced: false)
  }
}
extension ClusterTrustBundleSpec: Codable, CustomStringConvertible {}
extension PodCertificateRequest: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "PodCertificateRequest", plural: "podcertificaterequests", isNamespaced: true)
  }
}
extension PodCertificateRequestSpec: Codable, CustomStringConvertible {}
extension PodCertificateRequestStatus: Codable, CustomStringConvertible {}
extension EvictionResponder: Codable, CustomStringConvertible {}
extension NodeAllocatableMappedResources: Codable, CustomStringConvertible {}
extension NodeAllocatableOverheadResources: Codable, CustomStringConvertible {}
extension NodePodPreemptionPolicy: Codable, CustomStringConvertible {}
extension PodVolumeHealth: Codable, CustomStringConvertible {}
extension VolumeHealthCondition: Codable, CustomStringConvertible {}
extension VolumeHealthStatus: Codable, CustomStringConvertible {}
extension DeviceDerivedAttribute: Codable, CustomStringConvertible {}
extension DeviceTaintRule: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "DeviceTaintRule", plural: "devicetaintrules", isNamespaced: false)
  }
}
extension DeviceTaintRuleSpec: Codable, CustomStringConvertible {}
extension DeviceTaintRuleStatus: Codable, CustomStringConvertible {}
extension DeviceTaintSelector: Codable, CustomStringConvertible {}
extension NodeAllocatableMapping: Codable, CustomStringConvertible {}
extension NodeAllocatableOverhead: Codable, CustomStringConvertible {}
extension NodeAllocatableResource: Codable, CustomStringConvertible {}
extension CSINodeStatus: Codable, CustomStringConvertible {}
extension StorageHealth: Codable, CustomStringConvertible {}
extension StorageHealthCondition: Codable, CustomStringConvertible {}
extension StorageVersionMigration: KubernetesObject, CustomStringConvertible {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storagemigration.k8s.io/v1", kind: "StorageVersionMigration", plural: "storageversionmigrations", isNamespaced: false)
  }
}
extension StorageVersionMigrationSpec: Codable, CustomStringConvertible {}
extension StorageVersionMigrationStatus: Codable, CustomStringConvertible {}
extension WorkloadPodGroupDisruptionMode: Codable, CustomStringConvertible {}
extension WorkloadPodGroupResourceClaim: Codable, CustomStringConvertible {}
extension WorkloadPodGroupSchedulingConstraints: Codable, CustomStringConvertible {}
extension WorkloadPodGroupSchedulingPolicy: Codable, CustomStringConvertible {}
extension TopologyConstraint: Codable, CustomStringConvertible {}
extension WorkloadPodGroupGangSchedulingPolicy: Codable, CustomStringConvertible {}
