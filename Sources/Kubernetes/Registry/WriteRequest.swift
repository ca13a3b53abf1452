public import APIMachinery
public import Admission
public import Authorization
public import Documents
public import FieldManager
internal import Kinds
public import Primitives
public import Requests
public import Serialization

/// One request that creates, changes or deletes an object.
///
/// It reads and writes nothing itself: whoever holds the store reads the records of `key` and `requiredKeys`, asks for a plan,
/// carries it out if the object's record is still the same, and asks again with the newer record if it is not.
public struct WriteRequest: Sendable {
  /// What is to be done.
  public enum Verb: Hashable, Sendable {
    /// There is to be an object, or for `binding` a node for one.
    case create
    /// The body takes the place of the object, or of a part of it.
    case update
    /// The body says what is to change in it.
    case patch
    /// The body is a manifest: there is to be such an object, with all that it says, as `kubectl apply` has it.
    case configure
    /// It is to go away.
    case delete
  }

  let verb: Verb
  private(set) var target: WriteTarget
  let subresource: String?
  let body: Value?
  let patch: ObjectPatch?
  /// What is noted as applied last, if the body does not say all of it.
  public var applied: Value?
  /// What `generateName` says, if the name was made from it.
  private let generateName: String?
  /// The policies that the request is held to.
  public var policies = AdmissionPolicies()
  /// The quotas that the request is held to; nil: none. They have to be read anew for each plan.
  public var quotas: NamespaceQuotas?
  /// Counts what is to be noted in a quota; nil: the request is about something else.
  public var quotaCounter: QuotaCounter?
  /// Whether a server takes something out of its own store: neither policies nor webhooks have a say in that.
  public var isInternal = false
  /// Whether one of the built-in controllers makes the request.
  public var isByController = false
  /// Who knows what the requester may hand on to others; nil: everything.
  public var authorizer: (any Authorizer)?
  /// Whoever plans many writes may remember what he has read: most go by the same few records.
  public var read: StoredRecord.Reader = { StoredValue($0.value).object }
  /// Hears what policies and webhooks want to have noted; nil: nobody does.
  public var auditAnnotations: AuditAnnotations?
  /// Whether the object stays in the version that it is stored in, whichever one the request speaks: for whoever changes no
  /// more than metadata, and must not wait for a webhook that converts objects.
  public var keepsVersion = false
  /// How often others were faster than a plan. Services that go away at once all change the record of ports: whoever has lost
  /// some times leaves it to the next service that takes a port, which puts it right.
  public var conflictCount = 0
  private static let conflictsMax = 2
  /// What webhooks have said of the request so far.
  private var replies: [WebhookReply] = []
  /// What they have converted for it.
  private var conversions: [ConversionReply] = []

  /// Describes a request.
  /// - Parameter version: the one in the path, without its group.
  /// - Parameter namespace: the one in the path; nil for kinds of the cluster.
  /// - Parameter name: the one in the path; empty when an object is created.
  /// - Parameter subresource: the part of the object that the path names.
  /// - Parameter body: for `create` and `update` the object, of the kind that `bodyKind` tells.
  /// - Parameter patch: for `patch` what is to change.
  public init(
    _ verb: Verb, type: ResourceType, version: String, namespace: String?, name: String,
    subresource: String? = nil, body: Value? = nil, patch: ObjectPatch? = nil,
    options: WriteOptions = WriteOptions(),
    kinds: ResourceTable, at stamp: RequestStamp
  ) throws(APIError) {
    self.verb = verb
    self.subresource = subresource
    target = WriteTarget(
      type: type, version: version, namespace: type.isNamespaced ? namespace : nil, name: name,
      kinds: kinds, options: options, stamp: stamp)
    if let body {
      try Self.check(namespace: body, target)
      if verb == .update { try Self.check(name: body, target) }
    }
    if let patch { try options.check(patch.kind) }
    self.body = body
    self.patch = patch
    let written = body?.text("metadata", "name") ?? ""
    let start = body?.text("metadata", "generateName") ?? ""
    let isGenerated = verb == .create && name.isEmpty && written.isEmpty && !start.isEmpty
    generateName = isGenerated ? start : nil
    if name.isEmpty { target.name = isGenerated ? Self.name(start, stamp) : written }
  }

  /// The object's name; empty for an object that has none, and whose plan says so.
  public var name: String { target.name }

  /// The object's key; an object without a name has none, and its plan says so.
  public var key: Bytes { target.key }

  /// Keys of other objects that decide as well, such as the namespace. A key that ends with a slash stands for all
  /// records whose keys begin with it: classes of which one may be the default, limits of a namespace.
  public var requiredKeys: [Bytes] {
    builtInRequiredKeys + policies.requiredKeys(target, subresource, operations)
  }

  /// Whether policies have to be evaluated or webhooks asked, or kinds to be read, which may take long.
  public var needsSlowAdmission: Bool {
    namesKinds || target.type.conversion != nil
      || policies.mayMatch(target, subresource, operations)
  }

  /// Whether policies name kinds that stored definitions may make: then `kinds` must be up to date.
  public var needsKinds: Bool { namesKinds || policies.haveParameters }

  /// Whether it matters which resource a kind in the object is.
  private var namesKinds: Bool { authorizer != nil && target.type.group == ParameterGuard.group }

  /// The kinds that are known.
  public var kinds: ResourceTable {
    get { target.kinds }
    set { target.kinds = newValue }
  }

  /// What the request may turn out to do.
  private var operations: [AdmissionAttributes.Operation] {
    switch verb {
    case .create: [.create]
    case .delete: [.delete]
    case .update, .patch, .configure: mayCreate ? [.create, .update] : [.update]
    }
  }

  private var builtInRequiredKeys: [Bytes] {
    if isService, verb == .delete || subresource != nil {
      return conflictCount < Self.conflictsMax ? [ServiceAllocator.portsKey] : []
    }
    if verb == .delete { return [] }
    if subresource == "ephemeralcontainers" { return AdmissionChain.namespace(of: target) }
    if subresource == "eviction" { return PodEviction.requiredKeys(of: target) }
    if subresource != nil { return [] }
    if authorizer != nil, let policies = ParameterGuard.policies(of: target) {
      return [policies.prefix()]
    }
    // Only what may turn out to be new has to do with more than its namespace.
    if verb == .create || mayCreate {
      return AdmissionChain.requiredKeys(
        for: body ?? patch?.body ?? .emptyObject, target, mayChange: needsSlowAdmission)
    }
    return target.type.strategy.podTemplatePath != nil ? AdmissionChain.namespace(of: target) : []
  }

  /// Makes up another name for an object that asked for one, and whose name turned out to be taken; false if it has a
  /// name of its own.
  public mutating func rename(at stamp: RequestStamp) -> Bool {
    guard let generateName else { return false }
    target.stamp = stamp
    target.name = Self.name(generateName, stamp)
    return true
  }

  private static func name(_ start: String, _ stamp: RequestStamp) -> String {
    // The end must fit into a label.
    String(decoding: start.utf8.prefix(58), as: UTF8.self) + stamp.nameSuffix(0)
  }

  /// An object as an answer to the request would show it.
  public func shown(_ record: StoredRecord) throws(APIError) -> Value {
    target.inResponseForm(try target.read(record))
  }

  /// Whether it makes no difference what else is written at the same time: bindings may name roles that are not there yet.
  public var isIndependent: Bool {
    verb == .delete && !isService || quotaCounter != nil || RBACIndex.follows(target.type)
  }

  /// Whether a full store must accept the write so that a deletion can finish: a deletion sets `deletionTimestamp`,
  /// clients remove finalizers, and the garbage collector removes owner references.
  public func isPartOfDeletion(of record: StoredRecord?) -> Bool {
    guard let record else { return false }
    return verb == .delete || subresource == "eviction" || isByController
      || read(record)?[path: "metadata", "deletionTimestamp"]?.text != nil
  }

  private var isService: Bool { target.type.strategy.allocatesAddresses }

  /// Whether addresses and ports may have to be given out.
  public var needsAllocator: Bool { isService && subresource == nil && verb != .delete }

  /// Takes what came of the calls of a plan.
  ///
  /// An answer counts as long as the question is the same: when the object has changed meanwhile, the next plan asks anew.
  public mutating func addReplies(_ replies: [WebhookReply]) { self.replies += replies }

  /// Takes what came of the conversion of a plan.
  public mutating func addReply(_ reply: ConversionReply) { conversions.append(reply) }

  /// What becomes of the request.
  /// - Parameter current: the record at `key`; nil if there is none.
  /// - Parameter records: the records that `requiredKeys` asks for, by their keys.
  /// - Parameter allocator: where services get their addresses; nil: they get none that they do not name.
  /// - Throws: what is answered instead.
  public func plan(
    _ current: StoredRecord?, _ records: [Bytes: StoredRecord] = [:],
    allocator: ServiceAllocator? = nil
  ) throws(APIError) -> WritePlan {
    // Parameters of policies may need a conversion, too.
    if target.type.conversion == nil, !policies.haveParameters {
      return try admittedPlan(current, records, allocator)
    }
    let conversions = PlannedConversions(conversions, target.stamp, target.kinds.schema)
    var write = self
    write.target.conversions = conversions
    if keepsVersion { write.target = write.target.keepingVersion(of: current) }
    let plan = Result { () throws(APIError) in
      let plan = try write.admittedPlan(current, records, allocator)
      return try write.target.readBack(plan, subresource: subresource, isDeletion: verb == .delete)
    }
    // Whatever came of it without them does not count.
    if let call = conversions.pendingCall { return WritePlan(awaiting: call) }
    if let refusal = conversions.failure { throw refusal }
    return try plan.get()
  }

  private func admittedPlan(
    _ current: StoredRecord?, _ records: [Bytes: StoredRecord], _ allocator: ServiceAllocator?
  ) throws(APIError) -> WritePlan {
    var admission = AdmissionChain(
      target: target, records: records, read: read, policies: policies)
    let allocator = isService ? allocator : nil
    auditAnnotations?.removeAll()
    admission.auditAnnotations = auditAnnotations
    admission.quotas = quotas
    if policies.isEmpty { return try plan(current, admission, allocator) }
    admission.escalationGuard = escalationGuard
    let dispatcher = WebhookDispatcher(replies, target.stamp)
    admission.dispatcher = dispatcher
    do throws(APIError) {
      var plan = try plan(current, admission, allocator)
      plan.warnings += dispatcher.warnings
      return plan
    } catch {
      if !dispatcher.pendingCalls.isEmpty { return WritePlan(awaiting: dispatcher.pendingCalls) }
      var error = error
      error.warnings += dispatcher.warnings
      throw error
    }
  }

  private func plan(
    _ current: StoredRecord?, _ admission: AdmissionChain, _ allocator: ServiceAllocator?
  ) throws(APIError) -> WritePlan {
    switch verb {
    case .delete:
      if let restriction, let current { try restriction.checkDeletion(of: target.read(current)) }
      var plan = try ObjectRemoval(target: target.keepingVersion(of: current)).plan(current)
      if isService, plan.change == .delete, let current,
        let service = StoredValue(current.value).object
      {
        plan.related = ServiceAllocator.related(
          toRemovalOf: service, admission.records, at: target.stamp)
      }
      return try admission.validateDynamically(plan, .delete, nil, replacing: current)
    case .create where subresource == "binding":
      try checkPodAccess(of: current)
      let body = try admission.mutateDynamically(
        body ?? .emptyObject, by: .create, subresource: subresource)
      let plan = try PodBinding(target: target, binding: body).plan(current)
      return try admission.validateDynamically(plan, .create, body, subresource: subresource)
    case .create where subresource == "eviction":
      try checkPodAccess(of: current)
      let body = try admission.mutateDynamically(
        body ?? .emptyObject, by: .create, subresource: subresource)
      let plan = try PodEviction(target: target, eviction: body, budgets: admission.records)
        .plan(current)
      return try admission.validateDynamically(plan, .create, body, subresource: subresource)
    case .create:
      let proposed = ProposedObject(body ?? .emptyObject)
      try escalationGuard?.check(proposed.object, replacing: nil)
      let plan = try ObjectCreation(target: target, admission: admission, allocator: allocator)
        .plan(proposed, current)
      return try allowed(plan, replacing: nil, admission)
    case .update, .patch, .configure:
      guard let current else {
        if !mayCreate { throw .notFound(target.type, target.name) }
        var new = try proposed(nil, nil)
        if verb == .update {
          // Who knows an object that has gone does not mean another one; the version that it had says nothing of this.
          try target.check("UID", new.object.text("metadata", "uid"), "")
          new.object = new.object.withMetadata { $0["resourceVersion"] = nil }
        }
        try escalationGuard?.checkCreation()
        try escalationGuard?.check(new.object, replacing: nil)
        let plan = try ObjectCreation(target: target, admission: admission, allocator: allocator)
          .plan(new, nil)
        return try allowed(plan, replacing: nil, admission)
      }
      var change = ObjectUpdate(
        target: target, subresource: subresource, admission: admission, allocator: allocator)
      let stored = StoredValue(current.value)
      let old = try target.read(current, readAs: stored)
      let part = verb == .configure ? old : change.part(of: old)
      let new = try proposed(old, part)
      if verb == .update { try change.checkIdentity(new.object, old) }
      if verb == .configure {
        if target.isSame(new.object, old) { return WritePlan(.none, unfinished: old, target) }
        change.skipsNoOpWrite = true
      }
      try restriction?.checkUpdate(new.object, replacing: part)
      try escalationGuard?.check(new.object, replacing: part)
      let plan = try change.plan(from: old, to: new, current, losing: stored.issues)
      return try allowed(plan, replacing: part, admission)
    }
  }

  /// The plan, if the requester may read what the object has policies read.
  private func allowed(
    _ plan: WritePlan, replacing old: Value?, _ admission: AdmissionChain
  ) throws(APIError) -> WritePlan {
    guard let authorizer, target.type.group == ParameterGuard.group else { return plan }
    try ParameterGuard(authorizer: authorizer, target: target)
      .check(plan.response(at: .zero), replacing: old, admission.records)
    return plan
  }

  /// What kubelets are held to; nil for everybody else.
  private var restriction: NodeRestriction? { NodeRestriction(target, subresource: subresource) }

  /// Refuses what is made for a pod that is none of a kubelet's.
  /// - Parameter current: the pod's record.
  private func checkPodAccess(of current: StoredRecord?) throws(APIError) {
    guard let restriction else { return }
    try restriction.checkPodAccess(
      of: current.map { record throws(APIError) in try target.read(record) })
  }

  private var escalationGuard: EscalationGuard? {
    authorizer.map { EscalationGuard(authorizer: $0, target: target, subresource: subresource) }
  }

  /// Whether an object that is not there comes to be: what is applied always does.
  var mayCreate: Bool {
    if subresource != nil { return false }
    return verb == .configure || patch?.kind == .apply
      || verb == .update && target.type.strategy.allowsCreateOnUpdate
  }

  /// What the request wants in place of an object, or of the part that its path names.
  /// - Parameter old: the object; nil if there is none.
  /// - Parameter part: what the path shows of it.
  private func proposed(_ old: Value?, _ part: Value?) throws(APIError) -> ProposedObject {
    if verb == .configure { return ProposedObject(configured(old)) }
    guard let patch else { return ProposedObject(quotas?.counted ?? body ?? .emptyObject) }
    let proposed: ProposedObject
    if patch.kind == .apply {
      proposed = try ProposedObject(applying: patch, to: old, subresource, target)
    } else {
      let kind = ObjectBody.bodyKind(
        of: target.type, version: target.version, subresource: subresource)
      proposed = try ProposedObject(patch, of: part ?? .emptyObject, kind, target)
    }
    let uid = proposed.object.text("metadata", "uid")
    if old == nil, !uid.isEmpty {
      throw .conflict(
        target.type, target.name,
        "uid mismatch: the provided object specified uid \(uid), and no existing object was found")
    }
    try Self.check(namespace: proposed.object, target)
    try Self.check(name: proposed.object, target)
    return proposed
  }

  /// The object with what the manifest says, and a note of that for the next time.
  private func configured(_ old: Value?) -> Value {
    let body = body ?? .emptyObject
    let applied = applied ?? body
    let manifest = LastApplied.annotated(body, with: applied)
    guard let old else { return manifest }
    return ManifestMerge.merged(
      manifest, into: old, target.type, target.schema, applying: applied)
  }

  // MARK: The path

  /// An object may leave its namespace out, but not name another one than the path.
  private static func check(namespace body: Value, _ target: WriteTarget) throws(APIError) {
    let written = body.text("metadata", "namespace")
    guard target.type.isNamespaced, !written.isEmpty, written != target.namespace else { return }
    throw .badRequest(
      "the namespace of the provided object does not match the namespace sent on the request")
  }

  /// An object that replaces another must name it.
  private static func check(name body: Value, _ target: WriteTarget) throws(APIError) {
    let written = body.text("metadata", "name")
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
