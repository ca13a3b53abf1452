internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The ServiceAccount of a token Secret, without which the token controller deletes that Secret.
struct TokenAccount {
  let name: ByteString
  let key: Bytes
  /// Empty until the controller has filled the Secret.
  let uid: ByteString

  init?(of record: StoredRecord, _ type: ResourceType) {
    guard type.isA(.secrets), let secret = StoredValue(record.value).object,
      secret["type"] == "kubernetes.io/service-account-token",
      let namespace = type.identity(ofKey: record.key)?.namespace
    else { return nil }
    name = secret.string("metadata", "annotations", "kubernetes.io/service-account.name")
    uid = secret.string("metadata", "annotations", "kubernetes.io/service-account.uid")
    if name.isEmpty || name.hasSuffix("/") { return nil }
    key = ResourceType.serviceAccounts.key(namespace: namespace, name: name)
  }

  func exists(among records: [Bytes: StoredRecord]) -> Bool {
    guard let record = records[key] else { return false }
    return uid.isEmpty || ObjectMetadata(record.value)?.uid ?? uid == uid
  }
}
