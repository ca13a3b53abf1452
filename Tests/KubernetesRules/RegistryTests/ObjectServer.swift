import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonFieldManager
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// The API's write path on an in-memory store, without HTTP.
struct ObjectServer: MemoryDriver {
  struct Request {
    var method: ByteString
    /// The path with its query, as in a URL.
    var path: ByteString
    var body: Bytes = []
    var contentType = ""
    var userAgent = ""
  }

  /// The result of a request.
  struct Outcome {
    var status = 200
    var received = Value.null
    var warnings: [ByteString] = []
    var refusal: APIError?
    /// Whether a record was written or deleted.
    var isWritten = false
    var isPartial = false
    /// Whether the write was recognized as an apply without a change.
    var isRecognized = false
    /// The encoded response to a write.
    var body: Bytes = []
  }

  private(set) var records: [Bytes: StoredRecord] = [:]
  private(set) var revision: Int64 = 100
  var kinds = ResourceTable.kubernetes
  var requester = UserInfo()
  /// The ClusterIP and NodePort allocator.
  var allocator = ServiceAllocator(ranges: ["10.0.0.0/16"])
  /// The users, by their tokens.
  var tokens: [ByteString: UserInfo] = [:]
  /// The settings for issuing tokens, including their audiences.
  var tokenRules = TokenRules()
  /// The RBAC roles and bindings.
  var roles = RBACIndex.usual
  /// Whether the requester is checked for privilege escalation.
  var isGuarded = false
  var decodesWholeObjects = false
  var unchangedApplies: UnchangedApplies?
  /// An object that another client stores before a write has read so many more times.
  var interference: (reads: Int, object: Value)?
  var settings = AdmissionSettings()
  /// Collects the audit annotations.
  var auditAnnotations: AuditAnnotations?
  /// The active admission policies.
  var policies = AdmissionPolicies()
  /// Produces the responses of admission webhooks.
  var webhook: @Sendable (WebhookCall) -> WebhookResponse = { _ in .none("nobody is there") }
  /// Produces the responses of conversion webhooks.
  var conversion: @Sendable (ConversionCall) -> WebhookResponse = { _ in .none("nobody is there") }
  /// Seconds since 1970. Each request advances it by one.
  var time: Int64 = 1_767_323_045
  /// If not nil, requests are collected here instead of being executed.
  var script: [Request]?
  private let numbers = SeededNumbers(seed: 1)

  /// Creates a store with the content of a freshly started server.
  init() {
    for name in ["default", "kube-system", "kube-public"] {
      create("v1", "Namespace", name)
      create("v1", "ServiceAccount", "default", in: name)
    }
    for (name, value) in [("cluster", 2_000_000_000), ("node", 2_000_001_000)] {
      _ = post(
        .object([
          "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
          "metadata": .object(["name": .string("system-\(name)-critical")]),
          "value": .integer(Int64(value)),
        ]))
    }
  }

  /// Creates an object that needs only a name.
  mutating func create(
    _ apiVersion: ByteString, _ kind: ByteString, _ name: ByteString, in namespace: ByteString = ""
  ) {
    let body = Value.object([
      "apiVersion": .string(apiVersion), "kind": .string(kind),
      "metadata": .object(["name": .string(name), "namespace": .string(namespace)]),
    ])
    let outcome = post(body)
    precondition(outcome.refusal == nil, "\(String(describing: outcome.refusal))")
  }

  /// Creates an object in its own namespace, or in `default`.
  mutating func post(_ object: Value, _ body: Bytes? = nil, parameters: ByteString = "") -> Outcome
  {
    let apiVersion = object.string("apiVersion")
    let kind = GroupVersionKind(apiVersion: apiVersion, kind: object.string("kind"))
    let type = kinds.type(apiVersion: apiVersion, kind: kind.kind)
    let inquiry = ServedResource.virtualResources.first { $0.kind == kind }
    guard let plural = type?.plural ?? inquiry?.name else {
      return Outcome(refusal: .unknownResource)
    }
    let isNamespaced = type?.isNamespaced ?? inquiry?.isNamespaced ?? false
    let namespace = object.string("metadata", "namespace", or: "default")
    let path =
      (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion
      + (isNamespaced ? "/namespaces/\(namespace)" : "") + "/\(plural)" + parameters
    return handle(Request(method: "POST", path: path, body: body ?? object.json))
  }

  /// Executes a request.
  mutating func handle(_ request: Request) -> Outcome {
    script?.append(request)
    if script != nil { return Outcome(status: 201) }
    time += 1
    do throws(APIError) {
      return try applyCommand(request)
    } catch {
      return Outcome(status: error.code, received: error.status, refusal: error)
    }
  }

  private mutating func applyCommand(_ request: Request) throws(APIError) -> Outcome {
    let parts = request.path.split(separator: "?", maxSplits: 1).map(ByteString.init)
    let query = QueryParameters(parts.count > 1 ? parts[1] : "")
    guard case .objects(let path) = try RequestPath(parts[0], in: kinds) else {
      throw .unknownResource
    }
    guard let type = path.resource.type else { return try received(request, path, query) }
    if path.subresource == "token" { return try issueToken(request, path, query) }
    let version = path.resource.version
    let verbs: [Verb: (WriteRequest.Verb, ByteString)] = [
      .create: (.create, "CreateOptions"), .update: (.update, "UpdateOptions"),
      .patch: (.patch, "PatchOptions"), .delete: (.delete, "DeleteOptions"),
    ]
    guard let (verb, kind) = verbs[try path.verb(method: request.method)] else {
      throw .methodNotAllowed
    }
    var options = try WriteOptions(query.all, kind: kind)
    var body: ObjectBody?
    var patch: ObjectPatch?
    switch verb {
    case .delete:
      if !request.body.isEmpty {
        options = try WriteOptions(deletion: request.body, contentType: request.contentType)
      }
    case .patch:
      patch = try ObjectPatch(
        contentType: request.contentType, request.body, isCustom: type.isCustom)
    default:
      body = try ObjectBody(
        request.body, ObjectEncoding(contentType: request.contentType, isCustom: type.isCustom),
        as: ObjectBody.bodyKind(of: type, version: version, subresource: path.subresource),
        kinds: kinds,
        validation: options.fieldValidation)
    }
    options.requester = requester
    options.userAgent = request.userAgent
    let isEncoded = verb == .update && request.contentType == ObjectEncoding.protobuf.mediaType
    let bodyKind = ObjectBody.bodyKind(of: type, version: version, subresource: path.subresource)
    let encoded =
      try isEncoded && !decodesWholeObjects ? EncodedBody(request.body, type, as: bodyKind) : nil
    var write = try WriteRequest(
      verb, type: type, version: version, namespace: path.namespace, name: path.name ?? "",
      subresource: path.subresource, body: encoded?.object.value ?? body?.object, patch: patch,
      options: options,
      kinds: kinds,
      at: RequestStamp(seconds: time, random: numbers.next()))
    write.encodedBody = encoded
    var outcome = try applyCommand(
      write, ResponseEncoder(type, version: version, form: ResponseFormat(.json), now: 0))
    outcome.warnings = (body?.warnings ?? []) + outcome.warnings
    return outcome
  }

  /// Responds to a review, which changes nothing.
  private func received(
    _ request: Request, _ path: ObjectPath, _ query: QueryParameters
  ) throws(APIError) -> Outcome {
    _ = try path.verb(method: request.method)
    var options = try WriteOptions(query.all, kind: "CreateOptions")
    options.requester = requester
    options.userAgent = request.userAgent
    let body = try ObjectBody(
      request.body, ObjectEncoding(contentType: request.contentType), as: path.resource.kind,
      kinds: kinds, validation: options.fieldValidation)
    let review = Review(
      path.resource, namespace: path.namespace, options: options, authorizer: roles,
      at: RequestStamp(seconds: time, random: 0))
    try review.validate(body.object)
    let token = review.token(in: body.object, tokenRules)
    let finding = token.map { TokenResult(tokens[$0.text], for: $0.audiences, tokenRules) }
    return Outcome(
      status: 201,
      received: review.response(to: body.object, about: finding ?? .unauthenticated(nil)),
      warnings: body.warnings)
  }

  /// Responds to a token request for a service account.
  private func issueToken(
    _ request: Request, _ path: ObjectPath, _ query: QueryParameters
  ) throws(APIError) -> Outcome {
    var options = try WriteOptions(query.all, kind: "CreateOptions")
    options.userAgent = request.userAgent
    let body = try ObjectBody(
      request.body, ObjectEncoding(contentType: request.contentType), as: path.resource.kind,
      kinds: kinds)
    let tokenRequest = TokenRequest(
      path.name ?? "", in: path.namespace ?? "", options: options, rules: tokenRules,
      at: RequestStamp(seconds: time, random: numbers.next()))
    let account = ResourceType.serviceAccounts.key(namespace: path.namespace, name: path.name ?? "")
    let prepared = try tokenRequest.prepared(
      tokenRequest.defaulted(body.object), for: records[account])
    let grant = try tokenRequest.grant(prepared, by: TokenMakers()) { key throws(APIError) in
      records[key]
    }
    return Outcome(status: 201, received: grant.response(with: "<token>"), warnings: grant.warnings)
  }

  private mutating func applyCommand(
    _ request: WriteRequest, _ writer: ResponseEncoder
  ) throws(APIError) -> Outcome {
    var write = request
    write.policies = policies
    write.settings = settings
    write.decodesWholeObject = decodesWholeObjects
    if isGuarded { write.authorizer = roles }
    write.policyAuthorizer = { [roles] in (roles.allows($0, to: $1), roles.reason(for: $0, of: $1))
    }
    write.auditAnnotations = auditAnnotations
    write.unchangedApplies = unchangedApplies
    let done = try execute(write)
    let plan = done.plan
    if plan.unchanged != nil {
      let body = try writer.responseBody(plan, at: done.revision)
      return Outcome(status: plan.status, isRecognized: true, body: body)
    }
    let received = plan.response(at: Revision(revision))
    // Servers encode the response from the bytes that they have written.
    let (body, expected) = (
      try writer.responseBody(plan, at: Revision(revision)), try writer.responseBody(received)
    )
    #expect(ByteString(decoding: body) == ByteString(decoding: expected))
    note(received)
    return Outcome(
      status: plan.status, received: received, warnings: plan.warnings,
      isWritten: plan.change != .none, isPartial: plan.isPartial, body: body)
  }

  /// Updates the state that other requests depend on from an object.
  private mutating func note(_ object: Value) {
    if object["kind"] == "CustomResourceDefinition" { kinds.define(object) }
    if object.string("apiVersion").hasPrefix("admissionregistration.k8s.io/") {
      policies = policies.updated(
        records.values.filter { record in
          AdmissionPolicies.prefixes.contains { record.key.starts(with: $0) }
        })
    }
    if object["kind"] == "Service" {
      allocator.markAllocated(ServiceAllocations(object))
    }
  }

  // MARK: The store

  mutating func records(for write: WriteRequest) -> WriteMachine.Records {
    interference?.reads -= 1
    if let interference, interference.reads == 0 {
      do { try put(interference.object) } catch { Issue.record(error) }
    }
    let keys = write.requiredKeys
    let others = records.filter { key, _ in
      keys.contains { key == $0 || $0.last == UInt8(ascii: "/") && key.starts(with: $0) }
    }
    var found = WriteMachine.Records(current: records[write.key], others: others)
    // Members read the allocations only for requests that may allocate.
    guard write.needsAllocator else { return found }
    for key in allocator.rangeKeys {
      allocator.rangeStates[key] = .changed(at: records[key]?.modRevision ?? .zero)
    }
    for (key, record) in records where key.starts(with: ServiceAllocator.addressPrefix) {
      allocator.update(address: record)
    }
    allocator.retainAddresses(at: Set(records.keys))
    found.allocator = allocator
    return found
  }

  func replies(to calls: WebhookCalls) -> WebhookReplies {
    calls.replies(admission: webhook, conversion: conversion)
  }

  mutating func commit(_ transaction: RecordTransaction) -> WriteMachine.Event {
    for (key, state) in transaction.conditions {
      #expect(state == .changed(at: records[key]?.modRevision ?? .zero))
    }
    revision += 1
    for (key, value) in transaction.writes {
      records[key] = value.map {
        StoredRecord(key: key, value: $0, modRevision: Revision(revision))
      }
    }
    return .committed(Revision(revision))
  }

  /// Stores an object unchanged, at its own resource version.
  mutating func put(_ object: Value) throws {
    let target = try #require(self.target(of: object))
    revision = Int64(object.string("metadata", "resourceVersion")) ?? revision + 1
    records[target.key] = StoredRecord(
      key: target.key, value: try target.stored(object), modRevision: Revision(revision))
    note(object)
  }

  mutating func remove(_ key: Bytes) { records[key] = nil }

  private func target(of object: Value) -> WriteTarget? {
    let apiVersion = object.string("apiVersion")
    return kinds.type(apiVersion: apiVersion, kind: object.string("kind")).map { type in
      WriteTarget(
        type: type, version: ByteString(apiVersion.split(separator: "/").last ?? ""),
        namespace: type.isNamespaced ? object.string("metadata", "namespace") : nil,
        name: object.string("metadata", "name"), kinds: kinds, options: WriteOptions(),
        stamp: RequestStamp(seconds: 0, random: 0))
    }
  }

  /// An object of the same kind and name as a GET returns it; nil if there is none.
  func get(_ object: Value) -> Value? {
    guard let target = target(of: object), let record = records[target.key] else { return nil }
    return (try? target.read(record)).map(target.inResponseForm)
  }

  /// An object as a GET returns it in a version; nil if there is none.
  func get(
    _ apiVersion: ByteString, _ kind: ByteString, _ name: ByteString, in namespace: ByteString?
  ) -> Value? {
    get(
      .object([
        "apiVersion": .string(apiVersion), "kind": .string(kind),
        "metadata": .object([
          "name": .string(name), "namespace": .string(namespace ?? ""),
        ]),
      ]))
  }
}
