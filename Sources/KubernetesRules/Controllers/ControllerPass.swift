internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// Collects the writes of one bounded run of a controller.
struct ControllerPass: ReadBudget {
  let stamp: RequestStamp
  /// The kinds that the API serves.
  let kinds: ResourceTable
  let storedKinds: StoredKinds
  /// The field manager of the writes.
  let program: ByteString
  /// The progress of the scan. Until it completes, a controller's caches may lack objects.
  let scan: StoreScan
  /// The revision up to which the controllers have observed all changes; nil if the store has no later ones.
  let observedRevision: Revision?
  var extensions: (any ExtensionAPIs)?
  private(set) var writes: [(type: ResourceType, write: WriteRequest)] = []
  /// Additional keys to enqueue.
  private(set) var others: [Bytes] = []
  private(set) var recordsLeft = Self.recordsMax
  private(set) var pause: Int64?

  /// The field manager of controllers that are part of the API server.
  static let server = "kube-apiserver"
  /// Soft limits on the reads and writes of one controller run.
  static let recordsMax = 1_000
  static let writesMax = 250

  var time: Value { .string(Timestamp.text(stamp.seconds)) }

  /// The number of records that this controller run can still process if each causes a write.
  var room: Int { max(0, min(recordsLeft, Self.writesMax - writes.count)) }

  mutating func spend(_ records: Int) { recordsLeft -= records }

  /// Reconciles the current key again after a delay. Zero means as soon as the writes finish.
  mutating func requeue(after seconds: Int64) { pause = min(pause ?? seconds, seconds) }

  mutating func enqueue(_ keys: [Bytes]) { others += keys }

  mutating func takeRequeueDelay() -> Int64? { pause.take() }

  mutating func takeEnqueued() -> [Bytes] { exchange(&others, with: []) }

  // MARK: Writes

  mutating func create(_ type: ResourceType, in namespace: ByteString?, _ body: Value) {
    add(.create, type, (namespace, ""), body: body)
  }

  /// Updates a subresource, conditional on the `resourceVersion` of `object`, which is the whole object.
  mutating func replace(_ part: ByteString, _ type: ResourceType, _ object: Value) {
    let identity = (object.metadata.text(\.namespace), object.metadata.text(\.name))
    add(.update, type, identity, part, body: object)
  }

  /// Updates a quota's status. The usage is computed when the write is executed.
  mutating func count(_ quota: StoredRecord, by counter: QuotaCounter) {
    let type = ResourceType.resourceQuotas
    guard let identity = type.identity(ofKey: quota.key) else { return }
    let body = GenericObject { $0.metadata.name = identity.name }.raw
    guard var write = try? write(.update, type, identity, "status", body: body) else { return }
    write.quotaCounter = counter
    writes.append((type, write))
  }

  /// Applies a JSON merge patch if the record is unchanged.
  /// - Parameter needsSpace: whether budgets apply. They must if a user can replace what the patch
  ///   adds by other data, and have it added again, or can cause the patch many times.
  mutating func patch(
    _ record: StoredRecord, _ type: ResourceType, _ change: Value, isMetadataOnly: Bool = false,
    needsSpace: Bool = false
  ) {
    guard let identity = type.identity(ofKey: record.key) else { return }
    let body = change.changingMetadata { $0.resourceVersion = "\(record.modRevision)" }
    guard let patch = try? ObjectPatch(.merge, body) else { return }
    guard var write = try? write(.patch, type, identity, patch: patch) else { return }
    write.isMetadataOnly = isMetadataOnly
    write.isHousekeeping = !needsSpace
    writes.append((type, write))
  }

  /// Deletes an object if the record is unchanged.
  mutating func delete(
    _ record: StoredRecord, _ type: ResourceType, _ policy: WriteOptions.PropagationPolicy
  ) {
    var options = WriteOptions()
    options.propagationPolicy = policy
    options.resourceVersion = "\(record.modRevision)"
    guard let identity = type.identity(ofKey: record.key) else { return }
    add(.delete, type, identity, options: options)
  }

  /// Deletes an object at any revision, provided that its UID matches. Throws if the deletion cannot be planned.
  mutating func remove(
    _ record: StoredRecord, _ type: ResourceType, uid: ByteString?
  ) throws(APIError) {
    guard let identity = type.identity(ofKey: record.key) else {
      throw .internalError("\(ByteString(decoding: record.key)) is not an object key")
    }
    var options = WriteOptions()
    // The cleanup of a CRD names no policy, so that it keeps an `orphan` finalizer.
    options.propagationPolicy = program == Self.server ? nil : .background
    options.uid = uid
    let write = try write(.delete, type, identity, options: options)
    _ = try write.plan(record)
    writes.append((type, write))
  }

  private mutating func add(
    _ verb: WriteRequest.Verb, _ type: ResourceType,
    _ identity: (namespace: ByteString?, name: ByteString),
    _ part: ByteString? = nil, body: Value? = nil, options: WriteOptions = WriteOptions()
  ) {
    // This fails only for an object whose metadata contradicts its key, which no request could update.
    let write = try? write(
      verb, type, identity, part, body: body, options: options)
    if let write { writes.append((type, write)) }
  }

  private func write(
    _ verb: WriteRequest.Verb, _ type: ResourceType,
    _ identity: (namespace: ByteString?, name: ByteString),
    _ part: ByteString? = nil, body: Value? = nil, patch: ObjectPatch? = nil,
    options: WriteOptions = WriteOptions()
  ) throws(APIError) -> WriteRequest {
    var options = options
    let isServer = program == Self.server
    options.userAgent = program
    options.requester =
      isServer
      ? .administrator("system:apiserver")
      : UserInfo("system:kube-controller-manager", groups: [])
    // Admission sees a custom resource as it would from kube-controller-manager: served, in the preferred version.
    let served = type.isCustom ? kinds.type(ofKey: type.prefix()) : nil
    let type = served.flatMap { $0.isNamespaced == type.isNamespaced ? $0 : nil } ?? type
    let preferred = type.isCustom ? type.versions.min(by: ResourceTable.isPreferred) : nil
    var write = try WriteRequest(
      verb, type: type, version: preferred ?? type.versions[0], namespace: identity.namespace,
      name: identity.name, subresource: part, body: body, patch: patch, options: options,
      kinds: kinds, at: stamp.numbered(writes.count))
    write.isInternal = isServer && verb == .delete || !storedKinds.isDefined(type)
    write.isMetadataOnly = verb == .delete
    write.isHousekeeping = true
    write.keepsVersion = true
    return write
  }
}
