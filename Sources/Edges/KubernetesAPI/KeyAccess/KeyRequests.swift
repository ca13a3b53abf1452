internal import APIMachinery
internal import Access
internal import Authorization
internal import Documents
internal import Primitives
internal import Serialization

/// What somebody does with keys of objects, in the words of roles.
///
/// Where a key is that of one object, it takes the verb that the API would ask for. What is not clear takes more: a write of
/// a key that may be there or not takes `create` and `update`, and what is about several resources, or about none that
/// is known, takes the right to all of them.
struct KeyRequests {
  private let table: ResourceTable

  /// The keys that roles decide about.
  static let keys = KeyRange.prefix(Bytes(ResourceType.root.utf8))
  private static let rbacGroup = "rbac.authorization.k8s.io"

  /// What some keys are.
  struct Location {
    /// Nil if they are of several resources, or of none that is known.
    var type: ResourceType?
    /// Empty if they are of several namespaces, or of none.
    var namespace = ""
    /// Empty if they are not those of one object.
    var name = ""
  }

  /// - Parameter table: the kinds that are known.
  init(_ table: ResourceTable) { self.table = table }

  /// All that has to be allowed.
  func all(for use: KeyUse, of keys: KeyRange) -> [AuthorizationAttributes] {
    let location = location(of: keys)
    let isSingle = !location.name.isEmpty
    switch use {
    case .read: return [Self.request(isSingle ? "get" : "list", location)]
    case .watch: return [Self.request("watch", location)]
    // The write that depends on it is checked as well.
    case .condition: return []
    case .delete: return [Self.request(isSingle ? "delete" : "deletecollection", location)]
    case .write(let isThere, let value):
      var target = location
      // What lies where no object does is shown as that which it says.
      let isForeign = !isSingle || value.map { Self.isForeign($0, to: location) } ?? false
      if isForeign { target = Location() }
      var requests = Self.extraPermissions(in: location)
      if isThere != true {
        // Nothing that is yet to be made has a name for roles.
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

  private static func request(_ verb: String, _ location: Location) -> AuthorizationAttributes {
    guard let type = location.type else { return AuthorizationAttributes(verb, "*", apiGroup: "*") }
    // A namespace counts as lying in itself, so that a role in it may show it.
    let isNamespace = type.isA(.namespaces)
    return AuthorizationAttributes(
      verb, type.plural, apiGroup: type.group, name: location.name,
      namespace: isNamespace ? location.name : location.namespace)
  }

  // MARK: Where keys lie

  func location(of keys: KeyRange) -> Location {
    guard let type = table.type(ofKey: keys.key), Self.isRange(keys, below: type.prefix()) else {
      return Location()
    }
    if keys.isSingleKey {
      guard let identity = type.identity(ofKey: keys.key) else { return Location(type: type) }
      return Location(type: type, namespace: identity.namespace ?? "", name: identity.name)
    }
    let rest = keys.key.dropFirst(type.prefix().count)
    guard type.isNamespaced, let end = rest.firstIndex(of: UInt8(ascii: "/")),
      let namespace = String(validating: rest[..<end], as: UTF8.self),
      Self.isRange(keys, below: type.prefix(namespace: namespace))
    else { return Location(type: type) }
    return Location(type: type, namespace: namespace)
  }

  /// Whether all keys of a range begin with something.
  static func isRange(_ keys: KeyRange, below prefix: Bytes) -> Bool {
    let area = KeyRange.prefix(prefix)
    if !area.contains(keys.key) { return false }
    return keys.isSingleKey || !keys.isOpen && !isOrdered(area.end, before: keys.end)
  }

  // MARK: What is written

  /// What a write takes besides, where a value that comes as it is would pass the checks by which nobody gets more rights
  /// than he has.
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
      // Their expressions see parameters, which may be anything.
      return [AuthorizationAttributes("get", "*", apiGroup: "*")]
    default: return []
    }
  }

  /// Whether a value is another object than that of its key: an API server would show it as that. What this one cannot read
  /// counts as such, for another one may: a kube-apiserver takes YAML as well.
  private static func isForeign(_ value: Bytes, to location: Location) -> Bool {
    guard let type = location.type else { return false }
    guard let object = StoredValue(value).object else { return true }
    func group(_ apiVersion: String) -> Substring {
      apiVersion.contains("/") ? apiVersion.prefix { $0 != "/" } : ""
    }
    return object.text("kind") != type.kind
      || group(object.text("apiVersion")) != group(type.storageVersion)
      || !isSame(object.text("metadata", "name"), location.name)
      || !isSame(object.text("metadata", "namespace"), location.namespace)
  }
}
