public import KeelsonAPIMachinery
public import KeelsonAdmission
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

extension WriteMachine {
  public enum Effect: Sendable {
    /// Acquire the locks that the write does not hold yet, and send `locked`.
    case lock(Locks)
    /// Read the object and what its plan depends on, and send `recordsRead`.
    case read(Read)
    /// Release all locks, because other writes must not wait for webhooks. Then call these, and
    /// send `webhooksResponded`.
    case callWebhooks(WebhookCalls)
    /// Reserve the allocations of `plan`, and submit the transaction. Release the allocator's lock
    /// without waiting for the result. Send `committed`, `conflict` or `tooLarge`.
    case commit(RecordTransaction)
    /// Release all locks. The write has ended.
    case finish(Result<Completion, APIError>)
  }

  public enum Event: Sendable {
    case locked
    case recordsRead(Records)
    case webhooksResponded(WebhookReplies)
    case committed(Revision)
    /// A condition has failed. It carries the object's record, and how long the write has waited.
    case conflict(StoredRecord?, elapsed: Duration)
    case tooLarge
  }

  /// Locks only spare concurrent writes their conflicts, so a driver may leave any of them out.
  /// Their order is: the object, the quotas of its namespace, and the allocator.
  public struct Locks: Sendable {
    /// Whether to queue behind the other retries for this object.
    public var object: Bool
    /// Whether the write may allocate ClusterIPs or NodePorts.
    public var allocator: Bool
  }

  public enum CurrentRecord: Sendable {
    case unread
    /// The record as the driver has reported it; nil if the object does not exist.
    case found(StoredRecord?)
  }

  public struct Read: Sendable {
    public enum Cache: Sendable {
      /// The records at `requiredKeys`, and the revision of the CRD.
      case dependencies
      case allocator
    }

    public var current = CurrentRecord.unread
    /// What a driver must not take from its cache.
    public var outdated: Cache?
  }

  /// What a plan is made from.
  public struct Records: Sendable {
    /// The object's record, decrypted.
    public var current: StoredRecord?
    /// The records at the request's `requiredKeys`.
    public var others: [Bytes: StoredRecord]
    /// The quotas of the request's `quotaNamespace`; nil if none is enforced.
    public var quotas: NamespaceQuotas?
    /// If nil, a Service gets only the ClusterIPs and NodePorts that it specifies.
    public var allocator: ServiceAllocator?
    /// For a custom resource, a revision of its CRD that has the request's schema.
    public var crd: CRDRevision?
    /// Whether the driver has not read `current`, to save a round trip for a create.
    public var assumesNewObject = false
    /// Whether `allocator` may hold values that have been released.
    public var isAllocatorCached = false
    /// Whether `current` is not encrypted with the key that writes.
    public var hasOldEncryptionKey = false
    /// Whether `current` lacks a default, so that a value with some of its bytes may lack it too.
    package var lacksDefaults = false

    public init(current: StoredRecord?, others: [Bytes: StoredRecord]) {
      self.current = current
      self.others = others
    }
  }

  public struct Completion: Sendable {
    public var plan: WritePlan
    /// The object's record before the write; nil for a create.
    public var former: StoredRecord?
    /// The revision of the write, or that of `former` if nothing has changed.
    public var revision: Revision
    /// The replies of the conversion webhook, which include the conversion of `former`.
    var conversions: [ConversionReply]
  }
}
