public import APIMachinery
public import Authorization
internal import Documents
public import Primitives
public import Requests
public import Serialization

/// The admission of one write: the request, and the stored objects that admission reads. `AdmissionPlugins.swift` has
/// the order of the steps.
public struct AdmissionChain: Sendable {
  public let target: WriteTarget
  /// Records by their keys.
  public var records: [Bytes: StoredRecord]
  /// Reads the object of a record; nil if it cannot be read.
  var read: StoredRecord.Reader

  /// The policies that users have stored.
  var policies = AdmissionPolicies()
  /// How webhooks are asked; nil if there are none.
  public var dispatcher: WebhookDispatcher?
  /// Who looks at the rights that an object hands on; nil: nobody has to.
  public var escalationGuard: EscalationGuard?
  /// The quotas of the object's namespace; nil: it is held to none.
  public var quotas: NamespaceQuotas?
  /// Hears what is to be noted; nil: nobody does.
  public var auditAnnotations: AuditAnnotations?
  /// The object's namespace, which is asked for again and again; nil if there is none.
  private let namespace: (record: StoredRecord, object: Value?)?

  public init(
    target: WriteTarget, records: [Bytes: StoredRecord], read: @escaping StoredRecord.Reader,
    policies: AdmissionPolicies
  ) {
    self.target = target
    self.records = records
    self.read = read

    self.policies = policies
    namespace =
      records.isEmpty
      ? nil : Self.namespace(of: target).first.flatMap { records[$0] }.map { ($0, read($0)) }
  }

  /// The key of the namespace that an object lies in, if it does.
  public static func namespace(of target: WriteTarget) -> [Bytes] {
    target.namespace.map { [ResourceType.namespaces.key(namespace: nil, name: $0)] } ?? []
  }

  /// An object of one of the kinds that are looked at; nil if there is none.
  func object(_ type: ResourceType, _ name: String) -> Value? {
    let key = type.key(namespace: type.isNamespaced ? target.namespace : nil, name: name)
    return records[key].flatMap(read)
  }

  /// All objects of a kind that were handed in, in the order of their keys.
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

  func forbidden(_ message: String) -> APIError { .forbidden(target.type, target.name, message) }

  // MARK: NamespaceLifecycle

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

  var namespaceLabels: Value? { namespace?.object?[path: "metadata", "labels"] }

  /// The record of the namespace.
  public var namespaceRecord: [RelatedRecord] {
    namespace.map {
      [RelatedRecord(key: $0.record.key, state: .changed(at: $0.record.modRevision))]
    } ?? []
  }

  /// The names of the classes that are marked as the default, the newest in front.
  func defaults(_ type: ResourceType, _ annotation: String) -> [String] {
    var classes: [(time: String, name: String)] = []
    for object in objects(type)
    where object[path: "metadata", "annotations", annotation] == "true" {
      classes.append(
        (object.text("metadata", "creationTimestamp"), object.text("metadata", "name")))
    }
    classes.sort { $0.time == $1.time ? $0.name < $1.name : $0.time > $1.time }
    return classes.map(\.name)
  }

}
