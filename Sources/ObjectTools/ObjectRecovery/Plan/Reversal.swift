internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Follows one key from the first write that is undone, and says what returns it to the state
/// before that write.
///
/// As after `git revert`, the other writes since then stay: each is repeated in the earlier state.
struct Reversal: Sendable {
  enum Result: Equatable {
    /// The key holds what it should.
    case reached
    case deletion
    case write(Bytes)
    case unwritable(RecoveryConflict)
  }

  /// A later edit of a field that is undone.
  private struct Dispute: Sendable {
    var path: [FieldMerge.Step]
    /// Nil for a controller, which has overruled the undone write.
    var conflict: RecoveryConflict?
  }

  private static let undoneWritesMax = 16

  private let type: ResourceType
  private let schema: SchemaType?
  /// The state to return to; nil if the object did not exist, or was terminating.
  let earlier: StoredRecord?
  /// The same with the later edits, if there are any.
  private var adjusted: Value?
  /// The last version of that object before any termination.
  private var latest: StoredRecord?
  private(set) var current: StoredRecord?
  /// The last writes that are undone. A later one that returns to their values adds none of its own.
  private var undoneWrites: [(before: StoredRecord?, after: StoredRecord)] = []
  private var disputes: [Dispute] = []
  /// The first write outside the selection that the undo would lose as a whole.
  private var lostWrite: RecoveryConflict?
  /// Whether a controller has created the current object.
  private var holdsControllerObject = false
  /// Whether another object has had the name of the earlier one.
  private(set) var hasSuccessor = false

  init(_ type: ResourceType, from state: StoredRecord?, in table: ResourceTable) {
    self.type = type
    schema = state?.object.flatMap {
      StorageVersion.schema(of: type, $0.string("apiVersion"), in: table.schema)
    }
    earlier = state?.isTerminating == true ? nil : state
    latest = earlier
    current = state
  }

  /// Whether the key has no object, or a terminating one.
  var isGone: Bool { current?.isTerminating ?? true }

  // MARK: Following writes

  /// Takes a write that is undone.
  mutating func followSelected(_ kind: PastWrite.Kind, to record: StoredRecord?) {
    if kind == .creation {
      holdsControllerObject = false
    }
    if let record, !record.isTerminating {
      undoneWrites = undoneWrites.suffix(Self.undoneWritesMax - 1) + [(current, record)]
    }
    advance(to: record)
  }

  /// Takes any other write.
  mutating func follow(_ write: PastWrite, to record: StoredRecord?, by author: ChangeAuthor?) {
    defer { advance(to: record) }
    if write.changesOnlyStatus { return }
    let isRoutine = write.isControllerWork
    let user = author?.isEtcdClient == true ? nil : author

    switch write.kind {
    case .finalization: return
    case .modification, .creation:
      if keep(write.new, isRoutine: isRoutine, by: user) || isUndone(write.new) { return }
      if isRoutine, write.kind == .creation {
        holdsControllerObject = true
      }
      if isRoutine { return }
    // The undo would remove any other object at the key too.
    case .deletion: if current?.uid != earlier?.uid { return }
    }
    lostWrite = lostWrite ?? .changedAgain(by: user, isDeletion: write.kind == .deletion)
  }

  /// Takes the writes that the history does not have yet, as one.
  mutating func catchUp(with live: StoredRecord?) {
    guard live?.value != current?.value else { return }
    follow(PastWrite(type, from: current, to: live, by: nil), to: live, by: nil)
  }

  private mutating func advance(to record: StoredRecord?) {
    current = record
    guard let record, let earlier, !record.isTerminating else { return }
    if record.uid == earlier.uid {
      latest = record
    } else {
      hasSuccessor = true
    }
  }

  private func isUndone(_ state: Value?) -> Bool {
    let content = state.map(PastWrite.content)
    return (undoneWrites.map(\.after) + [earlier].compactMap(\.self)).contains {
      PastWrite.content(of: $0.objectOrStandIn(type)) == content
    }
  }

  /// Repeats an edit in the state to return to. Returns false unless it is one of that object.
  private mutating func keep(_ state: Value?, isRoutine: Bool, by user: ChangeAuthor?) -> Bool {
    guard let edit = PastUpdate(type, from: latest?.object, to: state),
      let target = adjusted ?? earlier?.object, PastUpdate(type, from: target, to: state) != nil
    else { return false }

    var found: [Dispute] = []
    let undone = undoneWrites.map { (before: $0.before?.object, after: $0.after.object) }
    let merge = FieldMerge { change in
      let path = change.path
      // The annotation only describes the last apply.
      if path.last == .member(LastApplied.annotation) { return change.new }
      let isUndoneValue = undone.contains {
        path.value(in: $0.after) == change.new && path.value(in: $0.before) != change.new
      }
      // An earlier undo has gone part of the way back.
      if isUndoneValue, change.collides { return change.target }
      guard isUndoneValue || change.collides else { return change.new }

      // A controller that changes a list may have kept the undone write's part of it.
      let overrules = isRoutine && !change.isList
      let conflict = RecoveryConflict.changedField(path.title, by: user)
      found.append(Dispute(path: path, conflict: overrules ? nil : conflict))
      return overrules ? change.new : change.target
    }

    let content = merge.merging(
      from: PastWrite.content(of: edit.current), to: PastWrite.content(of: edit.wanted),
      into: PastWrite.content(of: target), ValueSchema(schema))
    let managers = Self.mergingManagers(of: edit, into: target)
    adjusted = content.with("status", target["status"]).withMetadata {
      $0["managedFields"] = managers
    }
    disputes += found.filter { new in
      !disputes.contains { $0.path == new.path && ($0.conflict == nil) == (new.conflict == nil) }
    }
    return true
  }

  /// The tools of people own again what they owned, so that their next apply has no conflict.
  private static func mergingManagers(of edit: PastUpdate, into target: Value) -> Value {
    func byManager(_ object: Value) -> Value {
      object.list("metadata", "managedFields").reduce(.emptyObject) { entries, entry in
        entries.with(entry.with("fieldsV1", nil).with("time", nil).jsonText, entry)
      }
    }
    let merged = FieldMerge(resolve: \.new).merging(
      from: byManager(edit.current), to: byManager(edit.wanted), into: byManager(target), .free)

    // The merge of an entry that one side lacks has only the differences.
    let entries = (merged.object?.members ?? []).compactMap { member -> Value? in
      guard let fields = member.value["fieldsV1"] else { return nil }
      return (try? Value(json: Bytes(member.name.utf8)))?.with("fieldsV1", fields)
        .with("time", member.value["time"])
    }
    return .array(entries)
  }

  // MARK: The way back

  /// The first write outside the selection that the undo would lose, in whole or in part.
  var interference: RecoveryConflict? {
    if let lostWrite { return lostWrite }
    if disputes.isEmpty { return nil }
    let last = latest?.object
    return disputes.lazy.filter { $0.path.value(in: adjusted) != $0.path.value(in: last) }
      .compactMap(\.conflict).first
  }

  /// Whether the undone writes have made the current object, and nothing else of it would be lost.
  var holdsOnlyUndoneWork: Bool { interference == nil && !holdsControllerObject }

  /// The undone fields that stay as a controller has set them since.
  var overruledFields: [ByteString] {
    disputes.filter { dispute in
      dispute.conflict == nil
        && dispute.path.value(in: adjusted) != dispute.path.value(in: earlier?.object)
    }.map(\.path.title)
  }

  var result: Result {
    guard let earlier, let latest else {
      guard let current, !current.isTerminating, !holdsControllerObject else { return .reached }
      return current.object == nil ? .unwritable(.undecodable) : .deletion
    }

    func writing(_ value: Bytes) -> Result { value == current?.value ? .reached : .write(value) }
    guard let sinceLatest = PastUpdate(type, from: latest.object, to: adjusted ?? earlier.object)
    else { return writing(earlier.value) }

    // A terminating object has a newer status, and lacks some finalizers.
    let wanted = sinceLatest.changesContent ? sinceLatest.wanted : sinceLatest.current
    let update =
      PastUpdate(
        type, from: current?.object, to: wanted.with("status", sinceLatest.current["status"]))
      ?? sinceLatest
    if update.changesContent, earlier.isWhollyKnown, latest.isWhollyKnown, let value = update.value
    {
      return writing(value)
    }
    return sinceLatest.changesContent
      ? .unwritable(.unknownFields(earlier.modRevision)) : writing(latest.value)
  }

  /// Whether no field that an undo has changed from `before` to `written` has its undone value again.
  func isKept(from before: StoredRecord?, to written: StoredRecord, by live: StoredRecord?) -> Bool
  {
    guard let undo = PastUpdate(type, from: before?.object, to: written.object),
      let now = live?.object.map(PastWrite.content)
    else { return true }
    let repeated = FieldMerge { $0.collides ? $0.target : $0.new }.merging(
      from: PastWrite.content(of: undo.current), to: PastWrite.content(of: undo.wanted), into: now,
      ValueSchema(schema))
    return repeated == now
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
