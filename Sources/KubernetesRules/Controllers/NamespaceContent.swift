internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A controller that ensures that every namespace has an object with a fixed name.
protocol NamespaceContent: ObjectController {
  static var type: ResourceType { get }

  static var name: ByteString { get }

  /// Creates or repairs the object in a namespace. `record` is nil if the object does not exist.
  func complete(_ namespace: ByteString, _ record: StoredRecord?, _ pass: inout ControllerPass)
}

extension NamespaceContent {
  func watches(_ type: ResourceType) -> Bool {
    type.isA(.namespaces) || type.isA(Self.type)
  }

  func isAffected(by object: ObservedObject) -> Bool {
    let ending = Self.name.utf8
    return object.type.isA(.namespaces) || object.key.suffix(ending.count).elementsEqual(ending)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.isA(.namespaces) {
      if object.record != nil { queue.add(object.key) }
    } else if let identity = object.type.identity(ofKey: object.key), identity.name == Self.name {
      let namespace = identity.namespace ?? ""
      queue.add(ResourceType.namespaces.key(namespace: nil, name: namespace))
    }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    // Nothing can be created in a terminating namespace.
    guard let record = try view.record(key), ObjectMetadata(record.value)?.isDeleted == false,
      let name = ResourceType.namespaces.identity(ofKey: key)?.name
    else { return }
    let current = try view.record(Self.type.key(namespace: name, name: Self.name))
    complete(name, current, &pass)
  }
}

/// Creates the `default` ServiceAccount in every namespace.
struct ServiceAccountController: NamespaceContent {
  static let names = ["serviceaccount", "serviceaccount-controller"]
  static let type = ResourceType.builtIn("serviceaccounts")
  static let name = "default"

  func complete(_ namespace: ByteString, _ record: StoredRecord?, _ pass: inout ControllerPass) {
    if record != nil { return }
    pass.create(Self.type, in: namespace, ServiceAccount { $0.metadata.name = Self.name }.raw)
  }
}

/// Publishes the API server's CA bundle as a ConfigMap in every namespace.
struct RootCertificatePublisher: NamespaceContent {
  static let names = [
    "root-ca-certificate-publisher", "root-ca-certificate-publisher-controller",
    "root-ca-cert-publisher",
  ]
  static let type = ResourceType.builtIn("configmaps")
  static let name = "kube-root-ca.crt"

  private static let annotation = "kubernetes.io/description"
  private static let metadataBytesMax = 2_048
  private let certificates: ByteString

  init(_ cluster: ClusterDescription) { certificates = cluster.rootCertificates }

  func complete(_ namespace: ByteString, _ record: StoredRecord?, _ pass: inout ControllerPass) {
    if certificates.isEmpty { return }
    var body = ConfigMap {
      $0.data = ["ca.crt": certificates]
      $0.metadata.name = Self.name
      $0.metadata.annotations[Self.annotation] =
        "Contains a CA bundle that can be used to verify the kube-apiserver when using "
        + "internal endpoints such as the internal service IP or kubernetes.default.svc. No "
        + "other usage is guaranteed across distributions of Kubernetes clusters."
    }
    guard let record else { return pass.create(Self.type, in: namespace, body.raw) }
    guard let map = StoredValue(record.value).object else { return }
    let isExplained = !map.metadata.annotations.raw.string(Self.annotation).isEmpty
    if ConfigMap(map).data == body.data, isExplained { return }
    // A merge patch keeps the keys that it does not mention, so remove the others explicitly.
    var all = Value.Object()
    for key in ConfigMap(map).data.keys { all[key] = .null }
    all["ca.crt"] = .string(certificates)
    body.data.object = all
    // A new CA must reach a full namespace, unless its users keep other data in this object.
    let otherBytes = record.value.count - ConfigMap(map).data.raw.string("ca.crt").utf8.count
    pass.patch(record, Self.type, body.raw, needsSpace: otherBytes > Self.metadataBytesMax)
  }
}
