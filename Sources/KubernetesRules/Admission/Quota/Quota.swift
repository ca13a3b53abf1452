public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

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

  /// The quota resource for the stored size of all objects. The store enforces it, not admission.
  package static let storageName: ByteString = "keelson.dev/storage"

  /// The limit on the namespace's stored bytes, if any.
  package var storageBudget: Int64? {
    specHard[Self.storageName].map { Int64(clamping: $0.billionths / 1_000_000_000) }
  }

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
    if name == storageName { return true }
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

  mutating func subtract(_ amounts: ResourceList) {
    let rest = used.remainder(without: amounts)
    for name in amounts.names { used[name] = rest[name] ?? Quantity(0) }
  }

  /// Checks that a pod specifies the resources that the quota limits, and that the quota's usage is known.
  func errorMessage(admitting pod: Value?, _ type: ResourceType) -> ByteString? {
    if let pod, let missing = PodResources.missing(in: pod, where: { hard[$0] != nil }) {
      return "failed quota: \(name): \(missing)"
    }
    let names = hard.names.filter(type.isCounted(as:))
    guard names.contains(where: { used[$0] == nil }) else { return nil }
    return "status unknown for quota: \(name), resources: \(names.joined(separator: ","))"
  }

  /// Returns the first resource whose limit the added usage exceeds, and the message about all.
  func excess(adding added: ResourceList) -> (resource: ByteString, message: ByteString)? {
    var total = used
    total.add(added)
    let exceeded = added.names.filter { name in
      guard let used = total[name], let hard = hard[name] else { return false }
      return used.billionths > hard.billionths
    }
    guard let first = exceeded.first else { return nil }
    let texts = [added, used, hard].map { $0.filter(Set(exceeded).contains).text }
    return (
      first,
      "exceeded quota: \(name), requested: \(texts[0]), used: \(texts[1]), limited: \(texts[2])"
    )
  }

  /// Returns the write that stores the usage, if the quota's record is unchanged.
  public func update(at stamp: RequestStamp) throws(APIError) -> RelatedRecord {
    let type = ResourceType.resourceQuotas
    let target = WriteTarget(
      type: type, version: type.versions[0], namespace: object.metadata.text(\.namespace),
      name: name, kinds: .kubernetes, options: WriteOptions(), stamp: stamp)
    return RelatedRecord(
      key: record.key, state: .changed(at: record.modRevision),
      value: try target.stored(objectWithStatus, replacing: record))
  }

  public var objectWithStatus: Value {
    let status = ResourceQuotaStatus { ($0[\.hard], $0[\.used]) = (hard.value, used.value) }
    return ResourceQuota(object).changed { $0.status = status }.raw
  }
}
