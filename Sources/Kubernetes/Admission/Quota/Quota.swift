internal import Authorization
internal import APITypes
public import APIMachinery
public import Documents
internal import Primitives
public import Serialization

public struct Quota: Sendable {
  let record: StoredRecord
  /// The decoded object, including its `resourceVersion`.
  let object: Value
  let specHard: ResourceList
  /// `status.hard`, the enforced limits, which lag `specHard` until the next recount.
  private(set) var hard: ResourceList
  public private(set) var used: ResourceList
  let selectors: [QuotaSelector]

  /// Decodes a stored ResourceQuota; nil if the record is malformed.
  public init?(_ record: StoredRecord) {
    guard let object = try? record.object(.resourceQuotas, in: "v1") else { return nil }
    self.record = record
    self.object = object
    let quota = ResourceQuota(object)
    specHard = ResourceList(quota.spec[\.hard])
    hard = ResourceList(quota.status[\.hard])
    used = ResourceList(quota.status[\.used])
    selectors =
      quota.spec.scopes.map { QuotaSelector(scope: $0) }
      + (quota.spec.scopeSelector?.matchExpressions ?? []).map { expression in
        QuotaSelector(
          scope: expression.text(\.scopeName), comparison: expression.text(\.operator),
          classes: Set(expression.values.strings))
      }
  }

  var name: ByteString { object.metadata.text(\.name) }

  /// Whether the status is up to date with the spec.
  public var isCounted: Bool {
    hard == specHard && specHard.names.allSatisfy { used[$0] != nil || !Self.isCountable($0) }
  }

  /// Whether the spec limits any resource that objects of this type use.
  public func tracks(_ type: ResourceType) -> Bool {
    specHard.names.contains(where: type.isCounted(as:))
  }

  /// Whether the status is up to date with the spec for one type.
  public func isCounted(for type: ResourceType) -> Bool {
    hard == specHard && specHard.names.allSatisfy { used[$0] != nil || !type.isCounted(as: $0) }
  }

  /// Whether any kind contributes to a quota resource name.
  static func isCountable(_ name: ByteString) -> Bool {
    if name.hasPrefix("count/") {
      return !["count/events", "count/events.events.k8s.io"].contains(name)
    }
    return countedTypes.contains { $0.isCounted(as: name) }
  }

  /// The kinds that have quota resource names other than `count/…`.
  private static let countedTypes = ResourceTable.kubernetes.types.filter {
    $0.isMeasured || $0.countNames.count > 1
  }

  /// Whether the quota's scopes and enforced limits apply to an object.
  func concerns(_ object: CountedObject, _ type: ResourceType) -> Bool {
    selectors.allSatisfy(object.matches) && hard.names.contains { type.isCounted(as: $0) }
  }

  /// Stores the result of a recount, and copies the spec's limits to the status.
  public mutating func setUsed(_ used: ResourceList) {
    hard = specHard
    self.used = used
  }

  mutating func add(_ amounts: ResourceList) { used.add(amounts) }

  public var objectWithStatus: Value {
    let status = ResourceQuotaStatus { ($0[\.hard], $0[\.used]) = (hard.value, used.value) }
    return ResourceQuota(object).changed { $0.status = status }.raw
  }
}
