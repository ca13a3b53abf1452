public import KeelsonPrimitives

extension ResourceType {
  /// The `groupedKind` of every built-in resource, once for each version.
  public static let builtInKinds = KubernetesSchema.shared.resources.map {
    "\($0.group)/\($0.kind)"
  }

  /// Returns whether both are the same built-in resource, regardless of the served versions. Cost: O(1).
  public func isA(_ other: ResourceType) -> Bool {
    builtInIndex != nil && builtInIndex == other.builtInIndex
  }

  /// Whether this is the `events` resource of either the core group or `events.k8s.io`.
  public var isEvent: Bool { !isCustom && storagePath == Self.events.storagePath }

  /// Lets a `switch` match resource types with `isA`.
  public static func ~= (pattern: ResourceType, type: ResourceType) -> Bool { type.isA(pattern) }

  /// Returns a built-in type. An unknown name is a programming error.
  public static func builtIn(_ name: ByteString) -> ResourceType {
    guard let type = ResourceTable.kubernetes.type(named: name) else {
      fatalError("the table has no \(name)")
    }
    return type
  }

  // The built-in resources that admission plugins, authorizers, controllers and clients refer to by name.
  public static let pods = builtIn("pods")
  public static let podTemplates = builtIn("podtemplates")
  public static let nodes = builtIn("nodes")
  public static let namespaces = builtIn("namespaces")
  public static let services = builtIn("services")
  public static let secrets = builtIn("secrets")
  public static let configMaps = builtIn("configmaps")
  public static let serviceAccounts = builtIn("serviceaccounts")
  public static let persistentVolumeClaims = builtIn("persistentvolumeclaims")
  public static let replicationControllers = builtIn("replicationcontrollers")
  public static let resourceQuotas = builtIn("resourcequotas")
  public static let limitRanges = builtIn("limitranges")
  public static let events = builtIn("events")
  public static let deployments = builtIn("deployments")
  public static let leases = builtIn("leases")
  public static let csiNodes = builtIn("csinodes")
  public static let storageClasses = builtIn("storageclasses")
  public static let ingresses = builtIn("ingresses")
  public static let ingressClasses = builtIn("ingressclasses")
  public static let priorityClasses = builtIn("priorityclasses")
  public static let runtimeClasses = builtIn("runtimeclasses")
  public static let resourceClaims = builtIn("resourceclaims")
  public static let resourceClaimTemplates = builtIn("resourceclaimtemplates")
  public static let resourceSlices = builtIn("resourceslices")
  public static let certificateSigningRequests = builtIn("certificatesigningrequests")
  public static let clusterTrustBundles = builtIn("clustertrustbundles")
  public static let podCertificateRequests = builtIn("podcertificaterequests")
  public static let customResourceDefinitions = builtIn("customresourcedefinitions")
  public static let roles = builtIn("roles")
  public static let clusterRoles = builtIn("clusterroles")
  public static let roleBindings = builtIn("rolebindings")
  public static let clusterRoleBindings = builtIn("clusterrolebindings")
  public static let mutatingAdmissionPolicies = builtIn("mutatingadmissionpolicies")
  public static let validatingAdmissionPolicies = builtIn("validatingadmissionpolicies")
  public static let mutatingAdmissionPolicyBindings = builtIn("mutatingadmissionpolicybindings")
  public static let validatingAdmissionPolicyBindings = builtIn("validatingadmissionpolicybindings")
  public static let mutatingWebhookConfigurations = builtIn("mutatingwebhookconfigurations")
  public static let validatingWebhookConfigurations = builtIn("validatingwebhookconfigurations")
}
