internal import APIMachinery
internal import Authorization
internal import Documents
internal import KubernetesCaches
internal import KubernetesRuntime
internal import MVCC
internal import ObjectClient
internal import Primitives
internal import Requests
internal import Serialization

/// One request for history or search, on a reader thread. It stops after a time slice, and its
/// response says where to continue.
struct Inspection {
  let context: KubernetesContext
  let query: QueryParameters
  let table: ResourceTable
  /// If set, the response has only objects in this namespace, for which the request was authorized.
  let namespace: ByteString?
  let type: ResourceType?
  private let audit: ObjectAudit?
  private let check: (AuthorizationAttributes) throws(APIError) -> Void
  private let deadline =
    ContinuousClock.now + .milliseconds(KubernetesLimits.inspectionMilliseconds)

  init(
    _ query: QueryParameters, in context: KubernetesContext, audit: ObjectAudit?,
    check: @escaping (AuthorizationAttributes) throws(APIError) -> Void
  ) throws(APIError) {
    (self.context, self.query, self.audit, self.check) = (context, query, audit, check)
    table = try context.kinds.refresh().table
    namespace = query["namespace"].flatMap { $0.isEmpty ? nil : $0 }
    if let complaint = namespace.flatMap(NamespaceName.errorMessage) {
      throw .badRequest("namespace \(complaint)")
    }

    let resource = query["resource"] ?? ""
    type = resource.isEmpty ? nil : table.type(named: resource)
    if type == nil, !resource.isEmpty {
      throw APIError(404, "NotFound", "there is no resource \(GoText.quoted(resource))")
    }
    if let type, !type.isNamespaced, namespace != nil {
      throw .badRequest("\(type.plural) have no namespace")
    }
  }

  var hasTimeLeft: Bool { .now < deadline }

  func authorize(
    _ verb: ByteString, _ type: ResourceType, in namespace: ByteString?, name: ByteString = ""
  )
    throws(APIError)
  {
    let object = ObjectReference(type, namespace: namespace, name: name)
    do throws(APIError) { try check(object.access(verb)) } catch {
      audit?.recordDenial(of: verb, object, error)
      throw error
    }
    try audit?.recordRead(verb, object)
  }

  /// Filters a response by the user's rights. A denial is not audited, because the user did not ask for those objects.
  func mayRead(_ type: ResourceType, in namespace: ByteString?, name: ByteString = "")
    throws(APIError) -> Bool
  {
    let verb = name.isEmpty ? "list" : "get"
    guard isAllowed(verb, type, in: namespace, name: name) else { return false }
    try audit?.recordRead(verb, ObjectReference(type, namespace: namespace, name: name))
    return true
  }

  var mayListEverything: Bool {
    (try? check(AuthorizationAttributes("list", "*", apiGroup: "*"))) != nil
  }

  func isAllowed(
    _ verb: ByteString, _ type: ResourceType, in namespace: ByteString?, name: ByteString = ""
  ) -> Bool {
    (try? check(ObjectReference(type, namespace: namespace, name: name).access(verb))) != nil
  }

  func revision(_ parameter: ByteString) throws(APIError) -> Revision? {
    guard let text = query[parameter], !text.isEmpty else { return nil }
    guard let number = Int64(text), (1..<Int64.max).contains(number) else {
      throw .badRequest("\(parameter) must be a revision")
    }
    return Revision(number)
  }

  /// Returns the keys of a resource from `continue` on, or nil if they all come before it.
  func remainingKeys(of type: ResourceType) -> KeyRange? {
    var keys = KeyRange.prefix(type.prefix(namespace: namespace))
    let start = Base64.decoded(query["continue"] ?? "") ?? []
    if isOrdered(keys.key, before: start) { keys.key = start }
    return isOrdered(keys.key, before: keys.end) ? keys : nil
  }

  /// Returns nil if the value cannot be decrypted or decoded.
  func object(_ record: Record) -> Value? {
    (try? context.store.decrypted(record)).flatMap { StoredValue($0.value).object }
  }

  static func reference(
    _ type: ResourceType, _ identity: (namespace: ByteString?, name: ByteString)
  )
    -> Value
  {
    Value.object([
      "kind": .string(type.kind), "name": .string(identity.name),
      "resource": .string(type.qualifiedName),
    ])
    .with("namespace", identity.namespace.map(Value.string))
  }
}
