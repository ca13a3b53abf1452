internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ServiceAccountStrategy: ResourceStrategy {
  typealias Object = ServiceAccount

  static let traits = KindTraits { $0.returnsDeletedObject = true }

  /// Keeps only the names in `secrets`, because the Secrets must be in the same namespace.
  func prepareForCreate(_ account: inout ServiceAccount, now: ByteString) {
    account.secrets.updateEach { secret in secret = ObjectReference { $0.name = secret.name } }
  }

  func prepareForUpdate(_ account: inout ServiceAccount, from old: ServiceAccount, now: ByteString)
  {
    prepareForCreate(&account, now: now)
  }

  func warnings(for account: ServiceAccount, replacing old: ServiceAccount?) -> [ByteString] {
    let name = "kubernetes.io/enforce-mountable-secrets"
    guard account.metadata.annotations[name] != nil, old?.metadata.annotations[name] == nil else {
      return []
    }
    return [
      "\(\Object.metadata.annotations)[\(name)]: deprecated in v1.32+; prefer separate namespaces to isolate "
        + "access to mounted secrets"
    ]
  }
}
