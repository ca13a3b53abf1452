public import APIMachinery
public import Authorization
public import Documents
internal import Kinds
public import Primitives
public import Requests
public import Serialization

/// What other objects have to say about a new one: its namespace, limits, classes that stand where none is named.
public struct Admission: Sendable {
  var target: WriteTarget
  /// Records by their keys.
  public var others: [Bytes: StoredRecord]
  /// Reads the object of a record; nil if it cannot be read.
  var read: StoredRecord.Reader
  /// Where services get their addresses.
  public var network: ServiceAllocator?
  /// The policies that users have stored.
  var policies = AdmissionPolicies()
  /// How webhooks are asked; nil if there are none.
  public var consultation: WebhookDispatcher?
  /// Who looks at the rights that an object hands on; nil: nobody has to.
  public var escalationGuard: EscalationGuard?
  /// The quotas of the object's namespace; nil: it is held to none.
  public var quotas: NamespaceQuotas?
  /// Hears what is to be noted; nil: nobody does.
  public var auditAnnotations: AuditAnnotations?
  /// The object's namespace, which is asked for again and again; nil if there is none.
  private let namespace: (record: StoredRecord, object: Value?)?

  public init(
    target: WriteTarget, others: [Bytes: StoredRecord], read: @escaping StoredRecord.Reader,
    network: ServiceAllocator?, policies: AdmissionPolicies
  ) {
    self.target = target
    self.others = others
    self.read = read
    self.network = network
    self.policies = policies
    namespace =
      others.isEmpty
      ? nil : Self.namespace(of: target).first.flatMap { others[$0] }.map { ($0, read($0)) }
  }

  /// The key of the namespace that an object lies in, if it does.
  public static func namespace(of target: WriteTarget) -> [Bytes] {
    target.namespace.map { [ResourceType.namespaces.key(namespace: nil, name: $0)] } ?? []
  }

  /// The keys of all records that may decide about an object; those that end with a slash stand for all behind them.
  /// - Parameter mayChange: whether policies or webhooks may have the object name others.
  public static func needs(of object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    var needs = namespace(of: target)
    switch target.kind {
    case "/Pod":
      let accounts = ResourceType.serviceAccounts
      needs += [
        ResourceType.limitRanges.prefix(namespace: target.namespace),
        mayChange
          ? accounts.prefix(namespace: target.namespace)
          : accounts.key(namespace: target.namespace, name: PodAdmission.account(of: object)),
        ResourceType.priorityClasses.prefix(),
      ]
      if let node = target.options.requester.node {
        needs.append(ResourceType.nodes.key(namespace: nil, name: node))
      }
      if mayChange {
        needs.append(ResourceType.runtimeClasses.prefix())
      } else if let name = object[path: "spec", "runtimeClassName"]?.text {
        needs.append(ResourceType.runtimeClasses.key(namespace: nil, name: name))
      }
    case "/PersistentVolumeClaim":
      needs += [
        ResourceType.limitRanges.prefix(namespace: target.namespace),
        ResourceType.storageClasses.prefix(),
      ]
    case "networking.k8s.io/Ingress": needs.append(ResourceType.ingressClasses.prefix())
    default: break
    }
    return needs
  }

  /// An object of one of the kinds that are looked at; nil if there is none.
  func object(_ type: ResourceType, _ name: String) -> Value? {
    let key = type.key(namespace: type.isNamespaced ? target.namespace : nil, name: name)
    return others[key].flatMap(read)
  }

  /// All objects of a kind that were handed in, in the order of their keys.
  func objects(_ type: ResourceType) -> [Value] {
    let prefix = type.prefix(namespace: type.isNamespaced ? target.namespace : nil)
    var records = others.values.filter { Self.begins($0.key, with: prefix) }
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

  // MARK: Namespaces

  /// Nothing can be made in a namespace that is not there, or is about to go.
  public func checkNamespace() throws(APIError) {
    guard let name = target.namespace else { return }
    guard let namespace = namespace?.object else { throw .notFound(.namespaces, name) }
    guard namespace[path: "metadata", "deletionTimestamp"] != nil else { return }
    var error = APIError.forbidden(
      target.type, target.name,
      "unable to create new content in namespace \(name) because it is being terminated")
    error.details?.causes = [
      FieldError(
        .namespaceTerminating, "metadata.namespace", "namespace \(name) is being terminated")
    ]
    throw error
  }

  /// The record of the namespace.
  public var namespaceRecord: [RelatedRecord] {
    namespace.map {
      [RelatedRecord(key: $0.record.key, state: .changed(at: $0.record.modRevision))]
    } ?? []
  }

  /// What changes with a service that takes an address or a port.
  public func claims(_ object: Value, replacing old: Value?) -> [RelatedRecord] {
    if target.kind != "/Service" { return [] }
    return network?.related(to: object, replacing: old, at: target.stamp) ?? []
  }

  /// What changes with a service that goes away since nobody holds it back any more. That may happen with a part of it, for
  /// which nobody asks what others have.
  public func releases(_ object: Value) -> [RelatedRecord] {
    if target.kind != "/Service" { return [] }
    return network?.related(to: .emptyObject, replacing: object, at: target.stamp)
      ?? ServiceAllocator.related(toRemovalOf: object, others, at: target.stamp)
  }

  // MARK: Changes

  /// The object with what it takes from others.
  /// - Parameter old: the object that it replaces; nil if it is new.
  public func admitted(_ object: Value, replacing old: Value?) throws(APIError) -> Value {
    guard old == nil else { return object }
    let object = try completed(object)
    try restriction?.checkCreation(
      object, owner: restriction.flatMap { self.object(.nodes, $0.node) })
    return object
  }

  private var restriction: NodeRestriction? { NodeRestriction(target) }

  private func completed(_ object: Value) throws(APIError) -> Value {
    switch target.kind {
    case "/Pod": return try PodAdmission(admission: self).admitted(object)
    case "/PersistentVolumeClaim": return withStorageClass(object)
    case "networking.k8s.io/Ingress": return try withIngressClass(object)
    case "certificates.k8s.io/CertificateSigningRequest": return withRequester(object)
    default: return object
    }
  }

  private func withStorageClass(_ claim: Value) -> Value {
    guard claim[path: "spec", "storageClassName"] == nil,
      let name = defaults(.storageClasses, "storageclass.kubernetes.io/is-default-class").first
    else { return claim }
    return claim.with("spec", claim["spec"]?.with("storageClassName", .string(name)))
  }

  private func withIngressClass(_ ingress: Value) throws(APIError) -> Value {
    guard ingress[path: "spec", "ingressClassName"] == nil,
      ingress[path: "metadata", "annotations", "kubernetes.io/ingress.class"] == nil
    else { return ingress }
    let names = defaults(.ingressClasses, "ingressclass.kubernetes.io/is-default-class")
    guard let name = names.first else { return ingress }
    if names.count > 1 {
      throw .forbidden(
        target.type, target.name,
        "\(names.count) default IngressClasses were found, only 1 allowed")
    }
    return ingress.with(
      "spec", (ingress["spec"] ?? .emptyObject).with("ingressClassName", .string(name)))
  }

  /// The names of the classes that are marked as the default, the newest in front.
  private func defaults(_ type: ResourceType, _ annotation: String) -> [String] {
    var classes: [(time: String, name: String)] = []
    for object in objects(type)
    where object[path: "metadata", "annotations", annotation] == "true" {
      classes.append(
        (object.text("metadata", "creationTimestamp"), object.text("metadata", "name")))
    }
    classes.sort { $0.time == $1.time ? $0.name < $1.name : $0.time > $1.time }
    return classes.map(\.name)
  }

  /// Who asks for a certificate is not for the request to say.
  private func withRequester(_ request: Value) -> Value {
    guard case .object(var spec)? = request["spec"] else { return request }
    let requester = target.options.requester.value
    for field in ["username", "uid", "groups", "extra"] { spec[field] = requester[field] }
    return request.with("spec", .object(spec))
  }

  // MARK: Checks

  /// Holds a complete object to the limits of its namespace.
  /// - Returns: what is let pass with a warning.
  public func validated(_ object: Value) throws(APIError) -> [String] {
    try SigningRequestRules.check(object, target)
    let errorMessages = LimitRanger.errorMessages(about: object, target.kind, objects(.limitRanges))
    if !errorMessages.isEmpty {
      throw .forbidden(
        target.type, target.name,
        errorMessages.count == 1 ? errorMessages[0] : "[\(errorMessages.joined(separator: ", "))]")
    }
    guard let labels = namespace?.object?[path: "metadata", "labels"],
      let (pod, _) = ObjectRules.pod(in: object)
    else { return [] }
    if target.kind == "/Pod", let text = PodSecurity.violation(of: pod, labels, "enforce") {
      throw .forbidden(target.type, target.name, "violates \(text)")
    }
    if let auditAnnotations, let text = PodSecurity.violation(of: pod, labels, "audit") {
      auditAnnotations.add("pod-security.kubernetes.io/audit-violations", "would violate \(text)")
    }
    return PodSecurity.violation(of: pod, labels, "warn").map { ["would violate \($0)"] } ?? []
  }
}

extension ResourceType {
  fileprivate static let ingressClasses = known("ingressclasses")
  fileprivate static let storageClasses = known("storageclasses")
  static let limitRanges = known("limitranges")
  fileprivate static let nodes = known("nodes")
  static let priorityClasses = known("priorityclasses")
  static let runtimeClasses = known("runtimeclasses")
}
