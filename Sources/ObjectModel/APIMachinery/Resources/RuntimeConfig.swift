public import KeelsonPrimitives

/// The built-in API versions and resources that are served (`--runtime-config`).
public struct RuntimeConfig: Hashable, Sendable {
  /// Whether a stable API without a setting is served. Alpha and beta versions need one.
  public var servesOthers = true
  /// The settings by `GROUP/VERSION` and `GROUP/VERSION/RESOURCE`. The core group's name is empty.
  public var settings: [ByteString: Bool] = [:]

  /// Serves all stable APIs.
  public init() {}

  public var isDefault: Bool { servesOthers && settings.isEmpty }

  /// The resources that exist in an enabled version, but are not served in it, as
  /// `GROUP/VERSION/RESOURCE`.
  package var missingResources: [ByteString] {
    if settings.isEmpty { return [] }
    return ResourceTable.kubernetes.types.flatMap { type in
      type.versions.filter { settings["\(type.group)/\($0)"] == true && !type.isServed($0) }
        .map { "\(type.apiVersion($0))/\(type.plural)" }
    }
  }

  /// Returns whether a built-in resource is served. The most specific setting decides.
  public func serves(group: ByteString, version: ByteString, resource: ByteString) -> Bool {
    let isServedByDefault = servesOthers && version.utf8.count == "v1".utf8.count
    if settings.isEmpty { return isServedByDefault }
    return settings["\(group)/\(version)/\(resource)"] ?? settings["\(group)/\(version)"]
      ?? isServedByDefault
  }
}
