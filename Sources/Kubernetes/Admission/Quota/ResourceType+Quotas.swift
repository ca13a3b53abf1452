public import APIMachinery

/// Which objects quotas count, and by which names.
extension ResourceType {

  /// What stands between a storage class and what is limited for it.
  static let storageClassInfix = ".storageclass.storage.k8s.io/"
  /// What stands behind a device class where its devices are limited.
  static let deviceClassSuffix = ".deviceclass.resource.k8s.io/devices"

  private static let podResources: Set<String> = [
    "cpu", "ephemeral-storage", "limits.cpu", "limits.ephemeral-storage", "limits.memory", "memory",
    "pods", "requests.cpu", "requests.ephemeral-storage", "requests.memory",
  ]
  private static let claimResources = ["persistentvolumeclaims", "requests.storage"]
  /// Kinds that more than the number of their objects matters of.
  private static let measured: [ResourceType] = [
    .persistentVolumeClaims, .pods, .services, .resourceClaims,
  ]
  /// Kinds that were counted before all could be: by their names alone.
  private static let legacyCounted: [ResourceType] = [
    .configMaps, .persistentVolumeClaims, .replicationControllers, .resourceQuotas, .secrets,
    .services,
  ]

  /// Whether quotas can be about its objects.
  public var isCountable: Bool {
    isNamespaced && !isEvent
  }

  /// Whether its objects have to be read to count them.
  var isMeasured: Bool { Self.measured.contains(where: isA) }

  /// The names by which its objects are counted.
  var countNames: [String] {
    ["count/\(qualifiedName)"] + (Self.legacyCounted.contains(where: isA) ? [plural] : [])
  }

  /// Whether a quota that names a resource is about its objects.
  func isCounted(as name: String) -> Bool {
    if name.hasPrefix("count/") { return isCountable && name.dropFirst(6) == qualifiedName }
    switch self {
    case .pods:
      return Self.podResources.contains(name) || name.hasPrefix("hugepages-")
        || name.hasPrefix("requests.hugepages-") || Self.isExtendedResource(name)
    case .persistentVolumeClaims:
      return Self.claimResources.contains {
        name == $0 || name.hasSuffix(Self.storageClassInfix + $0)
      }
    case .services:
      return ["services", "services.loadbalancers", "services.nodeports"].contains(name)
    case .resourceClaims: return name.hasSuffix(Self.deviceClassSuffix)
    default: return name == plural && Self.legacyCounted.contains(where: isA)
    }
  }

  /// Whether a name is that of requests for a resource that others have added, such as `requests.example.com/gpu`.
  private static func isExtendedResource(_ name: String) -> Bool {
    guard name.hasPrefix("requests."), name.contains("/") else { return false }
    return !name.contains("kubernetes.io/")
      || name.hasPrefix("requests.deviceclass.resource.kubernetes.io/")
  }
}
