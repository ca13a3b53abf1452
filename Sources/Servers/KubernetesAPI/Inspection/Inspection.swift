internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// One request for history or search, on a reader thread. It stops after a time slice, and its
/// response says where to continue.
final class Inspection {
  let context: KubernetesContext
  let query: QueryParameters
  let table: ResourceTable
  /// If set, the response has only objects in this namespace, for which the request was authorized.
  let namespace: ByteString?
  let type: ResourceType?
  private let audit: ObjectAudit?
  private let authorizer: ObjectAuthorizer
  /// Whether `isAllowed` has hidden a collection.
  private(set) var hasFiltered = false
  /// What the response lacks because a webhook with the policy `NoOpinion` has failed.
  private(set) var outageOmission: Value?
  /// The results of `firstRevision`, by the right that they are about.
  private var firstRevisions: [AuthorizationAttributes: Revision] = [:]
  private let deadline =
    ContinuousClock.now + .milliseconds(KubernetesLimits.inspectionMilliseconds)

  init(
    _ query: QueryParameters, in context: KubernetesContext, audit: ObjectAudit?,
    authorizer: ObjectAuthorizer
  ) throws(APIError) {
    self.context = context
    self.query = query
    self.audit = audit
    self.authorizer = authorizer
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
    do throws(APIError) { try authorizer.check(object.access(verb)) } catch {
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
    guard try isAllowed(verb, type, in: namespace, name: name) else { return false }
    try audit?.recordRead(verb, ObjectReference(type, namespace: namespace, name: name))
    return true
  }

  func mayListEverything(in namespace: ByteString? = nil) -> Bool {
    let request = AuthorizationAttributes("list", "*", apiGroup: "*", namespace: namespace ?? "")
    return authorizer.decision(on: request) == .allowed
  }

  /// - Throws: if a failure has blocked the decision, because the objects would seem not to exist.
  func isAllowed(
    _ verb: ByteString, _ type: ResourceType, in namespace: ByteString?, name: ByteString = ""
  ) throws(APIError) -> Bool {
    let object = ObjectReference(type, namespace: namespace, name: name)
    switch authorizer.decision(on: object.access(verb)) {
    case .allowed: return true
    case .denied: break
    case .failed(let error, let isVeto):
      if isVeto { throw error }
      outageOmission = .string("what only a webhook would let you list (\(error.message))")
    }
    hasFiltered = hasFiltered || name.isEmpty
    return false
  }

  /// Returns the oldest revision of some objects that the user may see, if that is above `revision`.
  ///
  /// A right that comes from a namespace shows nothing of an earlier namespace with its name.
  func firstRevision(
    above revision: Revision, of type: ResourceType, in namespace: ByteString?,
    name: ByteString = ""
  ) -> Revision? {
    let object = ObjectReference(type, namespace: namespace, name: name)
    let creation = context.reads.creation(of: object.authorizationScope)
    guard revision < creation else { return nil }

    let request = object.access(name.isEmpty ? "list" : "get")
    if firstRevisions[request] == nil {
      var everywhere = request
      everywhere.namespace = ""
      let rights = [everywhere, InspectionEndpoint.history.attributes(namespace: "")]
      let isClusterWide = rights.allSatisfy { authorizer.decision(on: $0) == .allowed }
      firstRevisions[request] = isClusterWide ? .zero : creation
    }
    return firstRevisions[request].flatMap { $0 > revision ? $0 : nil }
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
    (try? context.store.withoutDefaults.decrypted(record)).flatMap { StoredValue($0.value).object }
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
