public import KeelsonAPIMachinery
internal import KeelsonPrimitives

extension ResourceType {

  static let storageClassInfix = ".storageclass.storage.k8s.io/"
  static let deviceClassSuffix = ".deviceclass.resource.k8s.io/devices"

  private static let podResources: Set<ByteString> = [
    "cpu", "ephemeral-storage", "limits.cpu", "limits.ephemeral-storage", "limits.memory", "memory",
    "pods", "requests.cpu", "requests.ephemeral-storage", "requests.memory",
  ]
  private static let claimResources = ["persistentvolumeclaims", "requests.storage"]
  /// The kinds whose quota usage depends on their contents.
  private static let measured: [ResourceType] = [
    .persistentVolumeClaims, .pods, .services, .resourceClaims,
  ]
  /// The kinds that a quota can also count by their plain resource name, without `count/`.
  private static let legacyCounted: [ResourceType] = [
    .configMaps, .persistentVolumeClaims, .replicationControllers, .resourceQuotas, .secrets,
    .services,
  ]

  /// Whether quotas can apply to this type.
  public var isCountable: Bool {
    isNamespaced && !isEvent
  }

  /// Whether objects must be decoded to compute their usage.
  var isMeasured: Bool { Self.measured.contains(where: isA) }

  /// The quota resource names that limit the number of these objects.
  var countNames: [ByteString] {
    ["count/\(qualifiedName)"] + (Self.legacyCounted.contains(where: isA) ? [plural] : [])
  }

  /// Whether objects of this type contribute to a quota resource name.
  func isCounted(as name: ByteString) -> Bool {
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

  /// Whether a name is a request for an extended resource, such as `requests.example.com/gpu`.
  private static func isExtendedResource(_ name: ByteString) -> Bool {
    guard name.hasPrefix("requests."), name.contains("/") else { return false }
    return !name.contains("kubernetes.io/")
      || name.hasPrefix("requests.deviceclass.resource.kubernetes.io/")
  }
}
