public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonAuthorization
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
public import KeelsonSerialization

/// The admission of one write: the request, and the stored objects that admission reads. See `AdmissionPlugins.swift`
/// for the order of the steps.
public struct AdmissionChain: Sendable {
  public let target: WriteTarget
  let subresource: ByteString?
  /// The record at the target's key, if it exists.
  private let current: StoredRecord?
  public var records: [Bytes: StoredRecord]
  var read: StoredRecord.Reader

  var policies = AdmissionPolicies()
  public var settings = AdmissionSettings()
  /// Dispatches the webhook calls; nil if no policy or webhook is configured.
  public var dispatcher: WebhookDispatcher?
  package var progress: AdmissionProgress?
  public var policyAuthorizer: PolicyAuthorizer?
  /// The RBAC privilege escalation check; nil if the user is exempt.
  public var escalationGuard: EscalationGuard?
  /// The namespace's ResourceQuotas; nil if none applies.
  public var quotas: NamespaceQuotas?
  public var auditAnnotations: AuditAnnotations?
  package var podSecurityTally: PodSecurityTally?
  /// The authorizer and the request's verb, for permissions that depend on the object; nil if the user is exempt.
  public var authorization: (authorizer: any Authorizer, verb: ByteString)?
  /// Reads at most so many records at a key or below a prefix. Nil unless `looksUp` asks for it.
  public var lookUp: RecordLookUp?
  /// The target's Namespace, decoded once because several plugins read it.
  let namespace: (record: StoredRecord, object: Value?)?

  public init(
    target: WriteTarget, subresource: ByteString?, current: StoredRecord?,
    records: [Bytes: StoredRecord], read: @escaping StoredRecord.Reader,
    policies: AdmissionPolicies
  ) {
    self.target = target
    self.subresource = subresource
    self.current = current
    self.records = records
    self.read = read

    self.policies = policies
    namespace =
      records.isEmpty
      ? nil : Self.namespace(of: target).first.flatMap { records[$0] }.map { ($0, read($0)) }
  }

  /// Returns the key of the target's Namespace, or no key for a cluster-scoped object.
  public static func namespace(of target: WriteTarget) -> [Bytes] {
    target.namespace.map { [ResourceType.namespaces.key(namespace: nil, name: $0)] } ?? []
  }

  func object(_ type: ResourceType, _ name: ByteString) -> Value? {
    let key = type.key(namespace: type.isNamespaced ? target.namespace : nil, name: name)
    // Comparing a few keys costs less than hashing one.
    let record = records.count > 8 ? records[key] : records.first { $0.key == key }?.value
    return record.flatMap(read)
  }

  /// Like `object`, for one whose key is not known before planning.
  func storedObject(_ type: ResourceType, _ name: ByteString) throws(APIError) -> Value? {
    if name.isEmpty { return nil }
    return try lookUp?(
      type.key(namespace: type.isNamespaced ? target.namespace : nil, name: name), 1
    ).records.first.flatMap(read)
  }

  /// Returns the objects of a type in `records`, in key order.
  func objects(_ type: ResourceType) -> [Value] {
    let prefix = type.prefix(namespace: type.isNamespaced ? target.namespace : nil)
    var records = records.values.filter { Self.begins($0.key, with: prefix) }
    if records.count > 1 { records.sort { isOrdered($0.key, before: $1.key) } }
    return records.compactMap(read)
  }

  private static func begins(_ key: Bytes, with prefix: Bytes) -> Bool {
    unsafe key.withUnsafeBytes { key in
      unsafe prefix.withUnsafeBytes { prefix in
        unsafe key.count >= prefix.count
          && compare(UnsafeRawBufferPointer(rebasing: key[..<prefix.count]), prefix) == 0
      }
    }
  }

  /// Decodes the stored object that the request is about.
  func currentObject() throws(APIError) -> Value? {
    try current.map { record throws(APIError) in try target.read(record) }
  }

  /// Whether the user has one of some permissions that depend on the object.
  func isAuthorized(_ requests: AuthorizationAttributes...) throws(APIError) -> Bool {
    try authorization?.authorizer.allows(anyOf: requests, to: target.options.requester) ?? true
  }

  func forbidden(_ message: ByteString) -> APIError { target.denial(message) }

  var namespaceLabels: Value? { namespace?.object?.metadata[\.labels] }

  /// The precondition that the Namespace has not changed.
  public var namespaceRecord: [RelatedRecord] {
    namespace.map {
      [RelatedRecord(key: $0.record.key, state: .changed(at: $0.record.modRevision))]
    } ?? []
  }

  /// Returns the names of the classes that are annotated as the default, newest first.
  func defaults(_ type: ResourceType, _ annotation: ByteString) -> [ByteString] {
    var classes: [(time: ByteString, name: ByteString)] = []
    for object in objects(type)
    where object.metadata[\.annotations]?[annotation] == "true" {
      classes.append(
        (object.metadata.text(\.creationTimestamp), object.metadata.text(\.name)))
    }
    classes.sort { $0.time == $1.time ? $0.name < $1.name : $0.time > $1.time }
    return classes.map(\.name)
  }
}

public typealias RecordLookUp =
  @Sendable (_ key: Bytes, _ limit: Int) throws(APIError) -> RecordPage
