internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRegistry
public import KeelsonSerialization

/// The system objects that every cluster has, even if no API server has created them yet. Direct writers assume them,
/// so that pods can be imported into a store without an API server.
public enum ImpliedObjects {
  /// Adds the missing system objects that `requiredKeys` covers, with revision zero.
  public static func add(to records: inout [Bytes: StoredRecord], for requiredKeys: [Bytes]) {
    for requiredKey in requiredKeys {
      let isPrefix = requiredKey.last == UInt8(ascii: "/")
      for (key, object) in systemObjects
      where records[key] == nil && (isPrefix ? key.starts(with: requiredKey) : key == requiredKey) {
        records[key] = StoredRecord(key: key, value: object, modRevision: .zero)
      }
      if let (key, account) = account(requiredKey), records[key] == nil {
        records[key] = StoredRecord(key: key, value: account, modRevision: .zero)
      }
    }
  }

  /// Returns whether a key is one that a member's controllers create in a new cluster.
  public static func isDefault(_ key: Bytes) -> Bool {
    defaultKeys.contains(key) || defaultPrefixes.contains(where: key.starts(with:))
  }

  private static let defaultKeys = Set(
    SystemObjects.orderedKeys + BootstrapPolicy.items.map(\.key) + ServiceAllocator.recordKeys
      + SystemObjects.namespaceNames.flatMap {
        [
          ResourceType.serviceAccounts.key(namespace: $0, name: "default"),
          ResourceType.configMaps.key(namespace: $0, name: "kube-root-ca.crt"),
        ]
      })
  /// The resources whose objects follow from others.
  private static let defaultPrefixes = [
    ServiceAllocator.addressPrefix, ResourceType.builtIn("apiservices").prefix(),
  ]

  /// The system Namespaces and PriorityClasses.
  private static let systemObjects: [(key: Bytes, object: Bytes)] = SystemObjects.always.map {
    item in
    var object = GenericObject(item.object)
    (object.apiVersion, object.kind) = (item.type.apiVersion(item.type.versions[0]), item.type.kind)
    var members = object.raw.object ?? Value.Object()
    item.type.strategy.prepareForCreate(&members, now: .null)
    return (item.key, Value.object(members).json)
  }

  /// Returns a namespace's `default` ServiceAccount if the key or prefix covers it.
  private static func account(_ requiredKey: Bytes) -> (key: Bytes, object: Bytes)? {
    let accounts = ResourceType.builtIn("serviceaccounts")
    guard requiredKey.starts(with: accounts.prefix()) else { return nil }
    let rest = requiredKey.dropFirst(accounts.prefix().count)
    let namespace = ByteString(decoding: rest.prefix { $0 != UInt8(ascii: "/") })
    let key = accounts.key(namespace: namespace, name: "default")
    guard !namespace.isEmpty, key.starts(with: requiredKey) else { return nil }
    let account = ServiceAccount {
      ($0.apiVersion, $0.kind) = ("v1", "ServiceAccount")
      ($0.metadata.name, $0.metadata.namespace) = ("default", namespace)
    }
    return (key, account.raw.json)
  }
}
