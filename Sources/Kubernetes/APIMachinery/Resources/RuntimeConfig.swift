public import Primitives

/// The built-in API versions and resources that are served (`--runtime-config`).
public struct RuntimeConfig: Hashable, Sendable {
  /// Whether an API without a setting is served.
  public var servesOthers = true
  /// The settings by `GROUP/VERSION` and `GROUP/VERSION/RESOURCE`. The core group's name is empty.
  public var settings: [ByteString: Bool] = [:]

  /// Serves everything.
  public init() {}

  public var servesEverything: Bool { servesOthers && settings.isEmpty }

  /// Returns whether a built-in resource is served. The most specific setting decides.
  public func serves(group: ByteString, version: ByteString, resource: ByteString) -> Bool {
    servesEverything
      || settings["\(group)/\(version)/\(resource)"] ?? settings["\(group)/\(version)"]
        ?? servesOthers
  }
}
