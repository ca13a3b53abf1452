internal import APIMachinery
internal import Admission
internal import Documents
internal import FieldManager
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

/// What a controller decides in one call, within bounds.
struct ControllerPass: ReadBudget {
  /// When it happens.
  let stamp: RequestStamp
  /// The kinds that are known.
  let kinds: ResourceTable
  /// The program in whose name it writes, as managed fields have it.
  let program: String
  /// Which objects have been heard of, so that others do not exist.
  let scan: StoreScan
  /// What is to be written.
  private(set) var writes: [(type: ResourceType, write: WriteRequest)] = []
  /// Further objects that have to be looked at.
  private(set) var others: [Bytes] = []
  private var recordsLeft = Self.recordsMax
  private var pause: Int64?

  /// The program that does what a server does by itself.
  static let server = "kube-apiserver"
  /// Records that are read in one call, more or less.
  static let recordsMax = 1_000
  /// Writes that are decided in one call, more or less.
  static let writesMax = 250

  init(_ stamp: RequestStamp, _ kinds: ResourceTable, _ program: String, _ scan: StoreScan) {
    self.stamp = stamp
    self.kinds = kinds
    self.program = program
    self.scan = scan
  }

  /// The time, as objects write it.
  var time: Value { .string(Timestamp.text(stamp.seconds)) }

  // MARK: Bounds

  /// How many more records may be looked at, if something is written for each; zero ends the call.
  var room: Int { max(0, min(recordsLeft, Self.writesMax - writes.count)) }

  /// Counts records that were read.
  mutating func spend(_ records: Int) { recordsLeft -= records }

  /// Has the object looked at again, though nothing may have changed; 0: as soon as the writes are done.
  mutating func requeue(after seconds: Int64) { pause = min(pause ?? seconds, seconds) }

  /// Has other objects looked at.
  mutating func enqueue(_ keys: [Bytes]) { others += keys }

  /// Forgets what was said of the object that was looked at last.
  mutating func takeRequeueDelay() -> Int64? {
    defer { pause = nil }
    return pause
  }

  /// Forgets which other objects have to be looked at.
  mutating func takeEnqueued() -> [Bytes] {
    defer { others = [] }
    return others
  }

  // MARK: Writes

  /// Has an object created.
  mutating func create(_ type: ResourceType, in namespace: String?, _ body: Value) {
    add(.create, type, (namespace, ""), body: body)
  }

  /// Has a part of an object replaced, if the object is still the same.
  /// - Parameter object: the whole object, with its revision.
  mutating func replace(_ part: String, _ type: ResourceType, _ object: Value) {
    let identity = (object.text("metadata", "namespace"), object.text("metadata", "name"))
    add(.update, type, identity, part, body: object)
  }

  /// Has a quota say what is used: that is counted when it is written.
  mutating func count(_ quota: StoredRecord, by counter: QuotaCounter) {
    let type = ResourceType.resourceQuotas
    guard let identity = type.identity(ofKey: quota.key) else { return }
    let body = Value.emptyObject.withMetadata { $0["name"] = .string(identity.name) }
    let write = try? write(
      .update, type, identity, "status", body: body, options: WriteOptions())
    guard var write else { return }
    write.quotaCounter = counter
    writes.append((type, write))
  }

  /// Has an object changed, if it is still the same.
  /// - Parameter change: the object with the new values, and null for what goes away.
  mutating func patch(_ record: StoredRecord, _ type: ResourceType, _ change: Value) {
    guard let identity = type.identity(ofKey: record.key) else { return }
    let body = change.withMetadata {
      $0["resourceVersion"] = .string(record.modRevision.description)
    }
    guard let patch = try? ObjectPatch(.merge, body) else { return }
    add(.patch, type, identity, patch: patch)
  }

  /// Has an object deleted, if it is still the same.
  /// - Parameter policy: what becomes of what belongs to it.
  mutating func delete(
    _ record: StoredRecord, _ type: ResourceType, _ policy: WriteOptions.PropagationPolicy
  ) {
    var options = WriteOptions()
    options.propagationPolicy = policy
    options.resourceVersion = record.modRevision.description
    guard let identity = type.identity(ofKey: record.key) else { return }
    add(.delete, type, identity, options: options)
  }

  /// Has an object deleted, whatever it has become; but not another one that took its place.
  /// - Parameter uid: its identity.
  /// - Throws: why that will not work, as far as it can be seen.
  mutating func remove(
    _ record: StoredRecord, _ type: ResourceType, uid: String?
  ) throws(APIError) {
    guard let identity = type.identity(ofKey: record.key) else {
      throw .internalError("\(String(decoding: record.key, as: UTF8.self)) is no object's key")
    }
    var options = WriteOptions()
    options.propagationPolicy = .background
    options.uid = uid
    let write = try write(.delete, type, identity, options: options)
    _ = try write.plan(record)
    writes.append((type, write))
  }

  private mutating func add(
    _ verb: WriteRequest.Verb, _ type: ResourceType, _ identity: (namespace: String?, name: String),
    _ part: String? = nil, body: Value? = nil, patch: ObjectPatch? = nil,
    options: WriteOptions = WriteOptions()
  ) {
    // Only an object that calls itself otherwise than its key is refused here: nobody can ask for a change of it.
    let write = try? write(
      verb, type, identity, part, body: body, patch: patch, options: options)
    if let write { writes.append((type, write)) }
  }

  private func write(
    _ verb: WriteRequest.Verb, _ type: ResourceType, _ identity: (namespace: String?, name: String),
    _ part: String? = nil, body: Value? = nil, patch: ObjectPatch? = nil, options: WriteOptions
  ) throws(APIError) -> WriteRequest {
    var options = options
    let isServer = program == Self.server
    options.userAgent = program
    options.requester =
      isServer
      ? .administrator("system:apiserver")
      : UserInfo("system:kube-controller-manager", groups: [])
    var write = try WriteRequest(
      verb, type: type, version: type.versions[0], namespace: identity.namespace,
      name: identity.name, subresource: part, body: body, patch: patch, options: options,
      kinds: kinds, at: stamp.numbered(writes.count))
    write.isInternal = isServer && verb == .delete
    write.isByController = true
    write.keepsVersion = true
    return write
  }
}
