// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import APITypes
internal import Primitives

extension APIVersions: Codable {}
extension ServerAddressByClientCIDR: Codable {}
extension BoundObjectReference: Codable {}
extension AuthenticationV1TokenRequest: Codable {}
extension TokenRequestSpec: Codable {}
extension TokenRequestStatus: Codable {}
extension AutoscalingV1Scale: Codable {}
extension ScaleSpec: Codable {}
extension ScaleStatus: Codable {}
extension AWSElasticBlockStoreVolumeSource: Codable {}
extension Affinity: Codable {}
extension AppArmorProfile: Codable {}
extension AttachedVolume: Codable {}
extension AzureDiskVolumeSource: Codable {}
extension AzureFilePersistentVolumeSource: Codable {}
extension AzureFileVolumeSource: Codable {}
extension Binding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Binding", plural: "bindings", isNamespaced: true)
  }
}
extension CSIPersistentVolumeSource: Codable {}
extension CSIVolumeSource: Codable {}
extension Capabilities: Codable {}
extension CephFSPersistentVolumeSource: Codable {}
extension CephFSVolumeSource: Codable {}
extension CinderPersistentVolumeSource: Codable {}
extension CinderVolumeSource: Codable {}
extension ClientIPConfig: Codable {}
extension ClusterTrustBundleProjection: Codable {}
extension ComponentCondition: Codable {}
extension ComponentStatus: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ComponentStatus", plural: "componentstatuses", isNamespaced: false)
  }
}
extension ConfigMap: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ConfigMap", plural: "configmaps", isNamespaced: true)
  }
}
extension ConfigMapEnvSource: Codable {}
extension ConfigMapKeySelector: Codable {}
extension ConfigMapNodeConfigSource: Codable {}
extension ConfigMapProjection: Codable {}
extension ConfigMapVolumeSource: Codable {}
extension Container: Codable {}
extension ContainerExtendedResourceRequest: Codable {}
extension ContainerImage: Codable {}
extension ContainerPort: Codable {}
extension ContainerResizePolicy: Codable {}
extension ContainerRestartRule: Codable {}
extension ContainerRestartRuleOnExitCodes: Codable {}
extension ContainerState: Codable {}
extension ContainerStateRunning: Codable {}
extension ContainerStateTerminated: Codable {}
extension ContainerStateWaiting: Codable {}
extension ContainerStatus: Codable {}
extension ContainerUser: Codable {}
extension DaemonEndpoint: Codable {}
extension DownwardAPIProjection: Codable {}
extension DownwardAPIVolumeFile: Codable {}
extension DownwardAPIVolumeSource: Codable {}
extension EmptyDirVolumeSource: Codable {}
extension EndpointAddress: Codable {}
extension EndpointPort: Codable {}
extension EndpointSubset: Codable {}
extension Endpoints: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Endpoints", plural: "endpoints", isNamespaced: true)
  }
}
extension EnvFromSource: Codable {}
extension EnvVar: Codable {}
extension EnvVarSource: Codable {}
extension EphemeralContainer: Codable {}
extension EphemeralVolumeSource: Codable {}
extension Event: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension EventSeries: Codable {}
extension EventSource: Codable {}
extension ExecAction: Codable {}
extension FCVolumeSource: Codable {}
extension FileKeySelector: Codable {}
extension FlexPersistentVolumeSource: Codable {}
extension FlexVolumeSource: Codable {}
extension FlockerVolumeSource: Codable {}
extension GCEPersistentDiskVolumeSource: Codable {}
extension GRPCAction: Codable {}
extension GitRepoVolumeSource: Codable {}
extension GlusterfsPersistentVolumeSource: Codable {}
extension GlusterfsVolumeSource: Codable {}
extension HTTPGetAction: Codable {}
extension HTTPHeader: Codable {}
extension HostAlias: Codable {}
extension HostIP: Codable {}
extension HostPathVolumeSource: Codable {}
extension ISCSIPersistentVolumeSource: Codable {}
extension ISCSIVolumeSource: Codable {}
extension ImageVolumeSource: Codable {}
extension ImageVolumeStatus: Codable {}
extension KeyToPath: Codable {}
extension Lifecycle: Codable {}
extension LifecycleHandler: Codable {}
extension LimitRange: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "LimitRange", plural: "limitranges", isNamespaced: true)
  }
}
extension LimitRangeItem: Codable {}
extension LimitRangeSpec: Codable {}
extension LinuxContainerUser: Codable {}
extension LoadBalancerIngress: Codable {}
extension LoadBalancerStatus: Codable {}
extension LocalObjectReference: Codable {}
extension LocalVolumeSource: Codable {}
extension ModifyVolumeStatus: Codable {}
extension NFSVolumeSource: Codable {}
extension Namespace: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Namespace", plural: "namespaces", isNamespaced: false)
  }
}
extension NamespaceCondition: Codable {}
extension NamespaceSpec: Codable {}
extension NamespaceStatus: Codable {}
extension Node: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Node", plural: "nodes", isNamespaced: false)
  }
}
extension NodeAddress: Codable {}
extension NodeAffinity: Codable {}
extension NodeAllocatableResourceClaimStatus: Codable {}
extension NodeCondition: Codable {}
extension NodeConfigSource: Codable {}
extension NodeConfigStatus: Codable {}
extension NodeDaemonEndpoints: Codable {}
extension NodeFeatures: Codable {}
extension NodeRuntimeHandler: Codable {}
extension NodeRuntimeHandlerFeatures: Codable {}
extension NodeSelector: Codable {}
extension NodeSelectorRequirement: Codable {}
extension NodeSelectorTerm: Codable {}
extension NodeSpec: Codable {}
extension NodeStatus: Codable {}
extension NodeSwapStatus: Codable {}
extension NodeSystemInfo: Codable {}
extension ObjectFieldSelector: Codable {}
extension ObjectReference: Codable {}
extension PersistentVolume: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PersistentVolume", plural: "persistentvolumes", isNamespaced: false)
  }
}
extension PersistentVolumeClaim: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PersistentVolumeClaim", plural: "persistentvolumeclaims", isNamespaced: true)
  }
}
extension PersistentVolumeClaimCondition: Codable {}
extension PersistentVolumeClaimSpec: Codable {}
extension PersistentVolumeClaimStatus: Codable {}
extension PersistentVolumeClaimTemplate: Codable {}
extension PersistentVolumeClaimVolumeSource: Codable {}
extension PersistentVolumeSpec: Codable {}
extension PersistentVolumeStatus: Codable {}
extension PhotonPersistentDiskVolumeSource: Codable {}
extension Pod: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Pod", plural: "pods", isNamespaced: true)
  }
}
extension PodAffinity: Codable {}
extension PodAffinityTerm: Codable {}
extension PodAntiAffinity: Codable {}
extension PodCertificateProjection: Codable {}
extension PodCondition: Codable {}
extension PodDNSConfig: Codable {}
extension PodDNSConfigOption: Codable {}
extension PodExtendedResourceClaimStatus: Codable {}
extension PodIP: Codable {}
extension PodOS: Codable {}
extension PodReadinessGate: Codable {}
extension PodResourceClaim: Codable {}
extension PodResourceClaimStatus: Codable {}
extension PodSchedulingGate: Codable {}
extension PodSchedulingGroup: Codable {}
extension PodSecurityContext: Codable {}
extension PodSpec: Codable {}
extension PodStatus: Codable {}
extension PodTemplate: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PodTemplate", plural: "podtemplates", isNamespaced: true)
  }
}
extension PodTemplateSpec: Codable {}
extension PortStatus: Codable {}
extension PortworxVolumeSource: Codable {}
extension PreferredSchedulingTerm: Codable {}
extension Probe: Codable {}
extension ProjectedVolumeSource: Codable {}
extension QuobyteVolumeSource: Codable {}
extension RBDPersistentVolumeSource: Codable {}
extension RBDVolumeSource: Codable {}
extension ReplicationController: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ReplicationController", plural: "replicationcontrollers", isNamespaced: true)
  }
}
extension ReplicationControllerCondition: Codable {}
extension ReplicationControllerSpec: Codable {}
extension ReplicationControllerStatus: Codable {}
extension CoreV1ResourceClaim: Codable {}
extension ResourceFieldSelector: Codable {}
extension ResourceHealth: Codable {}
extension ResourceQuota: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ResourceQuota", plural: "resourcequotas", isNamespaced: true)
  }
}
extension ResourceQuotaSpec: Codable {}
extension ResourceQuotaStatus: Codable {}
extension ResourceRequirements: Codable {}
extension ResourceStatus: Codable {}
extension SELinuxOptions: Codable {}
extension ScaleIOPersistentVolumeSource: Codable {}
extension ScaleIOVolumeSource: Codable {}
extension ScopeSelector: Codable {}
extension ScopedResourceSelectorRequirement: Codable {}
extension SeccompProfile: Codable {}
extension Secret: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Secret", plural: "secrets", isNamespaced: true)
  }
}
extension SecretEnvSource: Codable {}
extension SecretKeySelector: Codable {}
extension SecretProjection: Codable {}
extension SecretReference: Codable {}
extension SecretVolumeSource: Codable {}
extension SecurityContext: Codable {}
extension Service: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Service", plural: "services", isNamespaced: true)
  }
}
extension ServiceAccount: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ServiceAccount", plural: "serviceaccounts", isNamespaced: true)
  }
}
extension ServiceAccountTokenProjection: Codable {}
extension ServicePort: Codable {}
extension ServiceSpec: Codable {}
extension ServiceStatus: Codable {}
extension SessionAffinityConfig: Codable {}
extension SleepAction: Codable {}
extension StorageOSPersistentVolumeSource: Codable {}
extension StorageOSVolumeSource: Codable {}
extension Sysctl: Codable {}
extension TCPSocketAction: Codable {}
extension Taint: Codable {}
extension Toleration: Codable {}
extension TopologySpreadConstraint: Codable {}
extension TypedLocalObjectReference: Codable {}
extension TypedObjectReference: Codable {}
extension Volume: Codable {}
extension VolumeDevice: Codable {}
extension VolumeMount: Codable {}
extension VolumeMountStatus: Codable {}
extension VolumeNodeAffinity: Codable {}
extension VolumeProjection: Codable {}
extension VolumeResourceRequirements: Codable {}
extension VolumeStatus: Codable {}
extension VsphereVirtualDiskVolumeSource: Codable {}
extension WeightedPodAffinityTerm: Codable {}
extension WindowsSecurityContextOptions: Codable {}
extension Eviction: Codable {}
extension APIResource: Codable {}
extension APIResourceList: Codable {}
extension Condition: Codable {}
extension DeleteOptions: Codable {}
extension MetaV1LabelSelector: Codable {}
extension LabelSelectorRequirement: Codable {}
extension ListMeta: Codable {}
extension ManagedFieldsEntry: Codable {}
extension ObjectMeta: Codable {}
extension OwnerReference: Codable {}
extension Preconditions: Codable {}
extension ShardInfo: Codable {}
extension Status: Codable {}
extension StatusCause: Codable {}
extension StatusDetails: Codable {}
extension WatchEvent: Codable {}
extension APIGroup: Codable {}
extension APIGroupList: Codable {}
extension GroupVersionForDiscovery: Codable {}
extension ApplyConfiguration: Codable {}
extension AuditAnnotation: Codable {}
extension ExpressionWarning: Codable {}
extension AdmissionregistrationV1JSONPatch: Codable {}
extension MatchCondition: Codable {}
extension MatchResources: Codable {}
extension MutatingAdmissionPolicy: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingAdmissionPolicy", plural: "mutatingadmissionpolicies", isNamespaced: false)
  }
}
extension MutatingAdmissionPolicyBinding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingAdmissionPolicyBinding", plural: "mutatingadmissionpolicybindings", isNamespaced: false)
  }
}
extension MutatingAdmissionPolicyBindingSpec: Codable {}
extension MutatingAdmissionPolicySpec: Codable {}
extension MutatingWebhook: Codable {}
extension MutatingWebhookConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration", plural: "mutatingwebhookconfigurations", isNamespaced: false)
  }
}
extension Mutation: Codable {}
extension NamedRuleWithOperations: Codable {}
extension ParamKind: Codable {}
extension ParamRef: Codable {}
extension RuleWithOperations: Codable {}
extension ServiceReference: Codable {}
extension TypeChecking: Codable {}
extension ValidatingAdmissionPolicy: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy", plural: "validatingadmissionpolicies", isNamespaced: false)
  }
}
extension ValidatingAdmissionPolicyBinding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicyBinding", plural: "validatingadmissionpolicybindings", isNamespaced: false)
  }
}
extension ValidatingAdmissionPolicyBindingSpec: Codable {}
extension ValidatingAdmissionPolicySpec: Codable {}
extension ValidatingAdmissionPolicyStatus: Codable {}
extension ValidatingWebhook: Codable {}
extension ValidatingWebhookConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration", plural: "validatingwebhookconfigurations", isNamespaced: false)
  }
}
extension Validation: Codable {}
extension Variable: Codable {}
extension WebhookClientConfig: Codable {}
extension CustomResourceColumnDefinition: Codable {}
extension CustomResourceConversion: Codable {}
extension CustomResourceDefinition: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", plural: "customresourcedefinitions", isNamespaced: false)
  }
}
extension CustomResourceDefinitionCondition: Codable {}
extension CustomResourceDefinitionNames: Codable {}
extension CustomResourceDefinitionSpec: Codable {}
extension CustomResourceDefinitionStatus: Codable {}
extension CustomResourceDefinitionVersion: Codable {}
extension CustomResourceSubresourceScale: Codable {}
extension CustomResourceSubresourceStatus: Codable {}
extension CustomResourceSubresources: Codable {}
extension CustomResourceValidation: Codable {}
extension ExternalDocumentation: Codable {}
extension JSONSchemaProps: Codable {}
extension ApiextensionsV1SelectableField: Codable {}
extension ApiextensionsV1ServiceReference: Codable {}
extension ApiextensionsV1ValidationRule: Codable {}
extension ApiextensionsV1WebhookClientConfig: Codable {}
extension WebhookConversion: Codable {}
extension APIService: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiregistration.k8s.io/v1", kind: "APIService", plural: "apiservices", isNamespaced: false)
  }
}
extension APIServiceCondition: Codable {}
extension APIServiceSpec: Codable {}
extension APIServiceStatus: Codable {}
extension ApiregistrationV1ServiceReference: Codable {}
extension ControllerRevision: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "ControllerRevision", plural: "controllerrevisions", isNamespaced: true)
  }
}
extension DaemonSet: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "DaemonSet", plural: "daemonsets", isNamespaced: true)
  }
}
extension DaemonSetCondition: Codable {}
extension DaemonSetSpec: Codable {}
extension DaemonSetStatus: Codable {}
extension DaemonSetUpdateStrategy: Codable {}
extension Deployment: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "Deployment", plural: "deployments", isNamespaced: true)
  }
}
extension DeploymentCondition: Codable {}
extension DeploymentSpec: Codable {}
extension DeploymentStatus: Codable {}
extension AppsV1DeploymentStrategy: Codable {}
extension ReplicaSet: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "ReplicaSet", plural: "replicasets", isNamespaced: true)
  }
}
extension ReplicaSetCondition: Codable {}
extension ReplicaSetSpec: Codable {}
extension ReplicaSetStatus: Codable {}
extension RollingUpdateDaemonSet: Codable {}
extension RollingUpdateDeployment: Codable {}
extension RollingUpdateStatefulSetStrategy: Codable {}
extension StatefulSet: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "StatefulSet", plural: "statefulsets", isNamespaced: true)
  }
}
extension StatefulSetCondition: Codable {}
extension StatefulSetOrdinals: Codable {}
extension StatefulSetPersistentVolumeClaimRetentionPolicy: Codable {}
extension StatefulSetSpec: Codable {}
extension StatefulSetStatus: Codable {}
extension StatefulSetUpdateStrategy: Codable {}
extension SelfSubjectReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview", plural: "selfsubjectreviews", isNamespaced: false)
  }
}
extension SelfSubjectReviewStatus: Codable {}
extension TokenReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", plural: "tokenreviews", isNamespaced: false)
  }
}
extension TokenReviewSpec: Codable {}
extension TokenReviewStatus: Codable {}
extension AuthenticationV1UserInfo: Codable {}
extension FieldSelectorAttributes: Codable {}
extension LabelSelectorAttributes: Codable {}
extension LocalSubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "LocalSubjectAccessReview", plural: "localsubjectaccessreviews", isNamespaced: true)
  }
}
extension NonResourceAttributes: Codable {}
extension NonResourceRule: Codable {}
extension ResourceAttributes: Codable {}
extension ResourceRule: Codable {}
extension SelfSubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", plural: "selfsubjectaccessreviews", isNamespaced: false)
  }
}
extension SelfSubjectAccessReviewSpec: Codable {}
extension SelfSubjectRulesReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectRulesReview", plural: "selfsubjectrulesreviews", isNamespaced: false)
  }
}
extension SelfSubjectRulesReviewSpec: Codable {}
extension SubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SubjectAccessReview", plural: "subjectaccessreviews", isNamespaced: false)
  }
}
extension SubjectAccessReviewSpec: Codable {}
extension SubjectAccessReviewStatus: Codable {}
extension SubjectRulesReviewStatus: Codable {}
extension FieldSelectorRequirement: Codable {}
extension AutoscalingV1CrossVersionObjectReference: Codable {}
extension AutoscalingV1HorizontalPodAutoscaler: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v1", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension AutoscalingV1HorizontalPodAutoscalerSpec: Codable {}
extension AutoscalingV1HorizontalPodAutoscalerStatus: Codable {}
extension ContainerResourceMetricSource: Codable {}
extension ContainerResourceMetricStatus: Codable {}
extension CrossVersionObjectReference: Codable {}
extension ExternalMetricSource: Codable {}
extension ExternalMetricStatus: Codable {}
extension HPAScalingPolicy: Codable {}
extension HPAScalingRules: Codable {}
extension HorizontalPodAutoscaler: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension HorizontalPodAutoscalerBehavior: Codable {}
extension HorizontalPodAutoscalerCondition: Codable {}
extension HorizontalPodAutoscalerSpec: Codable {}
extension HorizontalPodAutoscalerStatus: Codable {}
extension MetricIdentifier: Codable {}
extension MetricSpec: Codable {}
extension MetricStatus: Codable {}
extension MetricTarget: Codable {}
extension MetricValueStatus: Codable {}
extension ObjectMetricSource: Codable {}
extension ObjectMetricStatus: Codable {}
extension PodsMetricSource: Codable {}
extension PodsMetricStatus: Codable {}
extension ResourceMetricSource: Codable {}
extension ResourceMetricStatus: Codable {}
extension CronJob: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "CronJob", plural: "cronjobs", isNamespaced: true)
  }
}
extension CronJobSpec: Codable {}
extension CronJobStatus: Codable {}
extension Job: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "Job", plural: "jobs", isNamespaced: true)
  }
}
extension JobCondition: Codable {}
extension JobSpec: Codable {}
extension JobStatus: Codable {}
extension JobTemplateSpec: Codable {}
extension PodFailurePolicy: Codable {}
extension PodFailurePolicyOnExitCodesRequirement: Codable {}
extension PodFailurePolicyOnPodConditionsPattern: Codable {}
extension PodFailurePolicyRule: Codable {}
extension SuccessPolicy: Codable {}
extension SuccessPolicyRule: Codable {}
extension UncountedTerminatedPods: Codable {}
extension CertificateSigningRequest: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", plural: "certificatesigningrequests", isNamespaced: false)
  }
}
extension CertificateSigningRequestCondition: Codable {}
extension CertificateSigningRequestSpec: Codable {}
extension CertificateSigningRequestStatus: Codable {}
extension Lease: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "coordination.k8s.io/v1", kind: "Lease", plural: "leases", isNamespaced: true)
  }
}
extension LeaseSpec: Codable {}
extension Endpoint: Codable {}
extension EndpointConditions: Codable {}
extension EndpointHints: Codable {}
extension DiscoveryV1EndpointPort: Codable {}
extension EndpointSlice: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", plural: "endpointslices", isNamespaced: true)
  }
}
extension ForNode: Codable {}
extension ForZone: Codable {}
extension EventsV1Event: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "events.k8s.io/v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension EventsV1EventSeries: Codable {}
extension ExemptPriorityLevelConfiguration: Codable {}
extension FlowDistinguisherMethod: Codable {}
extension FlowSchema: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "FlowSchema", plural: "flowschemas", isNamespaced: false)
  }
}
extension FlowSchemaCondition: Codable {}
extension FlowSchemaSpec: Codable {}
extension FlowSchemaStatus: Codable {}
extension GroupSubject: Codable {}
extension LimitResponse: Codable {}
extension LimitedPriorityLevelConfiguration: Codable {}
extension NonResourcePolicyRule: Codable {}
extension PolicyRulesWithSubjects: Codable {}
extension PriorityLevelConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "PriorityLevelConfiguration", plural: "prioritylevelconfigurations", isNamespaced: false)
  }
}
extension PriorityLevelConfigurationCondition: Codable {}
extension PriorityLevelConfigurationReference: Codable {}
extension PriorityLevelConfigurationSpec: Codable {}
extension PriorityLevelConfigurationStatus: Codable {}
extension QueuingConfiguration: Codable {}
extension ResourcePolicyRule: Codable {}
extension ServiceAccountSubject: Codable {}
extension FlowcontrolV1Subject: Codable {}
extension UserSubject: Codable {}
extension HTTPIngressPath: Codable {}
extension HTTPIngressRuleValue: Codable {}
extension NetworkingV1IPAddress: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IPAddress", plural: "ipaddresses", isNamespaced: false)
  }
}
extension IPAddressSpec: Codable {}
extension IPBlock: Codable {}
extension Ingress: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "Ingress", plural: "ingresses", isNamespaced: true)
  }
}
extension IngressBackend: Codable {}
extension IngressClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IngressClass", plural: "ingressclasses", isNamespaced: false)
  }
}
extension IngressClassParametersReference: Codable {}
extension IngressClassSpec: Codable {}
extension IngressLoadBalancerIngress: Codable {}
extension IngressLoadBalancerStatus: Codable {}
extension IngressPortStatus: Codable {}
extension IngressRule: Codable {}
extension IngressServiceBackend: Codable {}
extension IngressSpec: Codable {}
extension IngressStatus: Codable {}
extension IngressTLS: Codable {}
extension NetworkPolicy: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", plural: "networkpolicies", isNamespaced: true)
  }
}
extension NetworkPolicyEgressRule: Codable {}
extension NetworkPolicyIngressRule: Codable {}
extension NetworkPolicyPeer: Codable {}
extension NetworkPolicyPort: Codable {}
extension NetworkPolicySpec: Codable {}
extension ParentReference: Codable {}
extension ServiceBackendPort: Codable {}
extension ServiceCIDR: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", plural: "servicecidrs", isNamespaced: false)
  }
}
extension ServiceCIDRSpec: Codable {}
extension ServiceCIDRStatus: Codable {}
extension Overhead: Codable {}
extension RuntimeClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", plural: "runtimeclasses", isNamespaced: false)
  }
}
extension Scheduling: Codable {}
extension PodDisruptionBudget: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "policy/v1", kind: "PodDisruptionBudget", plural: "poddisruptionbudgets", isNamespaced: true)
  }
}
extension PodDisruptionBudgetSpec: Codable {}
extension PodDisruptionBudgetStatus: Codable {}
extension AggregationRule: Codable {}
extension ClusterRole: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", plural: "clusterroles", isNamespaced: false)
  }
}
extension ClusterRoleBinding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRoleBinding", plural: "clusterrolebindings", isNamespaced: false)
  }
}
extension RbacV1PolicyRule: Codable {}
extension Role: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", plural: "roles", isNamespaced: true)
  }
}
extension RoleBinding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding", plural: "rolebindings", isNamespaced: true)
  }
}
extension RoleRef: Codable {}
extension Subject: Codable {}
extension AllocatedDeviceStatus: Codable {}
extension AllocationResult: Codable {}
extension CELDeviceSelector: Codable {}
extension CapacityRequestPolicy: Codable {}
extension CapacityRequestPolicyRange: Codable {}
extension CapacityRequirements: Codable {}
extension Counter: Codable {}
extension CounterSet: Codable {}
extension Device: Codable {}
extension DeviceAllocationConfiguration: Codable {}
extension DeviceAllocationResult: Codable {}
extension DeviceAttribute: Codable {}
extension DeviceCapacity: Codable {}
extension DeviceClaim: Codable {}
extension DeviceClaimConfiguration: Codable {}
extension DeviceClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "DeviceClass", plural: "deviceclasses", isNamespaced: false)
  }
}
extension DeviceClassConfiguration: Codable {}
extension DeviceClassSpec: Codable {}
extension DeviceConstraint: Codable {}
extension DeviceCounterConsumption: Codable {}
extension DeviceRequest: Codable {}
extension DeviceRequestAllocationResult: Codable {}
extension DeviceSelector: Codable {}
extension DeviceSubRequest: Codable {}
extension DeviceTaint: Codable {}
extension DeviceToleration: Codable {}
extension ExactDeviceRequest: Codable {}
extension NetworkDeviceData: Codable {}
extension NodeAllocatableResourceMapping: Codable {}
extension OpaqueDeviceConfiguration: Codable {}
extension ResourceClaim: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaim", plural: "resourceclaims", isNamespaced: true)
  }
}
extension ResourceClaimConsumerReference: Codable {}
extension ResourceClaimSpec: Codable {}
extension ResourceClaimStatus: Codable {}
extension ResourceClaimTemplate: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaimTemplate", plural: "resourceclaimtemplates", isNamespaced: true)
  }
}
extension ResourceClaimTemplateSpec: Codable {}
extension ResourcePool: Codable {}
extension ResourceSlice: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", plural: "resourceslices", isNamespaced: false)
  }
}
extension ResourceSliceSpec: Codable {}
extension PriorityClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", plural: "priorityclasses", isNamespaced: false)
  }
}
extension TopologySelectorLabelRequirement: Codable {}
extension TopologySelectorTerm: Codable {}
extension CSIDriver: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", plural: "csidrivers", isNamespaced: false)
  }
}
extension CSIDriverSpec: Codable {}
extension CSINode: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSINode", plural: "csinodes", isNamespaced: false)
  }
}
extension CSINodeDriver: Codable {}
extension CSINodeSpec: Codable {}
extension CSIStorageCapacity: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSIStorageCapacity", plural: "csistoragecapacities", isNamespaced: true)
  }
}
extension StorageClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "StorageClass", plural: "storageclasses", isNamespaced: false)
  }
}
extension StorageV1TokenRequest: Codable {}
extension VolumeAttachment: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", plural: "volumeattachments", isNamespaced: false)
  }
}
extension VolumeAttachmentSource: Codable {}
extension VolumeAttachmentSpec: Codable {}
extension VolumeAttachmentStatus: Codable {}
extension VolumeAttributesClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", plural: "volumeattributesclasses", isNamespaced: false)
  }
}
extension VolumeError: Codable {}
extension VolumeNodeResources: Codable {}
