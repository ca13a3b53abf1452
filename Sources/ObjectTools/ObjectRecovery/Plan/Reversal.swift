internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Follows one key from the first write that is undone, and says what returns it to the state
/// before that write.
///
/// The status stays as it is, and so does what controllers have changed since. Turning that back
/// would unbind a claim, or hide from a controller that its object has changed.
struct Reversal: Sendable {
  enum Result: Equatable {
    /// The key holds what it should.
    case reached
    case deletion
    case write(Bytes)
    case unwritable(RecoveryConflict)
  }

  private let type: ResourceType
  /// The state to return to; nil if the object did not exist, or was terminating.
  let earlier: StoredRecord?
  /// The same with the changes of controllers, if there are any.
  private var adjusted: Value?
  /// The last version of that object before any termination.
  private var latest: StoredRecord?
  private(set) var current: StoredRecord?
  /// The first write outside the selection.
  private(set) var interference: RecoveryConflict?
  /// Whether a controller has created the current object.
  private var holdsControllerObject = false

  init(_ type: ResourceType, from state: StoredRecord?) {
    self.type = type
    earlier = state?.isTerminating == true ? nil : state
    latest = earlier
    current = state
  }

  // MARK: Following writes

  /// Takes a write that is undone.
  mutating func followSelected(_ write: PastWrite, to record: StoredRecord?) {
    if write.kind == .creation {
      holdsControllerObject = false
    }
    advance(to: record)
  }

  /// Takes any other write.
  mutating func follow(_ write: PastWrite, to record: StoredRecord?, by author: ChangeAuthor?) {
    defer { advance(to: record) }
    let isRoutine = write.isControllerWork || write.changesOnlyStatus
    let user = author?.isEtcdClient == true ? nil : author

    switch write.kind {
    case .finalization: break
    case .modification where isRoutine && keep(write): break
    case .creation where isRoutine: holdsControllerObject = true
    // A controller may remove what it has put in the object's place.
    case .deletion where isRoutine && holdsControllerObject: break
    case .creation, .modification, .deletion:
      interference = interference ?? .changedAgain(by: user, isDeletion: write.kind == .deletion)
    }
  }

  /// Takes the writes that the history does not have yet, as one.
  mutating func catchUp(with live: StoredRecord?) {
    guard live?.value != current?.value else { return }
    follow(PastWrite(type, from: current, to: live, by: nil), to: live, by: nil)
  }

  private mutating func advance(to record: StoredRecord?) {
    current = record
    if let record, let earlier, record.uid == earlier.uid, !record.isTerminating {
      latest = record
    }
  }

  /// Adds a controller's change to the state to return to. Returns false if it does not fit there.
  private mutating func keep(_ write: PastWrite) -> Bool {
    guard !write.changesOnlyStatus, let old = write.old, let new = write.new,
      let wanted = adjusted ?? earlier?.object, Self.isComparable(wanted, new)
    else { return true }

    var fits = true
    adjusted = Self.merging(
      PastWrite.content(of: old), PastWrite.content(of: new), into: wanted, &fits)
    return fits
  }

  private static func isComparable(_ object: Value, _ other: Value) -> Bool {
    object["apiVersion"] == other["apiVersion"]
      && object[path: "metadata", "uid"] == other[path: "metadata", "uid"]
  }

  /// Makes the change from `old` to `new` in `target`.
  ///
  /// A controller that sets a single value has overruled the undone write. A list that both have
  /// changed cannot be merged, and stays as it is in `target`.
  private static func merging(_ old: Value?, _ new: Value?, into target: Value?, _ fits: inout Bool)
    -> Value?
  {
    if old == new { return target }
    if old == target || new == target { return new }
    let values = [old, new, target].compactMap(\.self)
    if values.contains(where: { $0.elements != nil }) {
      fits = false
      return target
    }
    guard values.allSatisfy({ $0.object != nil }) else { return new }

    var result = target ?? .emptyObject
    for name in Set([old, new].flatMap { $0?.object?.members.map(\.name) ?? [] }) {
      result = result.with(name, merging(old?[name], new?[name], into: target?[name], &fits))
    }
    return target == nil && result == .emptyObject ? nil : result
  }

  // MARK: The way back

  var result: Result {
    guard let earlier, let latest else {
      guard let current, !current.isTerminating, !holdsControllerObject else { return .reached }
      return current.object == nil ? .unwritable(.undecodable) : .deletion
    }

    func writing(_ value: Bytes) -> Result { value == current?.value ? .reached : .write(value) }
    guard let wanted = adjusted ?? earlier.object, let last = latest.object,
      Self.isComparable(wanted, last)
    else { return writing(earlier.value) }
    if PastWrite.content(of: wanted) == PastWrite.content(of: last) { return writing(latest.value) }

    guard StoredValue(earlier.value).issues.isEmpty,
      let encoded = try? ObjectCodec.encodeForStorage(updating(last, to: wanted), type)
    else { return .unwritable(.unknownFields(earlier.modRevision)) }
    return writing(encoded.bytes)
  }

  /// Returns an object as an update with the wanted content would leave it.
  private func updating(_ last: Value, to wanted: Value) -> Value {
    let isCounted = ServerFields.counted(wanted) != ServerFields.counted(last)
    let generation = last[path: "metadata", "generation"]?.integerValue
    // The tools of people own again what they owned, so that their next apply has no conflict.
    let entries =
      wanted.list("metadata", "managedFields").filter { !PastWrite.isOfController($0) }
      + last.list("metadata", "managedFields").filter(PastWrite.isOfController)

    return wanted.with("status", last["status"]).withMetadata { metadata in
      metadata["generation"] = generation.map { .integer(isCounted ? $0 + 1 : $0) }
      metadata["managedFields"] = entries.isEmpty ? nil : .array(entries)
    }
  }

  /// Whether only controllers have changed an object since it was written.
  static func isKept(_ written: PastObject, by live: StoredRecord?) -> Bool {
    var reversal = Reversal(written.type, from: written.record)
    reversal.catchUp(with: live)
    return reversal.interference == nil || reversal.result == .reached
  }
}

extension PastWrite {
  /// A value that cannot be decoded stands for an object of which only the name is known.
  init(
    _ type: ResourceType, from old: StoredRecord?, to new: StoredRecord?, by author: ChangeAuthor?
  ) {
    self.init(type, from: old?.objectOrStandIn(type), to: new?.objectOrStandIn(type), by: author)
  }
}

extension StoredRecord {
  func objectOrStandIn(_ type: ResourceType) -> Value {
    if let object { return object }
    let identity = type.identity(ofKey: key)
    let checksum = Value.integer(Int64(CRC32C.checksum(value)))
    return Value.object(["checksum": checksum, "metadata": .emptyObject]).withMetadata { metadata in
      metadata["name"] = identity.map { .string($0.name) }
      metadata["namespace"] = identity?.namespace.map(Value.string)
    }
  }
}
