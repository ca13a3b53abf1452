public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// What all writes of one transaction change in a namespace's quota usage, so that a quota judges
/// their result, whatever their order.
public struct QuotaCharges {
  /// A quota's refusal, and the key of an object that contributes to it.
  public struct Denial: Error {
    public var key: Bytes
    public var error: APIError
  }

  private struct Change {
    var key: Bytes
    var type: ResourceType
    var old: CountedObject?
    var new: CountedObject?
    /// The new object, if it is a pod.
    var pod: Value?
    var isNew: Bool

    var affectsUsage: Bool { isNew || new != old }
  }

  private var changes: [Change] = []

  public init() {}

  /// Adds the creation, update or deletion of a countable object.
  /// - Parameter isRecreated: whether the old object is deleted, and the new one created.
  public mutating func add(
    _ type: ResourceType, at key: Bytes, old: StoredRecord?, new: StoredRecord?, isRecreated: Bool
  ) {
    let (before, after) = (Self.content(of: old, type), Self.content(of: new, type))
    changes.append(
      Change(
        key: key, type: type, old: before.map { CountedObject($0, type) },
        new: after.map { CountedObject($0, type) }, pod: type.isA(.pods) ? after : nil,
        isNew: isRecreated || old == nil))
  }

  private static func content(of record: StoredRecord?, _ type: ResourceType) -> Value? {
    record.flatMap { type.isMeasured ? StoredValue($0.value).object : .emptyObject }
  }

  /// Whether the quota's usage must be counted before it can judge these changes.
  public func needCount(of quota: Quota) -> Bool {
    changes.contains { $0.affectsUsage && quota.tracks($0.type) && !quota.isCounted(for: $0.type) }
  }

  /// Returns the quota with the added usage; nil if there is none. What the changes free is only
  /// set against what they add. The quota controller subtracts the rest.
  /// - Parameter areCounted: whether the quota's usage includes the changes already.
  public func charged(
    to quota: Quota, areCounted: Bool, at seconds: Int64
  ) throws(Denial) -> Quota? {
    var (taken, freed) = (ResourceList(), ResourceList())
    /// The last object that needs more of each resource.
    var causes: [ByteString: Change] = [:]
    func denial(_ change: Change, _ message: ByteString) -> Denial {
      let name = change.type.identity(ofKey: change.key)?.name ?? ""
      return Denial(key: change.key, error: .forbidden(change.type, name, message))
    }

    for change in changes where change.affectsUsage {
      func usage(_ object: CountedObject?) -> ResourceList? {
        guard let object, quota.concerns(object, change.type) else { return nil }
        return object.amounts(at: seconds).filter { quota.hard[$0] != nil }
      }
      let before = usage(change.old) ?? ResourceList()
      guard let after = usage(change.new) else {
        freed.add(before)
        continue
      }
      // An update keeps what it had, while a replacement gives up everything and asks anew.
      let more = after.remainder(without: change.isNew ? ResourceList() : before)
      taken.add(more)
      freed.add(change.isNew ? before : before.remainder(without: after))
      for name in more.names { causes[name] = change }
      if change.isNew || !more.isEmpty,
        let message = quota.errorMessage(admitting: change.pod, change.type)
      {
        throw denial(change, message)
      }
    }

    // As in two transactions, all that is taken must fit once the rest is freed. An exchange adds
    // no usage, but is still refused by a quota that has been lowered.
    var relieved = quota
    relieved.subtract(areCounted ? taken : freed)
    if let (name, message) = relieved.excess(adding: taken), let cause = causes[name] {
      throw denial(cause, message)
    }

    let added = taken.remainder(without: freed)
    if added.isEmpty { return nil }
    var quota = quota
    if !areCounted { quota.add(added) }
    return quota
  }
}
