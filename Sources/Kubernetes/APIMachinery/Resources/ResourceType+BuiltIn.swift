extension ResourceType {
  /// The `groupedKind` of every built-in resource, once for each version.
  public static let builtInKinds = KubernetesSchema.shared.resources.map {
    "\($0.group)/\($0.kind)"
  }

  /// Whether both are the same built-in resource, whichever versions are served. Cost: O(1).
  public func isA(_ other: ResourceType) -> Bool {
    builtInIndex != nil && builtInIndex == other.builtInIndex
  }

  /// Whether this is the resource of events, in either of its two groups.
  public var isEvent: Bool { !isCustom && storagePath == Self.events.storagePath }

  /// Matches with `isA` in a `switch`.
  public static func ~= (pattern: ResourceType, type: ResourceType) -> Bool { type.isA(pattern) }

  /// One of Kubernetes' own types, which are always there.
  public static func known(_ name: String) -> ResourceType {
    guard let type = ResourceTable.kubernetes.type(named: name) else {
      fatalError("the table has no \(name)")
    }
    return type
  }

  // For admission plugins, authorizers, controllers and clients, which are about particular resources.
  public static let pods = known("pods")
  public static let nodes = known("nodes")
  public static let namespaces = known("namespaces")
  public static let services = known("services")
  public static let secrets = known("secrets")
  public static let configMaps = known("configmaps")
  public static let serviceAccounts = known("serviceaccounts")
  public static let persistentVolumeClaims = known("persistentvolumeclaims")
  public static let replicationControllers = known("replicationcontrollers")
  public static let resourceQuotas = known("resourcequotas")
  public static let limitRanges = known("limitranges")
  public static let events = known("events")
  public static let deployments = known("deployments")
  public static let leases = known("leases")
  public static let csiNodes = known("csinodes")
  public static let storageClasses = known("storageclasses")
  public static let ingresses = known("ingresses")
  public static let ingressClasses = known("ingressclasses")
  public static let priorityClasses = known("priorityclasses")
  public static let runtimeClasses = known("runtimeclasses")
  public static let resourceClaims = known("resourceclaims")
  public static let resourceSlices = known("resourceslices")
  public static let certificateSigningRequests = known("certificatesigningrequests")
  public static let customResourceDefinitions = known("customresourcedefinitions")
  public static let roles = known("roles")
  public static let clusterRoles = known("clusterroles")
  public static let roleBindings = known("rolebindings")
  public static let clusterRoleBindings = known("clusterrolebindings")
  public static let mutatingAdmissionPolicies = known("mutatingadmissionpolicies")
  public static let validatingAdmissionPolicies = known("validatingadmissionpolicies")
  public static let mutatingAdmissionPolicyBindings = known("mutatingadmissionpolicybindings")
  public static let validatingAdmissionPolicyBindings = known("validatingadmissionpolicybindings")
  public static let mutatingWebhookConfigurations = known("mutatingwebhookconfigurations")
  public static let validatingWebhookConfigurations = known("validatingwebhookconfigurations")
}
