// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonAPITypes
internal import KeelsonPrimitives

extension Binding: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Binding", plural: "bindings", isNamespaced: true)
  }
}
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
extension Endpoints: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Endpoints", plural: "endpoints", isNamespaced: true)
  }
}
extension Event: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension LimitRange: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "LimitRange", plural: "limitranges", isNamespaced: true)
  }
}
extension Namespace: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Namespace", plural: "namespaces", isNamespaced: false)
  }
}
extension Node: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Node", plural: "nodes", isNamespaced: false)
  }
}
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
extension Pod: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Pod", plural: "pods", isNamespaced: true)
  }
}
extension PodTemplate: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "PodTemplate", plural: "podtemplates", isNamespaced: true)
  }
}
extension ReplicationController: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ReplicationController", plural: "replicationcontrollers", isNamespaced: true)
  }
}
extension ResourceQuota: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "ResourceQuota", plural: "resourcequotas", isNamespaced: true)
  }
}
extension Secret: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "v1", kind: "Secret", plural: "secrets", isNamespaced: true)
  }
}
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
extension MutatingWebhookConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration", plural: "mutatingwebhookconfigurations", isNamespaced: false)
  }
}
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
extension ValidatingWebhookConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration", plural: "validatingwebhookconfigurations", isNamespaced: false)
  }
}
extension CustomResourceDefinition: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", plural: "customresourcedefinitions", isNamespaced: false)
  }
}
extension APIService: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apiregistration.k8s.io/v1", kind: "APIService", plural: "apiservices", isNamespaced: false)
  }
}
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
extension Deployment: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "Deployment", plural: "deployments", isNamespaced: true)
  }
}
extension ReplicaSet: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "ReplicaSet", plural: "replicasets", isNamespaced: true)
  }
}
extension StatefulSet: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "apps/v1", kind: "StatefulSet", plural: "statefulsets", isNamespaced: true)
  }
}
extension SelfSubjectReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview", plural: "selfsubjectreviews", isNamespaced: false)
  }
}
extension TokenReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", plural: "tokenreviews", isNamespaced: false)
  }
}
extension LocalSubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "LocalSubjectAccessReview", plural: "localsubjectaccessreviews", isNamespaced: true)
  }
}
extension SelfSubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", plural: "selfsubjectaccessreviews", isNamespaced: false)
  }
}
extension SelfSubjectRulesReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectRulesReview", plural: "selfsubjectrulesreviews", isNamespaced: false)
  }
}
extension SubjectAccessReview: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "authorization.k8s.io/v1", kind: "SubjectAccessReview", plural: "subjectaccessreviews", isNamespaced: false)
  }
}
extension AutoscalingV1HorizontalPodAutoscaler: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v1", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension HorizontalPodAutoscaler: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers", isNamespaced: true)
  }
}
extension CronJob: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "CronJob", plural: "cronjobs", isNamespaced: true)
  }
}
extension Job: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "batch/v1", kind: "Job", plural: "jobs", isNamespaced: true)
  }
}
extension CertificateSigningRequest: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", plural: "certificatesigningrequests", isNamespaced: false)
  }
}
extension Lease: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "coordination.k8s.io/v1", kind: "Lease", plural: "leases", isNamespaced: true)
  }
}
extension EndpointSlice: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", plural: "endpointslices", isNamespaced: true)
  }
}
extension EventsV1Event: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "events.k8s.io/v1", kind: "Event", plural: "events", isNamespaced: true)
  }
}
extension FlowSchema: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "FlowSchema", plural: "flowschemas", isNamespaced: false)
  }
}
extension PriorityLevelConfiguration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "flowcontrol.apiserver.k8s.io/v1", kind: "PriorityLevelConfiguration", plural: "prioritylevelconfigurations", isNamespaced: false)
  }
}
extension NetworkingV1IPAddress: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IPAddress", plural: "ipaddresses", isNamespaced: false)
  }
}
extension Ingress: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "Ingress", plural: "ingresses", isNamespaced: true)
  }
}
extension IngressClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "IngressClass", plural: "ingressclasses", isNamespaced: false)
  }
}
extension NetworkPolicy: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", plural: "networkpolicies", isNamespaced: true)
  }
}
extension ServiceCIDR: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", plural: "servicecidrs", isNamespaced: false)
  }
}
extension RuntimeClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", plural: "runtimeclasses", isNamespaced: false)
  }
}
extension PodDisruptionBudget: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "policy/v1", kind: "PodDisruptionBudget", plural: "poddisruptionbudgets", isNamespaced: true)
  }
}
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
extension DeviceClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "DeviceClass", plural: "deviceclasses", isNamespaced: false)
  }
}
extension ResourceClaim: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaim", plural: "resourceclaims", isNamespaced: true)
  }
}
extension ResourceClaimTemplate: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceClaimTemplate", plural: "resourceclaimtemplates", isNamespaced: true)
  }
}
extension ResourceSlice: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "ResourceSlice", plural: "resourceslices", isNamespaced: false)
  }
}
extension PriorityClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", plural: "priorityclasses", isNamespaced: false)
  }
}
extension CSIDriver: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", plural: "csidrivers", isNamespaced: false)
  }
}
extension CSINode: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "CSINode", plural: "csinodes", isNamespaced: false)
  }
}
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
extension VolumeAttachment: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", plural: "volumeattachments", isNamespaced: false)
  }
}
extension VolumeAttributesClass: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", plural: "volumeattributesclasses", isNamespaced: false)
  }
}
extension ClusterTrustBundle: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "ClusterTrustBundle", plural: "clustertrustbundles", isNamespaced: false)
  }
}
extension PodCertificateRequest: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "certificates.k8s.io/v1", kind: "PodCertificateRequest", plural: "podcertificaterequests", isNamespaced: true)
  }
}
extension DeviceTaintRule: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "resource.k8s.io/v1", kind: "DeviceTaintRule", plural: "devicetaintrules", isNamespaced: false)
  }
}
extension StorageVersionMigration: KubernetesObject {
  public static var resource: ResourceDescription {
    .init(apiVersion: "storagemigration.k8s.io/v1", kind: "StorageVersionMigration", plural: "storageversionmigrations", isNamespaced: false)
  }
}
