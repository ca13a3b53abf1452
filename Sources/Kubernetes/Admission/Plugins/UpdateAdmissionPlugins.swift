public import APIMachinery
public import Documents
public import Primitives
public import Requests

/// The built-in plugins for updates. They run at the same steps as those for creates (`AdmissionPlugins.swift`).
extension AdmissionChain {
  private static let updatePlugins: [any UpdateAdmissionPlugin] = [
    LimitRangerPlugin(),
    ServiceAccountPlugin(),
    PodSecurityPlugin(),
    PriorityPlugin(),
    PersistentVolumeClaimResizePlugin(),
    PodResizePlugin(),
    DeviceAccessPlugin(),
  ]

  /// The plugins by `ResourceType.builtInIndex`, and then by subresource.
  private static let updatePluginsByResource = ResourceType.builtInKinds.indices.map { index in
    var table: [String: [any UpdateAdmissionPlugin]] = [:]
    for plugin in updatePlugins
    where plugin.resources?.contains(where: { $0.builtInIndex == index }) ?? true {
      for subresource in plugin.subresources { table[subresource, default: []].append(plugin) }
    }
    return table
  }

  private static func updatePlugins(for type: ResourceType, _ subresource: String?)
    -> [any UpdateAdmissionPlugin]
  {
    type.builtInIndex.flatMap { updatePluginsByResource[$0][subresource ?? ""] } ?? []
  }

  /// Returns the keys that admission reads for an update. A key that ends with a slash is a prefix.
  public static func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: String?)
    -> [Bytes]
  {
    updatePlugins(for: target.type, subresource).flatMap {
      $0.requiredKeys(forUpdateOf: target, subresource ?? "")
    }
  }

  /// Whether an update may call `lookUp`, for records whose keys depend on the stored object.
  public static func looksUp(forUpdateOf type: ResourceType, _ subresource: String?) -> Bool {
    subresource == nil
      ? type.isA(.namespaces) : subresource == "resize" || subresource == "ephemeralcontainers"
  }

  public func mutate(_ object: inout Value, replacing old: Value, subresource: String?) {
    for plugin in Self.updatePlugins(for: target.type, subresource)
    where settings.enables(plugin.name) {
      plugin.mutate(&object, replacing: old, subresource ?? "", self)
    }
  }

  /// Returns warnings, or throws to reject the update.
  public func validate(_ object: Value, replacing old: Value, subresource: String?) throws(APIError)
    -> [String]
  {
    var warnings: [String] = []
    for plugin in Self.updatePlugins(for: target.type, subresource)
    where settings.enables(plugin.name) {
      warnings += try plugin.validate(object, replacing: old, subresource ?? "", self)
    }
    return warnings
  }
}

protocol UpdateAdmissionPlugin: Sendable {
  var name: AdmissionPluginName? { get }
  var resources: [ResourceType]? { get }
  /// The subresources that the plugin handles. An empty string is the object itself.
  var subresources: [String] { get }
  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: String) -> [Bytes]
  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: String, _ chain: AdmissionChain)
  func validate(
    _ object: Value, replacing old: Value, _ subresource: String, _ chain: AdmissionChain
  ) throws(APIError) -> [String]
}

extension UpdateAdmissionPlugin {
  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: String) -> [Bytes] { [] }
  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: String, _ chain: AdmissionChain
  ) {}
}
