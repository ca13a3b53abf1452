public import KeelsonAPIMachinery
public import KeelsonAdmission
public import KeelsonAuthorization
public import KeelsonDocuments
public import KeelsonFieldManager
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests
public import KeelsonSerialization

/// A request that creates, updates or deletes an object.
///
/// It does no I/O: `plan` computes the change from the records at `key` and `requiredKeys`. A `WriteMachine` takes
/// the request from there to its commit.
public struct WriteRequest: Sendable {
  public enum Verb: Hashable, Sendable {
    /// Creates an object, or a pod's `binding` or `eviction`.
    case create
    case update
    case patch
    /// Client-side apply of the manifest in the body, as in `kubectl apply`.
    case configure
    case delete
    /// Only admits a review or a token request, and responds with the admitted body.
    case review
    /// Only admits the options of a CONNECT.
    case connect
  }

  /// Completes and validates a body, given the record of the object in the request's path.
  package typealias Preparation = @Sendable (Value, StoredRecord?) throws(APIError) -> Value

  let verb: Verb
  var target: WriteTarget
  let subresource: ByteString?
  let body: Value?
  /// Set if `body` lacks any `managedFields` that were sent.
  package var encodedBody: EncodedBody?
  let patch: ObjectPatch?
  /// For `review`, the step between mutating and validating admission.
  package var prepare: Preparation?
  /// The last-applied configuration, if it differs from the body.
  public var applied: Value?
  /// The apply set's last manifest, for an object that is too large for the last-applied annotation.
  package var previouslyApplied: Value?
  /// For `configure`, corrects the merged object, given the stored one.
  package var amendMerge: (@Sendable (_ merged: Value, _ stored: Value) -> Value)?
  /// The `generateName` prefix; nil unless the name was generated.
  private let generateName: ByteString?
  public var settings = AdmissionSettings()
  /// The defaults of the store's readers, so that a write starts from the object that they see.
  package var readDefaults = ReadDefaults()
  public var policies = AdmissionPolicies()
  public var policyAuthorizer: PolicyAuthorizer?
  /// The namespace's quotas; nil if none applies.
  var quotas: NamespaceQuotas?
  /// Computes the usage if this write is a quota recount; otherwise nil.
  public var quotaCounter: QuotaCounter?
  /// Whether this is the API server's own cleanup, which bypasses admission policies and webhooks.
  public var isInternal = false
  /// Whether this is an update by a built-in controller with which no user can store data.
  public var isHousekeeping = false
  /// The controller, or other part of the server, that makes the write on its own.
  package var builtInAuthor: ByteString?
  /// The authorizer for privilege escalation checks; nil skips them.
  public var authorizer: (any Authorizer)?
  /// Decodes a record. Callers may cache the result, because most writes read the same few records.
  public var read: StoredRecord.Reader = { StoredValue($0.value).object }
  /// Reads further records while planning, and may block. Set it if `needsLookUp`.
  public var lookUp: RecordLookUp?
  public var auditAnnotations: AuditAnnotations?
  package var podSecurityTally: PodSecurityTally?
  /// Whether the object stays in its stored version, so that a metadata-only write needs no conversion webhook.
  public var keepsVersion = false
  /// Whether a deletion or a merge patch of metadata leaves the rest of the object exactly as it is stored.
  public var isMetadataOnly = false
  /// Rules out a `PartialUpdate` and `AdmissionProgress`, so that tests can compare them with the full work.
  var decodesWholeObject = false
  /// The number of conflicts so far. Concurrent Service deletions all update the NodePort bitmap, so after
  /// `conflictsMax` conflicts a deletion leaves it for the next allocation to correct.
  public internal(set) var conflictCount = 0
  private static let conflictsMax = 2
  /// Set by `WriteMachine` if the write may call webhooks.
  var progress: AdmissionProgress?
  /// Set by a driver that only encodes the plan's response, with `ResponseEncoder`.
  package var unchangedApplies: UnchangedApplies?
  private(set) var replies: [WebhookReply] = []
  private(set) var conversions: [ConversionReply] = []

  /// Creates a request. `version`, `namespace`, `name` and `subresource` come from the URL path, so `name` is empty on
  /// create. `body` must be of the kind that `ObjectBody.bodyKind` returns.
  public init(
    _ verb: Verb, type: ResourceType, version: ByteString, namespace: ByteString?, name: ByteString,
    subresource: ByteString? = nil, body: Value? = nil, patch: ObjectPatch? = nil,
    options: WriteOptions = WriteOptions(),
    kinds: ResourceTable, at stamp: RequestStamp
  ) throws(APIError) {
    // The server's own writes assume a scope, which a CRD that was created again may not have.
    if type.isNamespaced, namespace == nil {
      throw .badRequest("\(type.qualifiedName) is namespaced, but the request has no namespace")
    }
    self.verb = verb
    self.subresource = subresource
    target = WriteTarget(
      type: type, version: version, namespace: type.isNamespaced ? namespace : nil, name: name,
      kinds: kinds, options: options, stamp: stamp)
    target.isLegacyBinding = name.isEmpty && subresource == "binding"
    if let body {
      try target.checkNamespace(of: body)
      if verb == .update { try Self.check(name: body, target) }
    }
    if let patch { try options.check(patch.kind) }
    self.body = body
    self.patch = patch
    let written = body?.string("metadata", "name") ?? ""
    let start = body?.string("metadata", "generateName") ?? ""
    let isGenerated = verb == .create && name.isEmpty && written.isEmpty && !start.isEmpty
    generateName = isGenerated ? start : nil
    if name.isEmpty { target.name = isGenerated ? Self.name(start, stamp) : written }
  }

  /// The object's name; empty if it has none, in which case planning fails.
  public var name: ByteString { target.name }

  public var key: Bytes { target.key }

  /// The kind's schema in the request's version; nil if it is unknown.
  package var schema: SchemaType? { target.schema }

  package var author: ChangeAuthor {
    builtInAuthor.map(ChangeAuthor.init(builtIn:)) ?? target.options.author
  }

  /// The keys of the other records that planning reads, such as the Namespace. A key that ends with a slash is a
  /// prefix.
  public var requiredKeys: [Bytes] {
    builtInRequiredKeys + policies.requiredKeys(target, subresource, operations)
  }

  /// Whether planning may evaluate policies, call webhooks or resolve custom kinds, which can be slow.
  public var needsSlowAdmission: Bool {
    namesKinds || target.type.conversion != nil
      || policies.mayMatch(target, subresource, operations)
  }

  /// Whether planning is likely to decode only a part of the stored object.
  package var mayBePartial: Bool { PartialUpdate.suits(self) }

  public var needsLookUp: Bool {
    AdmissionChain.looksUp(target, subresource, isUpdate: verb == .update || verb == .patch)
  }

  /// Whether policies can refer to custom resources, so that `kinds` must be up to date.
  public var needsKinds: Bool { namesKinds || policies.haveParameters }

  /// Whether a permission check may have to resolve a `paramKind`, or an owner's kind.
  private var namesKinds: Bool {
    if authorizer == nil { return false }
    if target.type.group == ParameterGuard.group { return true }
    return settings.enables(.ownerReferencesPermissionEnforcement) && subresource == nil
      && (patch != nil || body?[path: "metadata", "ownerReferences"] != nil
        || policies.mayMatch(target, subresource, operations))
  }

  public var kinds: ResourceTable {
    get { target.kinds }
    set { target.kinds = newValue }
  }

  /// The admission operations that the request can turn out to be.
  var operations: [AdmissionAttributes.Operation] {
    switch verb {
    case .create, .review: [.create]
    case .delete: [.delete]
    case .connect: [.connect]
    case .update, .patch, .configure: mayCreate ? [.create, .update] : [.update]
    }
  }

  private var builtInRequiredKeys: [Bytes] {
    if isService, verb == .delete || subresource != nil {
      return conflictCount < Self.conflictsMax ? [ServiceAllocator.portsKey] : []
    }
    if verb == .delete || verb == .connect { return [] }
    if subresource == "eviction" { return PodEviction.requiredKeys(of: target) + creationKeys }
    if verb == .review { return creationKeys }
    if subresource == nil, authorizer != nil, let policies = ParameterGuard.policies(of: target) {
      return [policies.prefix()]
    }
    let forUpdate =
      verb == .create ? [] : AdmissionChain.requiredKeys(forUpdateOf: target, subresource)
    guard verb == .create || mayCreate else { return forUpdate }
    let forCreate = creationKeys
    return forUpdate.isEmpty ? forCreate : forUpdate.filter { !forCreate.contains($0) } + forCreate
  }

  private var creationKeys: [Bytes] {
    AdmissionChain.requiredKeys(
      for: body ?? patch?.body ?? .emptyObject, target, subresource, mayChange: needsSlowAdmission)
  }

  /// Generates another name after a collision. Returns false if the name was not generated.
  mutating func rename(at stamp: RequestStamp) -> Bool {
    guard let generateName else { return false }
    target.stamp = stamp
    target.name = Self.name(generateName, stamp)
    return true
  }

  /// Stores the raw extensions of the encoded request body byte for byte.
  public mutating func keepRawExtensions(of body: Bytes) {
    if RawExtensions.occur(in: target.type) { target.rawExtensions.add(from: body, target.schema) }
  }

  /// Whether an object that is too large can be written without `managedFields`. Server-side apply depends on them.
  var canDropManagedFields: Bool {
    verb != .delete && patch?.kind != .apply && !target.dropsManagedFields
  }

  var dropsManagedFields: Bool {
    get { target.dropsManagedFields }
    set { target.dropsManagedFields = newValue }
  }

  private static func name(_ start: ByteString, _ stamp: RequestStamp) -> ByteString {
    // The name with its suffix must fit in a 63-byte DNS label.
    ByteString(decoding: start.utf8.prefix(58)) + stamp.nameSuffix(0)
  }

  /// Returns a stored object in the form of this request's response.
  public func shown(_ record: StoredRecord) throws(APIError) -> Value {
    target.inResponseForm(try target.read(replaced: record, with: readDefaults))
  }

  /// Does the same with the conversions that a webhook has made for a finished write, or for nil, so far.
  package func shown(_ record: StoredRecord, after done: WriteMachine.Completion?) throws(APIError)
    -> Value
  {
    var request = self
    request.target.conversions = PlannedConversions(
      done?.conversions ?? conversions, target.stamp, target.kinds.schema)
    return try request.shown(record)
  }

  /// Whether the object is written even without a change, if it is not encrypted with the current key. Clients rotate keys so.
  var reencrypts: Bool { (verb == .update || verb == .patch) && !target.options.isDryRun }

  /// Whether this deletion also removes an object that cannot be decrypted or decoded.
  public var ignoresReadError: Bool { verb == .delete && target.options.ignoresReadError }

  /// Whether the write may run concurrently with other writes. For example, a RoleBinding may precede its Role.
  public var isIndependent: Bool {
    verb == .delete && !isService || quotaCounter != nil || RBACIndex.follows(target.type)
  }

  /// Each eviction adds the pod's whole PodDisruptionBudget to the history. Up to this size, that is
  /// about as much as the pod's own deletion adds.
  package static let exemptDisruptionBudgetBytes = 16 << 10

  /// Whether the write starts or ends a deletion, or is a controller's housekeeping, which a deletion may wait
  /// for. A client can repeat the other steps of a deletion, so the member bounds those (`UpdateEffect`).
  func isEssential(_ plan: WritePlan, replacing record: StoredRecord?) -> Bool {
    guard let record else { return false }
    let relatedBytes = plan.related.reduce(0) { $0 + ($1.value?.count ?? 0) }
    if subresource == "eviction", relatedBytes > Self.exemptDisruptionBudgetBytes { return false }
    if case .delete = plan.change { return true }
    return isHousekeeping || isDeletion && ObjectMetadata(record.value)?.isDeleted != true
  }

  var isDeletion: Bool { verb == .delete || subresource == "eviction" }

  var isService: Bool { target.type.strategy.traits.allocatesAddresses }

  /// Whether the write may allocate ClusterIPs or NodePorts.
  public var needsAllocator: Bool { isService && subresource == nil && verb != .delete }

  /// Adds the replies to a plan's webhook calls. If the object changes, the next plan calls the webhooks again.
  mutating func add(_ replies: WebhookReplies) {
    switch replies {
    case .admission(let replies): self.replies += replies
    case .conversion(let reply): conversions.append(reply)
    }
  }

  /// Whether an update or patch creates the object if it does not exist.
  var mayCreate: Bool {
    if subresource != nil { return false }
    return verb == .configure || patch?.kind == .apply
      || verb == .update && target.type.strategy.traits.allowsCreateOnUpdate
  }

  /// Checks that the body of an update has the name in the URL path.
  static func check(name body: Value, _ target: WriteTarget) throws(APIError) {
    let written = body.string("metadata", "name")
    if written.isEmpty {
      throw .badRequest(
        "the name of the object (\(target.name) based on URL) was undeterminable: name must be "
          + "provided")
    }
    if written != target.name {
      throw .badRequest(
        "the name of the object (\(written)) does not match the name on the URL (\(target.name))")
    }
  }
}
