internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthentication
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Signs JSON claims. Returns nil if no signing key is available yet.
public typealias TokenSigner = @Sendable (_ claims: Bytes) -> ByteString?

/// Populates service account token Secrets, and deletes them when their ServiceAccount is deleted.
///
/// Source: "Manually create a long-lived API token for a ServiceAccount" in
/// https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account.
struct StoredTokenController: ObjectController {
  static let names = ["serviceaccount-token", "serviceaccount-token-controller"]

  /// Signs the tokens; nil disables the controller.
  private let signer: TokenSigner?
  private let certificates: ByteString
  /// The Secret keys, by ServiceAccount key.
  private var secrets: [Bytes: Set<Bytes>] = [:]
  /// The ServiceAccount key, by Secret key.
  private var accounts: [Bytes: Bytes] = [:]

  private static let pauseSeconds: Int64 = 1

  init(_ cluster: ClusterDescription, _ signer: TokenSigner?) {
    self.signer = signer
    certificates = cluster.rootCertificates
  }

  func watches(_ type: ResourceType) -> Bool {
    signer != nil && (type.isA(.secrets) || type.isA(.serviceAccounts))
  }

  func isAffected(by object: ObservedObject) -> Bool {
    if object.type.isA(.serviceAccounts) { return secrets[object.key] != nil }
    return accounts[object.key] != nil || object.record.map(StoredToken.mayBe) ?? false
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.isA(.serviceAccounts) {
      let secrets = secrets[object.key] ?? []
      for key in secrets.sorted(by: { isOrdered($0, before: $1) }) { queue.add(key) }
      return
    }
    let wanted = object.record.flatMap { StoredToken($0) }
    if let former = accounts[object.key], former != wanted?.accountKey {
      secrets[former]?.remove(object.key)
      if secrets[former]?.isEmpty ?? false { secrets[former] = nil }
    }
    accounts[object.key] = wanted?.accountKey
    guard let wanted else { return }
    secrets[wanted.accountKey, default: []].insert(object.key)
    queue.add(object.key)
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let signer, let record = try view.record(key), let wanted = StoredToken(record),
      !wanted.isDeleted
    else { return }
    pass.spend(1)
    let account = try view.record(wanted.accountKey)
    let uid = account.flatMap { ObjectMetadata($0.value) }?.uid
    // A ServiceAccount that cannot be decoded still exists.
    if account != nil, uid == nil { return }
    guard let uid, wanted.accountUID.isEmpty || wanted.accountUID == uid else {
      // A recreated ServiceAccount of the same name must not inherit the Secret.
      return pass.delete(record, StoredToken.type, .background)
    }
    var data = Value.Object()
    if !certificates.isEmpty { data["ca.crt"] = Self.encoded(certificates) }
    data["namespace"] = Self.encoded(wanted.namespace)
    for member in data.members where wanted.data[member.name] == member.value {
      data[member.name] = nil
    }
    if wanted.data.string("token").isEmpty {
      let claims = ServiceAccountClaims(
        storedIn: wanted.name, namespace: wanted.namespace,
        account: .init(name: wanted.account, uid: uid))
      guard let token = signer(claims.json) else { return pass.requeue(after: Self.pauseSeconds) }
      data["token"] = Self.encoded(token)
    }
    if data.members.isEmpty, wanted.accountUID == uid { return }
    let change = Secret {
      $0[\.data] = .object(data)
      $0.metadata.annotations = [StoredToken.uidAnnotation: uid]
    }
    pass.patch(record, StoredToken.type, change.raw, needsSpace: true)
  }

  private static func encoded(_ text: ByteString) -> Value {
    .string(ByteString(Base64.encoded(Bytes(text.utf8))))
  }
}
