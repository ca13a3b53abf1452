public import APIMachinery
public import Documents
public import Serialization

/// A ResourceQuota as it is stored.
public struct Quota: Sendable {
  let record: StoredRecord
  /// With its revision.
  let object: Value
  /// How much may be used, as users want it.
  let specHard: ResourceList
  /// The same as of the last count: what holds.
  private(set) var hard: ResourceList
  /// What is used of that.
  public private(set) var used: ResourceList
  /// What must be so of an object that it is about.
  let selectors: [QuotaSelector]

  /// Nil if the record cannot be read.
  public init?(_ record: StoredRecord) {
    guard let object = try? record.object(.resourceQuotas, in: "v1") else { return nil }
    self.record = record
    self.object = object
    specHard = ResourceList(object[path: "spec", "hard"])
    hard = ResourceList(object[path: "status", "hard"])
    used = ResourceList(object[path: "status", "used"])
    selectors =
      object.list("spec", "scopes").map { QuotaSelector(scope: $0.text ?? "") }
      + object.list("spec", "scopeSelector", "matchExpressions").map { expression in
        QuotaSelector(
          scope: expression.text("scopeName"), comparison: expression.text("operator"),
          classes: Set(expression.list("values").compactMap(\.text)))
      }
  }

  /// The name.
  var name: String { object.text("metadata", "name") }

  /// Whether what it says of its namespace is about what users want of it now.
  public var isCounted: Bool {
    hard == specHard && specHard.names.allSatisfy { used[$0] != nil || !Self.isCountable($0) }
  }

  /// Whether users want something of a kind's objects to be limited.
  public func tracks(_ type: ResourceType) -> Bool {
    specHard.names.contains(where: type.isCounted(as:))
  }

  /// Whether what it says of a kind's objects is about what users want of it now.
  public func isCounted(for type: ResourceType) -> Bool {
    hard == specHard && specHard.names.allSatisfy { used[$0] != nil || !type.isCounted(as: $0) }
  }

  /// Whether there is anything that a resource is counted by.
  static func isCountable(_ name: String) -> Bool {
    if name.hasPrefix("count/") {
      return !["count/events", "count/events.events.k8s.io"].contains(name)
    }
    return countedTypes.contains { $0.isCounted(as: name) }
  }

  /// The kinds that are counted by other names than `count/…`.
  private static let countedTypes = ResourceTable.kubernetes.types.filter {
    $0.isMeasured || $0.countNames.count > 1
  }

  /// Whether it limits something of an object.
  func concerns(_ object: CountedObject, _ type: ResourceType) -> Bool {
    selectors.allSatisfy(object.matches) && hard.names.contains { type.isCounted(as: $0) }
  }

  /// Notes what is used now of what users want to be limited.
  public mutating func setUsed(_ used: ResourceList) {
    hard = specHard
    self.used = used
  }

  /// Notes that more is used.
  mutating func add(_ amounts: ResourceList) { used.add(amounts) }

  /// The object with what has been noted.
  public var objectWithStatus: Value {
    object.with("status", .object(["hard": hard.value, "used": used.value]))
  }
}
