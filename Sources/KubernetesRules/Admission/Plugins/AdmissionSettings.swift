public import KeelsonKinds
public import KeelsonPrimitives

/// The built-in admission plugins that flags can disable, under kube-apiserver's names.
public enum AdmissionPluginName: ByteString, CaseIterable, Sendable {
  case alwaysPullImages = "AlwaysPullImages"
  case certificateApproval = "CertificateApproval"
  case certificateSigning = "CertificateSigning"
  case certificateSubjectRestriction = "CertificateSubjectRestriction"
  case clusterTrustBundleAttest = "ClusterTrustBundleAttest"
  case defaultIngressClass = "DefaultIngressClass"
  case defaultStorageClass = "DefaultStorageClass"
  case defaultTolerationSeconds = "DefaultTolerationSeconds"
  case denyServiceExternalIPs = "DenyServiceExternalIPs"
  case eventRateLimit = "EventRateLimit"
  case limitRanger = "LimitRanger"
  case mutatingAdmissionPolicy = "MutatingAdmissionPolicy"
  case mutatingAdmissionWebhook = "MutatingAdmissionWebhook"
  case namespaceLifecycle = "NamespaceLifecycle"
  case nodeDeclaredFeatureValidator = "NodeDeclaredFeatureValidator"
  case nodeRestriction = "NodeRestriction"
  case ownerReferencesPermissionEnforcement = "OwnerReferencesPermissionEnforcement"
  case persistentVolumeClaimResize = "PersistentVolumeClaimResize"
  case podResizeValidator = "PodResizeValidator"
  case podSecurity = "PodSecurity"
  case podTopologyLabels = "PodTopologyLabels"
  case priority = "Priority"
  case resourceQuota = "ResourceQuota"
  case runtimeClass = "RuntimeClass"
  case serviceAccount = "ServiceAccount"
  case storageObjectInUseProtection = "StorageObjectInUseProtection"
  case taintNodesByCondition = "TaintNodesByCondition"
  case validatingAdmissionPolicy = "ValidatingAdmissionPolicy"
  case validatingAdmissionWebhook = "ValidatingAdmissionWebhook"
}

/// The server's flags that affect admission.
public struct AdmissionSettings: Hashable, Sendable {
  public var disabledPlugins: Set<AdmissionPluginName> = []
  /// The plugins that were asked for, which matters for those that are off by default.
  package var enabledPlugins: Set<AdmissionPluginName> = []
  package internal(set) var eventRateLimits: [EventRateLimit] = []
  package internal(set) var limitedResources: [LimitedResource] = []
  package var podSecurity = PodSecurityConfiguration()
  public var allowsPrivileged = true
  /// Whether webhooks judge token and access reviews, as before Kubernetes 1.37.
  package var callsWebhooksForReviews = false
  /// The release whose feature gates apply.
  public var release = KubernetesRelease.newest
  /// Whether a controller creates the `default` ServiceAccount of each namespace, so that pods need not wait for it.
  public var assumesDefaultAccount = false
  /// How long a volume that would be erased is held after its claim has gone; zero holds none.
  package var volumeGraceSeconds: Int64 = 0

  public init() {}

  /// Returns whether a plugin runs. One without a name cannot be disabled.
  public func enables(_ plugin: AdmissionPluginName?) -> Bool {
    guard let plugin else { return true }
    return switch plugin {
    case .alwaysPullImages, .denyServiceExternalIPs, .eventRateLimit,
      .ownerReferencesPermissionEnforcement:
      !enabledPlugins.isEmpty && enabledPlugins.contains(plugin)
    default: disabledPlugins.isEmpty || !disabledPlugins.contains(plugin)
    }
  }
}
