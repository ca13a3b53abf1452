internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonSerialization

/// The Kubernetes object at a key.
package struct RescuedObject: Hashable, Sendable {
  /// Such as `deployments.apps`.
  package let resource: String
  package let namespace: String?
  package let name: String

  private static let root = Bytes(ResourceType.root.utf8)
  private static let accessFolders = [
    "clusterrolebindings", "rolebindings", "secrets", "serviceaccounts",
  ].map { Bytes($0.utf8)[...] }

  /// Returns nil for another key.
  package init?(key: Bytes) {
    if let type = ResourceTable.kubernetes.type(ofKey: key),
      let identity = type.identity(ofKey: key)
    {
      resource = String(type.qualifiedName)
      namespace = identity.namespace.map(String.init)
      name = String(identity.name)
      return
    }

    // The key of a custom resource starts with its group, which has a dot.
    let parts = Self.parts(of: key).dropFirst().map { String(decoding: $0, as: UTF8.self) }
    guard key.starts(with: Self.root), (3...4).contains(parts.count), parts[0].contains(".") else {
      return nil
    }
    resource = "\(parts[1]).\(parts[0])"
    namespace = parts.count == 4 ? parts[2] : nil
    name = parts[parts.count - 1]
  }

  /// Whether a key is that of a binding or a credential, below any `--etcd-prefix`.
  static func grantsAccess(_ key: Bytes) -> Bool {
    parts(of: key).dropLast().suffix(2).contains(where: accessFolders.contains)
  }

  /// Whether a value can be what kube-apiserver has stored at its key. One that is not would fail
  /// every list of its resource. The values of other programs always can.
  static func isIntact(_ value: Bytes, at key: Bytes) -> Bool {
    guard key.starts(with: root) else { return true }

    let type = ResourceTable.kubernetes.type(ofKey: key)
    let stored = StoredValue(value)
    switch stored {
    case .encrypted, .cbor: return true
    case .unreadable: return type == nil
    case .unknown:
      return RescuedObject(key: key) == nil || type == nil && value.first != UInt8(ascii: "{")
    case .json, .protobuf: break
    }

    guard let object = stored.object, object["apiVersion"] != nil || type != nil else {
      return true
    }
    if ResourceFolders.own.contains(where: { key.starts(with: $0) }) { return true }
    let path = [object.string("metadata", "namespace"), object.string("metadata", "name")]
    let ending = Bytes(path.filter { !$0.isEmpty }.map { "/" + $0 }.joined().utf8)
    guard !ending.isEmpty, key.reversed().starts(with: ending.reversed()) else { return false }

    if let type { return type.kind == object.string("kind") }
    let group = ResourceTable.groupAndVersion(object.string("apiVersion")).0
    return !group.isEmpty && key.starts(with: root + group.utf8)
  }

  private static func parts(of key: Bytes) -> [ArraySlice<UInt8>] {
    key.split(separator: UInt8(ascii: "/"))
  }
}
