package import KeelsonAPIMachinery
package import KeelsonAccess
package import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization

/// Translates etcd operations on `/registry/` keys into RBAC attributes.
///
/// The key of a single object needs the same verb as in the Kubernetes API. Ambiguous operations need more: a put of a
/// key that may or may not exist needs `create` and `update`, and a range over several or unknown resources needs
/// access to all resources.
package struct KeyRequests {
  private let table: ResourceTable

  /// The keys that RBAC governs.
  package static let keys = KeyRange.prefix(Bytes(ResourceType.root.utf8))
  private static let rbacGroup = "rbac.authorization.k8s.io"

  /// The resource, namespace and name that a key range addresses.
  package struct Location {
    /// The resource. Nil if the range spans several resources, or an unknown one.
    package var type: ResourceType?
    /// The namespace. Empty if the range spans several namespaces, or is cluster-scoped.
    package var namespace = ""
    /// The object's name. Empty unless the range is the key of a single object.
    package var name = ""
  }

  package init(_ table: ResourceTable) { self.table = table }

  /// Returns the attributes that must all be allowed for the operation.
  package func all(for use: KeyUse, of keys: KeyRange) -> [AuthorizationAttributes] {
    let location = location(of: keys)
    let isSingle = !location.name.isEmpty
    switch use {
    case .read: return [Self.request(isSingle ? "get" : "list", location)]
    case .watch: return [Self.request("watch", location)]
    // A compare needs no permission, because the write that it guards is authorized separately.
    case .condition: return []
    case .delete: return [Self.request(isSingle ? "delete" : "deletecollection", location)]
    case .write(let isThere, let value):
      var target = location
      // An API server trusts the value's kind and name over its key, so a mismatch requires access to all resources.
      let isForeign = !isSingle || value.map { Self.isForeign($0, to: location) } ?? false
      if isForeign { target = Location() }
      var requests = Self.extraPermissions(in: location)
      if isThere != true {
        // In RBAC, a create has no resource name.
        target.name = ""
        requests.append(Self.request("create", target))
      }
      if isThere != false {
        target.name = target.type == nil ? "" : location.name
        requests.append(Self.request("update", target))
      }
      return requests
    }
  }

  private static func request(_ verb: ByteString, _ location: Location) -> AuthorizationAttributes {
    guard let type = location.type else { return AuthorizationAttributes(verb, "*", apiGroup: "*") }
    // A Namespace counts as being in itself, so that a Role in it can grant access to it.
    let isNamespace = type.isA(.namespaces)
    return AuthorizationAttributes(
      verb, type.plural, apiGroup: type.group, name: location.name,
      namespace: isNamespace ? location.name : location.namespace)
  }

  // MARK: Locating keys

  package func location(of keys: KeyRange) -> Location {
    guard let type = table.type(ofKey: keys.key), Self.isRange(keys, below: type.prefix()) else {
      return Location()
    }
    if keys.isSingleKey {
      guard let identity = type.identity(ofKey: keys.key) else { return Location(type: type) }
      return Location(type: type, namespace: identity.namespace ?? "", name: identity.name)
    }
    let rest = keys.key.dropFirst(type.prefix().count)
    guard type.isNamespaced, let end = rest.firstIndex(of: UInt8(ascii: "/")),
      let namespace = ByteString(validating: rest[..<end]),
      Self.isRange(keys, below: type.prefix(namespace: namespace))
    else { return Location(type: type) }
    return Location(type: type, namespace: namespace)
  }

  /// Returns whether all keys of a range have the prefix.
  package static func isRange(_ keys: KeyRange, below prefix: Bytes) -> Bool {
    let area = KeyRange.prefix(prefix)
    if !area.contains(keys.key) { return false }
    return keys.isSingleKey || !keys.isOpen && !isOrdered(area.end, before: keys.end)
  }

  // MARK: Written values

  /// Returns the additional permissions for a raw write, which bypasses the API's privilege escalation checks.
  private static func extraPermissions(in location: Location) -> [AuthorizationAttributes] {
    guard let type = location.type else { return [] }
    switch (type.group, type.plural) {
    case (rbacGroup, "clusterroles"), (rbacGroup, "roles"):
      return [
        AuthorizationAttributes(
          "escalate", type.plural, apiGroup: rbacGroup, namespace: location.namespace)
      ]
    case (rbacGroup, "clusterrolebindings"), (rbacGroup, "rolebindings"):
      return (type.isNamespaced ? ["clusterroles", "roles"] : ["clusterroles"]).map {
        AuthorizationAttributes("bind", $0, apiGroup: rbacGroup, namespace: location.namespace)
      }
    case ("certificates.k8s.io", "certificatesigningrequests"):
      return ["approve", "sign"].map {
        AuthorizationAttributes($0, "signers", apiGroup: type.group)
      }
    case ("admissionregistration.k8s.io", let plural) where plural.contains("admissionpolic"):
      // A policy's expressions can read parameter objects of any resource, so require `get` on all resources.
      return [AuthorizationAttributes("get", "*", apiGroup: "*")]
    default: return []
    }
  }

  /// Returns whether a value is a different object than its key names. A value that cannot be decoded counts as
  /// different, because another server may decode it: kube-apiserver also accepts YAML.
  private static func isForeign(_ value: Bytes, to location: Location) -> Bool {
    guard let type = location.type else { return false }
    guard let object = StoredValue(value).object else { return true }
    func group(_ apiVersion: ByteString) -> ByteSubstring {
      apiVersion.contains("/") ? apiVersion.prefix { $0 != "/" } : ""
    }
    return object.string("kind") != type.kind
      || group(object.string("apiVersion")) != group(type.storageVersion)
      || object.string("metadata", "name") != location.name
      || object.string("metadata", "namespace") != location.namespace
  }
}
